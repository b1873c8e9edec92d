"""Runs commands in a lab, and keeps the evidence in a directory."""

import json
import os
import shutil
import signal
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

Result = subprocess.CompletedProcess[str]
PROGRAMS = ("havend", "haven-proxy", "haven-guard")
CRASH_SIGNALS = (signal.SIGABRT, signal.SIGSEGV, signal.SIGILL, signal.SIGTRAP)
TIMED_OUT = 124
# Ends the waits of all threads.
INTERRUPTED: threading.Event = threading.Event()
Value = TypeVar("Value")


class SetupError(Exception):
    """The harness could not do its own part."""


class Sample(NamedTuple):
    at: float
    fields: list[str]


def clock(at: float) -> str:
    return time.strftime("%T", time.gmtime(at)) + f".{int(at % 1 * 1000):03}"


def execute(*arguments: str, timeout: float = 60) -> Result:
    try:
        return subprocess.run(
            arguments,
            timeout=timeout,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
            # Ctrl-C must not end a command that is half-way through changing the lab.
            start_new_session=True,
        )
    except subprocess.TimeoutExpired:
        return subprocess.CompletedProcess(arguments, TIMED_OUT, "", "timed out")


def must(result: Result) -> None:
    if result.returncode:
        raise SetupError(f"{' '.join(result.args)}: {result.stderr.strip() or result.returncode}")


def pause(seconds: float) -> None:
    if INTERRUPTED.wait(seconds):
        raise SetupError("interrupted")


def wait_for(subject: str, condition: Callable[[], Value | None], seconds: float = 60) -> Value:
    deadline = time.monotonic() + seconds
    while not (value := condition()):
        if time.monotonic() > deadline:
            raise SetupError(f"waited {seconds} s for {subject}")
        pause(0.5)
    return value


def find_programs() -> None:
    if programs := os.environ.get("HAVEN_BIN"):
        os.environ["PATH"] = os.path.abspath(programs) + os.pathsep + os.environ["PATH"]
    if not shutil.which("haven-lab", path=programs or None):
        raise SetupError(f"haven-lab is not in {programs or 'PATH'}; set HAVEN_BIN to the directory of the programs")


class Lab:
    def __init__(self, name: str, nodes: int, directory: Path) -> None:
        self.name, self.directory = name, directory
        self.root: Path = Path(f"/run/haven-lab.{name}")
        self.hosts = [f"ctl{number}" for number in range(1, nodes + 1)]
        self.crashed_commands: list[str] = []
        self._trace_offsets: Counter[str] = Counter()
        self._log_lines: Counter[str] = Counter()
        directory.mkdir(parents=True)

    def others(self, *hosts: str) -> list[str]:
        return [host for host in self.hosts if host not in hosts]

    def service_address(self, host: str) -> str:
        return f"10.99.0.{11 + self.hosts.index(host)}"

    def heartbeat_address(self, host: str) -> str:
        return f"10.99.1.{11 + self.hosts.index(host)}"

    def bmc_address(self, host: str) -> str:
        return f"10.99.2.{201 + self.hosts.index(host)}"

    def control(self, verb: str, *arguments: str, timeout: float = 60) -> Result:
        return execute("haven-lab", verb, "--lab", self.name, *arguments, timeout=timeout)

    def on(self, host: str, script: str, timeout: int = 30) -> Result:
        return self.control("exec", host, "--", "timeout", str(timeout), "sh", "-c", script, timeout=timeout + 5)

    def in_network_of(self, device: str, *arguments: str) -> Result:
        """`device` is the "switch", or "mgmt" for the BMCs."""
        return execute("ip", "netns", "exec", f"hvlab-{self.name}.{device}", *arguments)

    def hold(self, host: str, begin: str, seconds: float, end: str) -> bool:
        """Whether the fault began. One script keeps it short on a busy computer; a power-off ends both."""
        return "begun" in self.on(host, f"{begin} && echo begun; sleep {seconds}; {end}", 60).stdout

    def power(self, action: str, hosts: Sequence[str]) -> None:
        with ThreadPoolExecutor(len(hosts)) as pool:
            list(pool.map(lambda host: self.control("power", action, host), hosts))

    def boot_id(self, host: str) -> str:
        """Changes with every boot; empty while the host is off."""
        with suppress(OSError, ValueError):
            pid, started = (self.root / "machines" / host / "pid").read_text().split()
            status = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
            if status[0] != "Z" and status[19] == started:
                return f"{pid}@{started}"
        return ""

    def powered(self) -> list[str]:
        return [host for host in self.hosts if self.boot_id(host)]

    def haven(self, host: str, command: str, timeout: int = 30) -> Result:
        began = time.time()
        result = self.on(host, "haven " + command, timeout)
        self.append(
            "commands.log",
            f"{clock(began)} +{time.time() - began:.2f} {host} {command} -> "
            f"{result.returncode} {result.stderr.strip()!r}",
        )
        if -result.returncode in CRASH_SIGNALS or result.returncode - 128 in CRASH_SIGNALS:
            self.crashed_commands.append(f"haven {command}: {result.stderr[:200]}")
        return result

    def query(self, host: str, command: str) -> dict[str, Any]:
        """The JSON output of a command; empty if there is none."""
        try:
            return dict(json.loads(self.haven(host, command + " --json").stdout))
        except ValueError:
            return {}

    def processes(self, host: str, program: str) -> list[str]:
        lines = self.on(host, f"ps -o pid=,args= -C {program}").stdout.splitlines()
        return [line.split()[0] for line in lines if "--supervise" not in line]

    def append(self, name: str, text: str) -> None:
        with open(self.directory / name, "a") as file:
            file.write(text + "\n")

    def report(self, text: str) -> None:
        line = f"{clock(time.time())} {text}"
        print(line, flush=True)
        self.append("report.log", line)

    def trace(self, name: str) -> list[Sample]:
        """The samples that probes have added since the last call, in the order of their times."""
        with open(self.directory / f"{name}.trace", "a+") as file:
            file.seek(self._trace_offsets[name])
            text = "".join(file.read().rpartition("\n")[:2])
        self._trace_offsets[name] += len(text)
        rows = [line.split() for line in text.splitlines()]
        return sorted(Sample(float(row[0]), row[1:]) for row in rows)

    def fetch_log(self, host: str) -> list[str]:
        """Copies the new lines of the agent's log into the directory, and returns them."""
        text = self.on(host, f"tail -n +{self._log_lines[host] + 1} /var/log/haven/havend.log").stdout
        lines = text.split("\n")[:-1]
        self._log_lines[host] += len(lines)
        if lines:
            self.append(f"{host}.log", "\n".join(lines))
        return lines

    def save_state(self, label: str) -> None:
        script = (
            "haven status; haven quorum status; haven stonith history; haven history --since -10m; ip -br a; ps axf"
        )
        for host in self.hosts:
            state = self.on(host, script)
            self.append(f"{label}-{host}.txt", state.stdout + state.stderr)

    def remove(self) -> None:
        for host in self.hosts:
            self.control("power", "on", host)  # The log of a host that is off cannot be read.
            self.fetch_log(host)
        self.control("down")
