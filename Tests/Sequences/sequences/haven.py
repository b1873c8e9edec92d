"""Runs commands on a lab cluster, and reads its state as a script would."""

import json
from pathlib import Path
from typing import Any, NamedTuple

from endure.lab import Lab, Result, SetupError, must

from .state import ACTIONS, META, NODES, Actions, Placement, State

SETTLE_SECONDS: int = 90
QUERIES: tuple[str, ...] = ("status", "resource config", "constraint config")
AGENTS: tuple[str, ...] = ("/usr/lib/ocf/resource.d/heartbeat/Dummy", "/usr/lib/ocf/resource.d/pacemaker/Stateful")
ACTION_LOG: str = "/run/actions"
Document = dict[str, Any]


class Snapshot(NamedTuple):
    state: State
    placement: Placement
    version: int


class Cluster:
    def __init__(self, lab: Lab) -> None:
        self._lab: Lab = lab
        must(lab.control("up", "--hosts", ",".join(NODES)))
        line: str = f"case $1 in {'|'.join(ACTIONS)}) echo $1 $OCF_RESOURCE_INSTANCE >>{ACTION_LOG} ;; esac"
        for node in NODES:
            must(lab.on(node, f"touch {ACTION_LOG}"))
            for agent in AGENTS:
                copy: str = f"/var/lib/{Path(agent).name}"
                must(lab.on(node, f"cp {agent} {copy} && sed -i '1a {line}' {copy} && mount --bind {copy} {agent}"))
        nodes: str = " ".join(f"{node}={lab.heartbeat_address(node)}" for node in NODES)
        must(self.run(f"cluster setup --start --wait={SETTLE_SECONDS} sequences {nodes}"))

    def run(self, command: str) -> Result:
        return self._lab.haven(NODES[0], command, timeout=SETTLE_SECONDS + 5)

    def take_actions(self) -> Actions:
        """What the agents were asked to do since the last call."""
        actions: set[tuple[str, str, str]] = set()
        for node in NODES:
            log: Path = Path(f"/proc/{self._lab.boot_id(node).partition('@')[0]}/root{ACTION_LOG}")
            for action, instance in map(str.split, log.read_text().splitlines()):
                actions.add((action, instance.partition(":")[0], node))
            log.write_text("")
        return frozenset(actions)

    def settle(self) -> Snapshot:
        script: str = "; ".join(
            [f"set -e; haven status wait {SETTLE_SECONDS} >&2", *(f"haven {q} --json" for q in QUERIES)]
        )
        result: Result = self._lab.on(NODES[0], script, timeout=2 * SETTLE_SECONDS)
        if result.returncode:
            raise SetupError(f"the cluster does not settle: {result.stderr.strip()}")
        status, resources, constraints = documents(result.stdout)
        return Snapshot(*read_cluster(status, resources, constraints), status["version"])

    def restore(self, earlier: Snapshot) -> Snapshot:
        must(self.run(f"config rollback {earlier.version} --with-state --force --yes"))
        bans: set[tuple[str, str]] = self.settle().state.bans
        for name, node in sorted(bans - earlier.state.bans):
            must(self.run(f"resource clear {name} {node}"))
        for name, node in sorted(earlier.state.bans - bans):
            must(self.run(f"resource ban {name} {node}"))
        return self.settle()


def read_cluster(status: Document, resources: list[Document], constraints: Document) -> tuple[State, Placement]:
    state: State = State()
    _read_resources(resources, state)
    _read_constraints(constraints, state)
    return state, _read_status(status, state)


def documents(text: str) -> list[Any]:
    result: list[Any] = []
    while text := text.lstrip():
        document, end = json.JSONDecoder().raw_decode(text)
        result.append(document)
        text = text[end:]
    return result


def _read_resources(resources: list[Document], state: State) -> None:
    for resource in resources:
        name: str = resource["name"]
        state.primitives.append(name)
        state.settings.update(("parameter", name, *pair) for pair in resource["parameters"].items())
        state.settings.update(("meta", name, key, resource["meta"][key]) for key in META if key in resource["meta"])
        if not resource["enabled"]:
            state.settings.add(("disabled", name))
        if clone := resource.get("clone"):
            state.clones[clone["name"]] = resource.get("group", name)
            if "promoted-max" in clone["options"]:
                state.promotable.add(clone["name"])


def _read_constraints(constraints: Document, state: State) -> None:
    for each in constraints["locations"]:
        state.constraints[each["id"]] = ("location", each["resource"], each["node"], str(each["score"]))
    for each in constraints["colocations"]:
        role: str = each.get("withRole", "Started").capitalize()
        state.constraints[each["id"]] = ("colocation", each["resource"], role, each["with"], str(each["score"]))
    for each in constraints["orders"]:
        steps: list[str] = [each["firstAction"], each["first"], each["thenAction"], each["then"]]
        state.constraints[each["id"]] = ("order", *steps, each["kind"].capitalize())


def _read_status(status: Document, state: State) -> Placement:
    state.settings.update(("standby", node["name"]) for node in status["nodes"] if node["standby"])
    roles: dict[tuple[str, str], str] = {}
    for unit in status["resources"]:
        name: str = unit.get("copy", {}).get("resource", unit["name"])
        # The status lists a group's members in their order.
        if "group" in unit and name not in state.groups.setdefault(unit["group"], []):
            state.groups[unit["group"]].append(name)
        state.bans.update((order.get("group", name), order["node"]) for order in unit.get("orders", []))
        if unit["state"] == "started":
            if "copy" in unit and not unit["copy"].keys() & {"home", "number"}:
                roles[name, unit["node"]] = "Promoted"
            roles.setdefault((name, unit["node"]), "Started")
    return frozenset((*place, role) for place, role in roles.items())
