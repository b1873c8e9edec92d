"""Injects an event and repairs it, in the same way under every stack."""

import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from functools import partial

from endure.faults import bmc_outage, dropped, hidden_executable
from endure.lab import Lab, SetupError, wait_for

from .plan import DEGRADED, Event
from .sites import HOLDER, VIP
from .stacks import COMMAND_TIMEOUT, Stack
from .stage import Stage

# Seconds for which a starved process is stopped, and then runs: a tenth of a processor at most.
STARVATION: tuple[float, float] = (0.36, 0.04)
FIREWALL: str = "flush ruleset; table inet filter { chain input { type filter hook input priority 0; }; }"

# For each program: an edit of its file, and a command that succeeds once that is in effect on the holder.
EDITS: dict[str, tuple[str, str]] = {
    "keepalived": (
        f"sed -i 's|^{VIP}/24|&\\n10.99.0.41/24|' /etc/keepalived/keepalived.conf",
        "ip -o address show to 10.99.0.41 | grep -q .",
    ),
    "haproxy": (
        "printf 'listen added\\n bind 127.0.0.1:9099\\n monitor-uri /\\n' >>/etc/haproxy/haproxy.cfg",
        "ss -Hltn sport = :9099 | grep -q .",
    ),
}
# Seconds in which a command that has succeeded must take effect, and from a power cut to an edit.
EFFECT_TIMEOUT: int = 10
EDIT_DELAY: float = 10
# Seconds from a node's return to the next reboot, in which its server passes its checks.
REBOOT_PAUSE: float = 6


class Injection:
    def __init__(self, stage: Stage, event: Event) -> None:
        self._stage: Stage = stage
        self._lab: Lab = stage.lab
        self._stack: Stack = stage.stack
        self._event: Event = event
        self._seconds: float = event.fault.seconds
        # The hosts on which it could not begin.
        self.missed: list[str] = []
        # The boots that it has caused on other hosts than its targets.
        self.boots: dict[str, str] = {}
        # Whether a reload was refused, or an operator's command had no effect.
        self.has_failed: bool = False

    def run(self) -> None:
        name, hosts = self._event.fault.name, self._event.hosts
        if name == "power/blackout":
            self._lab.power("off", self._lab.hosts)
            self._lab.power("on", self._lab.others(*hosts))
            self.boots = {host: self._lab.boot_id(host) for host in self._lab.others(*hosts)}
        if name == "power/rolling-reboot":
            return self._reboot_in_turn()
        if name.startswith("routine/edit-"):
            return self._edit(name.removeprefix("routine/edit-").removesuffix(DEGRADED), name.endswith(DEGRADED))
        inject = {
            "power": self._power,
            "network": self._network,
            "host": self._host,
            "service": self._service,
            "routine": self._routine,
        }[name.split("/")[0]]
        # An upgrade takes one node after the other.
        with ThreadPoolExecutor(1 if name == "routine/upgrade" else len(hosts)) as pool:
            list(pool.map(partial(inject, name.split("/")[1]), hosts))

    def _power(self, kind: str, host: str) -> None:
        with ExitStack() as faults:
            if kind in ("off-with-bmc", "blackout"):
                faults.enter_context(bmc_outage(self._lab, host))
            if kind in ("reboot", "shutdown"):
                boot = self._lab.boot_id(host)
                self._lab.on(host, "systemctl poweroff")
                # An operator would cut the power of a host that does not shut down.
                with suppress(SetupError):
                    wait_for("the shutdown", lambda: not boot or self._lab.boot_id(host) != boot)
            self._lab.power("off", [host])
            time.sleep(self._seconds)
        self._lab.power("on", [host])

    def _reboot_in_turn(self) -> None:
        for host in self._event.hosts:
            self._power("reboot", host)
            wait_for(f"{host} to rejoin", self._stack.is_complete)
            time.sleep(REBOOT_PAUSE)

    def _network(self, kind: str, host: str) -> None:
        if kind.startswith("cables"):
            if self._lab.control("link", "down", host).returncode:
                self.missed.append(host)
            time.sleep(self._seconds)
            self._lab.control("link", "up", host)
            return
        # The switch drops the frames, so that the carrier stays up and a reboot does not end the fault.
        ports = {
            "heartbeat": f'"h-{host}"',
            "service": f'"s-{host}"',
            "protocol": f'{{ "s-{host}", "h-{host}" }} {self._stack.protocol}',
        }[kind]
        with dropped(self._lab, "switch", "bridge", prerouting=f"iifname {ports}", postrouting=f"oifname {ports}"):
            time.sleep(self._seconds)

    def _host(self, kind: str, host: str) -> None:
        subject, _, effect = kind.partition("-")
        if subject == "hung":
            # All processes of the lab host but its init, this shell and its timeout. Its kernel still answers.
            begin = "all=$(pgrep . | grep -vx -e 1 -e $$ -e $PPID) && { kill -STOP $all || true; }"
            return self._hold(host, begin, "kill -CONT $all || true")
        if subject != "disk":
            return self._signal(host, self._stack.daemon if subject == "daemon" else self._stack.proxy, effect)
        with self._broken_disk(host, effect), self._lasting():
            time.sleep(2)
            # Real disks stay broken until the cluster has something to store.
            self._lab.on(HOLDER, self._stack.change, 5)

    @contextmanager
    def _broken_disk(self, host: str, effect: str) -> Iterator[None]:
        disk = self._stage.disks[host]
        if effect == "full":
            disk.fill()
            yield
            disk.free()
        else:
            disk.set_read_only(True)
            yield
            disk.set_read_only(False)

    def _service(self, kind: str, host: str) -> None:
        site = self._stage.site
        program = site.service.rpartition("/")[2]
        if kind == "cannot-start":
            hide, restore = hidden_executable(f"$(ls {site.service} | sort -V | tail -n 1)")
            self._hold(host, f"{hide} && {{ {self._kill(host, program, 'KILL')}; }}", restore)
        elif kind == "cannot-stop":
            agent = f"/usr/lib/ocf/resource.d/heartbeat/{site.agent}"
            wrapper = f'#!/bin/sh\\ncase $1 in stop | demote) exit 1;; esac\\nexec /opt/{site.agent} "$@"\\n'
            hide, restore = hidden_executable(agent, "/opt/wrapper")
            begin = f"cp {agent} /opt && printf '{wrapper}' >/opt/wrapper && chmod 755 /opt/wrapper && {hide}"
            # In the background, because the failed stop can get the host fenced before the command returns.
            self._hold(host, f"{begin} && {{ timeout 3 sh -c '{self._stack.standby}' & }}", restore)
            self._end_standby(host, self._stack.unstandby)
        else:
            self._signal(host, program, {"dies": "killed", "hangs": "paused"}[kind])

    def _routine(self, kind: str, host: str) -> None:
        if kind == "standby":
            with self._lasting():
                if self._operate(host, self._stack.habit("standby")) and self._lab.others(*self._event.hosts):
                    self._expect(host, f"! ip -o address show to {VIP} | grep -q .")
            self._end_standby(host, self._stack.habit("unstandby"))
        elif kind == "upgrade":
            self._operate(host, self._stack.habit("upgrade"))
        elif kind == "firewall-reload":
            self._hold(host, f"nft '{FIREWALL}'", "true")
        else:
            self._operate(host, f"systemctl restart {kind.removeprefix('restart-')}")

    def _edit(self, program: str, is_degraded: bool) -> None:
        hosts, (edit, effect) = self._event.hosts, EDITS[program]
        dead = self._lab.others(*hosts)[-1:] if is_degraded else []
        with self._lasting():
            if dead:
                self._lab.power("off", dead)
                time.sleep(EDIT_DELAY)
            for host in hosts:
                self.has_failed |= not self._operate(host, f"{edit} && systemctl reload {program}")
            if HOLDER in hosts:
                self._expect(HOLDER, effect)
        if dead:
            self._lab.power("on", dead)
            self.boots = {host: self._lab.boot_id(host) for host in dead}

    def _operate(self, host: str, command: str) -> bool:
        """A stack may refuse a command."""
        result = self._lab.on(host, command, COMMAND_TIMEOUT)
        self._lab.append("commands.log", f"{host} {command} -> {result.returncode} {result.stderr.strip()!r}")
        return result.returncode == 0

    def _succeeds(self, host: str, command: str, seconds: int) -> bool:
        with suppress(SetupError):
            return wait_for(command, lambda: self._lab.on(host, command, 10).returncode == 0, seconds)
        return False

    def _expect(self, host: str, command: str) -> None:
        if not self._succeeds(host, command, EFFECT_TIMEOUT):
            self._lab.append("commands.log", f"{host} {command} -> still fails after {EFFECT_TIMEOUT} s")
            self.has_failed = True

    def _end_standby(self, host: str, command: str) -> None:
        self._succeeds(host, command, 20)

    def _kill(self, host: str, program: str, signal: str) -> str:
        """The command to signal a program. A service need not run on every node."""
        must_run = host == HOLDER or program in (self._stack.daemon, self._stack.proxy)
        return f"pkill -{signal} -x {program}" + ("" if must_run else " || true")

    def _signal(self, host: str, program: str, effect: str) -> None:
        """pkill sees only the processes of its lab host."""
        stop, resume = self._kill(host, program, "STOP"), self._kill(host, program, "CONT")
        if effect == "killed":
            self._hold(host, self._kill(host, program, "KILL"), "true")
        elif effect == "starved":
            cycle = f"{stop}; sleep {STARVATION[0]}; {resume}; sleep {STARVATION[1]}"
            self._hold(host, f"{resume} && {{ while :; do {cycle}; done & }}", f"kill $!; sleep 0.1; {resume}")
        else:
            self._hold(host, stop, resume)

    def _hold(self, host: str, begin: str, end: str) -> None:
        with self._lasting():
            if not self._lab.hold(host, begin, self._seconds, end):
                self.missed.append(host)

    @contextmanager
    def _lasting(self) -> Iterator[None]:
        end = time.monotonic() + self._seconds
        yield
        time.sleep(max(0, end - time.monotonic()))
