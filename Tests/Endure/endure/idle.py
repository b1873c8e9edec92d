"""Checks that packets and wake-ups return to the rates that the cluster had before its first fault."""

import json
import math
import time
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from .cluster import probe
from .lab import Lab, SetupError, clock
from .probes import RATE_KINDS

# Events a second in one window, by host and kind. A kind is missing if it could not be measured.
Rates = dict[str, dict[str, float]]

BASELINE_WINDOWS: int = 3
# Twice the minute for which the former holder of an address keeps sending the list of its connections.
MOST_WINDOWS: int = 32
TOLERANCE: float = 4 / 3
# Packets a second from one node to one BMC. A device check runs once a minute, so the baseline usually has none.
DEVICE_CHECK_RATE: float = 10 / 60


def total(rates: Rates, kind: str) -> float:
    """A host's own rate depends on whether it leads and what it holds; the sum does not."""
    return sum(own.get(kind, math.inf) for own in rates.values())


def measure(lab: Lab, windows: int) -> Iterator[Rates]:
    def on(host: str) -> dict[str, float]:
        result = lab.on(host, probe(lab, "rates"))
        return {} if result.returncode else json.loads(result.stdout)

    for _ in range(windows):
        with ThreadPoolExecutor(len(lab.hosts)) as pool:
            rates = dict(zip(lab.hosts, pool.map(on, lab.hosts), strict=True))
        lab.append("rates.log", f"{clock(time.time())} {json.dumps(rates)}")
        yield rates


class IdleJudge:
    def __init__(self, baseline: Sequence[Rates]) -> None:
        self._limits: dict[str, float] = {}
        nodes = len(baseline[0])
        for kind in RATE_KINDS:
            idle = min(total(rates, kind) for rates in baseline)
            if kind == "bmc":
                idle = max(idle, nodes * (nodes - 1) * DEVICE_CHECK_RATE)
            if not 0 < idle < math.inf:
                raise SetupError(f"the idle rate of {kind} could not be measured; see rates.log")
            self._limits[kind] = TOLERANCE * idle

    def violations(self, windows: Iterable[Rates]) -> dict[str, list[str]]:
        """By kind. Periodic work comes in bursts, so each kind needs only one window within its limit."""
        found = {kind: ["not measured"] for kind in RATE_KINDS}
        for rates in windows:
            for kind, limit in self._limits.items():
                if total(rates, kind) <= limit:
                    found[kind] = []
                elif found[kind]:
                    hosts = ", ".join(f"{host} {own.get(kind, 'not measured')}" for host, own in rates.items())
                    found[kind] = [f"stays above {limit:.1f} a second in all: {hosts}"]
            if not any(found.values()):
                break
        return found
