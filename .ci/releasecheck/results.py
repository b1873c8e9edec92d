"""The verdict on a step, and the table of all."""

import re
from dataclasses import dataclass
from enum import StrEnum

from .steps import Step

LONGEST_NOTE: int = 160


class Verdict(StrEnum):
    """From best to worst."""

    PASSED = "passed"
    GOAL_MISSED = "goal missed"
    INCOMPLETE = "incomplete"
    COULD_NOT_RUN = "could not run"
    FAILED = "FAILED"


@dataclass(frozen=True)
class Result:
    verdict: Verdict
    note: str
    seconds: int
    # What the step ran with. A result says nothing about other sources or settings.
    sources: str
    settings: list[str]
    version: str = ""

    @property
    def time(self) -> str:
        return f"{self.seconds // 60}:{self.seconds % 60:02}"

    @property
    def remark(self) -> str:
        return " ".join([*self.settings, *self.note.split()])[:LONGEST_NOTE]


def judge(step: Step, call: list[str], exit_code: int | None, lines: list[str]) -> tuple[Verdict, str]:
    """Judges one call of make by its exit code, None after a timeout, and the end of its output."""
    if exit_code is None:
        return Verdict.FAILED, "timed out"
    if exit_code == 0:
        for line in lines:
            if skips := re.fullmatch(r"\d+ passed, 0 failed, ([1-9]\d*) skipped", line):
                return Verdict.INCOMPLETE, f"skipped tests: {skips[1]}"
        return Verdict.PASSED, ""
    reason: str = next((line for line in reversed(lines) if line.strip() and not line.startswith("make")), "")
    # make exits with 2 after any failure, and prints the recipe's own exit code.
    failure: re.Match[str] | None = re.fullmatch(rf"make: \*\*\* \[.*: {call[0]}\] \S+ (\d+)", "".join(lines[-1:]))
    if failure and step.is_lab and failure[1] == "2":
        return Verdict.COULD_NOT_RUN, reason
    if failure and step.has_goals and failure[1] == "1":
        return Verdict.GOAL_MISSED, reason
    if failure and step.only_goals and (missed := re.search(step.only_goals, "\n".join(lines))):
        return Verdict.GOAL_MISSED, missed[1].strip()
    return Verdict.FAILED, reason


def worst(outcomes: list[tuple[Verdict, str]]) -> tuple[Verdict, str]:
    verdict: Verdict = max((verdict for verdict, _ in outcomes), key=list(Verdict).index)
    return verdict, "; ".join(note for _, note in outcomes if note)


def table(steps: list[Step], results: dict[str, Result], sources: str) -> str:
    rows: list[list[str]] = [["Step", "Result", "Time", "Note"]]
    for step in steps:
        result: Result | None = results.get(step.name)
        if result is None:
            rows.append([step.name, "not run", "", ""])
        elif result.sources != sources:
            rows.append([step.name, "not run", "", f"with other sources: {result.verdict} at {result.sources}"])
        else:
            rows.append([step.name, result.verdict, result.time, result.remark])
    widths: list[int] = [max(len(row[column]) for row in rows) for column in range(3)]
    lines: list[str] = [
        f"{name:{widths[0]}}  {verdict:{widths[1]}}  {time:>{widths[2]}}  {note}".rstrip()
        for name, verdict, time, note in rows
    ]
    passed: int = sum(row[1] == Verdict.PASSED for row in rows)
    return "\n".join([*lines, f"{passed} of {len(steps)} steps passed"])
