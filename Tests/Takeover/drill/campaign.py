"""Measures the cells that have no result yet, in several labs at a time."""

import hashlib
import itertools
import os
import shutil
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import AbstractContextManager, ExitStack
from functools import partial
from pathlib import Path
from typing import TypeVar

from endure.lab import INTERRUPTED, PROGRAMS, SetupError, execute

from .harm import Harm, needs_repeat
from .plan import Cell
from .results import Results
from .sites import Site
from .stage import Stage, staged
from .trial import run_cell

Value = TypeVar("Value")
BASELINE: Path = Path(__file__).with_name("old-stack.jsonl")
# For a site that cannot be set up, and for a cell that cannot be measured.
MOST_ATTEMPTS: int = 3


def old_versions(site: Site) -> str:
    return execute("dpkg-query", "-Wf", "${Package} ${Version}, ", *site.programs).stdout.removesuffix(", ")


def haven_version() -> str:
    """With a digest, because builds of a changed working tree all have one version."""
    digest = hashlib.sha256()
    for program in ("haven", *PROGRAMS):
        if not (path := shutil.which(program)):
            raise SetupError(f"{program} is missing; set HAVEN_BIN to the directory of the programs")
        digest.update(Path(path).read_bytes())
    return f"haven {execute('haven', '--version').stdout.strip()} {digest.hexdigest()[:12]}"


class Campaign:
    def __init__(self, directory: Path, baseline: Path, is_recording: bool) -> None:
        directory.mkdir(parents=True, exist_ok=True)
        baseline.parent.mkdir(parents=True, exist_ok=True)
        self.old: Results = Results(baseline)
        self.version: str = haven_version()
        self._haven: Results = Results(directory / "haven.jsonl")
        self._directory: Path = directory
        self._is_recording: bool = is_recording
        self._serial: Iterator[int] = itertools.count()

    def row(self, cell: Cell) -> tuple[Cell, Harm | None, list[Harm]]:
        return cell, next(iter(self.old.runs(cell)), None), self._haven.runs(cell, self.version)

    def stage(self, site: Site, with_haven: bool) -> AbstractContextManager[Stage]:
        name = f"d{os.getpid()}n{next(self._serial)}"
        label = f"{time.strftime('%Y%m%d-%H%M%S')}-{site.name}-{'haven' if with_haven else 'old'}-{name}"
        return staged(name, site, with_haven, self._directory / label)

    def run(self, cells: Sequence[Sequence[Cell]], jobs: int) -> None:
        """`cells` has a list for each site."""
        futures: list[Future[None]] = []
        with ThreadPoolExecutor(jobs) as pool:
            for own in cells:
                missing = [cell for cell in own if self._is_recording or not self.old.runs(cell)]
                # Haven's job waits for this one, which therefore has to start first.
                old = pool.submit(self.work, iter(missing), False, self._store_old)
                futures += [old, pool.submit(self.work, self._due_for_haven(own, old), True, self._store_haven)]
        for future in futures:
            future.result()

    def _due_for_haven(self, cells: Sequence[Cell], old_job: Future[None]) -> Iterator[Cell]:
        unjudged: list[Cell] = []

        def repeats() -> Iterator[Cell]:
            for cell, old, runs in map(self.row, list(unjudged)):
                if old and (old_job.done() or not self._is_recording):
                    unjudged.remove(cell)
                    yield from [cell] if needs_repeat(old, runs) else []

        for cell in cells:
            yield from [] if self.row(cell)[2] else [cell]
            unjudged.append(cell)
            yield from repeats()
        while wait([old_job], timeout=1).not_done:
            yield from repeats()
        yield from repeats()

    def _store_old(self, cell: Cell, harm: Harm) -> None:
        self.old.store(cell, old_versions(cell.site), [harm])

    def _store_haven(self, cell: Cell, harm: Harm) -> None:
        self._haven.store(cell, self.version, [*self.row(cell)[2], harm])

    def work(self, cells: Iterator[Cell], with_haven: bool, store: Callable[[Cell, Harm], None]) -> None:
        """Measures cells of one site in one lab."""
        stack = "Haven" if with_haven else "the old stack"
        if not (first := next(cells, None)):
            return
        with ExitStack() as labs:
            stage = attempt(
                f"{first.site.name} under {stack}", lambda: labs.enter_context(self.stage(first.site, with_haven))
            )
            if not stage:
                return
            for cell in itertools.chain([first], cells):
                if harm := attempt(f"{cell.name} under {stack}", partial(run_cell, stage, cell)):
                    store(cell, harm)
                    events = cell.name.split()[1].replace("/", "-")
                    stage.save_evidence(stage.lab.directory / f"{events}-{time.strftime('%H%M%S')}")
                    stage.lab.report(f"{cell.name} under {stack}: {harm}")


def attempt(subject: str, work: Callable[[], Value]) -> Value | None:
    for _ in range(MOST_ATTEMPTS):
        try:
            return None if INTERRUPTED.is_set() else work()
        except SetupError as error:
            print(f"{subject}: {error}", flush=True)
    return None
