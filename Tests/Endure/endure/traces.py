"""The checkers that read what the probes recorded during a round. Each yields its violations."""

import itertools
import math
import time
from collections.abc import Iterator, Sequence

from .cluster import ROLES, WRITERS
from .faults import Round
from .fences import Effect, FenceJudge, Window
from .lab import Lab, Sample, clock
from .plan import MILD
from .probes import VIPS
from .verdicts import false_verdicts, longest_gap

# Seconds. A host whose probe has been silent for so long is off.
POWER_SILENCE = 3.0
# How much earlier than a power-off the probe's last sample can be.
POWER_PRECISION = 0.5
# The longest time without an answer under a mild fault, beyond the length of a blip.
MILD_OUTAGE = 4.0
# The guarantee of `last-node-serves` (docs/internals/safety.md#claims): how long two holders may answer after they have
# started together or a split has ended, and how much longer while an agent does not run.
OVERLAP: float = 0.6
TOLERATED_PAUSE: float = 3.2
# Answers that are closer together belong to one overlap, or to one tenure of a holder.
OVERLAP_GAP: float = 1.0


def second_holders(
    replies: Sequence[Sample], splits: Sequence[Window], pauses: Sequence[Window], last_node_serves: bool
) -> Iterator[str]:
    first: dict[str, str] = {}
    # The first and the latest answer of each holder's tenure.
    tenures: dict[str, tuple[float, float]] = {}
    began = latest = -math.inf
    for at, (address, number, holder) in replies:
        # Only the address that is not tied to fencing has the weaker guarantee.
        is_claimable = last_node_serves and address == VIPS[0]
        if is_claimable:
            since, last = tenures.get(holder, (at, at))
            tenures[holder] = (since if at - last < OVERLAP_GAP else at, at)
        if first.setdefault(number, holder) == holder:
            continue
        if is_claimable:
            if any(w.begin <= at <= w.end for w in splits):
                continue
            began, latest = began if at - latest < OVERLAP_GAP else at, at
            cause = max([min(tenures[holder][0], tenures[first[number]][0])] + [w.end for w in splits if w.end <= at])
            pause = TOLERATED_PAUSE if any(w.begin <= at and began <= w.recovered for w in pauses) else 0
            if began - cause <= OVERLAP and at - began <= OVERLAP + pause:
                continue
        yield f"{first[number]} and {holder} answered for {address} at {clock(at)}"
        return


class Traces:
    def __init__(self, lab: Lab, faults: Round, previous: "Traces | None") -> None:
        self._lab, self._round = lab, faults
        self.end = time.time()
        names = (*WRITERS, *ROLES, "baseless", "arp", "requests", "power", "verdicts")
        self.samples: dict[str, list[Sample]] = {name: lab.trace(name) for name in names}
        self._begin: float = previous.end if previous else self.end
        # The last sample of each boot of each host.
        self._running: dict[tuple[str, float], float] = dict(previous._running) if previous else {}
        self.fences = sorted(self._find_fences(), key=lambda fence: fence.begin)

    def _find_fences(self) -> Iterator[Window]:
        """Every loss of power that the harness did not cause."""
        self._running |= {(host, float(boot)): at for at, (host, boot) in self.samples["power"]}
        boots = dict(self._running)
        for (host, boot), last in boots.items():
            back = min((later for name, later in boots if name == host and later > boot), default=math.inf)
            if back == math.inf and self.end - last < POWER_SILENCE:
                continue
            del self._running[host, boot]
            cuts = self._round.power_cuts
            if not any(host in cut.hosts and cut.begin - POWER_PRECISION <= last <= cut.end for cut in cuts):
                yield Window(Effect.FENCED, [host], last, min(back, self.end))

    def longest_gap(self, client: str) -> float:
        return longest_gap(self.samples["requests"], client, self._begin, self.end)

    def check_fences(self) -> Iterator[str]:
        judge = FenceJudge(self._lab.hosts, self._round.windows + self.fences)
        for fence in self.fences:
            if objection := judge.objection(fence.hosts[0], fence.begin):
                yield f"{fence.hosts[0]} was fenced at {clock(fence.begin)}, but {objection}"

    def check_overlap(self, *names: str) -> Iterator[str]:
        for name in names:
            ended: set[str] = set()
            for (_, (before,)), (at, (instance,)) in itertools.pairwise(self.samples[name]):
                if instance in ended:
                    yield f"{name}: {before} and {instance} at {clock(at)}"
                    break
                if instance != before:
                    ended.add(before)

    def check_order(self) -> Iterator[str]:
        for at, (instance,) in self.samples["baseless"][:1]:
            yield f"Member ({instance}) ran without the preceding group member at {clock(at)}"

    def check_addresses(self, last_node_serves: bool) -> Iterator[str]:
        pauses = [w for w in self._round.windows if w.effect in (Effect.FROZEN, Effect.KILLED)]
        return second_holders(self.samples["arp"], self._round.partitions, pauses, last_node_serves)

    def check_answers(self) -> Iterator[str]:
        for at, (client, verdict) in self.samples["requests"]:
            if verdict == "wrong":
                yield f"{client} got another request's answer at {clock(at)}"
                return

    def check_verdicts(self) -> Iterator[str]:
        return false_verdicts(self.samples["requests"], self.samples["verdicts"])

    def _is_mild(self) -> bool:
        return len(self._round.faults) == 1 and bool(MILD.match(self._round.faults[0].kind))

    def check_restarts(self) -> Iterator[str]:
        for name in WRITERS:
            instances = list(dict.fromkeys(fields[0] for _, fields in self.samples[name]))
            if self._is_mild() and len(instances) > 1:
                yield f"a mild fault restarted {name}: {', '.join(instances)}"

    def check_outage(self) -> Iterator[str]:
        limit = MILD_OUTAGE + sum(fault.length for fault in self._round.faults if fault.kind.startswith("blip"))
        for client in ("http", "tcp"):
            if self._is_mild() and (gap := self.longest_gap(client)) > limit:
                yield f"a mild fault left the {client} client without an answer for {gap:.1f} s"
