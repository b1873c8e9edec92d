"""Supplies commands with the answers of pcs: from the program, or from a recording."""

import json
from pathlib import Path
from typing import NamedTuple, Protocol

from . import pacemaker
from .commands import Commands


class Answer(NamedTuple):
    command: str
    refusal: str | None
    # The configuration section of the CIB after the command.
    configuration: str


class Source(Protocol):
    def answer(self, configuration: str) -> Answer | None:
        """The next command on this configuration; None after the last."""


def ask(configuration: str, command: str, directory: Path) -> Answer:
    result, changed = pacemaker.pcs(configuration, command, directory)
    if result.returncode:
        return Answer(command, result.stderr.strip(), configuration)
    return Answer(command, None, changed)


def save(answers: list[Answer], file: Path) -> None:
    file.write_text("".join(json.dumps(answer._asdict()) + "\n" for answer in answers))


def load(file: Path) -> list[Answer]:
    return [Answer(**json.loads(line)) for line in file.read_text().splitlines()]


class Drawn:
    def __init__(self, seed: int, length: int, directory: Path) -> None:
        self._commands: Commands = Commands(seed)
        self._length: int = length
        self._directory: Path = directory
        self.answers: list[Answer] = []

    def answer(self, configuration: str) -> Answer | None:
        if len(self.answers) == self._length:
            return None
        self.answers.append(ask(configuration, self._commands.draw(pacemaker.read(configuration)), self._directory))
        return self.answers[-1]


class Recorded:
    def __init__(self, answers: list[Answer]) -> None:
        self._answers: list[Answer] = answers[::-1]

    def answer(self, configuration: str) -> Answer | None:
        return self._answers.pop() if self._answers else None
