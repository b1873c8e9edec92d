"""The cells: the product of sites, faults and targets, and samples of it."""

import itertools
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from random import Random

from .sites import HOLDER, Site

IDLE_LEADER: str = "ctl2"
# Seconds from the first to the second of two overlapping events.
OVERLAP_DELAY: float = 5
# In a sample, every so many cells of a site have two events.
OVERLAP_EVERY: int = 3
# The suffix of a routine event during which a node that is not its target is off.
DEGRADED: str = "-degraded"


@dataclass(frozen=True)
class Fault:
    name: str
    applies: Callable[[Site], object] = lambda _: True
    # Until it is repaired.
    seconds: float = 20
    # Whether its target can go on serving, so that a fence of it hits a healthy node.
    is_mild: bool = False


def restart(program: str) -> Fault:
    return Fault(f"routine/restart-{program}", lambda site: program in site.programs, 0, is_mild=True)


def edits(program: str) -> tuple[Fault, Fault]:
    """An edit of its file with a reload; the second while another node is off."""
    edit = Fault(f"routine/edit-{program}", lambda site: program in site.programs, 0, is_mild=True)
    return edit, replace(edit, name=edit.name + DEGRADED, seconds=20)


FAULTS: tuple[Fault, ...] = (
    Fault("power/off"),
    Fault("power/off-with-bmc", lambda site: site.is_fenced),
    Fault("power/reboot", seconds=3),
    Fault("power/shutdown"),
    # Pacemaker waits 20 s for a leader after a boot.
    Fault("power/blackout", seconds=35),
    Fault("network/cables"),
    Fault("network/cables-briefly", seconds=2, is_mild=True),
    Fault("network/heartbeat", lambda site: site.has_pacemaker, is_mild=True),
    Fault("network/service"),
    Fault("network/protocol", is_mild=True),
    Fault("host/disk-full"),
    Fault("host/disk-read-only"),
    Fault("host/daemon-killed"),
    Fault("host/daemon-paused"),
    Fault("host/daemon-paused-briefly", seconds=1.5, is_mild=True),
    Fault("host/daemon-starved", is_mild=True),
    Fault("host/proxy-killed", lambda site: site.has_proxy, 0, is_mild=True),
    Fault("host/proxy-paused", lambda site: site.has_proxy),
    Fault("host/proxy-paused-briefly", lambda site: site.has_proxy, 2, is_mild=True),
    Fault("host/proxy-starved", lambda site: site.has_proxy, is_mild=True),
    Fault("service/dies", lambda site: site.service, is_mild=True),
    Fault("service/hangs", lambda site: site.service, 35),
    Fault("service/cannot-start", lambda site: site.service),
    Fault("service/cannot-stop", lambda site: site.agent),
    Fault("routine/standby", seconds=10, is_mild=True),
    Fault("routine/upgrade", seconds=0, is_mild=True),
    Fault("routine/firewall-reload", seconds=0, is_mild=True),
    *map(restart, ("keepalived", "haproxy", "corosync", "pacemaker")),
    *edits("keepalived"),
    *edits("haproxy"),
)


@dataclass(frozen=True)
class Event:
    fault: Fault
    target: str
    hosts: tuple[str, ...]

    @property
    def name(self) -> str:
        return f"{self.fault.name}@{self.target}"


@dataclass(frozen=True)
class Cell:
    site: Site
    events: tuple[Event, ...]

    @property
    def name(self) -> str:
        return f"{self.site.name} {'+'.join(event.name for event in self.events)}"

    @property
    def leader(self) -> str:
        return IDLE_LEADER if any(event.target == "idle-leader" for event in self.events) else HOLDER


def targets(hosts: tuple[str, ...]) -> dict[str, tuple[str, ...]]:
    single = {"holder": (HOLDER,), "idle-leader": (IDLE_LEADER,), "idle-follower": hosts[-1:]}
    # In a pair these would repeat the single targets.
    several = {"all-but-holder": hosts[1:], "all-but-one-idle": hosts[:-1]} if len(hosts) > 2 else {}
    return single | several | {"all": hosts}


def events(site: Site) -> list[Event]:
    product = (Event(f, *target) for f in FAULTS if f.applies(site) for target in targets(site.hosts).items())
    # If no node returns early, a blackout is power/off@all.
    return [event for event in product if event.name != "power/blackout@all" and not event.name.endswith(f"{DEGRADED}@all")]


def can_overlap(first: Event, second: Event) -> bool:
    """Faults on one host would undo each other."""
    return (
        first.fault.seconds > OVERLAP_DELAY
        and not set(first.hosts) & set(second.hosts)
        and "power/blackout" not in (first.fault.name, second.fault.name)
        and not any(event.fault.name.endswith(DEGRADED) for event in (first, second))
    )


def select(site: Site, patterns: Sequence[str]) -> list[Cell]:
    """The cells that match CLASS[/FAULT][@TARGET], @TARGET, or two of those joined by +; all without a pattern."""

    def matching(pattern: str) -> list[Event]:
        fault, _, target = pattern.partition("@")
        return [
            event
            for event in events(site)
            if fault in ("", event.fault.name, event.fault.name.split("/")[0]) and target in ("", event.target)
        ]

    chosen = (each for pattern in patterns or [""] for each in itertools.product(*map(matching, pattern.split("+", 1))))
    return [Cell(site, each) for each in dict.fromkeys(chosen) if len(each) == 1 or can_overlap(*each)]


def sample(cells: Sequence[Cell], seed: int, count: int) -> list[Cell]:
    """Draws from the cells of one site, and from the pairs of their events."""
    random = Random(f"{seed}/{cells[0].site.name}")
    single = [cell.events[0] for cell in cells if len(cell.events) == 1]
    pairs = [Cell(cells[0].site, pair) for pair in itertools.permutations(single, 2) if can_overlap(*pair)]
    drawn = random.sample(pairs, min(len(pairs), count // OVERLAP_EVERY))
    drawn += random.sample(cells, min(len(cells), count - len(drawn)))
    random.shuffle(drawn)
    return list(dict.fromkeys(drawn))
