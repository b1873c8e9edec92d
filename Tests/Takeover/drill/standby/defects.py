"""The usual ways in which a standby differs from the node that serves."""

from dataclasses import dataclass
from pathlib import PurePosixPath

# The client's host is the router, and sends from an address behind it.
ROUTER: str = "10.99.0.100"
CLIENT: str = "172.16.5.5"


@dataclass(frozen=True)
class Defect:
    name: str
    # Runs on the standby.
    script: str


HEALTHY: Defect = Defect("healthy", "true")
ROUTE: Defect = Defect("route", "ip route del default")
REVERSE_PATH: Defect = Defect(
    "reverse-path", "ip route replace default via 10.99.2.250 && echo 1 >/proc/sys/net/ipv4/conf/eth0/rp_filter"
)
# Lab hosts share /dev, so the standby gets one without disks.
DISK: Defect = Defect(
    "disk",
    '[ "$(findmnt -no PROPAGATION /dev | sort -u)" = private ] && mount -t tmpfs dev /mnt'
    " && cp -a /dev/null /dev/zero /dev/random /dev/urandom /dev/fd /dev/std* /mnt && mkdir -m 1777 /mnt/shm"
    " && mount --bind /mnt /dev",
)


def package(program: str) -> Defect:
    """A host cannot write to /usr, so the program's directory gets an overlay."""
    directory = PurePosixPath(program).parent
    layers = f"lowerdir={directory},upperdir=/run/package/upper,workdir=/run/package/work"
    return Defect(
        "package",
        f"mkdir -p /run/package/upper /run/package/work && mount -t overlay -o {layers} package {directory}"
        f" && rm {program}",
    )


def unit_file(name: str, unit: str) -> Defect:
    return Defect(name, f"rm /etc/systemd/system/{unit}.service && systemctl daemon-reload")


def user(name: str) -> Defect:
    return Defect("user", f"id {name} && sed -i '/^{name}:/d' /etc/passwd")


def configuration(path: str) -> tuple[Defect, Defect]:
    """A file that was never copied, and one with a mistake."""
    return Defect("configuration", f"rm -r {path}"), Defect("typo", f"sed -i '1i no such {{ option' {path}")


def certificate(path: str) -> Defect:
    return Defect("certificate", f"rm {path}")


def mount_point(path: str) -> Defect:
    return Defect("mount-point", f"rm -r {path}")


def _filter(name: str, rule: str) -> Defect:
    chain = f"type filter hook input priority 0; iifname eth0 {rule}"
    return Defect(name, f"nft 'table inet site {{ chain input {{ {chain}; }}; }}'")


def firewall(port: int) -> Defect:
    return _filter("firewall", f"tcp dport {port} drop")


def reset(port: int) -> Defect:
    return _filter("reset", f"tcp dport {port} reject with tcp reset")


def only_at(address: str, port: int) -> Defect:
    """Harmless: the firewall admits the port at the virtual IP alone."""
    return _filter("address-rule", f"ip daddr != {address} tcp dport {port} drop")


def renamed(path: str) -> Defect:
    """Harmless for a file that a pattern includes."""
    return Defect("renamed", f"mv {path} {path}-2")


def taken(port: int) -> Defect:
    return Defect("port", f"setsid -f socat TCP-LISTEN:{port},fork,reuseaddr EXEC:true >/dev/null 2>&1")


def owner(path: str) -> Defect:
    return Defect("owner", f"chown -R root: {path} && chmod go= {path}")
