"""A three-node lab cluster whose nodes run the programs of a release, or of two."""

import hashlib
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from endure.lab import Lab, Result, SetupError, execute, must, wait_for
from sequences.commands import SITE
from sequences.haven import Document, documents, read_cluster
from sequences.state import INFINITY, NODES, Fact, State

from .balancer import BACKEND_PORT, BACKEND_SOCKET, PORTS
from .script import Outcome, Step, View

STEP_SECONDS: int = 150
SETTLE_SECONDS: int = 60
# Once a cluster has failed to settle, as with a clone that was made in maintenance, the next steps seldom change that.
STUCK_SECONDS: int = 10
# Part of the message of a wait that times out.
UNSETTLED: str = "has not settled"
AGENT_UNREACHABLE: int = 3
LAST_AGENT_TROUBLE: str = "grep -E 'stalled|Fatal| (error|critical) ' /var/log/haven/havend.log | tail -n 3 | cut -c -160"
QUERIES: tuple[str, ...] = (
    "status",
    "resource config",
    "constraint config",
    "lb listener config",
    "config show",
)
LONGEST_FACT: int = 200


class Site(Lab):
    def __init__(self, name: str, programs: Path, directory: Path) -> None:
        super().__init__(f"{name}{os.getpid()}", len(NODES), directory / name)
        self._lab_program: Path = programs / "haven-lab"
        self._programs: dict[str, Path] = dict.fromkeys(NODES, programs)
        self._start_version: int = 0
        self._status: Document = {}
        self._is_stuck: bool = False
        self.state: State = State()
        self.listeners: dict[str, list[str]] = {}
        self.keys: set[str] = set()

    def control(self, verb: str, *arguments: str, timeout: float = 60) -> Result:
        return execute(str(self._lab_program), verb, "--lab", self.name, *arguments, timeout=timeout)

    def shell(self, script: str, host: str = NODES[0]) -> Result:
        return self.on(host, f"PATH='{self._programs[host]}':$PATH\n{script}", STEP_SECONDS)

    def set_up(self) -> None:
        must(self.control("up", "--hosts", ",".join(NODES)))
        nodes: str = " ".join(f"{node}={self.heartbeat_address(node)}" for node in NODES)
        must(self.shell(f"haven cluster setup --start --wait={SETTLE_SECONDS} promises {nodes}"))
        backend: Path = Path(__file__).with_name("backend.py")
        must(self.shell(f"setsid -f /usr/bin/python3 -B '{backend}' {BACKEND_PORT} {BACKEND_SOCKET} >/dev/null 2>&1"))
        wait_for("the backend", lambda: self.shell(f"curl -fsm2 127.0.0.1:{BACKEND_PORT}").returncode == 0)
        # With the default timers, a busy host could declare a node lost.
        must(self.shell("set -e; " + "; ".join(f"haven {command}" for command in ("property set profile=wan", *SITE))))
        self.look()
        self._start_version = self._status["version"]

    def upgrade(self, node: str, programs: Path) -> None:
        must(self.shell("haven cluster stop --force", node))
        self._programs[node] = programs
        must(self.shell(f"haven cluster start --wait={SETTLE_SECONDS}", node))

    def run(self, step: Step) -> Outcome:
        result: Result = self.shell(step.command, step.host)
        message: str = result.stdout + result.stderr
        if result.returncode == AGENT_UNREACHABLE:
            message += self.shell(LAST_AGENT_TROUBLE, step.host).stdout
        return Outcome(result.returncode, self.look(), message.strip())

    def end_maintenance(self) -> None:
        """Ends what a backup does not hold, or what would keep the cluster from following one."""
        for node in self._status["nodes"]:
            if node["state"] != "online":
                must(self.shell(f"haven cluster start --wait={SETTLE_SECONDS} || haven status", node["name"]))
        self.look()
        commands: set[str] = {
            f"resource clear {order.get('group') or unit.get('copy', {}).get('resource', unit['name'])}"
            for unit in self._status["resources"]
            for order in unit.get("orders", [])
        }
        commands |= {f"resource manage {fact[1]}" for fact in self.state.settings if fact[0] == "unmanaged"}
        commands |= {"node unmaintenance --all", "property set maintenance-mode=false"}
        must(self.shell("set -e; " + "; ".join(f"haven {command}" for command in sorted(commands))))
        self.look()

    def reset(self) -> View:
        """Only the latest versions are kept, so each script returns to the start of the previous one."""
        self.end_maintenance()
        # Otherwise stickiness would carry the previous script's placement into this one.
        if self.state.primitives:
            must(self.shell(f"haven resource disable {' '.join(self.state.primitives)}"))
            self.look()
        must(self.shell(f"haven config rollback {self._start_version} --with-state --force --yes"))
        self.keys = set()
        view: View = self.look()
        self._start_version = self._status["version"]
        return view

    def look(self) -> View:
        seconds: int = STUCK_SECONDS if self._is_stuck else SETTLE_SECONDS
        lines: list[str] = [f"haven status wait {seconds} >&2", "set -e"]
        result: Result = self.shell("; ".join(lines + [f"haven {query} --json" for query in QUERIES]))
        if result.returncode:
            raise SetupError(f"cannot read the cluster: {result.stderr.strip()}")
        self._is_stuck = UNSETTLED in result.stderr
        answers: list[Any] = documents(result.stdout)
        for query, answer in zip(QUERIES, answers, strict=True):
            self.keys.update(_keys(answer, query))
        self._status, resources, constraints, listeners, _ = answers
        self.state, placement = read_cluster(self._status, resources, constraints)
        self.state.settings.update(("unmanaged", each["name"]) for each in resources if not each["managed"])
        self.listeners = {each["name"]: list(each["serverLines"]) for each in listeners}
        facts: set[Fact] = {_by_group(fact, self.state) for fact in self.state.facts()}
        services: dict[Fact, str] = {(name, node): name for name, node, _ in placement}
        services |= {(f"{name} promoted", node): name for name, node, role in placement if role == "Promoted"}
        return View(
            frozenset(facts | set(_listener_facts(listeners))),
            frozenset(self.state.constraints),
            frozenset({service for service, _ in services} | self._answering()),
            frozenset((service, node) for (service, node), name in services.items() if self._is_held(name, node)),
        )

    def _is_held(self, resource: str, node: str) -> bool:
        return (
            self._status.get("maintenanceMode", False)
            or any(each["maintenance"] for each in self._status["nodes"] if each["name"] == node)
            or ("unmanaged", resource) in self.state.settings
        )

    def _answering(self) -> set[str]:
        probes: list[str] = [f"curl -fsm10 127.0.0.1:{PORTS[name]} && echo {name}" for name in self.listeners]
        return {f"listener {name}" for name in self.shell("; ".join(probes)).stdout.split()} if probes else set()


def _keys(value: Any, path: str) -> Iterator[str]:
    if isinstance(value, list):
        for item in value:
            yield from _keys(item, path)
    elif isinstance(value, dict):
        for key, item in value.items():
            yield f"{path}/{key}"
            yield from _keys(item, f"{path}/{key}")


def _by_group(fact: Fact, state: State) -> Fact:
    """An optional or negative colocation with a group is the same under its first and its last member."""
    if fact[0] != "colocation" or fact[-1] == str(INFINITY):
        return fact
    members: list[str] = state.members(state.group_of(fact[3]) or fact[3])
    return (*fact[:3], members[0] if fact[3] == members[-1] else fact[3], fact[4])


def _listener_facts(listeners: list[Document]) -> Iterator[Fact]:
    for listener in listeners:
        rules: Document = listener.get("rules", {})
        for name, value in (listener["options"] | rules).items():
            text: str = str(value)
            digest: str = hashlib.sha256(text.encode()).hexdigest()
            yield ("option", listener["name"], name, text if len(text) <= LONGEST_FACT else digest)
        for name, line in listener["serverLines"].items():
            yield ("server", listener["name"], name, line)
