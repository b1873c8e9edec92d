"""Changes the configuration during the faults, and remembers what the cluster acknowledged."""

import itertools
import re
import threading
import time
from collections import Counter
from collections.abc import Iterator, Sequence
from random import Random
from typing import NamedTuple

from .lab import Lab, must, pause


class Change(NamedTuple):
    create: str
    delete: str


SERVER = Change("lb server add ledger {key} 10.99.0.100:{port}", "lb server remove ledger {key}")
LISTENER = Change("lb listener create {key} bind=10.99.0.31:{port} service=metrics", "lb listener delete {key}")
PROCESS = Change("resource create {key} process command='/bin/sleep 1d'", "resource delete {key}")
RULE = Change(
    "lb rule add web 'http-request set-header {key} 1'", "lb rule remove web 'http-request set-header {key} 1'"
)
CHANGES = (SERVER, LISTENER, PROCESS, RULE)
STREAMS = 2
DISCARDED: str = "changes-discarded"
# Seconds until all running nodes have an acknowledged change.
REPLICATION_TIMEOUT: float = 15


def keys_in(text: str) -> list[int]:
    return [int(number) for number in re.findall(r"\bkey(\d+)\b", text)]


def change_of(key: int) -> Change:
    return CHANGES[key // STREAMS % len(CHANGES)]


def losses(
    expected: dict[int, bool | None], keys: set[int], discardable: set[int], reported: set[int]
) -> Iterator[str]:
    lost = {key for key, exists in expected.items() if exists not in (None, key in keys)}
    if forbidden := sorted(lost - discardable):
        yield f"lost the acknowledged creation or deletion of the keys {forbidden}"
    if silent := sorted(lost & discardable - reported):
        yield f"discarded the keys {silent} without the finding {DISCARDED}"


class Ledger:
    def __init__(self, lab: Lab, counts: Counter[str]) -> None:
        self._lab, self._counts = lab, counts
        # Whether each key must exist; None if a failed command left that open.
        self.expected: dict[int, bool | None] = {}
        self._settled: set[int] = set()
        # For the keys of `add`: when each was acknowledged, and the nodes that then had it.
        self._holders: dict[int, tuple[float, set[str]]] = {}
        # The keys that may be discarded, provided that this is reported.
        self.discardable: set[int] = set()
        self._serial = itertools.count(1)
        self._locks = [threading.Lock() for _ in range(STREAMS)]

    def stream(self, index: int, random: Random, done: threading.Event) -> None:
        """One of the concurrent streams of changes. Each deletes only its own keys."""
        while not done.wait(random.uniform(0.2, 1.5)):
            with self._locks[index]:
                own = [key for key, exists in self.expected.copy().items() if exists and key % STREAMS == index]
                deletes = len(own) > random.randint(3, 8)
                key = own[0] if deletes else STREAMS * next(self._serial) + index
                template = change_of(key).delete if deletes else change_of(key).create
                command = template.format(key=f"key{key}", port=10000 + key % 10000)
                result = self._lab.haven(random.choice(self._lab.hosts), command)
                # A key that is already gone stays expected, so that it is reported as lost.
                if not (deletes and re.search(rf"(there is no|has no) .*key{key}\b", result.stderr)):
                    self.expected[key] = None if result.returncode else not deletes
                self._counts["unacknowledged" if result.returncode else "changes"] += 1

    def add(self, hosts: Sequence[str]) -> None:
        """Makes one change while only these hosts run, and waits until each has it."""
        lab, key = self._lab, STREAMS * next(self._serial)
        failed = lab.haven(hosts[0], change_of(key).create.format(key=f"key{key}", port=10000 + key % 10000)).returncode
        self.expected[key] = None if failed else True
        self._counts["unacknowledged" if failed else "changes"] += 1
        holders, deadline = {hosts[0]}, time.monotonic() + REPLICATION_TIMEOUT
        while not failed and len(holders) < len(hosts) and time.monotonic() < deadline:
            holders |= {host for host in hosts if key in keys_in(lab.haven(host, "config export").stdout)}
            pause(0.2)
        self._holders[key] = time.time(), holders

    def excuse(self, absent: Sequence[str], at: float) -> None:
        """A majority has started without these nodes at that time, or an operator has declared them off."""
        self.discardable |= {
            key for key, (made, holders) in self._holders.items() if made < at and holders <= {*absent}
        }

    def roll_back(self, host: str, settled_version: int) -> None:
        with self._locks[0], self._locks[1]:
            failed = self._lab.haven(host, f"config rollback {settled_version} --yes").returncode
            for key, exists in self.expected.items():
                if exists not in (None, key in self._settled):
                    self.expected[key] = None if failed else not exists

    def check(self) -> Iterator[str]:
        """Every acknowledged change is in force: in each node's configuration, in its proxy and as a process."""
        lab = self._lab
        running: list[int] = []
        reported = {key for host, path in self._backups() for key in keys_in(lab.on(host, f"cat {path}").stdout)}
        for host in lab.hosts:
            keys = self._settled = set(keys_in(lab.haven(host, "config export").stdout))
            yield from (f"{host} {loss}" for loss in losses(self.expected, keys, self.discardable, reported))
            served = keys_in(lab.on(host, "echo show stat | socat -t5 - /run/haven/stats.sock").stdout)
            if different := set(served) ^ {key for key in keys if change_of(key) in (SERVER, LISTENER)}:
                yield f"the proxy of {host} differs from the configuration in the keys {different}"
            running += keys_in(lab.on(host, "ps eww -C sleep | grep -o 'HAVEN_RESOURCE=[^ ]*'").stdout)
        configured = sorted(key for key in self._settled if change_of(key) == PROCESS)
        if sorted(running) != configured:
            yield f"the processes of the keys {sorted(running)} run, but {configured} are configured"

    def settle(self) -> None:
        """Takes what the last check found as the truth for the next round."""
        for host, path in self._backups():
            self._lab.report(f"  {host} reports discarded changes")
            must(self._lab.on(host, f"rm -f {path}"))
        self.expected = {key: key in self._settled for key in self.expected}
        self._holders.clear()
        self.discardable.clear()

    def _backups(self) -> Iterator[tuple[str, str]]:
        """The hosts and files that the findings about discarded changes name."""
        for host in self._lab.hosts if self.discardable else ():
            for problem in self._lab.query(host, "status --check").get("problems", []):
                for finding in problem.get("parts") or [problem]:
                    if finding["code"] == DISCARDED and finding["node"] == host:
                        yield host, finding["subject"]
