"""Runs one cell under one stack, and measures the harm from outside."""

import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import replace
from threading import Timer

from endure.lab import Lab, Sample, SetupError, clock, must, pause, wait_for
from endure.probes import VERDICT_INTERVAL
from endure.verdicts import DETECTION, false_verdicts

from .faults import Injection
from .harm import Harm, longest_outage, time_with_two_owners, time_with_two_writers
from .plan import OVERLAP_DELAY, Cell
from .prediction import has_continued, scenario
from .sites import HOLDER, VIP
from .stacks import Haven
from .stage import Stage

# What these hold from before the event is discarded.
TRACES: tuple[str, ...] = ("cuts", "arp", "writers")
# Seconds without a failure before an event, and with all nodes and without a failure after it.
WARM_UP: float = 3
SETTLING: float = 8
# Seconds after the repair until a site counts as needing an operator.
RECOVERY_TIMEOUT: float = 50
# Seconds for which a fenced node stays off once the fault is repaired.
BOOT_DELAY: float = 5
# Seconds without an answer that interrupt a steady service.
LONGEST_GAP: float = 1
# Seconds for which HTTP sessions idle before a server behind the proxy hangs, and afterwards.
SESSION_HOLD: tuple[float, float] = (0.3, 1.5)
# The faults that only a resource agent's monitor notices.
MONITORED_FAULTS: tuple[str, ...] = ("service/dies", "service/hangs", "service/cannot-start")


class Observation:
    def __init__(self, stage: Stage) -> None:
        self._stage: Stage = stage
        self._lab: Lab = stage.lab
        self._requests: list[Sample] = []
        self._verdicts: list[Sample] = []
        self._begin: float = 0
        # The current boot of each healthy node.
        self.boots: dict[str, str] = {host: self._lab.boot_id(host) for host in self._lab.hosts}

    def measure(self, disturb: Callable[[], object]) -> Harm:
        lab = self._lab
        with self._clients(), ThreadPoolExecutor(1) as pool:
            wait_for("a steady service", lambda: self._is_steady(WARM_UP))
            # keepalived may move the address again after a boot, if the holder's first check has failed.
            if not self._stage.has_addresses_in_place():
                raise SetupError("a virtual IP had left its holder before the event")
            for name in TRACES:
                lab.trace(name)
            begin = self._begin = time.time()
            lab.append("report.log", f"{clock(begin)} the event begins")
            disturbance = pool.submit(disturb)
            while not disturbance.done():
                self._watch()
            disturbance.result()
            has_recovered = self._await_recovery()
            end = time.time()
        requests = [sample for sample in self._read_requests() if begin <= sample.at <= end]
        return Harm(
            outage=longest_outage(requests, self._stage.site.endpoints, begin, end),
            failed=sum(verdict != "ok" for _, (_, verdict) in requests),
            cut=len(lab.trace("cuts")),
            lost=self._lost_writes(),
            owners=time_with_two_owners(lab.trace("arp")),
            writers=time_with_two_writers(lab.trace("writers")),
            fenced=sum(lab.boot_id(host) != boot for host, boot in self.boots.items()),
            operator=not has_recovered,
            false_ok=any(false_verdicts(requests, self._verdicts)),
        )

    def has_continued(self, seconds: float) -> bool:
        """Whether clients were served at the end of a fault that lasted so long."""
        return has_continued(self._requests, self._stage.site.endpoints, self._begin + seconds)

    @contextmanager
    def _clients(self) -> Iterator[None]:
        lab = self._lab
        lab.trace("acknowledged")
        site = self._stage.site
        arguments = " ".join((str(site.request_interval), *site.endpoints))
        # At real-time priority, so that no outage is the client's own.
        command = f"chrt --fifo 1 /usr/bin/python3 -B {lab.directory}/clients.py {arguments}"
        started = lab.on("client", f"ip neigh flush all; setsid {command} >>{lab.directory}/clients.log 2>&1 & echo $!")
        must(started)
        try:
            yield
        finally:
            must(lab.on("client", f"kill {started.stdout}"))

    def _read_requests(self) -> list[Sample]:
        self._requests += self._lab.trace("requests")
        return self._requests

    def _recent(self, seconds: float) -> tuple[list[Sample], float]:
        """The latest requests, and the longest outage among them."""
        now = time.time()
        recent = [sample for sample in self._read_requests() if sample.at > now - seconds]
        return recent, longest_outage(recent, self._stage.site.endpoints, now - seconds, now)

    def _is_steady(self, seconds: float) -> bool:
        recent, outage = self._recent(seconds)
        return outage < LONGEST_GAP and all(verdict == "ok" for _, (_, verdict) in recent)

    def _watch(self) -> None:
        """Waits a moment, and asks for Haven's verdict if clients have been failing."""
        pause(1)
        is_due = not self._verdicts or time.time() > self._verdicts[-1].at + VERDICT_INTERVAL
        if isinstance(self._stage.stack, Haven) and is_due and self._recent(DETECTION)[1] >= DETECTION:
            for host in self._lab.hosts:
                asked = time.time()
                level = "other" if self._lab.haven(host, "status --check", 3).returncode else "ok"
                self._verdicts.append(Sample(asked, [host, level, str(time.time())]))

    def _await_recovery(self) -> bool:
        """A node that returns can take resources back, so the service must stay steady after the last one has joined."""
        deadline = time.monotonic() + RECOVERY_TIMEOUT
        off_since: dict[str, float] = {}
        while (now := time.monotonic()) < deadline:
            off_since = {host: off_since.get(host, now) for host in self._lab.hosts if not self._lab.boot_id(host)}
            if due := [host for host, since in off_since.items() if now > since + BOOT_DELAY]:
                self._lab.power("on", due)
            self._watch()
            if not off_since and self._is_steady(LONGEST_GAP) and self._stage.stack.is_complete():
                settled = time.monotonic() + SETTLING
                while time.monotonic() < settled and self._is_steady(2 * LONGEST_GAP):
                    self._watch()
                if time.monotonic() >= settled and self._stage.stack.is_complete():
                    return True
        return False

    def _lost_writes(self) -> int | None:
        if not self._stage.site.has_postgresql:
            return 0
        stored = self._lab.on("client", f"psql -h {VIP} -U postgres -Atc 'select value from writes'", 10)
        acknowledged = {value for _, (value,) in self._lab.trace("acknowledged")}
        return None if stored.returncode else len(acknowledged - set(stored.stdout.split()))


def hold_sessions(lab: Lab) -> None:
    """With leastconn, one stuck request keeps all others from a hung server. This makes it a new client's."""
    marker = lab.directory / "hold-sessions"
    marker.touch()
    time.sleep(SESSION_HOLD[0])
    Timer(SESSION_HOLD[1], marker.unlink).start()


def run_cell(stage: Stage, cell: Cell) -> Harm:
    stage.lab.append("report.log", f"{clock(time.time())} {cell.name}")
    stage.reset(cell.leader)
    observation = Observation(stage)
    injections = [Injection(stage, event) for event in cell.events]
    for host in {host for event in cell.events if not event.fault.is_mild for host in event.hosts}:
        del observation.boots[host]

    def inject(index: int) -> None:
        time.sleep(index * OVERLAP_DELAY)
        injections[index].run()
        observation.boots |= injections[index].boots

    def disturb() -> None:
        # Otherwise the outage would depend on where the fault falls in the monitor's interval.
        if stage.site.agent and cell.events[0].fault.name in MONITORED_FAULTS and HOLDER in cell.events[0].hosts:
            stage.await_monitor()
        if stage.site.has_proxy and cell.events[0].fault.name == "service/hangs":
            hold_sessions(stage.lab)
        with ThreadPoolExecutor(len(injections)) as pool:
            list(pool.map(inject, range(len(injections))))

    haven, covered = stage.stack if isinstance(stage.stack, Haven) else None, scenario(cell)
    is_ok = not haven or haven.is_ok()
    prediction = haven.predict(*covered) if haven and covered else None
    harm = replace(observation.measure(disturb), false_warning=not is_ok)
    # In an overlap, the other event may leave no node to move to, or no quorum.
    if len(injections) == 1 and injections[0].has_failed:
        harm = replace(harm, operator=True)
    if haven and covered:
        outcome = observation.has_continued(cell.events[0].fault.seconds)
        harm = replace(harm, predicted=True, mispredicted=prediction != outcome)
    # The first event may have ended what the second is aimed at.
    if injections[0].missed:
        raise SetupError(f"the fault did not begin on {', '.join(injections[0].missed)}")
    return harm
