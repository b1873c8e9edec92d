"""Random, overlapping faults against the real programs in a lab, judged from outside.

Needs root, and the programs in the directory HAVEN_BIN or in PATH. The exit code is 0 without a violation, 1 with one,
and 2 if the test could not be completed.
"""

import argparse
import os
import re
import signal
import tempfile
import time
from collections import Counter
from pathlib import Path
from random import Random

from . import plan
from .lab import Lab, SetupError, find_programs
from .memory import check_memory
from .proof import prove
from .scale import check_scale
from .trial import running

# One of so many rounds has `last-node-serves`, with which nodes send further probes during a fault.
LAST_NODE_ROUNDS: int = 3


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", type=int, choices=range(2, 10), default=3, help="a pair has only site rounds")
    modes = parser.add_subparsers(dest="mode", required=True)
    faults = modes.add_parser("faults", help="rounds of random faults")
    faults.add_argument("--minutes", type=float, default=30)
    faults.add_argument("--seed", type=int, default=Random().randrange(1_000_000))
    faults.add_argument("--round", type=int, default=1, help="the round to begin with")
    faults.add_argument(
        "--only", type=re.compile, default="", help="a regular expression over: " + " ".join(plan.KINDS)
    )
    scale = modes.add_parser("scale", help="a standby and a killed agent in a large cluster")
    scale.add_argument("--listeners", type=int, default=400)
    scale.add_argument("--resources", type=int, default=300)
    memory = modes.add_parser("memory", help="the agents' memory over many changes")
    memory.add_argument("--changes", type=int, default=20_000)
    modes.add_parser("prove", help="show that every checker can fail")
    options = parser.parse_args()
    if options.nodes == 2 and options.mode != "faults":
        parser.error(f"{options.mode} needs at least 3 nodes")
    return options


def new_lab(nodes: int, directory: Path) -> Lab:
    return Lab(f"endure{os.getpid()}", nodes, directory)


def endure(options: argparse.Namespace, directory: Path) -> bool:
    kinds = [kind for kind in plan.KINDS if options.only.search(kind) and (options.nodes > 2 or plan.SITE.match(kind))]
    if not kinds or options.minutes <= 0:
        raise SetupError("--only and --minutes leave no fault to inject; see --help")
    print(f"seed {options.seed}, {options.nodes} nodes, {options.minutes:g} minutes", flush=True)
    counts: Counter[str] = Counter()
    violations: list[str] = []
    number, remaining = options.round, 60 * options.minutes
    try:
        while remaining > 0:
            lab = new_lab(options.nodes, directory / f"from-round-{number}")
            with running(lab, counts) as trial:
                failed: set[str] = set()
                # A cluster that does not recover is replaced.
                while remaining > 0 and not any(name.startswith(("health", "idle")) for name in failed):
                    last_node_serves = number % LAST_NODE_ROUNDS == 0
                    began, random, status = (
                        time.monotonic(),
                        Random(f"{options.seed}/{number}"),
                        trial.inspection.status,
                    )
                    drawn = plan.draw(random, kinds, lab.hosts, status)
                    trial.configure(drawn, last_node_serves)
                    faults = trial.new_round(drawn)
                    leader = status["quorum"].get("leader")
                    rule = ", last-node-serves" if last_node_serves else ""
                    lab.report(f"round {number}, leader {leader}{rule}: " + "; ".join(map(str, faults.faults)))
                    faults.run(random)
                    failed = trial.judge(f"round-{number}", faults)
                    violations += [f"{name} in round {number}" for name in sorted(failed)]
                    number += 1
                    remaining -= time.monotonic() - began
    finally:
        print(
            f"seed {options.seed}, {number - options.round} rounds:", *(f"{k}={n}" for k, n in sorted(counts.items()))
        )
        print("violations:", ", ".join(violations) or "none")
    return not violations


def run(options: argparse.Namespace, directory: Path) -> bool:
    find_programs()
    if options.mode == "faults":
        return endure(options, directory)
    with running(new_lab(options.nodes, directory / options.mode), Counter()) as trial:
        if options.mode == "memory":
            return check_memory(trial, options.changes)
        return prove(trial) if options.mode == "prove" else check_scale(trial, options.listeners, options.resources)


def main() -> int:
    options = parse_arguments()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    directory = Path(tempfile.mkdtemp(prefix="haven-endure-"))
    print(f"evidence: {directory}", flush=True)
    try:
        passed = run(options, directory)
    except (SetupError, KeyboardInterrupt) as error:
        print(f"ABORTED: {str(error) or 'interrupted'}; evidence: {directory}")
        return 2
    print(f"{'PASSED' if passed else 'FAILED'}; evidence: {directory}")
    return 0 if passed else 1
