"""What an operator has set up before Haven comes: names, ssh between the nodes, a bond with a VLAN, BMC passwords."""

from pathlib import Path

from . import bmc
from .image import make_disk
from .layout import NODES, STATE, VIP_INTERFACE, VLAN, Node
from .shell import run

SSH_CONFIG: Path = STATE / "ssh_config"
USER_KEY: Path = STATE / "user-key"
HOST_KEY: Path = STATE / "host-key"


def create_keys() -> None:
    for key in (USER_KEY, HOST_KEY):
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "vm-lab", "-f", key)
    (STATE / "known_hosts").write_text(f"* {_public(HOST_KEY)}")
    hosts: str = "".join(f"Host {node.name}\n  HostName {node.management_address}\n" for node in NODES.values())
    SSH_CONFIG.write_text(
        f"{hosts}Host *\n  User root\n  IdentityFile {USER_KEY}\n  IdentitiesOnly yes\n  IdentityAgent none\n"
        f"  UserKnownHostsFile {STATE}/known_hosts\n  BatchMode yes\n  LogLevel ERROR\n"
        "  ConnectTimeout 60\n  ServerAliveInterval 10\n  ServerAliveCountMax 9\n"
        # A login costs an emulated guest more than most commands do.
        f"  ControlMaster auto\n  ControlPath {STATE}/%n.ssh\n  ControlPersist yes\n"
    )


def create_disk(node: Node) -> None:
    tree: Path = node.directory / "seed"
    for files, mode in ((_settings(node) | _network(node), 0o644), (_secrets(), 0o600)):
        for name, text in files.items():
            (tree / name).parent.mkdir(parents=True, exist_ok=True)
            (tree / name).write_text(text)
            (tree / name).chmod(mode)
    (tree / "root").chmod(0o700)
    make_disk(tree, node.directory / "seed.img")


def _public(key: Path) -> str:
    return key.with_suffix(".pub").read_text()


def _settings(node: Node) -> dict[str, str]:
    hosts: str = "".join(f"{peer.cluster_address} {peer.name}\n" for peer in NODES.values())
    return {
        "etc/hostname": f"{node.name}\n",
        "etc/hosts": f"127.0.0.1 localhost\n{hosts}",
        "etc/ssh/ssh_known_hosts": f"* {_public(HOST_KEY)}",
        # The default key exchange takes seconds under software emulation.
        "etc/ssh/sshd_config.d/lab.conf": "HostKey /etc/ssh/lab-key\nKexAlgorithms curve25519-sha256\n",
        # Answers apt's question, so that the guide's command can be typed as it is.
        "etc/apt/apt.conf.d/90lab": 'APT::Get::Assume-Yes "true";\n',
    }


def _secrets() -> dict[str, str]:
    return {
        "etc/ssh/lab-key": HOST_KEY.read_text(),
        "root/.ssh/id_ed25519": USER_KEY.read_text(),
        "root/.ssh/authorized_keys": _public(USER_KEY),
        **{f"root/{node.name}.password": bmc.password(node) for node in NODES.values()},
    }


def _network(node: Node) -> dict[str, str]:
    files: dict[str, str] = {
        "management.network": f"[Match]\nName=eth0\n[Network]\nAddress={node.management_address}/24\n",
        "ports.network": "[Match]\nName=eth1 eth2\n[Network]\nBond=bond0\n",
        "bond.netdev": (
            f"[NetDev]\nName=bond0\nKind=bond\nMACAddress={node.bond_mac}\n"
            "[Bond]\nMode=active-backup\nMIIMonitorSec=100ms\n"
        ),
        "bond.network": f"[Match]\nName=bond0\n[Network]\nAddress={node.cluster_address}/24\nVLAN={VIP_INTERFACE}\n",
        "vlan.netdev": f"[NetDev]\nName={VIP_INTERFACE}\nKind=vlan\n[VLAN]\nId={VLAN}\n",
        "vlan.network": f"[Match]\nName={VIP_INTERFACE}\n[Network]\nAddress={node.vlan_address}/24\n",
    }
    return {f"etc/systemd/network/{name}": text for name, text in files.items()}
