"""The command line."""

import os
import shutil
import signal
import sys
from pathlib import Path

from . import bmc, image, lab, namespaces, package, qemu
from .layout import LOGS, NODES, PROGRAM
from .report import announce
from .seed import SSH_CONFIG
from .shell import Failure, require
from .steps import CHECKS

USAGE: str = f"""\
Usage: run                      install the package on three guests and check it
       run ssh NODE [COMMAND]   log in to a guest of a running lab
       run steps STEP...        take steps in a lab that KEEP=1 left running

Environment: DEBIAN=12|13  DEB=PATH  STEPS=STEP,...  ACCEL=kvm|tcg  PROFILE=fast|lan|wan  MIRROR=URL  KEEP=1
Nodes: {' '.join(NODES)}
Steps: {' '.join(CHECKS)}"""

EXIT_CANNOT_RUN: int = 2
EXIT_INTERRUPTED: int = 130


def main(arguments: list[str]) -> int:
    os.umask(0o022)
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        return _dispatch(arguments)
    except Failure as failure:
        print(f"vm-lab: {failure}", file=sys.stderr)
        return EXIT_CANNOT_RUN
    except KeyboardInterrupt:
        return EXIT_INTERRUPTED


def _dispatch(arguments: list[str]) -> int:
    if arguments in (["-h"], ["--help"]):
        print(USAGE)
        return 0
    require(os.geteuid() == 0, "the lab needs root, for its namespaces and tap devices")
    match arguments:
        case []:
            return _start()
        case ["ssh", node, *command] if node in NODES:
            namespaces.enter(["ssh", "-F", str(SSH_CONFIG), node, *command])
        case ["steps", *names] if names:
            namespaces.enter([str(PROGRAM), "inside-steps", *_known_steps(names)])
        # The lab calls itself with the rest.
        case ["inside", deb, root, repository, accelerator, *names]:
            return lab.run_lab(Path(deb), Path(root), Path(repository), accelerator, names)
        case ["inside-steps", *names]:
            return lab.take_steps({name: CHECKS[name] for name in names})
        case ["chassis", node, operation, *values]:
            bmc.chassis_control(NODES[node], operation, values)
            return 0
    raise Failure(f"unknown arguments: {' '.join(arguments)}\n{USAGE}")


def _start() -> int:
    steps: list[str] = _known_steps(os.environ.get("STEPS", "").replace(",", " ").split() or list(CHECKS))
    require(os.environ.get("PROFILE", "") in ("", "fast", "lan", "wan"), "PROFILE must be fast, lan or wan")
    release: str = os.environ.get("DEBIAN") or image.DEFAULT_RELEASE
    require(release in image.SUITES, f"DEBIAN must be {' or '.join(image.SUITES)}")
    suite: str = image.SUITES[release]
    deb: Path = Path(os.environ.get("DEB") or package.newest_built()).resolve()
    require(deb.is_file(), f"DEB={deb} is not a file")
    require(package.field(deb, "Architecture") == "amd64", f"{deb} is not for amd64, which the guests are")
    require(os.environ.get("ACCEL", "") in ("", "kvm", "tcg"), "ACCEL must be kvm or tcg")
    with namespaces.claim() as lock:
        root: Path = image.root_image(suite, os.environ.get("MIRROR"))
        repository: Path = image.repository(suite, root, package.dependencies(deb))
        accelerator: str = os.environ.get("ACCEL") or ("kvm" if qemu.kvm_works(root) else "tcg")
        announce(f"{deb.name} on Debian {release} under {'KVM' if accelerator == 'kvm' else 'software emulation'}")
        shutil.rmtree(LOGS, ignore_errors=True)
        LOGS.mkdir()
        exit_code: int = namespaces.run_isolated(
            lock, [str(PROGRAM), "inside", str(deb), str(root), str(repository), accelerator, *steps]
        )
        if exit_code == 0:
            shutil.rmtree(LOGS, ignore_errors=True)
        return exit_code


def _known_steps(names: list[str]) -> list[str]:
    for name in names:
        require(name in CHECKS, f"there is no step {name}; the steps are: {' '.join(CHECKS)}")
    return names
