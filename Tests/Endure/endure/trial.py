"""One cluster under test, and the verdict on each of its rounds."""

import os
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager

from . import cluster, idle
from .events import SiteRound, properties
from .faults import Round
from .inspection import Inspection
from .lab import Lab, SetupError, clock, must
from .ledger import Ledger
from .plan import Fault
from .rows import Rows
from .traces import Traces

# Seconds. A failed fence is repeated after up to a minute.
RECOVERY_TIMEOUT = 120
CONVERGENCE_TIMEOUT = 30


def eventually(check: Callable[[], Iterable[str]], seconds: float) -> list[str]:
    deadline = time.monotonic() + seconds
    while (violations := list(check())) and time.monotonic() < deadline:
        time.sleep(1)
    return violations


class Trial:
    def __init__(self, lab: Lab, counts: Counter[str]) -> None:
        self.lab, self._counts = lab, counts
        self.ledger = Ledger(lab, counts)
        self.inspection = Inspection(lab)
        self._rows: Rows = Rows(lab)
        self.traces = Traces(lab, self.new_round(), None)
        self.checks_growth = True
        self.idle_judge: idle.IdleJudge | None = None
        self._last_node_serves: bool = False
        self._properties: dict[str, str] = {"last-node-serves": "false"} | properties([])
        # The names of all checkers that have run.
        self.checkers: set[str] = set()

    def new_round(self, faults: Sequence[Fault] = ()) -> Round:
        kind = SiteRound if any(fault.is_site for fault in faults) else Round
        return kind(self.lab, self.ledger, faults, self.inspection.status.get("version", 0))

    def configure(self, faults: Sequence[Fault], last_node_serves: bool) -> None:
        wanted = {"last-node-serves": str(last_node_serves).lower()} | properties(faults)
        if wanted != self._properties:
            settings = " ".join(f"{name}={value}" for name, value in wanted.items())
            must(self.lab.haven("ctl1", f"property set {settings} --wait"))
            self._properties, self._last_node_serves = wanted, last_node_serves
            # A rollback returns to this version.
            self.inspection.status |= self.lab.query("ctl1", "status")

    def judge(self, label: str, faults: Round) -> set[str]:
        """Prints each violation as it is found, and returns the names of the checkers that found any."""
        failed: set[str] = set()
        for name, findings in self._checks(faults):
            self.checkers.add(name)
            if violations := list(findings):
                self.lab.report(f"  VIOLATION {name}: {' | '.join(violations)[:900]}")
                failed.add(name)
        self._record(label, faults)
        if failed:
            self.lab.save_state(label)
        # Later rounds must not report the same violation again.
        if "failure" in failed:
            self.lab.haven("ctl1", "resource cleanup --wait")
        if "growth" in failed:
            self.inspection.reset_baseline()
        return failed

    def _checks(self, faults: Round) -> Iterator[tuple[str, Iterable[str]]]:
        yield "operator", faults.dead_ends
        unhealthy = eventually(lambda: self.inspection.check_health(bool(self.ledger.discardable)), RECOVERY_TIMEOUT)
        yield "health", unhealthy
        if not unhealthy:
            yield "failure", self.inspection.check_failures()
            yield "changes", eventually(self.ledger.check, CONVERGENCE_TIMEOUT)
            self.ledger.settle()
            yield "rows", self._rows.check(faults.partitions, faults.declarations)
            yield "timeline", eventually(self.inspection.check_timeline, CONVERGENCE_TIMEOUT)
            if self.checks_growth:
                yield "growth", eventually(self.inspection.check_growth, CONVERGENCE_TIMEOUT)
            if self.idle_judge:
                found = self.idle_judge.violations(idle.measure(self.lab, idle.MOST_WINDOWS))
                yield from ((f"idle-{kind}", violations) for kind, violations in found.items())
        may_branch = any(fault.is_cold_start for fault in faults.faults)
        yield "crash", self.inspection.check_crashes(faults.signalled, faults.broken_proxies, may_branch)
        traces = self.traces = Traces(self.lab, faults, self.traces)
        yield "fence", traces.check_fences()
        yield "twice", traces.check_overlap(*cluster.WRITERS)
        yield "promoted", traces.check_overlap(*cluster.ROLES)
        yield "address", traces.check_addresses(self._last_node_serves)
        yield "answer", traces.check_answers()
        yield "verdict", traces.check_verdicts()
        yield "order", traces.check_order()
        yield "restart", traces.check_restarts()
        yield "outage", traces.check_outage()

    def _record(self, label: str, faults: Round) -> None:
        traces = self.traces
        for w in sorted(faults.windows + traces.fences, key=lambda window: window.begin):
            self.lab.append(
                "faults.log",
                f"{label} {clock(w.begin)} {clock(w.end)} {w.effect.name} {','.join(w.hosts)} {','.join(w.peers)}",
            )
        self._counts.update(faults=len(faults.faults), missed=len(faults.missed), fences=len(traces.fences))
        self._counts.update(f"requests-{verdict}" for _, (_, verdict) in traces.samples["requests"])
        self._counts.update(f"verdicts-{level}" for _, (_, level, _) in traces.samples["verdicts"])
        fenced = ", ".join(fence.hosts[0] for fence in traces.fences) or "none"
        self.lab.report(
            f"  {label}: longest gaps {traces.longest_gap('http'):.1f} s (http), "
            f"{traces.longest_gap('tcp'):.1f} s (tcp); fenced: {fenced}; load {os.getloadavg()[0]:.1f}"
            + "".join(f"; missed {fault.kind}" for fault in faults.missed)
        )


@contextmanager
def running(lab: Lab, counts: Counter[str]) -> Iterator[Trial]:
    """A healthy cluster, which is removed afterwards."""
    try:
        cluster.build(lab)
        trial = Trial(lab, counts)
        if trial.judge("setup", trial.new_round()):
            raise SetupError("the cluster fails its checks before the first fault")
        trial.idle_judge = idle.IdleJudge(list(idle.measure(lab, idle.BASELINE_WINDOWS)))
        yield trial
    finally:
        lab.remove()
