"""Where the lab keeps its files, and its names and addresses. getting-started.md must use the same ones."""

from dataclasses import dataclass
from pathlib import Path

CHECKOUT: Path = Path(__file__).resolve().parents[3]
PROGRAM: Path = CHECKOUT / "Tests/VMLab/run"
CACHE: Path = CHECKOUT / ".build-vm"
LOGS: Path = CACHE / "logs"
# Disks, keys and sockets. It is on a tmpfs in the lab's mount namespace, so it goes with the lab however that ends.
STATE: Path = Path("/run/vm-lab")

VLAN: int = 100
VIP: str = "192.168.100.30"
VIP_INTERFACE: str = f"bond0.{VLAN}"
CLIENT_ADDRESS: str = "192.168.100.254"
LAB_MANAGEMENT_ADDRESS: str = "10.0.9.254"
# A guest's network cards in the order of its PCI bus, and the bridge that each is plugged into.
CARDS: dict[str, str] = {"eth0": "management", "eth1": "data", "eth2": "data"}


@dataclass(frozen=True)
class Node:
    number: int

    @property
    def name(self) -> str:
        return f"controller{self.number}"

    @property
    def directory(self) -> Path:
        return STATE / self.name

    @property
    def cluster_address(self) -> str:
        return f"192.168.0.1{self.number}"

    @property
    def vlan_address(self) -> str:
        return f"192.168.100.1{self.number}"

    @property
    def management_address(self) -> str:
        return f"10.0.9.1{self.number}"

    @property
    def bmc_address(self) -> str:
        return f"10.0.9.20{self.number}"

    @property
    def fence_device(self) -> str:
        return f"ipmi-{self.name}"

    @property
    def bond_mac(self) -> str:
        return f"52:54:00:00:{self.number:02x}:b0"

    def card_mac(self, card: str) -> str:
        return f"52:54:00:00:{self.number:02x}:e{card[-1]}"

    def tap(self, card: str) -> str:
        return f"node{self.number}-{card}"


NODES: dict[str, Node] = {node.name: node for node in map(Node, (1, 2, 3))}
