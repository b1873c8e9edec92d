"""Usage: compare.py PACEMAKER HAVEN REFERENCE   Fails for a difference that the reference's table does not name."""

import json
import re
import sys
from collections import defaultdict
from fnmatch import fnmatchcase
from pathlib import Path

# These depend on the transition, which `make oracle` compares, so here they only have to be set.
TRANSITION: str = "OCF_RESKEY_CRM_meta_notify_"


def read(path: Path) -> dict[str, str]:
    seen: dict[str, str] = json.loads(path.read_text())
    return {name: "set" if name.startswith(TRANSITION) else value for name, value in seen.items()}


def documented(reference: Path, heading: str) -> list[str]:
    """The patterns for "NAME in CALL" from the first column of the table below a heading."""
    section = reference.read_text().split(f"## {heading}\n")[1].split("\n#")[0]
    cells = [line.split("|")[1] for line in section.splitlines() if line.startswith("|")]
    found = re.findall("`(.+?)`(?: in `(.+?)`)?", " ".join(cells).replace("…", "OCF_RESKEY_CRM_meta"))
    return [f"{name} in *{action}" for name, action in found]


def main(pacemaker: Path, haven: Path, reference: Path) -> int:
    calls = sorted(path.name for path in pacemaker.iterdir())
    common = documented(reference, "All agents")
    equal = named = 0
    unexpected: dict[str, list[str]] = defaultdict(list)
    for call in calls:
        old, new = read(pacemaker / call), read(haven / call)
        patterns = common + documented(reference, "Fence agents" if call == "fence" else "Resource agents")
        # Haven adds directories to PATH, but none may be missing.
        if set(old["PATH"].split(":")) <= set(new["PATH"].split(":")):
            new["PATH"] = old["PATH"]
        for name in old.keys() | new.keys():
            if old.get(name) == new.get(name):
                equal += 1
            elif any(fnmatchcase(f"{name} in {call}", pattern) for pattern in patterns):
                named += 1
            else:
                unexpected[f"{name}: Pacemaker {old.get(name)!r}, Haven {new.get(name)!r}"].append(call)
    for text, where in sorted(unexpected.items()):
        print(f"{text} in {' '.join(where)}")
    print(f"{len(calls)} calls: {equal} values equal, {named} differ as documented, {len(unexpected)} unexpected")
    return 1 if unexpected or not calls else 0


if __name__ == "__main__":
    sys.exit(main(*map(Path, sys.argv[1:])))
