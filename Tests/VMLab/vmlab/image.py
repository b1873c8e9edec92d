"""Builds and caches what the guests boot from: a root image, and an apt repository with the package's dependencies."""

import hashlib
import os
import shutil
from collections.abc import Callable
from pathlib import Path

from .layout import CACHE, CHECKOUT
from .report import note
from .shell import DOWNLOAD_TIMEOUT, run

SUITES: dict[str, str] = {"12": "bookworm", "13": "trixie"}
DEFAULT_RELEASE: str = "12"
PACKAGES: list[str] = [
    "linux-image-cloud-amd64", "systemd-sysv", "udev", "dbus", "kmod", "e2fsprogs", "iproute2", "procps",
    "netbase", "openssh-server", "firewalld", "nftables", "nginx-light", "iputils-ping",
]
PREPARE: Path = CHECKOUT / "Tests/VMLab/guest/prepare"
KEYRING: Path = Path("/usr/share/keyrings/debian-archive-keyring.gpg")
ROOT_SIZE: str = "3G"
# Room for the file system's own structures on a disk that is only read.
DISK_OVERHEAD_KIB: int = 8192


def root_image(suite: str, mirror: str | None) -> Path:
    """A directory with root.img, vmlinuz, initrd.img, and the image's apt sources and dpkg status."""
    recipe: list[str] = [suite, *PACKAGES, mirror or "", ROOT_SIZE, PREPARE.read_text()]
    return _cached(f"{suite}-image", recipe, lambda directory: _bootstrap(directory, suite, mirror))


def repository(suite: str, image: Path, dependencies: str) -> Path:
    """A disk with the packages that the image lacks to satisfy a Depends field, and no others."""
    recipe: list[str] = [image.name, dependencies]
    directory: Path = _cached(f"{suite}-repository", recipe, lambda new: _download(new, image, dependencies))
    return directory / "repository.img"


def make_disk(content: Path, disk: Path) -> None:
    size: int = 2 * int(run("du", "-sk", content).split()[0]) + DISK_OVERHEAD_KIB
    run("mkfs.ext4", "-q", "-O", "^has_journal", "-d", content, disk, f"{size}k")


def _cached(kind: str, recipe: list[str], build: Callable[[Path], None]) -> Path:
    key: str = hashlib.sha256("\0".join(recipe).encode()).hexdigest()[:12]
    finished: Path = CACHE / f"{kind}-{key}"
    if finished.exists():
        return finished
    for outdated in CACHE.glob(f"{kind}-*"):
        shutil.rmtree(outdated)
    note(f"building the {kind}; later runs take it from {finished.relative_to(CHECKOUT)}")
    partial: Path = CACHE / f"{kind}-partial"
    partial.mkdir(parents=True)
    try:
        build(partial)
        return partial.rename(finished)
    finally:
        shutil.rmtree(partial, ignore_errors=True)


def _bootstrap(directory: Path, suite: str, mirror: str | None) -> None:
    tree: Path = directory / "tree"
    # In namespaces of its own, so that neither a mount nor a process outlives an interrupted build.
    run(
        "setpriv", "--pdeathsig", "KILL", "unshare", "--mount", "--pid", "--kill-child", "--mount-proc",
        "mmdebstrap", "--variant=apt", "--architectures=amd64", f"--include={','.join(PACKAGES)}",
        suite, tree, *([mirror] if mirror else []),
        timeout=DOWNLOAD_TIMEOUT,
    )
    for name in ("vmlinuz", "initrd.img", "etc/apt/sources.list", "var/lib/dpkg/status"):
        shutil.copy(tree / name, directory)
    run(PREPARE, tree)
    run("mkfs.ext4", "-q", "-d", tree, directory / "root.img", ROOT_SIZE)
    shutil.rmtree(tree)


def _download(directory: Path, image: Path, dependencies: str) -> None:
    apt: Path = directory / "apt"
    archives: Path = directory / "archives"
    for path in (apt / "var/lib/apt/lists/partial", apt / "var/cache/apt", apt / "etc/apt", archives / "partial"):
        path.mkdir(parents=True)
    settings: dict[str, str | Path] = {
        "Dir": apt,
        "Dir::State::status": image / "status",
        "Dir::Etc::sourcelist": image / "sources.list",
        "Dir::Etc::trusted": KEYRING,
        "Dir::Cache::archives": archives,
        "APT::Architecture": "amd64",
        "APT::Install-Recommends": "false",
        "APT::Sandbox::User": "root",
        "Acquire::Languages": "none",
        "Debug::NoLocking": "true",
    }
    (apt / "apt.conf").write_text("".join(f'{name} "{value}";\n' for name, value in settings.items()))
    environment: dict[str, str] = {**os.environ, "APT_CONFIG": str(apt / "apt.conf")}
    for request in (["update", "--error-on=any"], ["satisfy", "--download-only", "--yes", dependencies]):
        run("apt-get", *request, timeout=DOWNLOAD_TIMEOUT, environment=environment)
    (archives / "Packages").write_text(run("env", "-C", archives, "apt-ftparchive", "packages", "."))
    make_disk(archives, directory / "repository.img")
    shutil.rmtree(apt)
    shutil.rmtree(archives)
