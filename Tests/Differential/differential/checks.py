"""Runs every kind of health check from HAProxy and from Haven, and reports what differs for the servers.

The exit code is 0 if nothing differs, and 1 otherwise.
"""

from collections.abc import Callable, Iterator

from . import lab, standalone
from .check_differences import ALLOWED, Outcome
from .check_scenarios import SCENARIOS, Scenario
from .check_servers import PORTS, CheckServers, Script
from .config import parse
from .proxies import HAProxy, Haven, Health

# By the name of the scenario.
Record = dict[str, Outcome]

ADDRESSES: dict[str, Scenario] = {f"10.200.0.{number}": each for number, each in enumerate(SCENARIOS, start=1)}


def configuration() -> str:
    """Intervals are so long that each server is checked once."""
    lines: list[str] = ["defaults", "mode tcp", *(f"timeout {name} 60s" for name in ("connect", "client", "server"))]
    for number, (address, scenario) in enumerate(ADDRESSES.items()):
        agent: str = " agent-inter 1h" if "agent-check" in scenario.server_options else ""
        lines += [f"listen {scenario.name}", f"bind 127.0.0.1:{8000 + number}", *scenario.lines.split(";")]
        lines.append(f"server s {address}:{PORTS[0]} {scenario.server_options} inter 1h{agent}")
    return "\n".join(lines) + "\n"


def record(serve: Callable[[], Health]) -> Record:
    scripts: dict[str, Script] = {address: scenario.script for address, scenario in ADDRESSES.items()}
    with CheckServers(scripts, f"{lab.DIRECTORY}/lab.pem") as servers:
        health: Health = serve()
    return {
        each.name: Outcome(health.get((each.name, "s")), servers.visits[address]) for address, each in ADDRESSES.items()
    }


def differences(haproxy: Record, haven: Record) -> Iterator[str]:
    for name, expected in haproxy.items():
        actual: Outcome = haven[name]
        for allow in ALLOWED:
            allow(name, expected, actual)
        if expected != actual or expected.passed is None:
            yield f"{name}:\n  HAProxy {expected}\n  Haven   {actual}"


def compare(programs: str, haproxy_program: str) -> list[str]:
    lab.prepare()
    text: str = configuration()
    lab.make_certificates(parse(text))
    haven: Haven = Haven(programs, text)
    haproxy: HAProxy = HAProxy(haproxy_program, text)
    expected: Record = record(haproxy.serve)
    haproxy.stop()
    return haven.losses() + list(differences(expected, record(haven.serve)))


def main() -> int:
    return standalone.main(__doc__, compare, f"{len(SCENARIOS)} checks")
