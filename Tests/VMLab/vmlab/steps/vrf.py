"""A VIP on an interface in a VRF, whose addresses `fib daddr type` does not see in Linux 6.1."""

from .. import cluster
from ..guest import Guest, others
from ..report import note
from ..shell import require

OWN_ADDRESS: str = "172.31.0.1"
ADDRESS: str = "172.31.0.30"
MAC: str = "02:00:00:00:31:01"
PING: str = "ip netns exec peer ping -q -c 1 -W 1"

# The client keeps the holder's MAC address, so the filter for ARP cannot hide an answer.
CREATE: str = f"""set -e
ip netns add peer
ip link add red up type vrf table 10
ip link add inner address {MAC} type veth peer name outer netns peer
ip link set inner master red up
ip address add {OWN_ADDRESS}/24 dev inner
ip -n peer link set outer up
ip -n peer address add 172.31.0.2/24 dev outer
ip -n peer neighbour add {ADDRESS} lladdr {MAC} dev outer
"""

# One command, so that the agent runs again within the fence grace.
FALLS_SILENT: str = f"""
frozen=$(pidof haven-guard havend)
trap 'kill -CONT $frozen' EXIT
kill -STOP $frozen
timeout 8 sh -c 'while {PING} {ADDRESS}; do :; done' >/dev/null && {PING} {OWN_ADDRESS} && ! {PING} {ADDRESS} &&
  ip address show dev inner | grep -w {ADDRESS}
"""


def vrf() -> None:
    """the kernel silences a VIP in a VRF when its lease ends, and on a node that does not hold it"""
    node: Guest = others(cluster.wait_until_healthy())[0]
    node.run(CREATE)
    with cluster.observed(lossless=False):
        node.run(f"haven resource create Red IPaddr2 ip={ADDRESS} cidr_netmask=24 nic=inner --wait=120")
        node.run(f"{PING} {ADDRESS}")
        require(node.attempt(FALLS_SILENT).returncode == 0, f"{ADDRESS} still answers while the agent hangs")
        cluster.wait_until_healthy()
        node.run(f"haven resource disable Red --wait=120 && ip address add {ADDRESS}/24 dev inner")
        require(node.attempt(f"{PING} {ADDRESS}").returncode == 1, f"{ADDRESS} answers although it is stopped")
        node.run(f"ip address delete {ADDRESS}/24 dev inner && haven resource delete Red")
    node.run("ip netns delete peer && ip link delete red")
    note(f"silent on Linux {node.run('uname -r')}")
