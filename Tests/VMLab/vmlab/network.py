"""The lab's switches and cables, inside its network namespace."""

import fcntl
import os
import select
import struct
import threading

from .layout import CARDS, CLIENT_ADDRESS, LAB_MANAGEMENT_ADDRESS, NODES, VLAN
from .shell import require, run

CLIENT_INTERFACE: str = "client"
TRUNK_INTERFACE: str = "trunk"

# From linux/if_tun.h.
TUNSETIFF: int = 0x400454CA
IFF_TAP_NO_PI: int = 0x1002

VLAN_TAG: bytes = struct.pack("!HH", 0x8100, VLAN)
TAG_OFFSET: int = 12
MAXIMUM_FRAME: int = 65536


def create() -> None:
    require(not run("ip", "route", "show", "table", "all"), "the lab must have a network namespace of its own")
    _ip("link set lo up")
    for bridge in sorted(set(CARDS.values())):
        _ip(f"link add {bridge} up type bridge")
    # Without an address of its own a bridge takes that of a port, and changes it as ports are added.
    _ip("link set management address 52:54:00:00:00:01")
    _ip(f"address add {LAB_MANAGEMENT_ADDRESS}/24 dev management")
    for node in NODES.values():
        _ip(f"address add {node.bmc_address}/24 dev management")
        for card, bridge in CARDS.items():
            _ip(f"tuntap add {node.tap(card)} mode tap")
            _ip(f"link set {node.tap(card)} master {bridge} up")
    _connect_client()


def _ip(command: str) -> None:
    run("ip", *command.split())


def _connect_client() -> None:
    """Gives the lab an access port in the VLAN. Frames are tagged here because the host's kernel may lack 8021q."""
    access: int = _open_tap(CLIENT_INTERFACE)
    trunk: int = _open_tap(TRUNK_INTERFACE)
    _ip(f"link set {TRUNK_INTERFACE} master data up")
    _ip(f"link set {CLIENT_INTERFACE} up")
    _ip(f"address add {CLIENT_ADDRESS}/24 dev {CLIENT_INTERFACE}")
    threading.Thread(target=_relay, args=(access, trunk), daemon=True).start()


def _open_tap(name: str) -> int:
    descriptor: int = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(descriptor, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TAP_NO_PI))
    return descriptor


def _relay(access: int, trunk: int) -> None:
    while True:
        for source in select.select([access, trunk], [], [])[0]:
            frame: bytes = os.read(source, MAXIMUM_FRAME)
            addresses, rest = frame[:TAG_OFFSET], frame[TAG_OFFSET:]
            if source == access:
                os.write(trunk, addresses + VLAN_TAG + rest)
            elif rest.startswith(VLAN_TAG):
                os.write(access, addresses + rest.removeprefix(VLAN_TAG))
