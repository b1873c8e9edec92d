"""Shuts the lab away from the host. When the first process of its PID namespace ends, the kernel ends the others."""

import fcntl
import os
import subprocess
from pathlib import Path
from typing import NoReturn, TextIO

from .layout import CACHE
from .shell import Failure

# Locked while a lab of this checkout runs; holds the ID of a process in its namespaces.
LOCK: Path = CACHE / "lock"


def claim() -> TextIO:
    CACHE.mkdir(exist_ok=True)
    lock: TextIO = LOCK.open("a+")
    if not _try_lock(lock):
        raise Failure("a lab of this checkout is already running: end it first")
    lock.truncate(0)
    return lock


def run_isolated(lock: TextIO, command: list[str]) -> int:
    # The two death signals take the lab down even when this process is killed.
    wrapper: list[str] = "setpriv --pdeathsig KILL unshare --kill-child --net --mount --pid --mount-proc".split()
    with subprocess.Popen([*wrapper, *command], stdin=subprocess.DEVNULL, start_new_session=True) as child:
        print(child.pid, file=lock, flush=True)
        try:
            return child.wait()
        finally:
            child.kill()


def enter(command: list[str]) -> NoReturn:
    """Replaces this process by a command in the running lab."""
    CACHE.mkdir(exist_ok=True)
    with LOCK.open("a+") as lock:
        process: str = "" if _try_lock(lock) else LOCK.read_text().strip()
    if not process:
        raise Failure("no lab is running: start one with `make vm-lab KEEP=1`")
    links: str = f"/proc/{process}/ns"
    options: list[str] = [f"--net={links}/net", f"--mount={links}/mnt", f"--pid={links}/pid_for_children"]
    os.execvp("nsenter", ["nsenter", *options, *command])


def _try_lock(lock: TextIO) -> bool:
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
