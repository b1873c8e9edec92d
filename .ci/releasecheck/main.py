"""Arguments, the loop over the steps, and the results that earlier runs have left."""

import argparse
import hashlib
import json
import os
import signal
import subprocess
import sys
import time
from dataclasses import asdict
from pathlib import Path

from . import page, process
from .results import Result, Verdict, judge, table, worst
from .steps import ROOT, Step, all_steps

LOGS: Path = Path(".build-release-check")
# Seconds for one call of make, with its build.
DEFAULT_TIMEOUT: int = 4 * 3600
EXIT_INTERRUPTED: int = 130


def parse_arguments(steps: list[Step]) -> argparse.Namespace:
    known: list[str] = [step.name for step in steps]
    parser: argparse.ArgumentParser = argparse.ArgumentParser(
        prog=".ci/release-check", description="Runs all that CI leaves out."
    )
    parser.add_argument("steps", nargs="*", help=f"the steps to run, by default all: {', '.join(known)}")
    parser.add_argument("--resume", action="store_true", help="leave out steps that have passed with these sources")
    parser.add_argument("--timeout", type=int, default=DEFAULT_TIMEOUT, help="seconds after which a call of make fails")
    parser.add_argument("--publish", type=Path, metavar="CLONE", help="only copy a clone's results to the manual")
    arguments: argparse.Namespace = parser.parse_args()
    if arguments.publish:
        if not (arguments.publish / LOGS).is_dir():
            parser.error(f"{arguments.publish} has no {LOGS}; run make release-check there first")
        return arguments
    arguments.steps = " ".join(arguments.steps).replace(",", " ").split() or known
    if unknown := [name for name in arguments.steps if name not in known]:
        parser.error(f"there is no step {unknown[0]}; the steps are: {', '.join(known)}")
    # Without root, several steps would skip tests and still succeed.
    if os.geteuid() != 0:
        parser.error("the steps need root")
    if not (ROOT / ".git").exists():
        parser.error("the steps need a git clone")
    return arguments


def main() -> int:
    steps: list[Step] = all_steps()
    arguments: argparse.Namespace = parse_arguments(steps)
    if arguments.publish:
        try:
            print(page.publish(steps, stored_results(arguments.publish / LOGS)))
        except page.PageError as error:
            sys.exit(f"release-check: {error}")
        return 0
    os.chdir(ROOT)
    LOGS.mkdir(exist_ok=True)
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    selected: list[Step] = [step for step in steps if step.name in arguments.steps]
    settings: list[str] = process.settings()
    done: list[str] = passed_steps(settings) if arguments.resume else []
    pending: list[Step] = [step for step in selected if step.name not in done]
    # An interrupted run must not show the results of the run before it.
    for step in pending:
        (LOGS / f"{step.name}.json").unlink(missing_ok=True)
    is_interrupted: bool = False
    try:
        for position, step in enumerate(pending, 1):
            print(f"[{position}/{len(pending)}] {step.name}: ", end="", flush=True)
            print(run(step, settings, arguments.timeout).verdict, flush=True)
    except KeyboardInterrupt:
        is_interrupted = True
        print("interrupted; RESUME=1 continues")
    current: str = sources()
    report: str = f"Sources {current}; the logs are in {LOGS}\n{table(steps, stored_results(), current)}"
    (LOGS / "table.txt").write_text(report + "\n")
    print("\n" + report)
    if is_interrupted:
        return EXIT_INTERRUPTED
    return 0 if set(arguments.steps) <= set(passed_steps(settings)) else 1


def run(step: Step, settings: list[str], timeout: int) -> Result:
    log: Path = LOGS / f"{step.name}.log"
    log.write_text("")
    tested: str = sources()
    version: str = subprocess.check_output(["packaging/version"], text=True).split()[0]
    began: float = time.monotonic()
    outcomes: list[tuple[Verdict, str]] = []
    for call in step.calls:
        # The step's own variables come last, and win.
        verdict, note = judge(step, call, *process.make([*settings, *call], log, timeout))
        outcomes.append((verdict, call[-1] if len(step.calls) > 1 and verdict != Verdict.PASSED else note))
    result: Result = Result(*worst(outcomes), round(time.monotonic() - began), tested, settings, version)
    partial: Path = LOGS / "partial"
    partial.write_text(json.dumps(asdict(result)))
    partial.rename(log.with_suffix(".json"))
    return result


def stored_results(directory: Path = LOGS) -> dict[str, Result]:
    return {path.stem: Result(**json.loads(path.read_text())) for path in directory.glob("*.json")}


def passed_steps(settings: list[str]) -> list[str]:
    """The steps that have passed with these settings and the sources as they are now."""
    wanted: tuple[Verdict, str, list[str]] = (Verdict.PASSED, sources(), settings)
    results: dict[str, Result] = stored_results()
    return [name for name, result in results.items() if (result.verdict, result.sources, result.settings) == wanted]


def sources() -> str:
    """The commit, and a digest of the changed and the new files if there are any."""
    changes: bytes = git("diff", "--binary", "HEAD")
    for name in git("ls-files", "-z", "--others", "--exclude-standard").split(b"\0"):
        if os.path.isfile(name):
            changes += name + git("hash-object", "--", os.fsdecode(name))
    commit: str = git("rev-parse", "--short=10", "HEAD").decode().strip()
    return f"{commit}+{hashlib.sha256(changes).hexdigest()[:10]}" if changes else commit


def git(*arguments: str) -> bytes:
    return subprocess.run(["git", *arguments], stdout=subprocess.PIPE, check=True).stdout
