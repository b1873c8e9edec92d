"""The active node fails, and the others recover its resources."""

from .. import client, cluster, qemu
from ..guest import GUESTS, Guest, others
from ..report import note
from ..shell import eventually, require

# In seconds. Long enough for an emulated guest to regain its lease after a change of leader.
WATCHDOG_TIMEOUT: int = 20
WATCHDOG: str = "/sys/class/watchdog/watchdog0"


def power_off() -> None:
    """the active node loses power, is fenced over IPMI, is powered on again and rejoins"""
    victim: Guest = cluster.wait_until_healthy()
    boot: str = victim.boot_id()
    with cluster.observed(rebooted=[victim], fenced=[victim], power_cycled=[victim], lossless=False):
        qemu.power_off(victim.node)
        _wait_for_recovery(victim, victim.node.fence_device)
        victim.wait_for_boot(boot)


def hang() -> None:
    """agent and guard hang: the kernel silences the VIP, and the singleton waits for the fence"""
    victim: Guest = cluster.wait_until_healthy()
    survivors: list[Guest] = others(victim)
    boot: str = victim.boot_id()
    with cluster.observed(rebooted=[victim], fenced=[victim], power_cycled=[victim], lossless=False):
        # Holds the fence back, which would otherwise end the node before its kernel has anything to prove.
        survivors[0].run(f"haven stonith disable {victim.node.fence_device}")
        victim.freeze_haven()
        successor: Guest = eventually("the VIP moves", lambda: cluster.vip_holder(survivors))
        require((found := client.arp_responders()) == {successor.name}, f"{found} answer ARP for the VIP")
        require(victim.vip_interfaces(), f"something took the VIP off {victim}, so its silence proves nothing")
        require(client.arp_responders(victim.node.vlan_address) == {victim.name}, f"{victim} is silent altogether")
        require((running := cluster.running("singleton", GUESTS)) == [victim], f"the singleton runs on {running}")
        note(f"{victim} still has the VIP on its interface, and only {successor} answers for it")
        survivors[0].run(f"haven stonith enable {victim.node.fence_device}")
        _wait_for_recovery(victim, victim.node.fence_device)
        victim.wait_for_boot(boot)


def watchdog() -> None:
    """self-fence=watchdog: a clean stop disarms the device, and a hang lets it reset the node"""
    victim: Guest = cluster.wait_until_healthy()
    bystander: Guest = others(victim)[0]
    devices: str = " ".join(guest.node.fence_device for guest in GUESTS)
    boot: str = victim.boot_id()
    for guest in GUESTS:
        # Debian's cloud kernel has no driver for the watchdog cards that QEMU emulates.
        guest.run("modprobe softdog && echo softdog >/etc/modules-load.d/watchdog.conf && sync")
    with cluster.observed(rebooted=[victim], fenced=[victim], lossless=False):
        bystander.run(f"haven property set stonith-watchdog-timeout={WATCHDOG_TIMEOUT}s self-fence=watchdog")
        bystander.run(f"haven stonith disable {devices}")
        _wait_for_watchdogs(GUESTS, "active")
        timeout: str = victim.run(f"cat {WATCHDOG}/timeout")
        require(timeout == str(WATCHDOG_TIMEOUT), f"the device's timeout is {timeout} s")

        bystander.run("systemctl stop havend")
        _wait_for_watchdogs([bystander], "inactive")
        bystander.run("systemctl start havend")
        _wait_for_watchdogs([bystander], "active")
        require(cluster.wait_until_healthy() is victim, "the VIP has moved")

        victim.freeze_haven()
        successor: Guest = _wait_for_recovery(victim, "self-fence=watchdog")
        victim.wait_for_boot(boot)
        _require_reset_before_recovery(victim, successor)
    bystander.run(f"haven stonith enable {devices} && haven property set self-fence=none")
    _wait_for_watchdogs(GUESTS, "inactive")


def _wait_for_recovery(victim: Guest, means: str) -> Guest:
    """Returns the node that took the singleton over."""

    def recovered() -> Guest:
        require(len(found := cluster.running("singleton", others(victim))) == 1, f"it runs on {found}")
        return found[0]

    successor: Guest = eventually("the singleton is recovered", recovered)
    entry: str = successor.run(f"haven stonith history {victim.name}").splitlines()[0]
    require(means in entry, f"the fence was not by {means}: {entry}")
    note(entry.strip())
    return successor


def _require_reset_before_recovery(victim: Guest, successor: Guest) -> None:
    """All guests take their time from the host, so their clocks agree to a second or two."""
    booted: int = int(victim.run("awk '/^btime/ { print $2 }' /proc/stat"))
    started: int = int(successor.run("systemctl show --timestamp unix --value -p ActiveEnterTimestamp singleton")[1:])
    require(booted < started, f"the singleton started on {successor} {booted - started} s before {victim} was reset")
    note(f"{victim} was reset {started - booted} s before the singleton started on {successor}")


def _wait_for_watchdogs(guests: list[Guest], state: str) -> None:
    for guest in guests:
        eventually(f"the watchdog of {guest} is {state}", lambda: guest.run(f"grep -x {state} {WATCHDOG}/state"))
