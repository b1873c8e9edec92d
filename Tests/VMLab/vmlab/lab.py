"""One run, inside the lab's namespaces: start the guests, take the steps, give the verdict."""

import os
import signal
import traceback
from pathlib import Path

from . import bmc, network, package, qemu, seed
from .guest import GUESTS
from .layout import CHECKOUT, LOGS, NODES, PROGRAM, STATE
from .report import announce, note
from .shell import Failure, eventually, require, run
from .steps import CHECKS, SETUP, Step

LOG_TIMEOUT: float = 60
GUEST_LOGS: dict[str, str] = {
    # First, because the pressure averages decay.
    "cpu": "cat /proc/pressure/cpu; top -H -b -n 1 -o TIME+",
    "journal": "journalctl --no-pager --output short-precise",
    "status": "haven status; systemctl --failed; systemctl list-jobs; ip address; nft list ruleset; ps axf",
    "haven": "tail -n 2000 /var/log/haven/*",
}


def run_lab(deb: Path, image: Path, repository: Path, accelerator: str, checks: list[str]) -> int:
    require(os.getpid() == 1, "the lab must have a PID namespace of its own")

    def boot() -> None:
        """three guests boot, each with a bond, a VLAN and a BMC"""
        _start_guests(deb, image, repository, accelerator)

    exit_code: int = take_steps({"boot": boot, **SETUP, **{name: CHECKS[name] for name in checks}})
    if os.environ.get("KEEP"):
        program: Path = PROGRAM.relative_to(CHECKOUT)
        announce(f"The lab runs until you press Ctrl-C. In another terminal: {program} ssh {GUESTS[0]}")
        signal.pause()
    return exit_code


def take_steps(steps: dict[str, Step]) -> int:
    """Stops at the first failure, because every step needs a healthy cluster. Returns the exit code."""
    for number, (name, step) in enumerate(steps.items(), 1):
        announce(f"[{number}/{len(steps)}] {name}: {step.__doc__}")
        try:
            step()
        except Exception as error:
            announce(str(error) if isinstance(error, Failure) else traceback.format_exc())
            _collect_logs()
            skipped: str = ", ".join(list(steps)[number:]) or "none"
            announce(f"FAILED in step {name}. Not run: {skipped}. Logs are in {LOGS.relative_to(CHECKOUT)}")
            return 1
    announce(f"PASSED: {', '.join(steps)}")
    return 0


def _start_guests(deb: Path, image: Path, repository: Path, accelerator: str) -> None:
    run("mount", "--no-mtab", "--types", "tmpfs", "--options", "mode=0755", "vm-lab", STATE.parent)
    STATE.mkdir(mode=0o700)
    package.stage(deb)
    network.create()
    seed.create_keys()
    for node in NODES.values():
        bmc.start(node)
    for node in NODES.values():
        seed.create_disk(node)
        qemu.define(node, image, repository, accelerator)
        qemu.power_on(node)
    for guest in GUESTS:
        guest.wait_for_boot()
        failed: str = guest.run("systemctl --failed --no-legend")
        require(not failed, f"units failed on {guest}: {failed}")
        # Its unit is active some time before its rules are loaded.
        eventually(f"firewalld runs on {guest}", lambda: guest.run("firewall-cmd --state"))
        note(f"{guest} is up")


def _collect_logs() -> None:
    for guest in GUESTS:
        try:
            for kind, command in GUEST_LOGS.items():
                (LOGS / f"{guest}.{kind}").write_text(guest.attempt(command, LOG_TIMEOUT, logged=False).stdout)
        except Failure as failure:
            note(f"the logs of {guest} are incomplete: {failure}")
