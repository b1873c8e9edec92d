import argparse
import os
import sys
import tempfile
import time
from collections import Counter, defaultdict
from pathlib import Path
from threading import Lock

from endure.lab import SetupError
from sequences.main import seed_range

from . import script as scripts
from .author import Author
from .corrections import CORRECTIONS, FAILED_MOVE, correction, half_upgraded_correction
from .judge import Difference, replay
from .labs import Labs
from .script import Script, Step
from .site import Site

ROOT: Path = Path(__file__).resolve().parents[3]
RECORDINGS: Path = ROOT / "Tests/Promises/recorded"
BUILDS: Path = ROOT / ".build-upgrade"
RELEASES: tuple[str, ...] = ("f804b3f4", "ae9454c6")
# Every so many seeds, the script also runs on a half-upgraded cluster.
MIXED_INTERVAL: int = 4
# The modules that decide what a script's file contains.
SCRIPT_SOURCES: tuple[str, ...] = ("author", "balancer", "script", "site")
BREAK: str = "break"
LABS_PER_PROCESSOR: int = 2
# Whether these appear depends on the moment and the load, and not on the script.
MOMENTARY_KEYS: tuple[str, ...] = (
    "status/findings",
    "status/agent/stalls/",
    "status/links/fault",
    "status/listeners/droppedLogs",
    "status/listeners/logFaults",
    "status/survival/notVerified",
    "status/survival/scenarios/note",
)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description="Sends the same scripts to former releases and to HAVEN_BIN. Needs root."
    )
    parser.add_argument("seeds", nargs="*", type=seed_range, help="FIRST..+COUNT; without any, replays the recordings")
    parser.add_argument("--release", action="append", choices=RELEASES, help="only this release")
    parser.add_argument("--save", action="store_true", help=f"also record the scripts in {RECORDINGS}")
    parser.add_argument("--verbose", action="store_true", help="also print the corrections")
    parser.add_argument("--jobs", type=int, help=f"labs at a time; {LABS_PER_PROCESSOR} per processor, 1 for recordings")
    options: argparse.Namespace = parser.parse_args()
    if options.jobs is None:
        options.jobs = LABS_PER_PROCESSOR * len(os.sched_getaffinity(0)) if options.seeds else 1
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    return options


def verdict(difference: Difference, cause: str | None) -> str:
    if cause:
        return f"correction: {cause}"
    if difference.follows_from_tie:
        return "not comparable: maintenance holds resources on different nodes"
    return f"{BREAK}: {difference.symptom}"


class Run:
    def __init__(self, options: argparse.Namespace, programs: Path, directory: Path) -> None:
        self._options: argparse.Namespace = options
        self._programs: Path = programs
        self._labs: Labs = Labs(directory, options.jobs)
        self._lock: Lock = Lock()
        # The corrections on the upgraded cluster, by release, seed and step.
        self._causes: defaultdict[tuple[str, int, Step], set[str]] = defaultdict(set)
        self.counts: Counter[str] = Counter()
        self.scripts: int = 0
        self.steps: int = 0

    def compare(self, release: str) -> None:
        seeds: list[int] = [seed for each in self._options.seeds for seed in each]
        written: dict[int, Script] = self._write(release, seeds) if seeds else self._recorded(release)
        self._replay(release, written, is_mixed=False)
        if mixed := {seed: written[seed] for seed in seeds if seed % MIXED_INTERVAL == 0}:
            self._replay(release, mixed, is_mixed=True)

    @staticmethod
    def _built(release: str) -> Path:
        for configuration in ("release", "debug"):
            if (programs := BUILDS / f"{release}-{configuration}").is_dir():
                return programs
        raise SetupError(f"{release} is not built; make promises builds it")

    @staticmethod
    def _recorded(release: str) -> dict[int, Script]:
        return {int(file.stem): scripts.load(file) for file in sorted((RECORDINGS / release).glob("*.jsonl"))}

    def _write(self, release: str, seeds: list[int]) -> dict[int, Script]:
        """Keeps each script beside the release's programs, so that a second run only replays it."""
        files: dict[int, Path] = {seed: BUILDS / f"{release}-scripts/{seed}.jsonl" for seed in seeds}
        sources: float = max(Path(__file__).with_name(f"{name}.py").stat().st_mtime for name in SCRIPT_SOURCES)

        def write(seed: int, site: Site) -> None:
            scripts.save(Author(seed, site).write(), files[seed])
            print(f"{release}, script {seed}: written", flush=True)

        if missing := [seed for seed, file in files.items() if not file.exists() or file.stat().st_mtime < sources]:
            self._labs.run(f"o{release[0]}", self._built(release), missing, write)
        written: dict[int, Script] = {seed: scripts.load(file) for seed, file in files.items()}
        for seed in seeds if self._options.save else []:
            scripts.save(written[seed], RECORDINGS / release / f"{seed}.jsonl")
        return written

    def _replay(self, release: str, written: dict[int, Script], is_mixed: bool) -> None:
        variant: str = ", half-upgraded" if is_mixed else ""
        seen: set[str] = set()

        def run(seed: int, site: Site) -> None:
            began: float = time.monotonic()
            steps: list[list[Difference]] = list(replay(written[seed], site))
            # The proxy's counters reach the status a moment after the last step.
            site.look()
            with self._lock:
                seen.update(site.keys)
                self._judge(release, seed, variant, steps)
                seconds: float = time.monotonic() - began
                print(f"{release}, script {seed}{variant}: compared {len(steps)} steps in {seconds:.0f} s", flush=True)

        if is_mixed:
            self._labs.run(f"m{release[0]}", self._built(release), list(written), run, upgrade=self._programs)
        else:
            self._labs.run(f"n{release[0]}", self._programs, list(written), run)
        for key in sorted({key for script in written.values() for key in script.keys} - seen):
            if key.startswith(MOMENTARY_KEYS):
                continue
            self.counts[f"{BREAK}: JSON key"] += 1
            print(f"{release}{variant}, {BREAK}: no script has seen the JSON key {key}", flush=True)

    def _judge(self, release: str, seed: int, variant: str, steps: list[list[Difference]]) -> None:
        self.scripts += 1
        self.steps += len(steps)
        for difference in (each for step in steps for each in step):
            cause: str | None = correction(release, difference)
            upgraded: set[str] = self._causes[release, seed, difference.step]
            if variant:
                cause = cause or half_upgraded_correction(difference, upgraded)
            elif cause:
                upgraded.add(cause)
            outcome: str = verdict(difference, cause)
            self.counts[outcome] += 1
            if outcome.startswith(BREAK) or self._options.verbose:
                print(f"{release}, script {seed}{variant}, {outcome}: {difference.step.title}\n  {difference.describe()}")


def check_corrections() -> None:
    text: str = " ".join((ROOT / "docs/reference/version-changes.md").read_text().split())
    if unlisted := [entry for entry in [*(each.entry for each in CORRECTIONS), FAILED_MOVE] if entry not in text]:
        raise SetupError(f"version-changes.md lacks these corrections: {'; '.join(unlisted)}")


def main() -> int:
    options: argparse.Namespace = parse_arguments()
    try:
        programs: Path = Path(os.environ.get("HAVEN_BIN", ROOT / ".build/debug")).resolve()
        if not (programs / "haven-lab").exists():
            raise SetupError(f"haven-lab is not in {programs}; set HAVEN_BIN to the directory of the programs")
        check_corrections()
        with tempfile.TemporaryDirectory(prefix="haven-promises-") as directory:
            run: Run = Run(options, programs, Path(directory))
            for release in options.release or RELEASES:
                run.compare(release)
    except SetupError as error:
        print(f"promises: {error}", file=sys.stderr)
        return 2
    for outcome, count in sorted(run.counts.items()):
        print(f"{count:5} {outcome}")
    breaks: int = sum(count for outcome, count in run.counts.items() if outcome.startswith(BREAK))
    print(f"{run.scripts} scripts, {run.steps} steps, {breaks} breaks")
    return 1 if breaks else 0
