import argparse
import os
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from endure.lab import SetupError
from sequences.main import seed_range
from sequences.state import NODES

from . import script as scripts
from .author import Author
from .corrections import CORRECTIONS, correction
from .judge import Difference, replay
from .script import Script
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
    return parser.parse_args()


@contextmanager
def running(site: Site) -> Iterator[Site]:
    try:
        site.set_up()
        yield site
    finally:
        site.control("down")


def verdict(release: str, difference: Difference) -> str:
    if cause := correction(release, difference):
        return f"correction: {cause}"
    if difference.follows_from_tie:
        return "not comparable: maintenance holds resources on different nodes"
    return f"{BREAK}: {difference.symptom}"


class Run:
    def __init__(self, options: argparse.Namespace, programs: Path, directory: Path) -> None:
        self._options: argparse.Namespace = options
        self._programs: Path = programs
        self._directory: Path = directory
        self.counts: Counter[str] = Counter()
        self.scripts: int = 0
        self.steps: int = 0

    def compare(self, release: str) -> None:
        seeds: list[int] = [seed for each in self._options.seeds for seed in each]
        written: dict[int, Script] = self._write(release, seeds) if seeds else self._recorded(release)
        with running(Site(f"new{release[0]}", self._programs, self._directory)) as site:
            self._replay(release, written, site, "")
        mixed: dict[int, Script] = {seed: written[seed] for seed in seeds if seed % MIXED_INTERVAL == 0}
        if not mixed:
            return
        with running(Site(f"mix{release[0]}", self._built(release), self._directory)) as site:
            for node in NODES[:-1]:
                site.upgrade(node, self._programs)
            self._replay(release, mixed, site, ", half-upgraded")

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
        if missing := [seed for seed, file in files.items() if not file.exists() or file.stat().st_mtime < sources]:
            with running(Site(f"old{release[0]}", self._built(release), self._directory)) as site:
                for seed in missing:
                    scripts.save(Author(seed, site).write(), files[seed])
        written: dict[int, Script] = {seed: scripts.load(file) for seed, file in files.items()}
        for seed in seeds if self._options.save else []:
            scripts.save(written[seed], RECORDINGS / release / f"{seed}.jsonl")
        return written

    def _replay(self, release: str, written: dict[int, Script], site: Site, variant: str) -> None:
        seen: set[str] = set()
        for seed, script in written.items():
            self.scripts += 1
            for differences in replay(script, site):
                self.steps += 1
                for difference in differences:
                    outcome: str = verdict(release, difference)
                    self.counts[outcome] += 1
                    if outcome.startswith(BREAK) or self._options.verbose:
                        print(f"{release}, script {seed}{variant}, {outcome}: {difference.step.title}")
                        print(f"  {difference.describe()}", flush=True)
            # The proxy's counters reach the status a moment after the last step.
            site.look()
            seen |= site.keys
        for key in sorted({key for script in written.values() for key in script.keys} - seen):
            if key.startswith(MOMENTARY_KEYS):
                continue
            self.counts[f"{BREAK}: JSON key"] += 1
            print(f"{release}{variant}, {BREAK}: no script has seen the JSON key {key}", flush=True)


def check_corrections() -> None:
    text: str = " ".join((ROOT / "docs/reference/version-changes.md").read_text().split())
    if unlisted := [each.entry for each in CORRECTIONS if each.entry not in text]:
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
