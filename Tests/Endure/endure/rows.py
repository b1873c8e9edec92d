"""Compares the database's rows with those that its client saw acknowledged."""

import math
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from .database import ROWS_FILE, ROWS_ROLE_FILE
from .fences import Window
from .lab import Lab, clock


class Write(NamedTuple):
    at: float
    row: int
    # The primary, and then the replicas that had the row before it was acknowledged.
    holders: list[str]


class Action(NamedTuple):
    at: float
    host: str
    name: str
    last_row: int


class RowJudge:
    """`splits` are those of the service network, and `declarations` an operator's statements that nodes are off."""

    def __init__(
        self,
        writes: Sequence[Write],
        actions: Sequence[Action],
        splits: Sequence[Window],
        declarations: Sequence[Window],
    ) -> None:
        self._writes: Sequence[Write] = writes
        self._actions: Sequence[Action] = actions
        self._splits: Sequence[Window] = splits
        self._declarations: Sequence[Window] = declarations

    def objection(self, lost: Write) -> str | None:
        """Why the row had to survive; None if the guarantee has an exception for it."""
        promotions = (a for a in self._actions if a.name == "promote" and a.at > lost.at and a.last_row < lost.row)
        if not (promotion := next(promotions, None)):
            return "no promotion explains that"
        # A replica that has a later row has this one too.
        writes = [write for write in self._writes if lost.at <= write.at < promotion.at]
        holders = {host for write in writes for host in write.holders}
        if holders <= {host for each in self._declarations if each.begin < promotion.at for host in each.hosts}:
            return None
        last = writes[-1]
        was_running = self._latest("start", promotion.host, promotion.at) < last.at
        former = last.holders[0]
        has_crashed = self._latest("demote", former, promotion.at) < self._latest("promote", former, last.at)
        if was_running and (has_crashed or any(split.covers(lost.at) for split in self._splits)):
            return None
        return f"{promotion.host} was promoted without them at {clock(promotion.at)}"

    def _latest(self, name: str, host: str, before: float) -> float:
        times = (a.at for a in self._actions if (a.name, a.host) == (name, host) and a.at < before)
        return max(times, default=-math.inf)


def primary(lab: Lab) -> str | None:
    return next((host for host in lab.hosts if lab.on(host, f"cat {ROWS_ROLE_FILE}").stdout == "Promoted\n"), None)


class Rows:
    def __init__(self, lab: Lab) -> None:
        self._lab: Lab = lab
        self._writes: list[Write] = []
        self._actions: list[Action] = []

    def check(self, splits: Sequence[Window], declarations: Sequence[Window]) -> Iterator[str]:
        lab = self._lab
        self._writes += (Write(at, int(row), holders) for at, (row, *holders) in lab.trace("rows"))
        self._actions += (Action(at, host, name, int(row)) for at, (host, name, row) in lab.trace("roles"))
        # The role may just be moving. Then every host has the rows of the last write.
        host = primary(lab) or self._writes[-1].holders[0]
        present = set(map(int, lab.on(host, f"cat {ROWS_FILE}").stdout.split()))
        judge = RowJudge(self._writes, self._actions, splits, declarations)
        lost: dict[str | None, list[int]] = {}
        for write in self._writes:
            if write.row not in present:
                lost.setdefault(judge.objection(write), []).append(write.row)
        # Later rounds must not judge the same loss again.
        self._writes = [write for write in self._writes if write.row in present]
        if excused := lost.pop(None, None):
            lab.report(f"  {len(excused)} rows were lost within the guarantee")
        for objection, rows in lost.items():
            yield f"{len(rows)} acknowledged rows from {rows[0]} to {rows[-1]} are lost: {objection}"
