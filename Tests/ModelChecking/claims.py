"""Claims in discrete time: serving a virtual IP without a quorum.

With `last-node-serves`, three nodes probe one address on an unsplit network. Each may boot, die or hang at any time, and
a quorum elsewhere may start or stop the address. Nodes that probe in the same tick do not see each other's claims.

With BMC readings, one node claims the address while the others read "off". They may boot unheard and form a quorum.
"""

import sys
from collections.abc import Iterator
from enum import Enum
from functools import partial
from typing import NamedTuple

from search import check

# In ticks.
SILENCE = 2
CLAIM = 2
READING = 3
NODES = 3
# After so many ticks without a fault, exactly one host answers.
SETTLED = CLAIM + SILENCE + NODES + 1


class Rule(Enum):
    YIELD = "a node yields when another host answers"
    ORDER = "nodes wait in a fixed order"
    EXPIRY = "the kernel ends the claim of a hung node"
    FROM_SEND = "a reading counts from the sending of its query"
    WAIT = "a new quorum waits out the readings"


class Node(NamedTuple):
    runs: bool = True
    # For how long its kernel still answers.
    claim: int = 0
    silence: int = 0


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
        return node if node.claim and removed is Rule.YIELD else Node()
    if node.claim or node.silence + 1 >= SILENCE + (0 if removed is Rule.ORDER else rank):
        return Node(claim=CLAIM)
    return Node(silence=node.silence + 1)


def network_steps(removed: Rule | None, network: Network) -> Iterator[tuple[str, Network]]:
    nodes = tuple(probed(removed, network, rank) for rank in range(NODES))
    yield "tick", network._replace(nodes=nodes, calm=min(2 * SETTLED, network.calm + 1))
    yield "the quorum starts or stops it", Network(network.nodes, not network.has_quorate_owner)
    for rank, node in enumerate(network.nodes):
        for action, new in ("boots", Node()), ("dies", Node(runs=False)), ("hangs", node._replace(runs=False)):
            nodes = (*network.nodes[:rank], new, *network.nodes[rank + 1 :])
            yield f"{'ABC'[rank]} {action}", Network(nodes, network.has_quorate_owner)


def is_unsettled(network: Network) -> bool:
    """One collision may precede the ordered claim."""
    return network.calm == 2 * SETTLED and any(node.runs for node in network.nodes) and network.owners != 1


class Power(NamedTuple):
    # The time since the others booted; None while they are off.
    uptime: int | None = READING
    # The age of the query, and its result once the BMCs have been read.
    query: int | None = None
    reads_off: bool | None = None
    claim: int = 0
    others_serve: bool = False


def power_steps(removed: Rule | None, state: Power) -> Iterator[tuple[str, Power]]:
    def older(age: int | None) -> int | None:
        return None if age is None else min(READING, age + 1)

    yield "tick", state._replace(uptime=older(state.uptime), query=older(state.query), claim=max(0, state.claim - 1))
    yield "the others lose power", state._replace(uptime=None, others_serve=False)
    if state.uptime is None:
        yield "the others boot", state._replace(uptime=0)
    elif state.uptime == READING or removed is Rule.WAIT:
        yield "the others start the address", state._replace(others_serve=True)
    yield "H queries the BMCs", state._replace(query=0, reads_off=None)
    if state.query is not None and state.reads_off is None:
        yield "the BMCs are read", state._replace(reads_off=state.uptime is None)
    if state.query is not None and state.reads_off:
        yield "H claims", state._replace(claim=READING - (0 if removed is Rule.FROM_SEND else state.query), query=None)


def has_two_owners(state: Power) -> bool:
    return state.claim > 0 and state.others_serve


def main() -> int:
    results = []
    for rule in None, *Rule:
        rules = f'without "{rule.value}"' if rule else "all rules"
        if rule not in (Rule.FROM_SEND, Rule.WAIT):
            by_probes = partial(network_steps, rule)
            results.append(check(f"claims by probes, {rules}", Network(), by_probes, is_unsettled, reachable=bool(rule)))
        if rule in (None, Rule.FROM_SEND, Rule.WAIT):
            by_power = partial(power_steps, rule)
            results.append(check(f"claims by BMCs, {rules}", Power(), by_power, has_two_owners, reachable=bool(rule)))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
