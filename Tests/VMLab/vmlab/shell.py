"""Runs programs and waits for conditions, always with a bound."""

import shlex
import subprocess
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import TypeVar

# In seconds. Software emulation on a busy host needs a good part of these.
COMMAND_TIMEOUT: float = 300
CONDITION_TIMEOUT: float = 240
BOOT_TIMEOUT: float = 900
DOWNLOAD_TIMEOUT: float = 3600
POLL_INTERVAL: float = 2

Value = TypeVar("Value")


class Failure(Exception):
    """A check did not hold, or the lab could not do its part."""


def require(condition: object, complaint: str) -> None:
    if not condition:
        raise Failure(complaint)


def attempt(
    *arguments: str | Path, timeout: float = COMMAND_TIMEOUT, environment: Mapping[str, str] | None = None
) -> subprocess.CompletedProcess[str]:
    """Runs a program to its end, whatever its exit code."""
    words: list[str] = [str(argument) for argument in arguments]
    try:
        return subprocess.run(
            words, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace", timeout=timeout,
            env=environment,
        )
    except subprocess.TimeoutExpired:
        raise Failure(f"no result after {timeout:.0f} s: {shlex.join(words)}") from None
    except FileNotFoundError:
        raise Failure(f"{words[0]} is not installed: run `.ci/system-packages vm`") from None


def run(*arguments: str | Path, timeout: float = COMMAND_TIMEOUT, environment: Mapping[str, str] | None = None) -> str:
    """Runs a program that must succeed, and returns its standard output."""
    result: subprocess.CompletedProcess[str] = attempt(*arguments, timeout=timeout, environment=environment)
    require(
        result.returncode == 0,
        f"exit code {result.returncode}: {shlex.join(result.args)}\n{result.stdout}{result.stderr}",
    )
    return result.stdout


def eventually(what: str, check: Callable[[], Value], timeout: float = CONDITION_TIMEOUT) -> Value:
    """Repeats a check until it raises no Failure, and returns its result."""
    deadline: float = time.monotonic() + timeout
    while True:
        try:
            return check()
        except Failure as failure:
            if time.monotonic() > deadline:
                raise Failure(f"waited {timeout:.0f} s until {what}: {failure}") from None
        time.sleep(POLL_INTERVAL)
