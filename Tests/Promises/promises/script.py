"""A script's steps with what a release made of them, and the file that records both."""

import json
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Literal

from sequences.state import Fact

# "guard" is replayed although the release refused it. "restore" loads the release's backup, after which both sides
# have the same configuration again, as that release stored it.
Kind = Literal["command", "guard", "export", "restore"]


@dataclass(frozen=True)
class Step:
    # A line of the shell.
    command: str
    kind: Kind = "command"
    host: str = "ctl1"

    @property
    def title(self) -> str:
        return self.command.partition("\n")[0]


@dataclass(frozen=True)
class View:
    """What a script and the clients can see of a settled cluster."""

    facts: frozenset[Fact] = frozenset()
    # The IDs of the constraints.
    names: frozenset[str] = frozenset()
    # The resources that run, the promoted ones, and the listeners that answer.
    services: frozenset[str] = frozenset()
    # The resources and promoted roles that are unmanaged or in maintenance, each with its node.
    held: frozenset[Fact] = frozenset()


@dataclass(frozen=True)
class Outcome:
    code: int
    view: View
    message: str = ""


@dataclass
class Script:
    steps: list[tuple[Step, Outcome]] = field(default_factory=list)
    # The paths of the JSON keys that the queries have shown, such as "status/nodes/name".
    keys: set[str] = field(default_factory=set)


def with_input(command: str, text: str) -> str:
    return f"{command} <<'END'\n{text.rstrip()}\nEND"


def save(script: Script, file: Path) -> None:
    """Writes a line for each step, with what has changed since the previous one."""
    lines: list[dict[str, Any]] = []
    view: View = View()
    for step, outcome in script.steps:
        changes: dict[str, list[Any]] = {
            part: sorted(getattr(view, part) ^ getattr(outcome.view, part)) for part in vars(view)
        }
        lines.append({"step": vars(step), "code": outcome.code, "toggled": changes})
        view = outcome.view
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text("".join(json.dumps(line) + "\n" for line in [*lines, {"keys": sorted(script.keys)}]))


def load(file: Path) -> Script:
    *lines, last = map(json.loads, file.read_text().splitlines())
    script: Script = Script(keys=set(last["keys"]))
    view: View = View()
    for line in lines:
        toggled: dict[str, list[Any]] = line["toggled"]
        view = View(
            view.facts ^ frozenset(map(tuple, toggled["facts"])),
            view.names ^ frozenset(toggled["names"]),
            view.services ^ frozenset(toggled["services"]),
            view.held ^ frozenset(map(tuple, toggled["held"])),
        )
        script.steps.append((Step(**line["step"]), Outcome(line["code"], view)))
    return script
