"""The command line."""

import os
import shutil
import signal
import sys
from pathlib import Path

from . import deploy, lab, steps
from .lab import Failure, announce

USAGE: str = f"""\
Usage: run [STEP[:NODE]...]         make the lab and take these steps; by default each step on each node
       run again [STEP[:NODE]...]   take steps in a lab that KEEP=1 left running

Environment: HAVEN_BIN=DIRECTORY (default: haven from PATH)  KEEP=1  LAB=NAME
Steps: {' '.join(steps.STEPS)}
Nodes: {' '.join(lab.CONTROLLERS)}"""

LOGS: Path = Path(".build-openstack")
LOG_FILES: str = "/var/log/haven /var/log/keystone /var/log/mysql /var/log/rabbitmq"

EXIT_FAILED: int = 1
EXIT_CANNOT_RUN: int = 2
EXIT_INTERRUPTED: int = 130


def main(arguments: list[str]) -> int:
    if arguments in (["-h"], ["--help"]):
        print(USAGE)
        return 0
    if "HAVEN_BIN" in os.environ:
        os.environ["PATH"] = f"{os.path.abspath(os.environ['HAVEN_BIN'])}:{os.environ['PATH']}"
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    is_new: bool = arguments[:1] != ["again"]
    try:
        plan: list[tuple[str, str]] = _plan(arguments if is_new else arguments[1:])
        if os.geteuid() != 0 or shutil.which("haven") is None:
            raise Failure("needs root, and haven in HAVEN_BIN or PATH; `make openstack-lab` builds it")
        lab.control("up" if is_new else "status")
    except Failure as failure:
        print(f"openstack-lab: {failure}", file=sys.stderr)
        return EXIT_CANNOT_RUN
    try:
        _run(plan, is_new)
        return 0
    except Failure as failure:
        announce(f"FAILED: {failure}")
        _save_logs()
        return EXIT_FAILED
    except KeyboardInterrupt:
        return EXIT_INTERRUPTED
    finally:
        if is_new and not os.environ.get("KEEP"):
            lab.control("down")


def _plan(arguments: list[str]) -> list[tuple[str, str]]:
    plan: list[tuple[str, str]] = []
    for argument in arguments or steps.STEPS:
        step, _, node = argument.partition(":")
        if step not in steps.STEPS or node not in ("", *lab.CONTROLLERS):
            raise Failure(f"there is no step {argument}\n{USAGE}")
        plan += [(step, host) for host in ([node] if node else lab.CONTROLLERS)]
    return plan


def _run(plan: list[tuple[str, str]], is_new: bool) -> None:
    if is_new:
        deploy.deploy()
        steps.check_services()
    lab.wait_until_healthy()
    failed: int = sum(steps.take(step, host) for step, host in plan)
    steps.check_services()
    if failed > 0:
        raise Failure(f"{failed} token requests failed")
    announce("PASSED: no token request failed")


def _save_logs() -> None:
    LOGS.mkdir(exist_ok=True)
    for host in lab.CONTROLLERS:
        try:
            (LOGS / f"{host}.log").write_text(lab.on(host, f"find {LOG_FILES} -type f -exec tail -v -n 5000 {{}} + || :"))
        except Failure as failure:
            announce(f"no logs of {host}: {failure}")
    announce(f"the hosts' logs are in {LOGS}")
