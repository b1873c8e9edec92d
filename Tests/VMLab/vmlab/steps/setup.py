"""From three plain Debian guests to a serving cluster, following the guide."""

import os
import re
from concurrent.futures import ThreadPoolExecutor

from .. import cluster, guide, package
from ..guest import GUESTS, Guest
from ..report import note
from ..shell import eventually, require

DEFAULT_PROFILE: str = "wan"


def install() -> None:
    """apt installs the package on guests that have nothing of the toolchain"""
    with ThreadPoolExecutor() as pool:
        list(pool.map(_install_on, GUESTS))
    versions: set[str] = {GUESTS[0].run(f"{program} --version").removeprefix(program) for program in package.PROGRAMS}
    require(len(versions) == 1 and re.search(r"\d+\.\d+", min(versions)), f"the programs report {versions}")
    _require_declared_libraries(GUESTS[0])
    note(f"Haven {min(versions).strip()} on Linux {GUESTS[0].run('uname -r')}")


def _install_on(guest: Guest) -> None:
    toolchain: str = guest.attempt("which swift swiftc; ldconfig --print-cache | grep -i swift; ls /opt").stdout
    require(not toolchain, f"{guest} has parts of the toolchain: {toolchain}")
    guest.upload(package.staged(), "/root")
    guest.run("apt-get update")
    for command in guide.commands(guide.INSTALL):
        guide.type_command(guest, command)
    require(not guest.runs("havend"), f"the package started the agent on {guest}")
    require(guest.unit_property("havend", "UnitFileState") == "disabled", f"the agent is enabled on {guest}")


def _require_declared_libraries(guest: Guest) -> None:
    """Some libraries are in the image for other packages, where they would hide a gap in Depends."""
    declared: list[str] = guest.run(
        "apt-cache depends --recurse --installed --important haven | grep -v '^ '"
    ).split()
    loaded: str = guest.run(f"ldd $(which {' '.join(package.PROGRAMS)})")
    libraries: set[str] = set(re.findall(r"(\S+) => ", loaded))
    require(libraries, f"ldd lists no library: {loaded}")
    for library in sorted(libraries):
        owner: str = guest.run(f"dpkg-query --search '*/{library}'").split(":")[0]
        require(owner in declared, f"the programs load {library}, but the package does not depend on {owner}")


def create_cluster() -> None:
    """the guide's commands create a cluster with fence devices, a VIP, nginx and a listener"""
    first: Guest = GUESTS[0]
    set_profile: str = f"haven property set profile={os.environ.get('PROFILE') or DEFAULT_PROFILE}"
    for command in guide.commands(guide.SET_UP):
        guide.type_command(first, command)
        if command.startswith("haven cluster setup"):
            # Before there are fence devices: an emulated guest is too slow for the default timers.
            eventually("the profile is set", lambda: guide.type_command(first, set_profile))
    guide.type_command(first, "haven resource create Singleton systemd:singleton")
    guide.type_command(first, "haven constraint colocation add Singleton with VirtualIP score=INFINITY")
    note(f"the active node is {cluster.wait_until_healthy()}")
    require(not cluster.fence_history(first), "a node was fenced during the setup")
