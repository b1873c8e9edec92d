"""Injects the faults of one round, and records when each was in force."""

import os
import threading
import time
import uuid
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from random import Random

from . import cluster
from .fences import Effect, Window
from .lab import Lab, clock, must
from .ledger import STREAMS, Ledger
from .plan import Fault
from .recovery import DeadEnd

SYNC_MILLISECONDS = (150, 300, 700, 1200, 2000)
STALL_MILLISECONDS = 60_000
# Seconds for which commands that undo a fault are repeated.
UNDO_TIMEOUT = 90


def drop_rules(table: str, **matches: str) -> str:
    chains = (
        f"chain {hook} {{ type filter hook {hook} priority 0; {match} drop; }};" for hook, match in matches.items()
    )
    return f"{table} {{ {' '.join(chains)} }}"


@contextmanager
def dropped(lab: Lab, device: str, family: str, **matches: str) -> Iterator[None]:
    table = f"table {family} fault{uuid.uuid4().hex}"
    must(lab.in_network_of(device, "nft", drop_rules(table, **matches)))
    try:
        yield
    finally:
        must(lab.in_network_of(device, "nft", f"delete {table}"))


def bmc_outage(lab: Lab, host: str, is_dead: bool = True) -> AbstractContextManager[None]:
    packets = lab.bmc_address(host) + ("" if is_dead else " numgen random mod 100 < 25")
    return dropped(lab, "mgmt", "inet", input="ip daddr " + packets, output="ip saddr " + packets)


def hidden_executable(path: str, replacement: str = "/bin/false") -> tuple[str, str]:
    """The commands that replace a program and restore it. The mount is private to the host."""
    return f"mount --bind {replacement} {path}", f"umount -l {path}"


class Round:
    def __init__(self, lab: Lab, ledger: Ledger, faults: Sequence[Fault] = (), version: int = 0) -> None:
        self._lab, self._ledger, self._version = lab, ledger, version
        self.faults = faults
        self.windows: list[Window] = []
        # The times of the harness's own power-off commands.
        self.power_cuts: list[Window] = []
        # The times in which the service network was split too.
        self.partitions: list[Window] = []
        self.signalled: Counter[tuple[str, str]] = Counter()
        # The hosts on which the proxy was kept from starting.
        self.broken_proxies: set[str] = set()
        # Faults that had no effect, because their host was off or their command was refused.
        self.missed: list[Fault] = []
        # The operator's statements that nodes are off.
        self.declarations: list[Window] = []
        # How the service stayed down although it had to return.
        self.dead_ends: list[str] = []
        self._undo: list[Callable[[], bool]] = []
        self._sync_delays: dict[Fault, dict[str, int]] = {}
        self._disk_lock = threading.Lock()
        # The lab has one partition at a time.
        self._partition_lock = threading.Lock()

    def run(self, random: Random) -> None:
        done = threading.Event()
        with ThreadPoolExecutor(len(self.faults) + STREAMS) as pool:
            streams = [pool.submit(self._ledger.stream, n, Random(random.random()), done) for n in range(STREAMS)]
            try:
                list(pool.map(self._inject, self.faults))
                time.sleep(1)
            finally:
                done.set()
            for stream in streams:
                stream.result()
        deadline = time.monotonic() + UNDO_TIMEOUT
        while self._undo and time.monotonic() < deadline:
            time.sleep(1)
            self._undo = [step for step in self._undo if not step()]

    @contextmanager
    def noting_dead_end(self) -> Iterator[None]:
        try:
            yield
        except DeadEnd as error:
            self.dead_ends.append(str(error))
            self._lab.save_state(f"dead-end-{clock(time.time())}")

    def _inject(self, fault: Fault) -> None:
        time.sleep(1 + fault.delay)
        lab, target, other, random = self._lab, fault.target, fault.other, Random(fault.seed)
        kind, _, variant = fault.kind.partition(":")
        hosts = {"all": lab.hosts, "others": lab.others(target)}.get(variant, [target])
        match kind, variant:
            case "power", _:
                self._cut_power(fault, hosts)
            case "partition" | "blip", "all":
                with self._partition_lock, self._window(Effect.CUT, hosts, hosts):
                    self._partition(fault, [[host] for host in hosts])
            case "partition", _:
                side = [target, other][: random.randint(1, min(2, len(lab.hosts) // 2))]
                with self._partition_lock, self._window(Effect.CUT, side, lab.others(*side)):
                    self._partition(fault, [side, lab.others(*side)])
            case "blip", "agent":
                self._signal(fault, "STOP", "havend")
            case "oneway", "peer":
                with self._window(Effect.CUT, hosts, [other]):
                    self._drop(fault, input=f"ip saddr {lab.heartbeat_address(other)}")
            case "oneway" | "blip", _:
                inbound, outbound = {"input": "iif eth1"}, {"output": "oif eth1"}
                with self._window(Effect.CUT, hosts, lab.others(target)):
                    self._drop(fault, **{"in": inbound, "out": outbound, "one": inbound | outbound}[variant])
            case "loss", percent:
                some = f"eth1 numgen random mod 100 < {percent}"
                self._drop(fault, input="iif " + some, output="oif " + some)
            case "slow-disk", _:
                self._delay_syncs(fault, Effect.SLOW_DISK, hosts, random.choice(SYNC_MILLISECONDS))
            case "stall", _:
                effect = Effect.STALLED if variant == "one" else Effect.SLOW_DISK
                self._delay_syncs(fault, effect, hosts, STALL_MILLISECONDS)
            case "bmc", _:
                self._disturb_bmc(fault, is_dead=variant == "dead")
            case "KILL" | "STOP", program:
                self._signal(fault, kind, program)
            case "broken-proxy", _:
                with ThreadPoolExecutor(len(hosts)) as pool:
                    list(pool.map(self._break_proxy, (replace(fault, target=host) for host in hosts)))
            case "standby", _:
                self._operate(fault, other, f"node standby {target}")
                self._restore(lambda: self._succeeds(other, f"node unstandby {target}"))
            case "move", _:
                resource = random.choice(["VIP0", "Single", "Group", "State"])
                self._operate(fault, target, f"resource move {resource} {other}")
            case "stop", _:
                self._stop(fault, hosts)
            case "rollback", _:
                self._ledger.roll_back(target, self._version)
            case "remove", _:
                self._remove(fault)
            case _:
                raise ValueError(f"unknown fault {fault.kind}")

    @contextmanager
    def _window(self, effect: Effect, hosts: list[str], peers: Sequence[str] = ()) -> Iterator[Window]:
        window = Window(effect, hosts, time.time(), peers=tuple(peers))
        self.windows.append(window)
        yield window
        window.end = time.time()

    def _cut_power(self, fault: Fault, hosts: list[str]) -> None:
        with self._window(Effect.OFF, hosts) as window:
            self._lab.power("off", hosts)
            self.power_cuts.append(Window(Effect.OFF, hosts, window.begin, time.time()))
            time.sleep(fault.length)
            self._lab.power("on", hosts)

    def _partition(self, fault: Fault, groups: list[list[str]]) -> None:
        began = time.time()
        must(self._lab.control("partition", "/".join(map(",".join, groups))))
        time.sleep(fault.length)
        must(self._lab.control("heal"))
        self.partitions.append(Window(Effect.CUT, self._lab.hosts, began, time.time()))

    def _drop(self, fault: Fault, **matches: str) -> None:
        table = f"table inet fault{fault.seed}"
        self._hold(fault, f"nft '{drop_rules(table, **matches)}'", f"nft delete {table}")

    def _hold(self, fault: Fault, begin: str, end: str) -> None:
        if not self._lab.hold(fault.target, begin, fault.length, end):
            self.missed.append(fault)

    def _signal(self, fault: Fault, name: str, program: str) -> None:
        processes = self._lab.processes(fault.target, program)
        self.signalled[fault.target, program] += len(processes)
        ids = " ".join(processes)
        silenced = [fault.target] if program == "havend" else []
        with self._window(Effect.KILLED if name == "KILL" else Effect.FROZEN, silenced) as window:
            if name == "STOP":
                self._hold(fault, f"kill -STOP {ids}", f"kill -CONT {ids}")
            elif self._lab.on(fault.target, f"kill -KILL {ids}").returncode:
                self.missed.append(fault)
        if not silenced:
            self.windows.remove(window)

    def _break_proxy(self, fault: Fault) -> None:
        """Kills the proxy and hides its executable."""
        processes = self._lab.processes(fault.target, "haven-proxy")
        self.signalled[fault.target, "haven-proxy"] += len(processes)
        self.broken_proxies.add(fault.target)
        hide, restore = hidden_executable('"$(realpath "$(command -v haven-proxy)")"')
        self._hold(fault, f"{hide} && kill -KILL {' '.join(processes)}", restore)

    def _delay_syncs(self, fault: Fault, effect: Effect, hosts: list[str], milliseconds: int) -> None:
        def apply(delays: dict[str, int]) -> None:
            with self._disk_lock:
                self._sync_delays[fault] = delays
                for host in hosts:
                    longest = max(each.get(host, 0) for each in self._sync_delays.values())
                    os.truncate(cluster.delay_file(self._lab, host), longest)

        if milliseconds != STALL_MILLISECONDS:
            self._lab.report(f"  a sync takes {milliseconds} ms on {', '.join(hosts)}")
        with self._window(effect, hosts):
            apply(dict.fromkeys(hosts, milliseconds))
            time.sleep(fault.length)
            apply({})

    def _disturb_bmc(self, fault: Fault, is_dead: bool) -> None:
        effect = Effect.BMC_DEAD if is_dead else Effect.BMC_LOSSY
        with self._window(effect, [fault.target]), bmc_outage(self._lab, fault.target, is_dead):
            time.sleep(fault.length)
        # As the manual asks after a repair: failed device checks back off for minutes.
        self._undo.append(lambda: self._succeeds(fault.other, "stonith check"))

    def _succeeds(self, host: str, command: str) -> bool:
        return self._lab.haven(host, command, 60).returncode == 0

    def _operate(self, fault: Fault, host: str, command: str) -> None:
        if not self._succeeds(host, command):
            self.missed.append(fault)
        time.sleep(fault.length)

    def _restore(self, step: Callable[[], bool]) -> None:
        """Runs the step now and after all faults, because the command that it reverses may take effect late."""
        step()
        self._undo.append(step)

    def _stop(self, fault: Fault, hosts: list[str]) -> None:
        def start() -> bool:
            failed = [host for host in hosts if not self._succeeds(host, "cluster start")]
            window.end = time.time()
            return not failed

        with self._window(Effect.LEFT, hosts) as window:
            self._operate(fault, fault.target, "cluster stop --all" if len(hosts) > 1 else "cluster stop --force")
            self._restore(start)

    def _remove(self, fault: Fault) -> None:
        def add_again() -> bool:
            if not self._succeeds(fault.other, f"node remove {fault.target} --if-exists"):
                return False
            self._lab.haven(fault.target, "cluster destroy")
            commands = (
                f"node add {cluster.member(self._lab, fault.target)} --start",
                f"stonith delete ipmi-{fault.target} --if-exists",
                cluster.create_device(self._lab, fault.target),
            )
            is_back = all(self._succeeds(fault.other, command) for command in commands)
            window.end = time.time()
            return is_back

        with self._window(Effect.LEFT, [fault.target]) as window:
            self._operate(fault, fault.other, f"node remove {fault.target}")
        self._undo.append(add_again)
