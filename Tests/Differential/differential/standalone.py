"""The command line and the server addresses of a comparison that writes its own configuration."""

import argparse
import os
import subprocess
import sys
from collections.abc import Callable

from . import lab
from .main import ROOT

PORT: int = 7000


def server_address(number: int) -> str:
    return f"10.200.0.{number + 1}"


def main(description: str | None, compare: Callable[[str, str], list[str]], subjects: str) -> int:
    """Calls `compare` with Haven's directory and HAProxy's program, in new namespaces."""
    parser: argparse.ArgumentParser = argparse.ArgumentParser(description=description)
    parser.add_argument("--programs", default=f"{ROOT}/.build/debug", help="the directory with Haven's programs")
    parser.add_argument("--haproxy", default=os.environ.get("HAPROXY", "haproxy"), help="the HAProxy program")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    arguments: argparse.Namespace = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("needs root to create namespaces")
    if not arguments.inside:
        return subprocess.run([*lab.UNSHARE, sys.executable, *sys.argv, "--inside"], check=False).returncode
    problems: list[str] = compare(os.path.abspath(arguments.programs), arguments.haproxy)
    print(*problems, f"{subjects} compared, {len(problems)} problems", sep="\n")
    return 1 if problems else 0
