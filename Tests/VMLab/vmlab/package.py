"""The Debian package under test."""

import re
import shutil
from pathlib import Path

from .layout import CHECKOUT, STATE
from .shell import require, run

PROGRAMS: list[str] = ["haven", "havend", "haven-guard", "haven-proxy", "fence_haven_ipmi", "fence_haven_redfish"]


def newest_built() -> Path:
    built: list[Path] = list((CHECKOUT / "dist").glob("haven_*.deb"))
    require(built, "there is no dist/haven_*.deb: run `make package`, or name a package with DEB=PATH")
    return max(built, key=lambda path: path.stat().st_mtime)


def field(deb: Path, name: str) -> str:
    return run("dpkg-deb", "--field", deb, name).strip()


def dependencies(deb: Path) -> str:
    return ", ".join(filter(None, (field(deb, "Pre-Depends"), field(deb, "Depends"))))


def stage(deb: Path) -> None:
    """Copies the package into the lab, under the name that the guide expects."""
    shutil.copy(deb, STATE / f"haven_{field(deb, 'Version')}_{field(deb, 'Architecture')}.deb")


def staged() -> Path:
    return next(STATE.glob("haven_*.deb"))


def repack(version: str) -> Path:
    """The staged package with another version: installing it replaces every file and runs the upgrade scripts."""
    tree: Path = STATE / "repacked"
    run("dpkg-deb", "--raw-extract", staged(), tree)
    control: Path = tree / "DEBIAN/control"
    control.write_text(re.sub(r"(?m)^Version: .*", f"Version: {version}", control.read_text()))
    run("dpkg-deb", "-Znone", "--build", tree, STATE / "upgrade.deb")
    shutil.rmtree(tree)
    return STATE / "upgrade.deb"
