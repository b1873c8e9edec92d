"""Writes a script on a former release, as an operator would: each step fits what the cluster shows."""

import re
from collections.abc import Callable
from random import Random

from endure.lab import Result, must
from sequences.commands import Commands
from sequences.state import NODES, State

from .balancer import Balancer, sync
from .script import Outcome, Script, Step, with_input
from .site import Site

WAIT: str = " --wait=60"
STEPS_BEFORE_RESTORE: int = 12
STEPS_AFTER_RESTORE: int = 5
STAGED: str = "/run/staged.yaml"


class Author:
    def __init__(self, seed: int, site: Site) -> None:
        self._dice: Random = Random(f"promises {seed}")
        self._commands: Commands = Commands(seed)
        self._balancer: Balancer = Balancer(self._dice)
        self._site: Site = site
        self._script: Script = Script()
        # The commands that have succeeded, and those that show whether a file is still in force.
        self._done: list[str] = []
        self._checks: dict[str, str] = {}

    def write(self) -> Script:
        self._site.reset()
        self._draw(STEPS_BEFORE_RESTORE)
        self._round_trips()
        self._draw(STEPS_AFTER_RESTORE)
        if self._dice.random() < 0.3:
            self._stop_last_node()
        self._script.keys = self._site.keys
        return self._script

    @property
    def _state(self) -> State:
        return self._site.state

    def _draw(self, count: int) -> None:
        weights: dict[Callable[[], None], int] = {
            self._everyday: 26,
            self._tie: 10,
            self._grow_group: 5,
            self._repeat: 10,
            self._staged: 5,
            self._maintenance: 8,
            self._service_window: 4,
            self._patch_node: 5,
            self._move: 5,
            self._apply: 8,
            self._sync: 7,
            self._edit_balancer: 5,
        }
        for action in self._dice.choices(list(weights), list(weights.values()), k=count):
            (action if self._state.primitives else self._everyday)()

    def _run(self, step: Step) -> Outcome:
        outcome: Outcome = self._site.run(step)
        self._script.steps.append((step, outcome))
        return outcome

    def _haven(self, command: str, waits: float = 0.5) -> None:
        line: str = f"haven {command}{WAIT if self._dice.random() < waits else ''}"
        if self._run(Step(line)).code == 0:
            self._done.append(line)

    def _subject(self) -> str:
        name: str = self._dice.choice(self._state.primitives)
        return self._dice.choice([name, *[self._state.clone_of(name) or self._state.group_of(name) or name] * 3])

    def _pair(self) -> tuple[str, str]:
        """Mostly with a group, whose constraints the releases store in different ways."""
        pair: list[str] = [self._dice.choice([*self._state.groups, self._subject()]), self._subject()]
        self._dice.shuffle(pair)
        return pair[0], pair[1]

    def _everyday(self) -> None:
        self._haven(self._commands.draw(self._state))

    def _tie(self) -> None:
        one, other = self._pair()
        score: str = self._dice.choice(["", "", " -INFINITY", " 200"])
        forms: list[str] = [f"colocation add {one} with {other}{score}", f"order {one} then {other}"]
        self._haven(f"constraint {self._dice.choice([*forms, *forms, f'colocation delete {one} {other}'])}")

    def _grow_group(self) -> None:
        """Adds a member, and then the group's constraints again."""
        group: str = self._dice.choice([*self._state.groups] or ["shop"])
        self._haven(f"resource create extra{len(self._script.steps)} ocf:heartbeat:Dummy --group {group}")
        for line in dict.fromkeys(self._done):
            if line.startswith("haven constraint") and group in line.split():
                self._run(Step(line))

    def _repeat(self) -> None:
        if self._done:
            self._run(Step(self._dice.choice(self._done)))

    def _staged(self) -> None:
        lines: list[str] = [f"rm -f {STAGED}", f"haven cluster cib {STAGED}"]
        lines += [f"haven -f {STAGED} {self._commands.draw(self._state)}" for _ in range(self._dice.randint(1, 2))]
        self._run(Step(" && ".join([*lines, f"haven cluster cib-push {STAGED}{WAIT}"])))

    def _maintenance(self) -> None:
        node: str = self._dice.choice(NODES)
        begin, end = self._dice.choice(
            [
                ("property set maintenance-mode=true", "property set maintenance-mode=false"),
                (f"node maintenance {node}", f"node unmaintenance {node}"),
                *[(f"resource unmanage {name}", f"resource manage {name}") for name in [self._subject()] * 2],
            ]
        )
        self._haven(begin)
        self._dice.choice([self._everyday, self._patch_node, self._service_window])()
        if self._dice.random() < 0.7:
            self._haven(end)

    def _service_window(self) -> None:
        """Disables some resources, and enables them in any order."""
        names: list[str] = list(dict.fromkeys(self._subject() for _ in range(3)))
        self._haven(f"resource disable {' '.join(names)}", waits=1)
        for name in self._dice.sample(names, len(names)):
            self._haven(f"resource enable {name}", waits=1)

    def _patch_node(self) -> None:
        node: str = self._dice.choice(NODES)
        self._haven(f"node standby {node}", waits=1)
        self._haven(f"node unstandby {node}", waits=1)

    def _move(self) -> None:
        name: str = self._subject()
        forms: list[str] = [f"move {name}", f"move {name} {self._dice.choice(NODES)}", f"restart {name}"]
        self._haven(f"resource {self._dice.choice([*forms, f'cleanup {name}'])}")

    def _apply(self) -> None:
        one, other = self._pair()
        score: str = self._dice.choice(["INFINITY", "-INFINITY", "-200"])
        name: str = f"file-{len(self._script.steps)}"
        constraints: list[str] = [
            f"colocation: [{{id: {name}, resource: {one}, with: {other}, score: {score}}}]",
            f"colocation: [{{resource: {one}, with: {other}, score: {score}}}]",
            f"order: [{{first: {one}, then: {other}}}]",
            f"location: [{{resource: {one}, node: {self._dice.choice(NODES)}, score: 70}}]",
        ]
        files: list[str] = [f"merge: true\nconstraints:\n  {each}" for each in constraints]
        text: str = self._dice.choice([*files, *[self._balancer.cluster_file()] * 2])
        # The shell expands this text.
        if self._run(Step(f"haven apply --yes -f - <<END\n{text}\nEND")).code == 0:
            self._checks[name] = f"haven plan --detailed-exitcode -f - <<END\n{text}\nEND"

    def _sync(self) -> None:
        """Accepts the losses by the names that the refusal prints."""
        text: str = self._balancer.configuration()
        line: str = sync(text)
        if advice := re.search(r"add (--accept-loss .*)", self._run(Step(line)).message):
            line = sync(text, self._dice.choice([advice[1], advice[1], "--accept-losses"]))
            self._run(Step(line))
        self._checks["sync"] = line

    def _edit_balancer(self) -> None:
        self._run(Step(self._balancer.edit(self._site.listeners)))

    def _round_trips(self) -> None:
        self._site.end_maintenance()
        export: str = self._output(f"haven config export{self._dice.choice(['', ' --with-state', ' --json'])}")
        plan: str = with_input("haven plan --detailed-exitcode -f -", export)
        backup: str = self._output("haven config backup")
        self._run(Step(plan, "export"))
        self._run(Step(with_input("haven config restore --yes -", backup), "restore"))
        for line in [plan, *self._checks.values()]:
            self._run(Step(line))

    def _output(self, command: str) -> str:
        result: Result = self._site.shell(command)
        must(result)
        return result.stdout

    def _stop_last_node(self) -> None:
        self._haven(f"node unstandby {NODES[1]}", waits=1)
        self._haven(f"node standby {NODES[0]} {NODES[2]}", waits=1)
        self._run(Step("haven cluster stop", "guard", NODES[1]))
