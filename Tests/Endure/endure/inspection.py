"""The checkers that examine the hosts after a round. Each yields its violations."""

import json
import re
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Any

from .cluster import ROLES, WRITERS
from .lab import PROGRAMS, Lab, clock
from .ledger import DISCARDED
from .probes import LINGERING, VIPS

EXITS = {"havend": "the agent ended", "haven-proxy": "haven-proxy: .*restarting", "haven-guard": "haven-guard ended"}
BRANCH_RESTART: re.Pattern[str] = re.compile("(another branch|continues alone).* agent restarts")
# What a host may use beyond the first measurement.
ALLOWANCE = {"KiB": 24_000, "descriptors": 30, "threads": 6, "processes": 1, "disk-KiB": 64_000}


def without_branch_restarts(lines: Sequence[str]) -> list[str]:
    """Each announcement of a restart on another branch excuses the agent's next exit, unless a signal ends it."""
    kept: list[str] = []
    is_announced = False
    for line in lines:
        if not (is_announced and f"{EXITS['havend']} (exit code 1)" in line):
            kept.append(line)
        is_announced = EXITS["havend"] not in line and (is_announced or bool(BRANCH_RESTART.search(line)))
    return kept


def check_service(lab: Lab, names: Sequence[str]) -> Iterator[str]:
    """The listeners answer, and the named traces are being written."""
    for name in names:
        path = lab.directory / f"{name}.trace"
        if not path.exists() or time.time() - path.stat().st_mtime > 1:
            yield f"{name} runs nowhere"
    for url in (f"{VIPS[0]}/", f"{VIPS[1]}:7000/", f"{VIPS[0]}:8404/"):
        if lab.on("client", f"curl --noproxy '*' -fsm2 http://{url}").returncode:
            yield f"{url} does not answer"


class Inspection:
    def __init__(self, lab: Lab) -> None:
        self._lab = lab
        # As of the last health check.
        self.status: dict[str, Any] = {}
        self._baseline: dict[tuple[str, str], int] = {}

    def check_health(self, may_discard: bool = False) -> Iterator[str]:
        lab = self._lab
        for host in lab.hosts:
            verdict = lab.query(host, "status --check")
            if verdict.get("counts", {}).get("nodesOnline") != len(lab.hosts):
                yield f"{host}: {verdict.get('summary', 'is off')}"
                return
            problems = [p for p in verdict["problems"] if not (may_discard and p["code"] == DISCARDED)]
            yield from (f"{host}: {p['message']}" for p in problems if not LINGERING.search(p["message"]))
        yield from check_service(lab, (*WRITERS, *ROLES, "rows"))
        self.status = lab.query("ctl1", "status")
        if len(self.status.get("quorum", {}).get("voters", [])) != len(lab.hosts):
            yield "not every node votes"

    def check_failures(self) -> Iterator[str]:
        """No fault touches a resource, so none may fail."""
        for resource in self.status["resources"]:
            if resource.get("failures"):
                yield f"{resource['name']}: {resource['failures']}"

    def check_timeline(self) -> Iterator[str]:
        """Events of the same millisecond may be listed in any order."""
        timelines = {
            host: {json.dumps(event, sort_keys=True) for event in self._lab.query(host, "history").get("events", [])}
            for host in self._lab.hosts
        }
        for host, events in timelines.items():
            if not events or events != timelines["ctl1"]:
                yield f"{host} and ctl1 differ: {sorted(events ^ timelines['ctl1'])[:2]}"

    def check_crashes(
        self, signalled: Counter[tuple[str, str]], broken_proxies: set[str], may_branch: bool
    ) -> Iterator[str]:
        while self._lab.crashed_commands:
            yield self._lab.crashed_commands.pop()
        for host in self._lab.hosts:
            lines = self._lab.fetch_log(host)
            signs: str = "Fatal error|Program crashed|the agent crashed|MISUSE"
            yield from (f"{host}: {line}" for line in lines if re.search(signs, line))
            if host in broken_proxies:
                lines = [line for line in lines if "haven-proxy: it did not start" not in line]
            if may_branch:
                lines = without_branch_restarts(lines)
            for program, pattern in EXITS.items():
                exits = [line for line in lines if re.search(pattern, line)]
                if len(exits) > signalled[host, program]:
                    yield f"{host}: {exits}"

    def check_growth(self) -> Iterator[str]:
        for host in self._lab.hosts:
            for (program, unit), value in self._usage(host).items():
                first = self._baseline.setdefault((program, unit), value)
                if value > first + ALLOWANCE[unit]:
                    yield f"{program} on {host} grew from {first} to {value} {unit}"

    def reset_baseline(self) -> None:
        self._baseline.clear()

    def _usage(self, host: str) -> Counter[tuple[str, str]]:
        used = Counter({("store", "disk-KiB"): int(self._lab.on(host, "du -sk /var/lib/haven | cut -f1").stdout or 0)})
        script = f"""ps -o pid=,comm=,rss=,nlwp=,args= -C {",".join(PROGRAMS)} | grep -v supervise |
            while read pid name rss threads _; do echo $name $rss $(ls /proc/$pid/fd | wc -l) $threads 1; done"""
        for program, *values in map(str.split, self._lab.on(host, script).stdout.splitlines()):
            for unit, value in zip(("KiB", "descriptors", "threads", "processes"), values, strict=True):
                used[program, unit] += int(value)
        figures = " ".join(f"{program}.{unit}={value}" for (program, unit), value in sorted(used.items()))
        self._lab.append("usage.log", f"{clock(time.time())} {host} {figures}")
        return used
