"""What the cluster does while no node fails."""

import subprocess

from .. import client, cluster, qemu
from ..guest import GUESTS, Guest, others
from ..layout import NODES, VIP_INTERFACE, VLAN
from ..report import note
from ..shell import eventually, require

REQUESTS_PER_SERVER: int = 10


def vip() -> None:
    """the VIP is on a VLAN over a bond, and stays there when the bond's active port loses its cable"""
    active: Guest = cluster.wait_until_healthy()
    link: str = active.run(f"ip -details link show {VIP_INTERFACE}")
    require("@bond0:" in link and f"802.1Q id {VLAN} " in link, f"not a VLAN over the bond: {link}")
    require((found := client.arp_responders()) == {active.name}, f"the VIP is on {active}, but {found} answer ARP")

    def active_port() -> str:
        return active.run("cat /sys/class/net/bond0/bonding/active_slave")

    port: str = active_port()
    with cluster.observed(lossless=False):
        qemu.set_cable(active.node, port, plugged=False)
        eventually("the bond fails over", lambda: require(active_port() not in (port, ""), f"{port} is still active"))
        eventually("the VIP answers over the other port", client.fetch)
        qemu.set_cable(active.node, port, plugged=True)
    require(cluster.vip_holder(GUESTS) is active, "the VIP has moved")


def listener() -> None:
    """the listener spreads requests over nginx on all nodes"""
    cluster.wait_until_healthy()
    answers: list[str] = [client.fetch() for _ in range(REQUESTS_PER_SERVER * len(NODES))]
    counts: dict[str, int] = {name: answers.count(name) for name in NODES}
    require(set(counts.values()) == {REQUESTS_PER_SERVER}, f"round robin gave {counts}")
    for guest in GUESTS:
        user: str = guest.run("ps -o user:32= -C haven-proxy")
        require(user == "haven-proxy", f"haven-proxy runs as {user!r} on {guest}")
    note(f"answers: {counts}")


def systemd_resource() -> None:
    """Haven restarts a systemd:nginx that was killed"""
    victim: Guest = others(cluster.wait_until_healthy())[0]
    killed: str = victim.unit_property("nginx", "MainPID")

    def restarted() -> None:
        require(victim.unit_property("nginx", "MainPID") not in (killed, "0"), "it has no new process")

    with cluster.observed(lossless=False):
        victim.run("systemctl kill --signal KILL nginx")
        eventually(f"nginx runs again on {victim}", restarted)
    failures: list[str] = [
        failure["node"] for resource in cluster.status(victim)["resources"] for failure in resource["failures"]
    ]
    require(set(failures) == {victim.name}, f"haven status lists failures on {failures}")
    victim.run("haven resource cleanup Web")


def operator() -> None:
    """a member of the group haven operates the cluster without root; another user cannot"""
    active: Guest = cluster.wait_until_healthy()
    # On a follower, so that a command which takes the leader for the local node shows.
    leader: str = cluster.status(active)["quorum"]["leader"]
    guest: Guest = next(other for other in others(active) if other.name != leader)

    def in_standby() -> list[str]:
        return [node["name"] for node in cluster.status(guest)["nodes"] if node["standby"]]

    with cluster.observed():
        # A login shell, for the PATH of an ordinary user.
        shown: str = guest.run("su - alice -c 'haven status'")
        require("VirtualIP" in shown, f"alice sees: {shown}")
        for command in ("haven status", "haven node standby"):
            refusal: subprocess.CompletedProcess[str] = guest.attempt(f"su - bob -c '{command}'")
            require(refusal.returncode != 0 and not in_standby(), f"bob is not in the group, but may run `{command}`")
            require("group" in refusal.stderr, f"the refusal does not name the group: {refusal.stderr}")
        guest.run("su - alice -c 'haven node standby'")
        require((found := in_standby()) == [guest.name], f"`haven node standby` on {guest} put {found} in standby")
        eventually(f"nginx stops on {guest}", lambda: require(not guest.runs("nginx"), "it still runs"))
        guest.run("su - alice -c 'haven node unstandby'")
