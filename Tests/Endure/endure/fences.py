"""Decides from the measured times of the faults whether a fence was needed. It never asks the cluster."""

import math
from dataclasses import dataclass
from enum import Enum, auto

# Seconds. The default of the property `fence-grace`.
FENCE_GRACE = 5.0
# From the end of a fault until the node is heard again, and a power-off that was already sent has taken effect.
RECONNECT = 2.0
# The same for a host that boots.
BOOT = 5.0
# A node that has not got its lease back must be heard for so long to get a new grace.
NEW_GRACE = 3.0
# How long an interrupted fence may take to complete once nothing hinders it.
COMPLETION = 10.0
STEP = 0.05


class Effect(Enum):
    OFF = auto()
    FENCED = auto()
    FROZEN = auto()
    KILLED = auto()
    STALLED = auto()  # Its disk. The node stops voting, but is still heard.
    LEFT = auto()  # Stopped or removed by the operator.
    CUT = auto()  # The hosts cannot exchange heartbeats with the peers.
    SLOW_DISK = auto()
    BMC_DEAD = auto()
    BMC_LOSSY = auto()


SILENT = (Effect.OFF, Effect.FROZEN, Effect.KILLED)
RESTARTING = (Effect.OFF, Effect.KILLED, Effect.LEFT)


@dataclass
class Window:
    """From before a fault was injected until after it was undone."""

    effect: Effect
    hosts: list[str]
    begin: float
    end: float = math.inf
    peers: tuple[str, ...] = ()

    @property
    def recovered(self) -> float:
        return self.end + (BOOT if self.effect in (Effect.OFF, Effect.FENCED, Effect.LEFT) else RECONNECT)

    def covers(self, at: float) -> bool:
        return self.begin <= at <= self.recovered

    def overlaps(self, other: "Window") -> bool:
        return self.begin <= other.recovered and other.begin <= self.recovered

    def separates(self, one: str, other: str) -> bool:
        return (one in self.hosts and other in self.peers) or (other in self.hosts and one in self.peers)


class FenceJudge:
    def __init__(self, hosts: list[str], windows: list[Window]) -> None:
        self._hosts, self._windows = hosts, windows

    def objection(self, host: str, at: float) -> str | None:
        """Why the power-off of the host at that time was needless; None if the faults justify it."""
        # A node that is off is fenced at once, and that fence may hit it while it boots.
        if any(w.begin <= at <= self._completed(host, w.begin, w.recovered) for w in self._of(host, Effect.OFF)):
            return None
        previous = max((w.begin for w in self._of(host, Effect.FENCED) if w.begin < at), default=None)
        if previous is not None and not any(previous < w.begin < at for w in self._windows):
            return "it had already been fenced for this loss"
        absences = self._absences(host, at)
        for begin, end in absences:
            if begin + FENCE_GRACE <= end and at <= self._completed(host, begin + FENCE_GRACE, end):
                return None
        if not absences:
            return "no fault separated it from a quorum"
        begin, end = absences[-1]
        if end == at:
            return f"its fault had begun only {at - begin:.1f} s before"
        return f"it had been back for at least {at - end:.1f} s"

    def _of(self, host: str, *effects: Effect) -> list[Window]:
        return [w for w in self._windows if w.effect in effects and host in w.hosts]

    def _absences(self, host: str, until: float) -> list[tuple[float, float]]:
        """The unbroken periods in which a quorum may have missed the host."""
        periods: list[list[float]] = [[]]
        start = min((w.begin for w in self._windows), default=until)
        for at in [start + step * STEP for step in range(int((until - start) / STEP))] + [until]:
            if self._is_silent(host, at) or self._is_outnumbered(host, at):
                periods[-1].append(at)
            elif periods[-1] and at - periods[-1][-1] > NEW_GRACE - RECONNECT:
                periods.append([])
        return [(times[0], times[-1]) for times in periods if any(self._has_fencer(host, at) for at in times)]

    def _is_silent(self, host: str, at: float) -> bool:
        windows = self._of(host, *SILENT)
        # An agent cannot start before its disk has synced.
        disks = self._of(host, Effect.SLOW_DISK, Effect.STALLED)
        windows += [w for w in disks if any(map(w.overlaps, self._of(host, *RESTARTING)))]
        # A leave may go unheard while other faults are in force.
        severe = [w for w in self._windows if w.effect in (*SILENT, Effect.STALLED, Effect.CUT)]
        windows += [w for w in self._of(host, Effect.LEFT) if any(map(w.overlaps, severe))]
        return any(w.covers(at) for w in windows)

    def _reached(self, host: str, at: float) -> set[str]:
        cuts = [w for w in self._windows if w.covers(at)]
        return {peer for peer in self._hosts if peer == host or not any(w.separates(host, peer) for w in cuts)}

    def _certain_voters(self, at: float) -> set[str]:
        """A node that has been down in this round may not have its vote back yet."""
        return {
            host
            for host in self._hosts
            if not self._is_silent(host, at)
            and not any(w.covers(at) for w in self._of(host, Effect.STALLED))
            and not any(w.begin < at for w in self._of(host, Effect.OFF, Effect.FENCED, Effect.LEFT))
        }

    def _is_outnumbered(self, host: str, at: float) -> bool:
        reached = self._reached(host, at)
        return len(reached & self._certain_voters(at)) <= len(self._hosts) - len(reached) > 0

    def _has_fencer(self, host: str, at: float) -> bool:
        voters = len(self._certain_voters(at))
        return any(2 * len(self._reached(peer, at)) >= voters for peer in self._hosts if peer != host)

    def _completed(self, host: str, due: float, end: float) -> float:
        """When a fence that could begin between `due` and `end` must be over.

        Once "off" may have been sent, a fence is carried through. A fault of the BMC or of the fencing node delays that.
        """
        dead = self._of(host, Effect.BMC_DEAD)
        if any(w.begin + RECONNECT < due and end < w.end for w in dead):
            return end
        hindrances = dead + self._of(host, Effect.BMC_LOSSY)
        hindrances += [
            w
            for w in self._windows
            if w.effect in (*SILENT, Effect.STALLED, Effect.CUT, Effect.LEFT) and w.hosts != [host] and w.begin > due
        ]
        return max([end] + [w.recovered + COMPLETION for w in hindrances if w.begin < end and due < w.recovered])
