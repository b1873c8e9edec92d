"""The retention rule: a suspended virtual IP never resumes once another node may have it.

The model has no clock. A lease and the retention end at any step or never, so the result holds for a retention of any
length. Reports and instructions are delayed, repeated, reordered or lost, and deposed leaders keep acting on what they
know. The other two models supply the premises: only the newest leader commits, and when it has waited for a lease,
that lease has ended and no earlier leader can grant another.
"""

import sys
from collections.abc import Iterator
from enum import Enum, IntEnum, auto
from functools import partial
from typing import NamedTuple

from search import check

TERMS = 3
LEASES = 3


class Rule(Enum):
    SILENCE = "the end of the lease silences the address"
    INSTRUCTION = "a new lease alone resumes nothing"
    GRANTOR = "the instruction comes from the leader that granted the lease"
    REPORT = "the instruction follows a report under this lease"
    WITHDRAW = "the address leaves the instructions before its release is proposed"
    LEASE_OVER = "the release is proposed after the lease has ended"
    COMMIT = "the address is reassigned after the release has committed"
    FIRST_ENTRY = "a leader instructs only after its first entry is applied"


class Address(IntEnum):
    HELD = auto()
    SUSPENDED = auto()
    REMOVED = auto()


class Release(IntEnum):
    NONE = auto()
    PROPOSED = auto()
    COMMITTED = auto()


class Leader(NamedTuple):
    has_applied: bool = False
    # A new leader may not have applied a release yet.
    lists_address: bool = True
    # The newest lease under which it has seen a report; 0 for none.
    reported_lease: int = 0
    # That value in its newest instruction with the address. An older instruction permits no more than this one.
    instructed_lease: int = 0


class State(NamedTuple):
    # The first holder. Its leases are numbered; a renewal in time keeps the number.
    address: Address = Address.HELD
    lease: int = 1
    grantor: int | None = 0
    # Indexed by term.
    leaders: tuple[Leader, ...] = (Leader(has_applied=True),)
    oldest_grantor: int = 0
    release: Release = Release.NONE
    is_taken_over: bool = False

    def with_leader(self, term: int, leader: Leader) -> "State":
        return self._replace(leaders=(*self.leaders[:term], leader, *self.leaders[term + 1 :]))


Steps = Iterator[tuple[str, State]]


def holder_steps(removed: Rule | None, state: State) -> Steps:
    if state.address is Address.SUSPENDED:
        yield "the retention ends", state._replace(address=Address.REMOVED)
    if state.grantor is None:
        return
    suspends = state.address is Address.HELD and removed is not Rule.SILENCE
    yield "the lease ends", state._replace(grantor=None, address=Address.SUSPENDED if suspends else state.address)
    if state.address is not Address.SUSPENDED:
        return
    if removed is Rule.INSTRUCTION:
        yield "the holder resumes", state._replace(address=Address.HELD)
    for term, leader in enumerate(state.leaders):
        is_grantor = term == state.grantor or removed is Rule.GRANTOR
        is_fresh = leader.instructed_lease == state.lease or removed is Rule.REPORT
        if leader.instructed_lease and is_grantor and is_fresh:
            yield f"the holder resumes as L{term} instructed", state._replace(address=Address.HELD)


def leader_steps(removed: Rule | None, state: State, term: int) -> Steps:
    """What any leader can do, even a deposed one."""
    leader = state.leaders[term]
    granted = state.lease + (state.grantor is None)
    if term >= state.oldest_grantor and granted <= LEASES:
        yield f"L{term} grants lease {granted}", state._replace(lease=granted, grantor=term)
    for lease in range(leader.reported_lease + 1, state.lease + 1):
        yield f"L{term} sees a report of lease {lease}", state.with_leader(term, leader._replace(reported_lease=lease))
    if leader.lists_address and (leader.has_applied or removed is Rule.FIRST_ENTRY):
        yield f"L{term} instructs", state.with_leader(term, leader._replace(instructed_lease=leader.reported_lease))


def log_steps(removed: Rule | None, state: State) -> Steps:
    """Elections, and what only the newest leader can do."""
    term, leader = len(state.leaders) - 1, state.leaders[-1]
    if term + 1 < TERMS:
        yield f"L{term + 1} is elected", state._replace(leaders=(*state.leaders, Leader()))
    withdrawn = state.with_leader(term, leader._replace(has_applied=True, lists_address=False))
    if not leader.has_applied:
        if state.release is not Release.NONE:
            yield f"L{term} applies the release", withdrawn._replace(release=Release.COMMITTED)
        if state.release is not Release.COMMITTED:
            applied = state.with_leader(term, leader._replace(has_applied=True))
            yield f"L{term} applies a log without a release", applied._replace(release=Release.NONE)
        return
    if state.release is Release.NONE and (state.grantor is None or removed is Rule.LEASE_OVER):
        proposer = state if removed is Rule.WITHDRAW else withdrawn
        yield f"L{term} proposes the release", proposer._replace(release=Release.PROPOSED, oldest_grantor=term)
    if state.release is Release.PROPOSED:
        yield "the release commits", withdrawn._replace(release=Release.COMMITTED)
    if state.release is Release.COMMITTED or (state.release is Release.PROPOSED and removed is Rule.COMMIT):
        yield "another node takes over", state._replace(is_taken_over=True)


def steps(removed: Rule | None, state: State) -> Steps:
    yield from holder_steps(removed, state)
    for term in range(len(state.leaders)):
        yield from leader_steps(removed, state, term)
    yield from log_steps(removed, state)


def has_two_owners(state: State) -> bool:
    return state.address is Address.HELD and state.is_taken_over


def has_resumed(state: State) -> bool:
    return state.address is Address.HELD and state.lease > 1


def is_taken_over_while_suspended(state: State) -> bool:
    return state.address is Address.SUSPENDED and state.is_taken_over


def main() -> int:
    intact = partial(steps, None)
    results = [
        check("retention, all rules", State(), intact, has_two_owners, reachable=False),
        # A model in which these cannot happen would be safe for the wrong reason.
        check("retention, an address resumes", State(), intact, has_resumed, reachable=True),
        check("retention, a takeover need not wait", State(), intact, is_taken_over_while_suspended, reachable=True),
    ]
    for rule in Rule:
        title = f'retention, without "{rule.value}"'
        results.append(check(title, State(), partial(steps, rule), has_two_owners, reachable=True))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
