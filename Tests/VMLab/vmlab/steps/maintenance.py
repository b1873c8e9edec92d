"""What operators do on purpose. None of it may get a node fenced."""

import math
import re
from pathlib import Path

from .. import client, cluster, guide, package
from ..guest import GUESTS, Guest, others
from ..report import note
from ..shell import BOOT_TIMEOUT, eventually, require


def failover_test() -> None:
    """`haven failover test` moves the active node's resources away and back"""
    active: Guest = cluster.wait_until_healthy()
    singleton: str = active.unit_property("singleton", "InvocationID")
    with cluster.observed():
        output: str = "\n".join(guide.type_command(GUESTS[0], line) for line in guide.commands(guide.FAILOVER))
        for way in ("away", "back"):
            result: re.Match[str] | None = re.search(rf"^{way}: .* \d+ ms$", output, re.MULTILINE)
            require(result, f'no outage is reported for "{way}": {output}')
            note(result.group())
    require(cluster.vip_holder(GUESTS) is active, f"the VIP has not returned to {active}")
    require(active.unit_property("singleton", "InvocationID") != singleton, f"the singleton never left {active}")


def restart() -> None:
    """`systemctl restart havend` on the active node"""
    active: Guest = cluster.wait_until_healthy()
    with cluster.observed():
        _restart_agent(active)


def reboot() -> None:
    """`reboot` of the active node, which then rejoins by itself"""
    active: Guest = cluster.wait_until_healthy()
    boot: str = active.boot_id()
    invocation: str = active.unit_property("havend", "InvocationID")
    with cluster.observed(rebooted=[active]):
        # Detached, because the shutdown may end sshd before it reports the exit code.
        active.run("systemd-run --on-active=1 --timer-property=AccuracySec=100ms reboot")
        successor: Guest = eventually("the VIP moves", lambda: cluster.vip_holder(others(active)))
        note(f"the VIP moved from {active} to {successor}")
        active.wait_for_boot(boot)
    _require_clean_stop(active, invocation)


def upgrade() -> None:
    """a package upgrade stops no agent and loses no request; then the agents restart one by one"""
    cluster.wait_until_healthy()
    version: str = _installed_version(GUESTS[0]) + "+1"
    newer: Path = package.repack(version)
    with cluster.observed():
        for guest in GUESTS:
            agent: str = guest.unit_property("havend", "MainPID")
            guest.upload(newer, "/root")
            guest.run(f"apt install ./{newer.name}", BOOT_TIMEOUT)
            require(_installed_version(guest) == version, f"{guest} does not have version {version}")
            require(guest.unit_property("havend", "MainPID") == agent, f"the upgrade stopped the agent on {guest}")
            eventually(f"the new proxy serves on {guest}", lambda: _require_installed_file(guest, "haven-proxy"))
    with cluster.observed():
        for guest in GUESTS:
            _restart_agent(guest)
            cluster.wait_until_healthy()
            for program in ("havend", "haven-guard"):
                _require_installed_file(guest, program)


def stop_all() -> None:
    """`haven cluster stop --all` stops everything before it returns, and `start --all` brings it back"""
    cluster.wait_until_healthy()
    with cluster.observed(outage_limit=math.inf, lossless=False):
        GUESTS[0].run("haven cluster stop --all")
        for guest in GUESTS:
            left: str = guest.attempt("ps -o comm= -C havend,haven-proxy,nginx").stdout
            require(not left and not guest.runs("singleton"), f"still running on {guest}: {left or 'the singleton'}")
            require(guest.unit_property("havend", "UnitFileState") == "enabled", f"{guest} would not start at boot")
        require(not (found := client.arp_responders()), f"{found} still answer for the VIP")
        GUESTS[0].run("haven cluster start --all")
        require((started := cluster.running("havend", GUESTS)) == GUESTS, f"the agent runs only on {started}")


def _restart_agent(guest: Guest) -> None:
    invocation: str = guest.unit_property("havend", "InvocationID")
    guest.run("systemctl restart havend")
    require(guest.unit_property("havend", "InvocationID") != invocation, f"the agent on {guest} has not restarted")
    _require_clean_stop(guest, invocation)


def _require_clean_stop(guest: Guest, invocation: str) -> None:
    """Reads what systemd itself logged about one run of the agent."""
    log: str = guest.run(f"journalctl --sync && journalctl --output cat _PID=1 INVOCATION_ID={invocation}")
    require("Stopped havend" in log and "Failed with result" not in log, f"no clean stop on {guest}:\n{log}")


def _installed_version(guest: Guest) -> str:
    return guest.run("dpkg-query --show --showformat '${Version}' haven")


def _require_installed_file(guest: Guest, program: str) -> None:
    """The kernel marks the executable of a process as deleted once dpkg has replaced the file."""
    files: str = guest.run(f"for process in $(pgrep --exact {program}); do readlink /proc/$process/exe; done")
    require(files == f"/usr/sbin/{program}", f"{program} on {guest} runs from {files!r}")
