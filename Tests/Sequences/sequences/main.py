import argparse
import os
import re
import sys
import tempfile
from collections import Counter
from pathlib import Path

from endure.lab import Lab, SetupError, find_programs, must

from . import pacemaker, recording
from .commands import SITE
from .comparison import Step, compare
from .differences import known_difference
from .haven import Cluster, Snapshot
from .recording import Drawn, Recorded, Source
from .state import NODES

RECORDINGS: Path = Path(__file__).resolve().parents[1] / "recorded"
UNEXPLAINED: str = "unexplained"


def seed_range(text: str) -> range:
    if not (match := re.fullmatch(r"(\d+)(?:\.\.\+([1-9]\d*))?", text)):
        raise argparse.ArgumentTypeError("seeds are FIRST..+COUNT, such as 1..+100")
    return range(int(match[1]), int(match[1]) + int(match[2] or 1))


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Sends the same commands to pcs and to Haven. Needs root.")
    parser.add_argument("seeds", nargs="*", type=seed_range, help="FIRST..+COUNT; without any, replays the recordings")
    parser.add_argument("--length", type=int, default=15, help="commands in each sequence")
    parser.add_argument("--save", action="store_true", help=f"record the sequences in {RECORDINGS}")
    parser.add_argument("--verbose", action="store_true", help="also print the known differences")
    return parser.parse_args()


def set_up_site(cluster: Cluster, options: argparse.Namespace, directory: Path) -> str:
    """Returns the configuration that pcs makes of the same commands."""
    for command in SITE:
        must(cluster.run(command))
    if not options.seeds:
        return (RECORDINGS / "site.xml").read_text().strip()
    configuration: str = pacemaker.EMPTY
    for command in SITE:
        result, configuration = pacemaker.pcs(configuration, command, directory)
        must(result)
    if options.save:
        (RECORDINGS / "site.xml").write_text(configuration + "\n")
    return configuration


def kept_commands(steps: list[Step]) -> list[str]:
    return [step.command for step in steps if not step.is_undone and not step.pcs_refusal]


def tally(name: str, steps: list[Step], counts: Counter[str], is_verbose: bool) -> None:
    for number, step in enumerate(steps):
        if not step.subject:
            counts["the same: refused by both" if step.pcs_refusal else "the same"] += 1
            continue
        cause: str = known_difference(step) or UNEXPLAINED
        subject: str = step.subject + (", and what runs" if step.changes_what_runs else "")
        counts[f"{subject}: {cause}"] += 1
        if cause == UNEXPLAINED or is_verbose:
            kept: list[str] = kept_commands(steps[:number])
            print(f"{name}, {subject}, {cause}: {step.command}\n  after: {'; '.join(kept)}", flush=True)
            print(step.describe(), flush=True)


def run(lab: Lab, options: argparse.Namespace) -> int:
    cluster: Cluster = Cluster(lab)
    site: str = set_up_site(cluster, options, lab.directory)
    start: Snapshot = cluster.settle()
    sources: dict[str, Source] = {
        str(seed): Drawn(seed, options.length, lab.directory) for seeds in options.seeds for seed in seeds
    } or {file.stem: Recorded(recording.load(file)) for file in sorted(RECORDINGS.glob("*.jsonl"))}
    counts: Counter[str] = Counter()
    for name, source in sources.items():
        # Only the latest versions are kept, so each sequence returns to the start of the previous one.
        start = cluster.restore(start)
        steps: list[Step] = []
        try:
            steps.extend(compare(source, site, cluster, start, lab.directory))
        except SetupError as error:
            raise SetupError(f"sequence {name}, after {'; '.join(kept_commands(steps))}: {error}") from None
        tally(f"sequence {name}", steps, counts, options.verbose)
        if options.save and isinstance(source, Drawn):
            recording.save(source.answers, RECORDINGS / f"{name}.jsonl")
    for outcome, count in sorted(counts.items()):
        print(f"{count:5} {outcome}")
    unexplained: int = sum(count for outcome, count in counts.items() if outcome.endswith(UNEXPLAINED))
    print(f"{len(sources)} sequences, {counts.total()} commands, {unexplained} unexplained differences")
    return 1 if unexplained else 0


def main() -> int:
    options: argparse.Namespace = parse_arguments()
    with tempfile.TemporaryDirectory(prefix="haven-sequences-") as directory:
        lab: Lab = Lab(f"seq{os.getpid()}", len(NODES), Path(directory) / "lab")
        try:
            find_programs()
            try:
                return run(lab, options)
            finally:
                lab.control("down")
        except SetupError as error:
            print(f"sequences: {error}", file=sys.stderr)
            return 2
