"""Runs one call of make into a log."""

import contextlib
import os
import shlex
import signal
import subprocess
import time
from pathlib import Path
from typing import BinaryIO

# Seconds for an interrupted lab to remove its hosts.
CLEANUP_TIMEOUT: int = 120
POLL_INTERVAL: float = 0.1
# This much of a call's output is read to judge it.
TAIL_BYTES: int = 65536
# The labs have a variable STEPS too.
OWN_VARIABLES: tuple[str, ...] = ("STEPS", "RESUME")
MAKE_VARIABLES: tuple[str, ...] = ("MAKEFLAGS", "MFLAGS", "MAKELEVEL", "MAKEOVERRIDES")


def settings() -> list[str]:
    """The variables on the command line of the make that started this check, such as MINUTES=5."""
    variables: list[str] = shlex.split(os.environ.get("MAKEFLAGS", "").partition("-- ")[2])
    return sorted(variable for variable in variables if variable.partition("=")[0] not in OWN_VARIABLES)


def make(arguments: list[str], log: Path, timeout: int) -> tuple[int | None, list[str]]:
    """Returns the exit code, None after a timeout, and the last lines of the output."""
    environment: dict[str, str] = {
        name: value for name, value in os.environ.items() if name not in OWN_VARIABLES + MAKE_VARIABLES
    }
    command: list[str] = ["make", *arguments]
    exit_code: int | None = None
    output: BinaryIO
    with log.open("a+b", buffering=0) as output:
        output.write(f"$ {shlex.join(command)}\n".encode())
        start: int = output.tell()
        child: subprocess.Popen[bytes] = subprocess.Popen(
            command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=environment, process_group=0
        )
        try:
            with contextlib.suppress(subprocess.TimeoutExpired):
                exit_code = child.wait(timeout)
        finally:
            if exit_code is None:
                _end(child)
        output.seek(max(start, log.stat().st_size - TAIL_BYTES))
        return exit_code, output.read(TAIL_BYTES).decode(errors="replace").splitlines()


def _end(child: subprocess.Popen[bytes]) -> None:
    """Ends the whole group, so that nothing runs beside the next step."""
    deadline: float = time.monotonic() + CLEANUP_TIMEOUT
    with contextlib.suppress(ProcessLookupError):
        os.killpg(child.pid, signal.SIGTERM)
        # make ends with its shell, before the lab has removed its hosts.
        while time.monotonic() < deadline:
            child.poll()
            os.killpg(child.pid, 0)
            time.sleep(POLL_INTERVAL)
        os.killpg(child.pid, signal.SIGKILL)
    child.wait()
