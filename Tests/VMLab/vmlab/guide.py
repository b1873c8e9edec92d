"""Types the commands of the guide's section "Set up a cluster", so that the two cannot drift apart."""

import re

from .guest import Guest
from .layout import CHECKOUT
from .report import note
from .shell import BOOT_TIMEOUT, require

PAGE: str = "docs/guide/getting-started.md"
SECTION: str = "Set up a cluster"
INSTALL: str = "On every node"
SET_UP: str = "On one node"
FAILOVER: str = "A first failover"
CODE_INDENT: str = "    "


def commands(heading: str) -> list[str]:
    """The commands below a heading. Lines that are indented further, and `done`, continue the command above them."""
    section: re.Match[str] | None = re.search(
        rf"^## {SECTION}\n(.*?)(?=^## |\Z)", (CHECKOUT / PAGE).read_text(), re.MULTILINE | re.DOTALL
    )
    found: dict[str, list[str]] = {}
    current: str = SECTION
    for line in section.group(1).splitlines() if section else []:
        code: str = line.removeprefix(CODE_INDENT)
        if line.startswith("### "):
            current = line.removeprefix("### ")
        elif code != line and (code.startswith(" ") or code == "done"):
            found[current][-1] += f"\n{code}"
        elif code != line:
            found.setdefault(current, []).append(code)
    expected: list[str] = [INSTALL, SET_UP, FAILOVER]
    require(list(found) == expected, f"{PAGE} has commands under {list(found)}, but the lab types {expected}")
    return found[heading]


def type_command(guest: Guest, command: str) -> str:
    note(f"{guest.name}# {command.splitlines()[0].split('  #')[0].rstrip()}")
    return guest.run(f"set -eo pipefail\n{command}", BOOT_TIMEOUT)
