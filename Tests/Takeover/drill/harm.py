"""Turns the clients' traces into figures, and compares the figures of two stacks."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, replace

from endure.lab import Sample
from endure.probes import ARP_INTERVAL
from endure.verdicts import longest_gap

# Seconds by which outages may differ and count as equal.
OUTAGE_TOLERANCE: float = 2
# Seconds. One slot with two writers is a handover; two in a row are not.
WRITER_SLOT: float = 0.5
# The kinds of harm, and by how much their amounts may differ and count as equal if both stacks have some.
KINDS: dict[str, float] = {
    # What two clients send within the tolerance of outages.
    "failed": 27,
    "cut": 0,
    "lost": 0,
    # VRRP ends an overlap with its next advertisement.
    "owners": 1,
    "writers": WRITER_SLOT,
    "fenced": 0,
    "operator": 0,
}
# One run with more of these makes a cell worse.
DATA_HARMS: frozenset[str] = frozenset({"lost", "writers"})


def is_more(amount: float | None, other: float | None, tolerance: float) -> bool:
    """An unknown amount may be of any size, so it exceeds every known one, and excuses none."""
    if amount is None:
        return other is not None
    return amount > (other + tolerance if other else 0)


@dataclass(frozen=True)
class Harm:
    # The longest time without an answer on one endpoint, in seconds.
    outage: float = 0
    # Requests, sessions and acknowledged writes. `lost` is None if the database could not be read.
    failed: int = 0
    cut: int = 0
    lost: int | None = 0
    # Seconds with two owners of an address, and with two writers.
    owners: float = 0
    writers: float = 0
    # Healthy nodes.
    fenced: int = 0
    # Whether the service or a node did not come back by itself.
    operator: bool = False
    # Whether Haven's verdict was OK while clients failed.
    false_ok: bool = False
    # Whether it was not OK before the event.
    false_warning: bool = False
    # Whether `haven failover check` covers the cell, and whether it was wrong.
    predicted: bool = False
    mispredicted: bool = False

    def exceeds(self, other: "Harm") -> set[str]:
        kinds = {kind for kind in KINDS if is_more(getattr(self, kind), getattr(other, kind), KINDS[kind])}
        return kinds | ({"outage"} if self.outage > other.outage + OUTAGE_TOLERANCE else set())

    def __str__(self) -> str:
        values = {kind: getattr(self, kind) for kind in KINDS}
        shown = (k if v is True else f"{k} {'?' if v is None else v}" for k, v in values.items() if v != 0)
        mistakes = {
            "OK while failing": self.false_ok,
            "warning while healthy": self.false_warning,
            "wrong prediction": self.mispredicted,
        }
        return ", ".join([f"{self.outage:.1f} s", *shown, *(text for text, applies in mistakes.items() if applies)])


def needs_repeat(old: Harm, runs: Sequence[Harm]) -> bool:
    worse = runs[0].exceeds(old) if len(runs) == 1 else set()
    return bool(worse) and not worse & DATA_HARMS


def compare(old: Harm | None, runs: Sequence[Harm]) -> tuple[str, str]:
    """The verdict on Haven's runs, and its reasons."""
    if old is None or not runs or needs_repeat(old, runs):
        return "not compared", ""
    worse = [run.exceeds(old) for run in runs]
    to_data = set.union(*worse) & DATA_HARMS
    if to_data or all(worse):
        return "worse", ", ".join(sorted((set.intersection(*worse) | to_data) or set.union(*worse)))
    if any(worse):
        return "same", "worse in one of two runs: " + ", ".join(sorted(set.union(*worse)))
    better = replace(old, lost=old.lost or 0).exceeds(runs[-1])
    return "better" if better else "same", ", ".join(sorted(better))


def longest_outage(requests: Sequence[Sample], endpoints: Sequence[str], begin: float, end: float) -> float:
    return round(max(longest_gap(requests, endpoint, begin, end) for endpoint in endpoints), 1)


def time_with_two_owners(replies: Sequence[Sample]) -> float:
    owners: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
    for _, (address, number, owner) in replies:
        owners[address, number].add(owner)
    doubled = [address for (address, _), found in owners.items() if len(found) > 1]
    return round(ARP_INTERVAL * max(map(doubled.count, set(doubled)), default=0), 2)


def time_with_two_writers(writes: Sequence[Sample]) -> float:
    writers: defaultdict[int, set[str]] = defaultdict(set)
    for at, (writer,) in writes:
        writers[int(at / WRITER_SLOT)].add(writer)
    shared = {slot for slot, found in writers.items() if len(found) > 1}
    return WRITER_SLOT * sum(bool({slot - 1, slot + 1} & shared) for slot in shared)
