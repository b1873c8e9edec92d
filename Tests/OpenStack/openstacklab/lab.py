"""The lab's hosts, and waiting for them with a bound."""

import json
import os
import shlex
import subprocess
import time
from collections.abc import Callable
from typing import Any

NAME: str = os.environ.get("LAB", "openstack")
VIP: str = "10.99.0.30"
CLIENT: str = "client"
# The number is the last digit of a controller's addresses.
CONTROLLERS: dict[str, int] = {"ctl1": 1, "ctl2": 2, "ctl3": 3}
FIRST: str = "ctl1"

# In seconds. Three Galera nodes, or three brokers, need minutes to start on two busy processors.
TIMEOUT: float = 600
POLL_INTERVAL: float = 1

_START: float = time.monotonic()


class Failure(Exception):
    """A check did not hold, or the lab could not do its part."""


def announce(text: str) -> None:
    minutes, seconds = divmod(int(time.monotonic() - _START), 60)
    print(f"{minutes:3}:{seconds:02}  {text}", flush=True)


def address(host: str) -> str:
    return f"10.99.0.1{CONTROLLERS[host]}"


def run(words: list[str], text: str = "") -> str:
    try:
        result: subprocess.CompletedProcess[str] = subprocess.run(
            words, input=text, capture_output=True, text=True, errors="replace", timeout=TIMEOUT
        )
    except subprocess.TimeoutExpired:
        raise Failure(f"no result after {TIMEOUT:.0f} s: {shlex.join(words)}") from None
    if result.returncode != 0:
        raise Failure(f"{shlex.join(words)}: exit code {result.returncode}: {result.stderr.strip()[-2000:]}")
    return result.stdout


def control(action: str) -> None:
    run(["haven", "lab", action, "--lab", NAME])


def command(host: str, line: str) -> list[str]:
    return ["haven", "lab", "exec", "--lab", NAME, host, "--", "sh", "-ec", line]


def on(host: str, line: str, text: str = "") -> str:
    """Runs a shell line on a host, with `text` as its standard input."""
    return run(command(host, line), text)


def put(host: str, path: str, text: str, mode: str = "644") -> None:
    on(host, f"install -D -m {mode} /dev/stdin {path}", text)


def eventually(goal: str, check: Callable[[], object]) -> None:
    """Repeats a check until it raises no Failure."""
    deadline: float = time.monotonic() + TIMEOUT
    while True:
        try:
            check()
            return
        except Failure as failure:
            if time.monotonic() > deadline:
                raise Failure(f"{goal}: not within {TIMEOUT:.0f} s: {failure}") from None
        time.sleep(POLL_INTERVAL)


def status(host: str) -> dict[str, Any]:
    return json.loads(on(host, "haven status --json"))


def require_none(complaints: list[str]) -> None:
    if complaints:
        raise Failure("; ".join(complaints))


def wait_until_healthy() -> None:
    """Waits until all nodes are online, all resources run and every proxy has all servers up."""

    def check() -> None:
        view: dict[str, Any] = status(FIRST)
        require_none(
            [f"{node['name']} is {node['state']}" for node in view["nodes"] if node["state"] != "online"]
            + [f"{unit['name']} is {unit['state']}" for unit in view["resources"] if unit["state"] != "started"]
        )
        require_none([
            f"{listener['name']}/{server['name']} is {server['health']} for {proxy['node']}"
            for proxy in json.loads(on(FIRST, "haven lb status --all --json"))["nodes"]
            for listener in proxy["listeners"]
            for server in listener["servers"]
            if server["health"] != "up"
        ])

    eventually("the cluster is healthy", check)
