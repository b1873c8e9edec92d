"""`last-node-serves` in discrete time, on an unsplit network that loses no probe.

Claims: three nodes without a quorum probe one address. Each may boot, die or hang at any time, and a quorum elsewhere may
start or stop the address. Nodes that probe in the same tick do not see each other's claims.

The hold: the agent of the holder H pauses, or its host dies. A leader or a peer without a quorum may then move the address.
"""

import sys
from collections.abc import Iterator
from enum import Enum
from functools import partial
from typing import NamedTuple

from search import check

# In ticks.
SILENCE = 2
ANSWERS = 2
LEASE = 2
HOLD = 5
NODES = 3
# After so many ticks without a fault, exactly one host answers.
SETTLED = HOLD + ANSWERS + SILENCE + NODES + 1


class Rule(Enum):
    YIELD = "a node yields after two answered probes in a row"
    ORDER = "nodes wait in a fixed order"
    EXPIRY = "the kernel ends the claim of a hung node"


class HoldRule(Enum):
    PROBE = "a peer takes the address only after unanswered probes"
    WAIT = "without a report of silence, the leader waits for the hold"
    FRESH = "silence counts only if it was probed after the last grant had ended"
    LEVEL = "there is no hold below level 6"
    HOLD = "the kernel answers for the hold"


class Node(NamedTuple):
    runs: bool = True
    # For how long its kernel still answers.
    claim: int = 0
    silence: int = 0
    answers: int = 0


class Network(NamedTuple):
    nodes: tuple[Node, ...] = (Node(),) * NODES
    has_quorate_owner: bool = True
    calm: int = 0

    @property
    def owners(self) -> int:
        return self.has_quorate_owner + sum(node.claim > 0 for node in self.nodes)


def probed(removed: Rule | None, network: Network, rank: int) -> Node:
    node = network.nodes[rank]
    if not node.runs:
        return node if removed is Rule.EXPIRY else node._replace(claim=max(0, node.claim - 1))
    if network.owners > bool(node.claim):
        answers = 0 if removed is Rule.YIELD else node.answers + 1
        return Node(claim=HOLD, answers=answers) if node.claim and answers < ANSWERS else Node()
    if node.claim or node.silence + 1 >= SILENCE + (0 if removed is Rule.ORDER else rank):
        return Node(claim=HOLD)
    return Node(silence=node.silence + 1)


def network_steps(removed: Rule | None, network: Network) -> Iterator[tuple[str, Network]]:
    nodes = tuple(probed(removed, network, rank) for rank in range(NODES))
    yield "tick", network._replace(nodes=nodes, calm=min(2 * SETTLED, network.calm + 1))
    yield "the quorum starts or stops it", Network(network.nodes, not network.has_quorate_owner)
    for rank, node in enumerate(network.nodes):
        for action, new in ("boots", Node()), ("dies", Node(runs=False)), ("hangs", Node(False, node.claim)):
            nodes = (*network.nodes[:rank], new, *network.nodes[rank + 1 :])
            yield f"{'ABC'[rank]} {action}", Network(nodes, network.has_quorate_owner)


def is_unsettled(network: Network) -> bool:
    """One collision may precede the ordered claim."""
    return network.calm == 2 * SETTLED and any(node.runs for node in network.nodes) and network.owners != 1


class Hold(NamedTuple):
    level: int = 5
    is_alive: bool = True
    # The time since H last renewed its lease and the kernel's timer.
    pause: int = 0
    timer: int = LEASE
    # Whether H has died, has paused for the whole hold, or has lost a lease from level 5.
    has_failed: bool = False
    renewed_at_level: int = 5
    silence: int = 0
    is_reported_silent: bool = False
    is_moved: bool = False


def hold_steps(removed: HoldRule | None, state: Hold) -> Iterator[tuple[str, Hold]]:
    if state.is_moved:
        return
    pause = min(LEASE + HOLD, state.pause + 1)
    yield "tick", state._replace(
        pause=pause,
        timer=max(0, state.timer - 1),
        silence=0 if state.timer else min(SILENCE, state.silence + 1),
        has_failed=state.has_failed or pause >= (HOLD if state.renewed_at_level == 6 else LEASE),
    )
    yield "the level rises", state._replace(level=6)
    yield "H dies", state._replace(is_alive=False, timer=0, has_failed=True)
    if state.is_alive:
        holds = (state.level == 6 or removed is HoldRule.LEVEL) and removed is not HoldRule.HOLD
        yield "H renews", Hold(
            level=state.level,
            timer=HOLD if holds else LEASE,
            renewed_at_level=state.level,
            is_reported_silent=state.is_reported_silent and removed is HoldRule.FRESH,
        )
    if state.pause < LEASE:
        return
    if state.silence == SILENCE:
        yield "a node reports silence", state._replace(is_reported_silent=True)
    if state.silence == SILENCE or removed is HoldRule.PROBE:
        yield "a peer takes it", state._replace(is_moved=True)
    if state.level == 5 or state.is_reported_silent or state.pause == LEASE + HOLD or removed is HoldRule.WAIT:
        yield f"a leader of level {state.level} moves it", state._replace(is_moved=True)


def is_moved_early(state: Hold) -> bool:
    """H still answers, or has only paused for less than the hold."""
    return state.is_moved and (state.timer > 0 or not state.has_failed)


def is_replaced_at_once(state: Hold) -> bool:
    return state.is_moved and state.renewed_at_level == 6 and state.pause == LEASE


def main() -> int:
    intact = partial(hold_steps, None)
    results = [
        check("claims, all rules", Network(), partial(network_steps, None), is_unsettled, reachable=False),
        check("hold, all rules", Hold(), intact, is_moved_early, reachable=False),
        check("hold, a dead host is not waited for", Hold(), intact, is_replaced_at_once, reachable=True),
    ]
    for rule in Rule:
        title = f'claims, without "{rule.value}"'
        results.append(check(title, Network(), partial(network_steps, rule), is_unsettled, reachable=True))
    for hold_rule in HoldRule:
        title = f'hold, without "{hold_rule.value}"'
        results.append(check(title, Hold(), partial(hold_steps, hold_rule), is_moved_early, reachable=True))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
