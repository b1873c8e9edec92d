"""Draws the faults of a round."""

import re
from dataclasses import dataclass
from random import Random
from typing import Any

from .lab import PROGRAMS

# Seconds.
SHORT = (0.7, 1.5, 2, 3, 3)
LONG = (8, 12, 18)
ANY = (0, 0.4, 0.7, 1.5, 3, 3, 5, 9, 9, 18)
# The weight and the possible lengths of each kind.
KINDS: dict[str, tuple[int, tuple[float, ...]]] = {
    "power:one": (3, ANY),
    "power:all": (1, ANY),
    "power:others": (1, ANY),
    "partition:some": (2, ANY),
    "partition:all": (1, ANY),
    "oneway:in": (1, ANY),
    "oneway:out": (1, ANY),
    "oneway:peer": (1, ANY),
    "loss:5": (1, LONG),
    "loss:15": (1, LONG),
    "loss:30": (1, LONG),
    "blip:one": (3, SHORT),
    "blip:all": (1, SHORT),
    "blip:agent": (1, SHORT),
    "slow-disk:one": (1, LONG),
    "slow-disk:all": (2, LONG),
    "stall:one": (1, (2, 5, 12)),
    "stall:all": (1, (2, 5, 12)),
    "bmc:dead": (2, LONG),
    "bmc:lossy": (1, LONG),
    **{
        f"{name}:{program}": (2 if program == "havend" else 1, ANY) for name in ("KILL", "STOP") for program in PROGRAMS
    },
    "broken-proxy:one": (2, LONG),
    "broken-proxy:all": (1, LONG),
    "standby": (1, ANY),
    "move": (2, (0,)),
    "stop:one": (2, ANY),
    "stop:all": (1, ANY),
    "rollback": (1, (0,)),
    "remove": (1, ANY),
    # The length is how long the remaining nodes are late.
    **{f"site:{event}": (1, (3, 12)) for event in ("bypass", "accept-loss", "second-cut", "last-voter", "branch")},
    # The length is how long the first ports are down. It can end during each of the first attempts of a fence race.
    **{f"site:switch-{first}": (1, (8, 13, 18, 18, 28)) for first in ("heartbeat", "service", "bmc")},
}
# On its own, none of these may restart a resource.
MILD = re.compile("blip|slow-disk|stall:all|bmc")
MILD_ROUND_SHARE = 0.25
# Each of these is a round of its own.
SITE: re.Pattern[str] = re.compile("site:")
SITE_ROUND_SHARE: float = 0.2


@dataclass(frozen=True)
class Fault:
    kind: str
    target: str
    other: str
    delay: float
    length: float
    seed: int = 0

    @property
    def is_site(self) -> bool:
        return bool(SITE.match(self.kind))

    @property
    def is_cold_start(self) -> bool:
        return self.is_site and "switch" not in self.kind

    def __str__(self) -> str:
        return f"+{self.delay:.1f} {self.kind} {self.target}/{self.other} {self.length}s"


def draw(random: Random, kinds: list[str], hosts: list[str], status: dict[str, Any]) -> list[Fault]:
    """Aims at the leader and at the holders of resources more often than at other nodes."""
    nodes = {resource["name"]: resource.get("node") for resource in status["resources"]}
    aims = [status["quorum"].get("leader")] * 3 + [nodes.get(n) for n in ("VIP0", "VIP1", "Single", "State:promoted")]
    count = random.choice([1, 2, 2, 3, 3, 4])
    site = list(filter(SITE.match, kinds))
    kinds = [kind for kind in kinds if kind not in site]
    share = random.random()
    if share < MILD_ROUND_SHARE and (mild := list(filter(MILD.match, kinds))):
        kinds, count = mild, 1
    elif site and (share > 1 - SITE_ROUND_SHARE or not kinds):
        kinds, count = site, 1
    weights = [KINDS[kind][0] for kind in kinds]
    spread = random.choice([0.3, 2, 6])
    faults: list[Fault] = []
    for kind in random.sample(kinds, min(count, sum(weights)), counts=weights):
        target = random.choice(aims + hosts) or hosts[0]
        if kind.startswith("bmc") and faults:
            target = faults[-1].target  # A BMC matters only while its host is in trouble.
        other = random.choice([host for host in hosts if host != target])
        length = random.choice(KINDS[kind][1])
        faults.append(Fault(kind, target, other, random.uniform(0, spread), length, random.getrandbits(32)))
    return sorted(faults, key=lambda fault: fault.delay)
