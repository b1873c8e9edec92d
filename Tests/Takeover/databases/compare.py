"""Usage: compare.py RESULTS 'EVENT...' 'SITE...'   Prints a table of the audits of writes.py, and judges Haven's.

Exit codes: 0 Haven did as well as Pacemaker, 1 it did worse, 2 something was not compared.
"""

import itertools
import json
import sys
from pathlib import Path
from typing import Any

Audit = dict[str, Any]


def load(path: Path, site: str) -> Audit | None:
    return json.loads(path.read_text()).get(site) if path.exists() else None


def describe(audit: Audit | None) -> str:
    if audit is None:
        return "no result"
    if not audit["copies"]:
        return "down"
    lost, acknowledged = (sum(audit[key].values()) for key in ("lost", "acknowledged"))
    return f"{lost} of {acknowledged} lost, {audit['copies']} up"


def shortfalls(pacemaker: Audit, haven: Audit) -> list[str]:
    found: list[str] = ["fewer instances came back"] if haven["copies"] < pacemaker["copies"] else []
    # The number of writes in a phase varies, so only the phases with losses are compared. A database that stays down
    # has discarded nothing.
    for phase, lost in haven["lost"].items():
        if haven["copies"] and lost and not (pacemaker["copies"] and pacemaker["lost"][phase]):
            found.append(f"lost {lost} from {phase} the fault")
    return found


def main() -> int:
    results, events, sites = sys.argv[1:]
    status: int = 0
    print("| Event | Site | Pacemaker | Haven | Verdict |\n|---|---|---|---|---|")
    for event, site in itertools.product(events.split(), sites.split()):
        pacemaker, haven = (load(Path(results, f"{event}.{name}.json"), site) for name in ("pacemaker", "haven"))
        verdict: str = "passed"
        if pacemaker is None or haven is None or not (pacemaker["copies"] or haven["copies"]):
            verdict, status = "not compared", status or 2
        elif found := shortfalls(pacemaker, haven):
            verdict, status = "FAILED: " + "; ".join(found), 1
        print(f"| `{event}` | `{site}` | {describe(pacemaker)} | {describe(haven)} | {verdict} |")
    return status


sys.exit(main())
