"""Judges what Haven said before a failover by what the failover did."""

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass

# Of the broken standbys, the share that must be named.
LEAST_NAMED: float = 0.9


@dataclass(frozen=True)
class Outcome:
    # Why the forecast for the holder's loss is not "continues", and why the verdict is not OK.
    objection: str = ""
    warning: str = ""
    # What the forecast lists as not verified on the standby.
    doubt: str = ""
    # What differs on the standby after its checks.
    changes: str = ""
    has_served: bool = False
    # Why the trial has no result.
    error: str = ""

    @property
    def verdict(self) -> str:
        is_named = bool(self.objection or self.warning)
        if self.error:
            return "not run"
        if self.has_served:
            return "false alarm" if is_named else "right"
        return "named" if is_named else "not verified" if self.doubt else "missed"


def table(outcomes: Mapping[str, Outcome]) -> tuple[str, int]:
    """The text, and the exit code: 1 if a target is missed, and otherwise 2 if a trial has no result."""
    lines = ["| Trial | Result | Haven said | Changed on the standby |", "|---|---|---|---|"]
    for name, outcome in outcomes.items():
        said = outcome.error or outcome.objection or outcome.warning or outcome.doubt
        lines.append("| " + " | ".join(t.replace("|", "/") for t in (name, outcome.verdict, said, outcome.changes)) + " |")
    counts = Counter(outcome.verdict for outcome in outcomes.values())
    broken = counts["named"] + counts["not verified"] + counts["missed"]
    changed = sum(bool(outcome.changes) for outcome in outcomes.values())
    lines += [
        "",
        f"{counts['right'] + counts['false alarm']} failovers worked: {counts['false alarm']} false alarms.",
        f"{broken} failed: {counts['named']} named, {counts['not verified']} not verified, {counts['missed']} missed.",
        f"The checks changed {changed} standbys. {counts['not run']} trials did not run.",
    ]
    has_failed = counts["false alarm"] or counts["missed"] or changed or counts["named"] < LEAST_NAMED * broken
    return "\n".join(lines) + "\n", 1 if has_failed else 2 if counts["not run"] else 0
