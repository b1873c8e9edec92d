"""Everyday events under keepalived, Pacemaker and Haven: measures them, and writes the tables of the manual."""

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
BENCHMARKS: Path = README.parent / "docs/benchmarks.md"
TABLE: re.Pattern[str] = re.compile(r"(?s)(?<=<!-- make comparison -->\n).*?(?=<!-- end -->)")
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
# The README shows these, and the one in which Haven is worst.
HEADLINES: tuple[str, ...] = ("Power loss", "Balancer crash", "Rolling reboot")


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


def outage(runs: Sequence[Harm]) -> float:
    return median(run.outage for run in runs)


def brief(runs: Sequence[Harm]) -> str:
    return f"{outage(runs):.1f} s, {median(run.failed for run in runs):g} failed"


def summary(runs: Sequence[Harm]) -> str:
    """Medians, and the harm that any run had."""
    words = [brief(runs)]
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


class Report:
    """The stored runs, which must be complete and of one build."""

    def __init__(self, stored: dict[bool, Results]) -> None:
        self._runs: dict[tuple[str, bool, str], list[Harm]] = {}
        for column in COLUMNS:
            for title, fault, target in EVENTS:
                cell = column.cell(fault, target)
                if len(runs := stored[column.with_haven].runs(cell)) != RUNS:
                    count = f"{len(runs)} of {RUNS} runs"
                    raise SetupError(f"{cell.name} under {column.title} has {count}; run make comparison")
                self._runs[column.site.name, column.with_haven, title] = runs
        cells = [column.cell(fault, target) for column in COLUMNS for _, fault, target in EVENTS]
        if len(builds := stored[True].versions(cells)) > 1:
            raise SetupError(f"the results are from several builds ({', '.join(builds)}); run make comparison")
        self._source: str = f"Medians of {RUNS} runs of {builds[0].partition(' (')[0]}."

    def full(self) -> str:
        lines: list[str] = []
        for heading, is_fenced in (("Without fencing", False), ("With fencing", True)):
            columns = {column.title: column for column in COLUMNS if column.site.is_fenced == is_fenced}
            lines += self._table(heading, columns, {title: title for title, _, _ in EVENTS}, summary)
        return "\n".join([*lines, "", self._source, "", ""])

    def short(self) -> str:
        """Default timers only. The worst event is that in which Haven falls furthest behind, with any timers."""

        def lag(title: str) -> float:
            names = [site.name for site in COMPARED_SITES]
            return max(outage(self._runs[name, True, title]) - outage(self._runs[name, False, title]) for name in names)

        worst = max((title for title, _, _ in EVENTS), key=lag)
        rows = {title: title for title in HEADLINES} | {worst: f"{worst} (Haven's worst)"}
        columns: dict[str, Column] = {}
        for site in sorted((site for site in COMPARED_SITES if site.profile == "lan"), key=lambda site: site.is_fenced):
            old = Column(site, with_haven=False)
            columns |= {old.title: old, "Haven" + " with fencing" * site.is_fenced: Column(site, with_haven=True)}
        return "\n".join([*self._table("Event", columns, rows, brief), "", self._source, "", ""])

    def _table(
        self, heading: str, columns: dict[str, Column], rows: dict[str, str], text: Callable[[Sequence[Harm]], str]
    ) -> list[str]:
        lines = ["", f"| {heading} | {' | '.join(columns)} |", "|---" * (len(columns) + 1) + "|"]
        for title, label in rows.items():
            cells = (text(self._runs[each.site.name, each.with_haven, title]) for each in columns.values())
            lines.append(f"| {label} | {' | '.join(cells)} |")
        return lines


def publish() -> str:
    report = Report(load(DIRECTORY))
    full = report.full()
    for path, text in ((README, report.short()), (BENCHMARKS, full)):
        page = path.read_text()
        if not (old := TABLE.search(page)):
            raise SetupError(f"{path} lacks the lines <!-- make comparison --> and <!-- end -->")
        path.write_text(page[: old.start()] + text + page[old.end() :])
    return full
