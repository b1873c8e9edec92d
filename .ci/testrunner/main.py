"""Arguments, the two pools of jobs, and progress."""

import argparse
import os
import re
import shutil
import signal
import sys
import time
from concurrent.futures import Future, ThreadPoolExecutor, as_completed
from pathlib import Path

from .plan import Job, Kind, plan
from .process import Launcher, can_isolate, list_tests
from .results import Result
from .summary import summarize
from .targets import all_declared_tests, needed_targets, without_labels

ROOT: Path = Path(__file__).resolve().parents[2]
PROCESSORS: int = len(os.sched_getaffinity(0))
# Beyond this the longest suite decides how long the run takes.
MOST_WAITING_JOBS: int = 12
# This much of a failed job's log is printed; the file has all of it.
FAILED_LOG_LINES: int = 60


def parse_arguments() -> argparse.Namespace:
    parser: argparse.ArgumentParser = argparse.ArgumentParser(prog=".ci/tests", description="Runs the built tests.")
    parser.add_argument("--filter", type=re.compile, default="", help="run the tests whose identifier matches")
    parser.add_argument("--jobs", type=int, help="how many suites with real processes run at a time")
    parser.add_argument("--timeout", type=int, default=1500, help="seconds after which a job is killed")
    parser.add_argument("--build", type=Path, default=ROOT / ".build/debug", help="directory of the built tests")
    parser.add_argument("--print-targets", action="store_true", help="print what the filter needs to be built")
    return parser.parse_args()


def main() -> int:
    arguments: argparse.Namespace = parse_arguments()
    os.chdir(ROOT)
    declared: set[str] = all_declared_tests(ROOT)
    if arguments.print_targets:
        if not (targets := needed_targets(declared, arguments.filter)):
            sys.exit(f"no test matches {arguments.filter.pattern}")
        print(*targets)
        return 0
    program: Path = arguments.build.resolve() / "havenPackageTests.xctest"
    if not program.exists():
        sys.exit(f"{program} does not exist: run make test")
    built: list[str] = list_tests(program)
    tests: list[str] = [test for test in built if arguments.filter.search(test)]
    if unknown := [test for test in tests if without_labels(test) not in declared]:
        sys.exit(f"{unknown[0]} was not found in the sources: build again, or extend .ci/testrunner/targets.py")
    if not tests:
        sys.exit(f"no test matches {arguments.filter.pattern}")
    logs: Path = arguments.build.parent / "test-logs"
    shutil.rmtree(logs, ignore_errors=True)
    logs.mkdir()

    launcher: Launcher = Launcher(program, logs, can_isolate(), arguments.timeout)
    waiting: int = arguments.jobs or (min(3 * PROCESSORS, MOST_WAITING_JOBS) if launcher.isolate else 1)
    slow_first: list[str] = re.findall(r"^[\w.]+", (ROOT / ".ci/slow-suites").read_text(), re.MULTILINE)
    began: float = time.monotonic()
    results: list[Result] = run(plan(tests, built, slow_first), launcher, waiting)

    requires_data: bool = bool(os.environ.get("HAVEN_REQUIRE_SHARED"))
    lines, passed = summarize(results, is_root=os.geteuid() == 0, requires_data=requires_data)
    print(f"\nRan for {time.monotonic() - began:.0f} s; the logs are in {os.path.relpath(logs)}")
    print("\n".join(lines))
    return 0 if passed else 1


def run(jobs: list[Job], launcher: Launcher, waiting: int) -> list[Result]:
    pools: dict[Kind, ThreadPoolExecutor] = {
        Kind.COMPUTE: ThreadPoolExecutor(PROCESSORS),
        Kind.WAIT: ThreadPoolExecutor(waiting),
    }
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(128 + number))
    results: list[Result] = []
    try:
        futures: list[Future[Result]] = [pools[job.kind].submit(launcher.run, job) for job in jobs]
        for future in as_completed(futures):
            results.append(future.result())
            report(results[-1], f"[{len(results)}/{len(jobs)}]", launcher)
    finally:
        for pool in pools.values():
            pool.shutdown(wait=False, cancel_futures=True)
        launcher.kill_all()
    return results


def report(result: Result, position: str, launcher: Launcher) -> None:
    verdict: str = "FAILED" if result.failed else "ok" if result.passed else "skipped"
    print(f"{position} {verdict} {result.job.name} ({result.seconds:.0f} s, {result.cpu_seconds:.0f} s CPU)")
    if result.failed:
        lines: list[str] = launcher.log(result.job).read_text(errors="replace").splitlines()
        relevant: list[str] = [line for line in lines if not line.startswith(("◇", "✔"))]
        first: int = next((index for index, line in enumerate(relevant) if line.startswith("✘")), 0)
        for line in relevant[first : first + FAILED_LOG_LINES]:
            print("    " + line)
    sys.stdout.flush()
