"""Runs the selected trials, several at a time, and writes their table."""

import json
import os
import shutil
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from pathlib import Path

from endure.lab import INTERRUPTED, Lab, SetupError

from .defects import Defect
from .outcome import Outcome, table
from .sites import SITES, Site
from .trial import Trial

Cell = tuple[Site, Defect]


def select(sites: Sequence[str], defects: Sequence[str]) -> dict[str, Cell]:
    cells = [(site, defect) for site in SITES for defect in site.defects]
    for noun, wanted, known in (
        ("site", sites, {site.name for site, _ in cells}),
        ("defect", defects, {defect.name for _, defect in cells}),
    ):
        for name in set(wanted) - known:
            raise SetupError(f"there is no {noun} {name}; choose from: {' '.join(sorted(known))}")
    chosen = {
        f"{site.name}/{defect.name}": (site, defect)
        for site, defect in cells
        if (not sites or site.name in sites) and (not defects or defect.name in defects)
    }
    if not chosen:
        raise SetupError("these sites have none of these defects; Tests/Takeover/run-drill --standby --list prints them")
    return chosen


def run(cells: dict[str, Cell], version: str, jobs: int, directory: Path) -> int:
    def outcome(number: int, name: str) -> Outcome:
        stored = directory / name / "outcome.json"
        if stored.exists() and (known := json.loads(stored.read_text())).pop("version") == version:
            return Outcome(**known)
        if INTERRUPTED.is_set():
            return Outcome(error="interrupted")
        shutil.rmtree(stored.parent, ignore_errors=True)
        site, defect = cells[name]
        try:
            result = Trial(Lab(f"s{os.getpid()}n{number}", 2, stored.parent), site).run(defect)
            stored.write_text(json.dumps({"version": version, **asdict(result)}))
        except SetupError as error:
            result = Outcome(error=" ".join(str(error).split())[-300:])
        print(f"{name}: {result.verdict} {result.error}".strip(), flush=True)
        return result

    with ThreadPoolExecutor(jobs) as pool:
        text, code = table(dict(zip(cells, pool.map(outcome, range(len(cells)), cells), strict=True)))
    (directory / "table.md").write_text(f"{text}{version}\n")
    print(f"\n{text}{version}; results and logs: {directory}")
    return code
