"""What the cluster reports, checked against what the guests and the client see."""

import itertools
import json
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from . import bmc, client
from .guest import GUESTS, Guest
from .layout import VIP_INTERFACE
from .report import note
from .shell import eventually, require

# In seconds. The profile wan promises a VIP within 10 s of a power-off; the rest is for software emulation.
OUTAGE_LIMIT: float = 30

JSON = dict[str, Any]


def status(guest: Guest) -> JSON:
    return json.loads(guest.run("haven status --json"))


def fence_history(guest: Guest) -> set[tuple[str, int]]:
    """The node and the time of every fence that was ordered, whatever its outcome."""
    fences: list[JSON] = json.loads(guest.run("haven stonith history --json"))
    return {(fence["node"], fence["record"]["orderedAt"]) for fence in fences}


def vip_holder(guests: list[Guest]) -> Guest:
    interfaces: dict[Guest, list[str]] = {guest: found for guest in guests if (found := guest.vip_interfaces())}
    require(list(interfaces.values()) == [[VIP_INTERFACE]], f"the VIP must be on one {VIP_INTERFACE}: {interfaces}")
    return next(iter(interfaces))


def running(unit: str, guests: list[Guest]) -> list[Guest]:
    return [guest for guest in guests if guest.runs(unit)]


def wait_until_healthy() -> Guest:
    """Waits until every node is online and everything runs and serves. Returns the active node."""
    return eventually("the cluster is healthy", _require_health)


def _require_health() -> Guest:
    for guest in GUESTS:
        report: JSON = status(guest)
        nodes: list[str] = [node["state"] for node in report["nodes"] if not node["standby"]]
        require(nodes == ["online"] * len(GUESTS), f"{guest} reports the nodes as {nodes}")
        resources: dict[str, str] = {resource["name"]: resource["state"] for resource in report["resources"]}
        require(set(resources.values()) == {"started"}, f"{guest} reports the resources as {resources}")
        servers: list[str] = [server["health"] for listener in report["listeners"] for server in listener["servers"]]
        require(servers == ["up"] * len(GUESTS), f"{guest} reports the servers as {servers}")
    active: Guest = vip_holder(GUESTS)
    require((found := running("singleton", GUESTS)) == [active], f"the VIP is on {active}, the singleton on {found}")
    require((found := running("nginx", GUESTS)) == GUESTS, f"nginx runs only on {found}")
    client.fetch()
    return active


@dataclass(frozen=True)
class _Evidence:
    """What would reveal a fence or a reset of one guest, from sources other than Haven."""

    boot_id: str
    power_commands: list[str]

    @staticmethod
    def of(guest: Guest) -> "_Evidence":
        return _Evidence(guest.boot_id(), bmc.power_commands(guest.node))


@contextmanager
def observed(
    rebooted: Collection[Guest] = (),
    fenced: Collection[Guest] = (),
    power_cycled: Collection[Guest] = (),
    outage_limit: float = OUTAGE_LIMIT,
    lossless: bool = True,
) -> Iterator[None]:
    """Runs a block under client load, then waits for a healthy cluster.

    Exactly the guests named must have booted again, have been fenced according to Haven, and have been switched by
    their BMC. No request may fail, unless the block injects a fault or stops the service, and turns `lossless` off.
    """
    before: dict[Guest, _Evidence] = {guest: _Evidence.of(guest) for guest in GUESTS}
    earlier_fences: set[tuple[str, int]] = fence_history(GUESTS[0])
    with client.Load() as load:
        yield
        wait_until_healthy()
    for guest in GUESTS:
        after: _Evidence = _Evidence.of(guest)
        commands: list[str] = after.power_commands[len(before[guest].power_commands):]
        # IPMI runs over UDP: a command is sent again while the BMC is still busy with it.
        cycled: bool = [command for command, _ in itertools.groupby(commands)] == ["off", "on"]
        # A new leader may repeat the power-on of an earlier fence (docs/guide/fencing.md), which leaves a running
        # node alone.
        untouched: bool = set(commands) <= {"on"}
        require(cycled if guest in power_cycled else untouched, f"the BMC of {guest} received {commands}")
        booted: bool = after.boot_id != before[guest].boot_id
        require(booted == (guest in rebooted), f"{guest} has {'' if booted else 'not '}booted again")
    targets: set[str] = {node for node, _ in fence_history(GUESTS[0]) - earlier_fences}
    require(targets == {guest.name for guest in fenced}, f"Haven ordered fences for {targets or 'no node'}")
    note(
        f"fenced: {', '.join(targets) or 'none'}; {len(load.failures)} of {load.request_count} requests failed;"
        f" longest time without an answer {load.longest_outage:.1f} s"
    )
    require(load.longest_outage <= outage_limit, f"the outage is longer than {outage_limit:.0f} s")
    require(not (lossless and load.failures), f"no request may fail: {load.describe_failures()}")
