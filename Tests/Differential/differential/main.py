"""Runs HAProxy and then Haven on each file, sends both the same requests, and reports what differs.

The exit code is 0 if nothing differs and the requests reached every pool, and 1 otherwise.
"""

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass, field

from . import lab
from .cases import cases
from .client import Client
from .compare import Comparison, Record
from .config import Config, parse
from .probe import Case, Observation
from .proxies import HAProxy, Haven, Health
from .rewrite import backend_map, rewrite
from .servers import Servers

ROOT: str = os.path.abspath(os.path.join(os.path.dirname(__file__), "../../.."))
# Much of a file's time goes to waiting for health checks.
PARALLEL_FILES: int = 3
# A proxy that has hung would otherwise cost a timeout for each of thousands of requests.
MOST_TIMEOUTS: int = 3


@dataclass
class Outcome:
    compared: int = 0
    requests: int = 0
    checks: int = 0
    findings: str = ""
    problems: list[str] = field(default_factory=list)

    def summary(self) -> str:
        return (
            f"{self.compared} proxies compared; {self.requests} requests, "
            f"{self.checks} health checks, {len(self.problems)} problems"
        )


def main() -> int:
    parser: argparse.ArgumentParser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", nargs="+", metavar="FILE", help="a haproxy.cfg")
    parser.add_argument("--programs", default=f"{ROOT}/.build/debug", help="the directory with Haven's programs")
    parser.add_argument("--haproxy", default=os.environ.get("HAPROXY", "haproxy"), help="the HAProxy program")
    parser.add_argument("--findings", action="store_true", help="print what the importer reports")
    parser.add_argument("--keep", metavar="DIRECTORY", help="keep the rewritten files, cluster files and logs here")
    parser.add_argument("--omit", metavar="REGEX", help="leave matching lines out of Haven's copy, to test this test")
    parser.add_argument("--inside", metavar="FILE", help=argparse.SUPPRESS)
    arguments: argparse.Namespace = parser.parse_args()
    if arguments.inside:
        print(json.dumps(asdict(run_inside(arguments))), flush=True)
        # Server threads may still be in OpenSSL, which a normal exit would unload under them.
        os._exit(0)
    if os.geteuid() != 0:
        parser.error("needs root to create namespaces")
    total: Outcome = Outcome()
    with ThreadPoolExecutor(PARALLEL_FILES) as executor:
        for path, outcome in zip(arguments.files, executor.map(run_isolated, arguments.files)):
            print(f"{path}: {outcome.summary()}", *outcome.problems, sep="\n  ", flush=True)
            print(outcome.findings if arguments.findings else "", end="")
            for count in ("compared", "requests", "checks", "problems"):
                setattr(total, count, getattr(total, count) + getattr(outcome, count))
    print(f"total: {total.summary()}")
    return 1 if total.problems else 0


def run_isolated(path: str) -> Outcome:
    command: list[str] = lab.UNSHARE + [sys.executable, sys.argv[0], "--inside", path] + sys.argv[1:]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode != 0 or result.stderr:
        return Outcome(problems=[f"the test itself failed:\n{result.stderr}"])
    return Outcome(**json.loads(result.stdout))


def run_inside(arguments: argparse.Namespace) -> Outcome:
    path: str = os.path.abspath(arguments.inside)
    keep: str | None = arguments.keep and os.path.abspath(os.path.join(arguments.keep, os.path.basename(path)))
    programs: str = os.path.abspath(arguments.programs)
    haproxy: str = os.path.abspath(shutil.which(arguments.haproxy) or arguments.haproxy)
    try:
        original: Config = parse(lab.read(path))
        for line in original.lines:
            if line.words[:1] == ["presetenv"]:
                os.environ.setdefault(line.words[1], line.words[2])
        # Relative paths in rules are relative to the file.
        os.chdir(os.path.dirname(path))
        lab.prepare()
        return compare(original, programs, haproxy, arguments.omit)
    except (lab.LabError, OSError, subprocess.TimeoutExpired) as error:
        return Outcome(problems=[str(error)])
    finally:
        if keep and os.path.isdir(lab.DIRECTORY):
            shutil.copytree(lab.DIRECTORY, keep, ignore=shutil.ignore_patterns("*.sock"), dirs_exist_ok=True)


def compare(original: Config, programs: str, haproxy_program: str, omit: str | None) -> Outcome:
    text: str = rewrite(original, lab.DIRECTORY)
    config: Config = parse(text)
    if not config.frontends:
        return Outcome()
    lab.make_certificates(config)
    lab.write(f"{lab.DIRECTORY}/backends.map", backend_map(config))
    all_cases: list[Case] = cases(config)
    haven: Haven = Haven(programs, re.sub(f"(?m)^.*({omit}).*$", "", text) if omit else text)
    haproxy: HAProxy = HAProxy(haproxy_program, text)
    expected: Record = record(config, all_cases, haproxy.serve)
    haproxy.stop()
    actual: Record = record(config, all_cases, haven.serve)
    comparison: Comparison = Comparison(config, all_cases, expected, actual)
    tested: set[str] = {case.frontend for case in all_cases}
    untested: list[str] = [each.name for each in config.frontends if each.name not in tested]
    return Outcome(
        compared=len(tested),
        requests=len(all_cases),
        checks=len(expected.health),
        findings=haven.findings,
        problems=haven.losses()
        + comparison.differences()
        + comparison.gaps()
        + [f"{name}: no request was sent" for name in untested],
    )


def record(config: Config, all_cases: list[Case], serve: Callable[[], Health]) -> Record:
    observations: list[Observation] = []
    timeouts: list[Case] = []
    with Servers(config, all_cases, lab.DIRECTORY) as servers:
        health: Health = serve()
        client: Client = Client(lab.DIRECTORY)
        for number, case in enumerate(all_cases):
            observations.append(client.send(case, number))
            timeouts += [case] if observations[-1].failure == "timeout" else []
            if len(timeouts) == MOST_TIMEOUTS:
                raise lab.LabError("no response to " + "; ".join(f"{each.frontend}: {each.probe}" for each in timeouts))
        client.close()
        for number, observation in enumerate(observations):
            observation.arrivals = servers.requests.get(number, [])
        return Record(observations, list(servers.checks), health)
