"""`last-node-serves` in discrete time, on an unsplit network that loses no probe.

H holds an address and renews its lease or, without one, its claim. Its agent may pause, and its host may hang or die. Two
further nodes probe the address. They may claim it, and once the lease of H has ended any leader may instruct them, so
the result does not depend on the leader's timing or branch. They may boot, pause, hang or die at any time. Nodes that
probe in the same tick do not see each other's start.
"""

import sys
from collections.abc import Iterator
from enum import Enum, IntEnum
from functools import partial
from typing import NamedTuple

from search import check

# In ticks.
SILENCE = 2
ANSWERS = 2
LEASE = 2
HOLD = 4
OTHERS = 2
# After so many ticks without a fault, exactly one host answers.
SETTLED = HOLD + ANSWERS + 2 * (SILENCE + OTHERS)


class Rule(Enum):
    PROBE = "an instruction waits for an unanswered probe"
    YIELD = "a node yields after two answered probes in a row"
    BRANCH = "a holder on a branch yields too"
    ORDER = "nodes wait in a fixed order"
    EXPIRY = "the kernel silences a node that does not renew"
    HOLD = "the guard renews for a paused agent"
    KERNEL = "after a hang, the agent asks the kernel whether its timer still runs"
    LEVEL = "there is no hold below level 6"


class Instruction(IntEnum):
    NONE = 0
    BRANCH = 1
    MAJORITY = 2


class Node(NamedTuple):
    runs: bool = True
    # For how long it answers without its agent.
    timer: int = 0
    silence: int = 0
    answers: int = 0
    instruction: Instruction = Instruction.NONE
    has_yielded: bool = False


class Hold(NamedTuple):
    level: int = 5
    is_alive: bool = True
    # The time since H last renewed its lease.
    pause: int = 0
    # For how long H answers without its agent.
    timer: int = LEASE
    # The same as its agent computes it, which knows of no hang.
    expected: int = LEASE
    # Whether H has died or hung, has paused for the whole hold, or has lost a lease from level 5.
    has_failed: bool = False
    renewed_at_level: int = 5
    # The ticks for which H has been silent.
    silence: int = 0
    # Whether another node has started the address.
    is_moved: bool = False
    nodes: tuple[Node, ...] = (Node(),) * OTHERS
    # The ticks with two owners whose agents run.
    overlap: int = 0
    calm: int = 0

    @property
    def owners(self) -> int:
        return (self.timer > 0) + sum(node.timer > 0 for node in self.nodes)


def probed(removed: Rule | None, state: Hold, rank: int) -> Node:
    node = state.nodes[rank]
    if not node.runs:
        return node if removed is Rule.EXPIRY else node._replace(timer=max(0, node.timer - 1))
    has_rival = state.owners > bool(node.timer)
    if node.timer:
        is_firm = node.instruction is Instruction.MAJORITY or (bool(node.instruction) and removed is Rule.BRANCH)
        answers = node.answers + 1 if has_rival and not is_firm and removed is not Rule.YIELD else 0
        is_yielding = answers == ANSWERS
        return node._replace(timer=0 if is_yielding else HOLD, answers=answers % ANSWERS, has_yielded=is_yielding)
    silence = 0 if has_rival else node.silence + 1
    needed = SILENCE + (0 if removed is Rule.ORDER else rank)
    if node.instruction and not node.has_yielded:
        needed = 0 if removed is Rule.PROBE or state.level == 5 else 1
    # A claim also needs the lease of H to be over.
    if silence >= needed and (node.instruction or state.pause >= LEASE):
        return Node(timer=HOLD, instruction=node.instruction)
    return node._replace(silence=min(silence, needed))


def ticked(removed: Rule | None, state: Hold) -> Hold:
    nodes = tuple(probed(removed, state, rank) for rank in range(OTHERS))
    is_overlap = all(node.runs and node.timer for node in nodes)
    timer, expected = max(0, state.timer - 1), max(0, state.expected - 1)
    return state._replace(
        pause=min(LEASE, state.pause + 1),
        timer=timer,
        expected=expected,
        has_failed=state.has_failed or not expected,
        silence=0 if state.timer else min(SILENCE, state.silence + 1),
        is_moved=state.is_moved or any(node.timer for node in nodes),
        nodes=nodes,
        overlap=min(ANSWERS + 1, state.overlap + 1) if is_overlap else 0,
        calm=min(SETTLED, state.calm + 1) if state.is_moved else 0,
    )


def holder_steps(removed: Rule | None, state: Hold) -> Iterator[tuple[str, Hold]]:
    if not state.is_alive:
        return
    yield "H dies", state._replace(is_alive=False, timer=0, expected=0, has_failed=True)
    yield "H hangs", state._replace(timer=min(state.timer, LEASE), has_failed=True)
    # Once it is silent, H is a node like the others.
    if not (state.expected if removed is Rule.KERNEL else state.timer):
        return
    time = HOLD if state.level == 6 or removed is Rule.LEVEL else LEASE
    renewed = state._replace(timer=LEASE if removed is Rule.HOLD else time, expected=time, silence=0, has_failed=False)
    if not state.is_moved and not any(node.instruction for node in state.nodes):
        yield "H renews", renewed._replace(pause=0, renewed_at_level=state.level)
    if state.pause == LEASE and state.renewed_at_level == 6:
        yield "H claims", renewed


def node_steps(state: Hold, rank: int) -> Iterator[tuple[str, Node]]:
    node = state.nodes[rank]
    if not node.runs:
        yield "resumes", node._replace(runs=True)
    yield "boots", Node()
    yield "dies", Node(runs=False)
    yield "pauses", node._replace(runs=False, silence=0, answers=0)
    yield "hangs", node._replace(runs=False, silence=0, answers=0, timer=min(node.timer, LEASE))
    if state.pause < LEASE:
        return
    for instruction in Instruction:
        # The leases of a majority exclude each other.
        if instruction is not Instruction.MAJORITY or all(other.instruction != instruction for other in state.nodes):
            yield f"gets the instruction {instruction.name}", node._replace(instruction=instruction)


def hold_steps(removed: Rule | None, state: Hold) -> Iterator[tuple[str, Hold]]:
    yield "tick", ticked(removed, state)
    yield "the level rises", state._replace(level=6)
    yield from holder_steps(removed, state)
    # Only the move from H is checked at level 5, whose leaders do not probe.
    if state.is_moved and state.level == 5:
        return
    for rank in range(OTHERS):
        for action, node in node_steps(state, rank):
            nodes = (*state.nodes[:rank], node, *state.nodes[rank + 1 :])
            if nodes != state.nodes:
                yield f"{'AB'[rank]} {action}", state._replace(nodes=nodes, calm=0, overlap=0)


def breaks_guarantee(state: Hold) -> bool:
    """The address has moved while H answers or was only paused, or the other nodes do not settle on one owner."""
    if state.is_moved and (state.timer > 0 or not state.has_failed):
        return True
    is_unsettled = state.calm == SETTLED and any(node.runs for node in state.nodes) and state.owners != 1
    return state.level == 6 and (is_unsettled or state.overlap > ANSWERS)


def is_hung_holder_replaced_early(state: Hold) -> bool:
    return state.is_moved and state.is_alive and state.expected > 0


def main() -> int:
    intact = partial(hold_steps, None)
    results = [
        check("all rules", Hold(), intact, breaks_guarantee, reachable=False),
        check("a hung host is not waited for", Hold(), intact, is_hung_holder_replaced_early, reachable=True),
    ]
    for rule in Rule:
        title = f'without "{rule.value}"'
        results.append(check(title, Hold(), partial(hold_steps, rule), breaks_guarantee, reachable=True))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
