"""Everyday events under keepalived, Pacemaker and Haven: measures them, and writes the table of the README."""

import re
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from endure.lab import SetupError

from .campaign import Campaign, old_versions
from .harm import Harm
from .plan import FAULTS, Cell, Event, Fault, targets
from .results import Results
from .sites import COMPARED_SITES, Site

RUNS: int = 3
DIRECTORY: Path = Path(__file__).with_name("compared")
README: Path = Path(__file__).parents[3] / "README.md"
TABLE: re.Pattern[str] = re.compile(r"(?s)(?<=<!-- make comparison -->\n).*(?=<!-- end -->)")
KNOWN: dict[str, Fault] = {fault.name: fault for fault in FAULTS}
# The title, the fault and its target.
EVENTS: tuple[tuple[str, Fault, str], ...] = (
    ("Power loss", KNOWN["power/off"], "holder"),
    ("Hung host", Fault("host/hung"), "holder"),
    ("Cables pulled for 2 s", KNOWN["network/cables-briefly"], "holder"),
    ("Cluster daemon paused for 20 s", KNOWN["host/daemon-paused"], "holder"),
    ("Balancer crash", KNOWN["host/proxy-killed"], "holder"),
    ("API server crash", Fault("service/dies", seconds=5, is_mild=True), "holder"),
    ("Standby", KNOWN["routine/standby"], "holder"),
    ("Rolling reboot", Fault("power/rolling-reboot", seconds=3), "all"),
)


@dataclass(frozen=True)
class Column:
    site: Site
    with_haven: bool

    @property
    def title(self) -> str:
        if self.with_haven:
            return f"Haven `{self.site.profile}`"
        return ("Pacemaker" if self.site.has_pacemaker else "keepalived") + (", tuned" * (self.site.profile == "fast"))

    def cell(self, fault: Fault, target: str) -> Cell:
        return Cell(self.site, (Event(fault, target, targets(self.site.hosts)[target]),))


COLUMNS: tuple[Column, ...] = tuple(Column(site, with_haven) for with_haven in (False, True) for site in COMPARED_SITES)


def load(directory: Path) -> dict[bool, Results]:
    return {False: Results(directory / "old-stack.jsonl"), True: Results(directory / "haven.jsonl")}


def measure(campaign: Campaign, jobs: int, is_recording: bool) -> None:
    """Adds the runs that are missing; those of another build or version do not count."""
    DIRECTORY.mkdir(exist_ok=True)
    if is_recording:
        (DIRECTORY / "old-stack.jsonl").unlink(missing_ok=True)
    stored = load(DIRECTORY)

    def work(column: Column) -> None:
        results = stored[column.with_haven]
        version = campaign.version if column.with_haven else old_versions(column.site)
        cells = [column.cell(fault, target) for _, fault, target in EVENTS]
        due = [cell for run in range(RUNS) for cell in cells if len(results.runs(cell, version)) <= run]

        def store(cell: Cell, harm: Harm) -> None:
            results.store(cell, version, [*results.runs(cell, version), harm])

        campaign.work(iter(due), column.with_haven, store)

    with ThreadPoolExecutor(jobs) as pool:
        # Pacemaker's columns take longest.
        list(pool.map(work, sorted(COLUMNS, key=lambda column: not column.site.has_pacemaker)))


def summary(runs: Sequence[Harm]) -> str:
    """Medians, and the harm that any run had."""
    words = [f"{median(run.outage for run in runs):.1f} s"]
    if cut := median(run.cut for run in runs):
        words.append(f"{cut:g} cut")
    marks: dict[str, Callable[[Harm], bool]] = {
        "two owners": lambda run: run.owners >= 1,
        "fenced": lambda run: run.fenced > 0,
        "needs an operator": lambda run: run.operator,
    }
    for text, applies in marks.items():
        if count := sum(map(applies, runs)):
            words.append(text if count == len(runs) else f"{text} in {count} of {len(runs)}")
    return ", ".join(words)


def tables(stored: dict[bool, Results]) -> str:
    def text(column: Column, fault: Fault, target: str) -> str:
        cell = column.cell(fault, target)
        if len(runs := stored[column.with_haven].runs(cell)) != RUNS:
            raise SetupError(f"{cell.name} under {column.title} has {len(runs)} of {RUNS} runs; run make comparison")
        return summary(runs)

    cells = [column.cell(fault, target) for column in COLUMNS for _, fault, target in EVENTS]
    if len(builds := stored[True].versions(cells)) > 1:
        raise SetupError(f"the results are from several builds ({', '.join(builds)}); run make comparison")
    lines: list[str] = []
    for heading, is_fenced in (("Without fencing", False), ("With fencing", True)):
        columns = [column for column in COLUMNS if column.site.is_fenced == is_fenced]
        lines += ["", f"| {heading} | {' | '.join(each.title for each in columns)} |", "|---" * (len(columns) + 1) + "|"]
        for title, fault, target in EVENTS:
            lines.append(f"| {title} | {' | '.join(text(column, fault, target) for column in columns)} |")
    return "\n".join(lines) + "\n\n"


def publish() -> str:
    text, page = tables(load(DIRECTORY)), README.read_text()
    if not TABLE.search(page):
        raise SetupError(f"{README} lacks the lines <!-- make comparison --> and <!-- end -->")
    README.write_text(TABLE.sub(lambda _: text, page))
    return text
