"""The bootstrap rule: nodes that lose their volumes never found a second cluster, and never forget a vote.

Every answer is given at a moment of its own, so a round shows no state that the nodes had at one time.
"""

import sys
from collections.abc import Iterator
from enum import Enum
from functools import partial
from typing import NamedTuple

from search import check

NODES = 3
WIPES = 5


class Rule(Enum):
    ALL = "every node must answer, not a majority"
    FIRST = "only the first node founds"
    TWICE = "two rounds must agree"
    VOLUMES = "both rounds show the same volumes"
    BUSY = "a node does not answer while it fetches an identity"
    UNUSED = "only a founding volume votes at once"


# The volume that each node has shown; None for no answer.
Round = tuple[int | None, ...]
NO_ANSWERS: Round = (None,) * NODES


class Cluster(NamedTuple):
    founder: int
    volumes: Round


class Node(NamedTuple):
    volume: int = 0
    member_of: Cluster | None = None
    # An identity that is on its way to this node.
    fetches: Cluster | None = None
    previous: Round | None = None
    current: Round = NO_ANSWERS


class State(NamedTuple):
    nodes: tuple[Node, ...] = (Node(),) * NODES
    voters: frozenset[tuple[Cluster, int]] = frozenset()
    has_forgotten_vote: bool = False

    def with_node(self, index: int, node: Node) -> "State":
        return self._replace(nodes=(*self.nodes[:index], node, *self.nodes[index + 1 :]))


Steps = Iterator[tuple[str, State]]


def install(removed: Rule | None, state: State, index: int, cluster: Cluster) -> State:
    volume = state.nodes[index].volume
    joined = state.with_node(index, Node(volume, member_of=cluster))
    if cluster.volumes[index] != volume and removed is not Rule.UNUSED:
        return joined
    voter = (cluster, index)
    return joined._replace(voters=state.voters | {voter}, has_forgotten_vote=voter in state.voters)


def founder_steps(removed: Rule | None, state: State, index: int) -> Steps:
    node = state.nodes[index]
    for peer, other in enumerate(state.nodes):
        is_empty = other.member_of is None and (other.fetches is None or removed is Rule.BUSY)
        if is_empty and node.current[peer] is None:
            answers = (*node.current[:peer], other.volume, *node.current[peer + 1 :])
            yield f"n{index} finds n{peer} empty", state.with_node(index, node._replace(current=answers))
    needed = NODES // 2 + 1 if removed is Rule.ALL else NODES
    if node.current[index] is None or NODES - node.current.count(None) < needed:
        yield f"n{index} starts over", state.with_node(index, Node(node.volume))
    elif removed is Rule.TWICE or node.previous == node.current or (node.previous and removed is Rule.VOLUMES):
        yield f"n{index} founds", install(removed, state, index, Cluster(index, node.current))
    else:
        yield f"n{index} ends a round", state.with_node(index, Node(node.volume, previous=node.current))


def steps(removed: Rule | None, state: State) -> Steps:
    # Several founders need no wipe to go wrong, and multiply the states.
    wipes = 0 if removed is Rule.FIRST else WIPES
    for index, node in enumerate(state.nodes):
        if sum(each.volume for each in state.nodes) < wipes:
            yield f"n{index} loses its volume", state.with_node(index, Node(node.volume + 1))
        if node.fetches:
            yield f"n{index} joins", install(removed, state, index, node.fetches)
            yield f"n{index} times out", state.with_node(index, Node(node.volume))
        elif node.member_of is None:
            for peer, other in enumerate(state.nodes):
                if other.member_of:
                    yield f"n{peer} admits n{index}", state.with_node(index, Node(node.volume, fetches=other.member_of))
            if index == 0 or removed is Rule.FIRST:
                yield from founder_steps(removed, state, index)


def is_unsafe(state: State) -> bool:
    return state.has_forgotten_vote or len({node.member_of for node in state.nodes} - {None}) > 1


def has_founder_rejoined(state: State) -> bool:
    cluster = state.nodes[0].member_of
    return cluster is not None and len(state.voters) == NODES and cluster.volumes[0] != state.nodes[0].volume


def main() -> int:
    intact = partial(steps, None)
    results = [
        check("bootstrap, all rules", State(), intact, is_unsafe, reachable=False),
        # A model in which this cannot happen would be safe for the wrong reason.
        check("bootstrap, the founder rejoins", State(), intact, has_founder_rejoined, reachable=True),
    ]
    for rule in Rule:
        title = f'bootstrap, without "{rule.value}"'
        results.append(check(title, State(), partial(steps, rule), is_unsafe, reachable=True))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
