"""Stores measurements, one line for each cell, and prints the comparison."""

import json
import threading
from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path

from endure.lab import SetupError

from .harm import Harm, compare
from .plan import Cell

VERDICTS: tuple[str, ...] = ("better", "same", "worse", "not compared")
# The harm that docs/reference/limits.md explains, by cell. It still fails the drill.
KNOWN_LIMITS: dict[str, set[str]] = {
    "apache service/cannot-stop@holder": {"failed", "outage"},
    "controllers host/disk-read-only@holder": {"cut"},
    "controllers routine/edit-haproxy-degraded@holder": {"cut"},
    "kubeadm host/disk-read-only@holder": {"cut"},
    "kubeadm network/cables-briefly@holder": {"cut"},
    "nginx network/cables-briefly@holder": {"cut"},
    "pair network/cables-briefly@holder": {"cut"},
}


class Results:
    def __init__(self, path: Path) -> None:
        self._path: Path = path
        self._lock: threading.Lock = threading.Lock()
        self._cells: dict[str, tuple[str, list[Harm]]] = {}
        self._load()

    def _load(self) -> None:
        path = self._path
        for number, line in enumerate(path.read_text("utf-8-sig").splitlines() if path.exists() else [], 1):
            try:
                if line.strip():
                    entry = json.loads(line)
                    self._cells[entry["cell"]] = (entry["versions"], [Harm(**run) for run in entry["runs"]])
            except (ValueError, KeyError, TypeError) as error:
                raise SetupError(f"{path}:{number}: not a result ({error}); delete the line") from error

    def runs(self, cell: Cell, versions: str | None = None) -> list[Harm]:
        """With `versions`, only what those have measured."""
        measured_by, runs = self._cells.get(cell.name, ("", []))
        return runs if versions in (None, measured_by) else []

    def versions(self, cells: Sequence[Cell]) -> list[str]:
        known = (self._cells[cell.name][0] for cell in cells if cell.name in self._cells)
        return sorted({program for versions in known for program in versions.split(", ")})

    def store(self, cell: Cell, versions: str, runs: list[Harm]) -> None:
        with self._lock:
            self._load()  # Another run may have added cells.
            self._cells[cell.name] = (versions, runs)
            new = self._path.with_suffix(".new")
            with new.open("w") as file:
                for name, (measured_by, harms) in sorted(self._cells.items()):
                    short = [{key: value for key, value in asdict(harm).items() if value != 0} for harm in harms]
                    print(json.dumps({"cell": name, "runs": short, "versions": measured_by}), file=file)
            new.replace(self._path)


def table(rows: Sequence[tuple[Cell, Harm | None, list[Harm]]]) -> tuple[str, int]:
    """The comparison in Markdown, with the worse cells near its end, and the exit code."""
    lines = ["| Site | Event | Old stack | Haven | Verdict |", "|---|---|---|---|---|"]
    counts: Counter[str] = Counter()
    for cell, old, runs in sorted(rows, key=lambda row: VERDICTS.index(compare(*row[1:])[0])):
        verdict, reasons = compare(old, runs)
        counts[verdict] += 1
        if verdict == "worse" and set(reasons.split(", ")) <= KNOWN_LIMITS.get(cell.name, set()):
            counts["known"] += 1
            reasons += " (a known limit)"
        columns = [*cell.name.split(), str(old or ""), "; ".join(map(str, runs)), f"{verdict}: {reasons}".rstrip(": ")]
        lines.append(f"| {' | '.join(columns)} |")
    false_ok, false_warning, predicted, mispredicted = (
        sum(any(getattr(run, name) for run in runs) for _, _, runs in rows)
        for name in ("false_ok", "false_warning", "predicted", "mispredicted")
    )
    totals = ", ".join(f"{counts[verdict]} {verdict}" for verdict in VERDICTS)
    lines += [
        "",
        f"{len(rows)} cells: {totals}; {mispredicted} of {predicted} predictions were wrong",
        f"The verdict was OK while clients failed in {false_ok}, and not OK on the healthy site in {false_warning}",
    ]
    has_mistakes = false_ok or false_warning or mispredicted
    if 0 < counts["known"] == counts["worse"] and not has_mistakes and not counts["not compared"]:
        lines.append(f"Known limits: {counts['known']}; nothing else failed")
    has_failed = counts["worse"] or has_mistakes
    return "\n".join(lines), 1 if has_failed else 2 if counts["not compared"] else 0
