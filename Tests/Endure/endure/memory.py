"""Thousands of changes at a site of the usual size: the agents' memory must level off."""

import shutil

from .changes import cycle
from .cluster import SOURCES
from .lab import Lab, must
from .scale import enlarge
from .trial import Trial

SAMPLES = 10
# A part must outlast the interval of the heap trace.
FEWEST_CYCLES = 20
# What an agent's heap in use may gain in the second half of the changes. The alert ledger fills in the first 9,000.
ALLOWANCE_KIB = 1536
# Resident memory has only a ceiling: it rises in steps whenever glibc gives another thread an arena.
RESIDENT_LIMIT_KIB = 48 * 1024


def private_kib(lab: Lab, host: str) -> int:
    (agent,) = lab.processes(host, "havend")
    return int(lab.on(host, f"grep RssAnon /proc/{agent}/status").stdout.split()[1])


def heap_kib(lab: Lab, host: str) -> int:
    """The lowest sample in the trace, which leaves out work in progress; see heap_trace.c."""
    (agent,) = lab.processes(host, "havend")
    rows = (line.split() for line in lab.on(host, "cat /run/heap.trace").stdout.splitlines())
    return min(int(size) for process, size in rows if process == str(agent))


def check_memory(trial: Trial, changes: int) -> bool:
    lab = trial.lab
    enlarge(trial, listeners=40, resources=30)
    cycles = max(FEWEST_CYCLES, changes // SAMPLES // len(list(cycle(0))))
    program = shutil.copy(SOURCES / "changes.py", lab.directory)
    heaps: list[list[int]] = []
    peak = 0
    for part in range(SAMPLES):
        for host in lab.hosts:
            must(lab.on(host, ": >/run/heap.trace"))
        script = f"/usr/bin/python3 -I {program} {part * cycles} {(part + 1) * cycles}"
        must(lab.on(lab.hosts[part % len(lab.hosts)], script, timeout=30 * cycles))
        heaps.append([heap_kib(lab, host) for host in lab.hosts])
        resident = [private_kib(lab, host) for host in lab.hosts]
        peak = max(peak, *resident)
        lab.report(f"version {lab.query('ctl1', 'status').get('version')}: heap {heaps[-1]}, resident {resident} KiB")
    growth = max(last - middle for middle, last in zip(heaps[SAMPLES // 2], heaps[-1], strict=True))
    if growth > ALLOWANCE_KIB:
        lab.report(f"  VIOLATION memory: a heap grew by {growth} KiB in the second half, at most {ALLOWANCE_KIB}")
    if peak > RESIDENT_LIMIT_KIB:
        lab.report(f"  VIOLATION memory: an agent had {peak} KiB resident, at most {RESIDENT_LIMIT_KIB}")
    return not trial.judge("changes", trial.new_round()) and growth <= ALLOWANCE_KIB and peak <= RESIDENT_LIMIT_KIB
