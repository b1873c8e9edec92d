"""Runs the same events under the old stack and under Haven, and compares what clients see.

Needs root, and the programs in the directory HAVEN_BIN or in PATH. The exit code is 1 if a cell is worse or has a wrong
verdict or prediction, and otherwise 2 if one was not compared.
"""

import argparse
import os
import signal
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from endure.lab import INTERRUPTED, SetupError, find_programs

from . import comparison, plan
from .campaign import BASELINE, Campaign, haven_version
from .proof import PLANTED, prove
from .results import table
from .sites import SITES, Site
from .standby import campaign as standby

# A sample is interrupted after this time, which leaves two of its 20 minutes to remove the labs.
SAMPLE_SECONDS: int = 18 * 60
# How many cells of a site two labs, one for each stack, measure in that time.
SAMPLE_CELLS: int = 6
LABS_PER_PROCESSOR: int = 3


def parse_arguments() -> argparse.Namespace:
    def names(text: str) -> list[str]:
        return text.replace(",", " ").split()

    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sites", type=names, default=[], help=" ".join(site.name for site in SITES))
    parser.add_argument("--events", type=names, default=[], help="CLASS[/FAULT][@TARGET], @TARGET, or EVENT+EVENT")
    parser.add_argument("--seed", type=int, help="draw a sample that takes at most 20 minutes")
    parser.add_argument("--jobs", type=int, default=LABS_PER_PROCESSOR * len(os.sched_getaffinity(0)), help="labs")
    parser.add_argument("--results", type=Path, default=Path(__file__).parents[3] / ".build-drill")
    parser.add_argument("--baseline", type=Path, default=BASELINE, help="the file of the old stack's results")
    parser.add_argument("--record", action="store_true", help="measure the old stack again")
    parser.add_argument("--list", action="store_true", help="print the cells and run nothing")
    parser.add_argument("--prove", action="store_true", help="show that each kind of harm is noticed")
    parser.add_argument("--compare", action="store_true", help="measure the everyday events for the manual's tables")
    parser.add_argument("--table", action="store_true", help="only write those tables, from the stored results")
    parser.add_argument("--standby", action="store_true", help="compare forecasts with failovers; events are defects")
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    return options


def choose(options: argparse.Namespace) -> list[list[plan.Cell]]:
    known = [site.name for site in SITES]
    for name in set(options.sites) - set(known):
        raise SetupError(f"there is no site {name}; choose from: {' '.join(known)}")
    sites = [site for site in SITES if site.name in (options.sites or known)]
    for pattern in options.events:
        if not any(plan.select(site, [pattern]) for site in sites):
            raise SetupError(f"no event of these sites matches {pattern}; Tests/Takeover/run-drill --list prints them")
    cells = [own for site in sites if (own := plan.select(site, options.events))]
    if options.seed is None:
        return cells
    # Half of all sites fit on two processors at a time. The number of labs must not change the sample.
    count = SAMPLE_CELLS if 2 * len(cells) <= len(SITES) else SAMPLE_CELLS // 2
    return [plan.sample(own, options.seed, count) for own in cells]


def run_proof(campaign: Campaign) -> bool:
    def on_site(site: Site) -> bool:
        with campaign.stage(site, with_haven=True) as stage:
            return prove(stage)

    with ThreadPoolExecutor() as pool:
        return all(list(pool.map(on_site, (site for site in SITES if site.name in PLANTED))))


def prepare_labs() -> None:
    if os.geteuid() != 0:
        raise SetupError("the labs need root")
    find_programs()
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGALRM):
        signal.signal(number, lambda *_: INTERRUPTED.set())


def run_standby(options: argparse.Namespace) -> int:
    cells = standby.select(options.sites, options.events)
    if options.list:
        print(*cells, sep="\n")
        return 0
    prepare_labs()
    directory = options.results.resolve() / "standby"
    directory.mkdir(parents=True, exist_ok=True)
    return standby.run(cells, haven_version(), options.jobs, directory)


def run(options: argparse.Namespace) -> int:
    if options.standby:
        return run_standby(options)
    if options.table:
        print(comparison.publish())
        return 0
    by_site = [] if options.compare else choose(options)
    cells = [cell for own in by_site for cell in own]
    if options.list:
        print(*(cell.name for cell in cells), sep="\n")
        return 0
    prepare_labs()
    campaign = Campaign(options.results.resolve(), options.baseline.resolve(), options.record)
    if options.compare:
        comparison.measure(campaign, options.jobs, options.record)
        print(comparison.publish())
        return 0
    if options.prove:
        return 0 if run_proof(campaign) else 1
    if options.seed is not None:
        signal.alarm(SAMPLE_SECONDS)
    print(f"{len(cells)} cells; results and logs: {options.results}", flush=True)
    campaign.run(by_site, options.jobs)
    text, code = table([campaign.row(cell) for cell in cells])
    text += f"\n{campaign.version} against {', '.join(campaign.old.versions(cells))}\n"
    (options.results / "table.md").write_text(text)
    print("\n" + text + ("Interrupted; the same command resumes.\n" if INTERRUPTED.is_set() else ""), end="")
    return code


def main() -> int:
    try:
        return run(parse_arguments())
    except SetupError as error:
        print(f"drill: {error}", file=sys.stderr)
        return 2
