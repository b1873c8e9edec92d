"""Thousands of changes at a site of the usual size: the agents' memory must level off."""

import shutil

from .changes import cycle
from .cluster import SOURCES
from .lab import Lab, must
from .scale import enlarge
from .trial import Trial

SAMPLES = 10
# What an agent may gain in the second half of the changes. Its bounded histories fill in the first.
ALLOWANCE_KIB = 3072


def private_kib(lab: Lab, host: str) -> int:
    (agent,) = lab.processes(host, "havend")
    return int(lab.on(host, f"grep RssAnon /proc/{agent}/status").stdout.split()[1])


def check_memory(trial: Trial, changes: int) -> bool:
    lab = trial.lab
    enlarge(trial, listeners=40, resources=30)
    cycles = max(1, changes // SAMPLES // len(list(cycle(0))))
    program = shutil.copy(SOURCES / "changes.py", lab.directory)
    samples: list[list[int]] = []
    for part in range(SAMPLES + 1):
        if part:
            script = f"/usr/bin/python3 -I {program} {(part - 1) * cycles} {part * cycles}"
            must(lab.on(lab.hosts[part % len(lab.hosts)], script, timeout=30 * cycles))
        samples.append([private_kib(lab, host) for host in lab.hosts])
        lab.report(f"version {lab.query('ctl1', 'status').get('version')}: the agents have {samples[-1]} KiB")
    growth = max(last - middle for middle, last in zip(samples[SAMPLES // 2], samples[-1], strict=True))
    if growth > ALLOWANCE_KIB:
        lab.report(f"  VIOLATION memory: an agent grew by {growth} KiB in the second half, at most {ALLOWANCE_KIB}")
    return not trial.judge("changes", trial.new_round()) and growth <= ALLOWANCE_KIB
