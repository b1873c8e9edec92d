"""Rule 4.3-e in discrete time: a leader recovers nothing from a node that extends its lease with pledges.

The holder H needs the pledge of one other voter. B and C are the only quorum without H, so the leader needs reports from
both. Voters pledge, crash and leave at any time, and may boot without hearing H. Messages are delayed or lost. H may stall
for any time, and then continue a lease that has expired.

In a pair, H needs only its own pledge, and the leader needs H's report or its death.
"""

import sys
from collections.abc import Iterator
from enum import Enum
from functools import partial
from typing import NamedTuple

from search import check

# In ticks.
LEASE = 2
MEMORY = 2 * LEASE


class Rule(Enum):
    UNEXPIRED = "a pledge extends only an unexpired lease"
    FROM_SEND = "a pledge counts from the sending of the request"
    AFTER_GRANT = "reports count only if requested after the granted lease has ended"
    MEMORY = "a voter reports a pledge for as long again as a report counts"
    UPTIME = "a restarted voter may have pledged"
    STORED = "a standing pledge outlasts a boot"
    COVERED = "only standing pledges continue a lease after a stall"
    BEFORE_STALL = "those pledges were received before the stall"
    HELD = "the lease had not expired before the stall"
    ENDS_QUORUM = "only a leave that ends the majority gives a standing pledge"


class PairRule(Enum):
    FIRST = "a lease is continued before any message is handled"
    FENCED = "one of two unfenced nodes continues no lease"


class Voter(NamedTuple):
    # For how long it still reports its last pledge.
    reports_for: int = 0
    # The age of the request that its pledge in flight answers.
    in_flight: int | None = None
    has_left: bool = False
    is_bound: bool = False
    # Whether H counts its standing pledge.
    is_counted: bool = False
    # For how long the leader still counts its last report without a pledge.
    clean_for: int = 0


class State(NamedTuple):
    lease: int = LEASE
    granted: int = LEASE
    voters: tuple[Voter, ...] = (Voter(), Voter())
    is_recovered: bool = False
    is_stalled: bool = False


Steps = Iterator[tuple[str, State]]


def aged(voter: Voter) -> Voter:
    return voter._replace(
        reports_for=max(0, voter.reports_for - 1),
        in_flight=None if voter.in_flight is None else min(LEASE, voter.in_flight + 1),
        clean_for=max(0, voter.clean_for - 1),
    )


def voter_steps(removed: Rule | None, state: State, index: int) -> Steps:
    def become(new: Voter) -> State:
        return state._replace(voters=(*state.voters[:index], new, *state.voters[index + 1 :]))

    name, voter = "BC"[index], state.voters[index]
    memory = LEASE if removed is Rule.MEMORY else MEMORY
    if not state.is_stalled and (state.lease or removed is Rule.UNEXPIRED):
        if voter.in_flight is not None:
            lease = max(state.lease, LEASE - (0 if removed is Rule.FROM_SEND else voter.in_flight))
            yield f"H hears {name}", become(voter._replace(in_flight=None))._replace(lease=lease)
        if voter.is_counted:
            yield f"H counts {name} as gone", state._replace(lease=LEASE)
    booted = voter._replace(
        has_left=False,
        reports_for=0 if removed is Rule.UPTIME else memory,
        is_bound=voter.is_bound and removed is not Rule.STORED,
    )
    yield f"{name} boots", become(booted)
    if voter.has_left:
        return
    yield f"{name} pledges", become(voter._replace(reports_for=memory, in_flight=0))
    if state.voters[1 - index].has_left or removed is Rule.ENDS_QUORUM:
        yield f"{name} leaves with a pledge", become(voter._replace(has_left=True, is_bound=True, is_counted=True))
    # It may not know yet that the other voter has left.
    yield f"{name} leaves", become(voter._replace(has_left=True))
    if not state.is_stalled:
        yield f"H hears that {name} is back", become(voter._replace(is_counted=False))
    if voter.is_bound and not voter.is_counted:
        yield f"{name} hears H", become(voter._replace(is_bound=False, reports_for=memory))
    if not voter.reports_for and not voter.is_bound and (not state.granted or removed is Rule.AFTER_GRANT):
        yield f"{name} reports no pledge", become(voter._replace(clean_for=LEASE + 1))


def stall_steps(removed: Rule | None, state: State) -> Steps:
    is_covered = any(voter.is_counted for voter in state.voters) or removed is Rule.COVERED
    if not state.is_stalled:
        is_held = state.lease > 0 or removed is Rule.HELD
        # Any other stall is the same as taking no step.
        if is_held and (is_covered or removed is Rule.BEFORE_STALL):
            yield "H stalls", state._replace(is_stalled=True)
    elif is_covered:
        yield "H wakes and continues its lease", state._replace(is_stalled=False, lease=LEASE)


def steps(removed: Rule | None, state: State) -> Steps:
    later = State(max(0, state.lease - 1), max(0, state.granted - 1), tuple(map(aged, state.voters)))
    yield "tick", later._replace(is_recovered=state.is_recovered, is_stalled=state.is_stalled)
    yield from stall_steps(removed, state)
    for index in range(len(state.voters)):
        yield from voter_steps(removed, state, index)
    if not state.granted and all(voter.clean_for for voter in state.voters):
        yield "the leader recovers", state._replace(is_recovered=True)


def rolling_steps(removed: Rule | None, state: State) -> Steps:
    """One voter is down at a time."""
    return (step for step in steps(removed, state) if not all(voter.has_left for voter in step[1].voters))


class Pair(NamedTuple):
    has_fencing: bool = True
    lease: int = LEASE
    # For how long H still reports its pledge to itself.
    reports_for: int = MEMORY
    is_stalled: bool = False
    is_reported_clean: bool = False
    is_recovered: bool = False


def pair_steps(removed: PairRule | None, state: Pair) -> Iterator[tuple[str, Pair]]:
    yield "tick", state._replace(lease=max(0, state.lease - 1), reports_for=max(0, state.reports_for - 1))
    if state == Pair():
        yield "the pair has no fencing", Pair(has_fencing=False)
    if state.lease:
        yield "H stalls", state._replace(is_stalled=True)
    if (state.lease or state.is_stalled) and (state.has_fencing or state.is_stalled and removed is PairRule.FENCED):
        yield "H continues its lease", state._replace(lease=LEASE, reports_for=MEMORY, is_stalled=False)
    if not state.reports_for and (not state.is_stalled or removed is PairRule.FIRST):
        yield "H reports no pledge", state._replace(is_reported_clean=True)
    if state.is_reported_clean:
        yield "the leader recovers", state._replace(is_recovered=True)
    if not state.has_fencing and not state.lease:
        yield "the peer continues alone", state._replace(is_recovered=True)


def has_two_owners(state: State | Pair) -> bool:
    return state.is_recovered and state.lease > 0


def keeps_alone(state: State) -> bool:
    return state.lease > 0 and not state.granted and all(voter.has_left for voter in state.voters)


def outlasts_stall(state: State) -> bool:
    return not state.lease and any(woken.lease for _, woken in stall_steps(None, state))


def has_standing_pledge(state: State) -> bool:
    return any(voter.is_bound for voter in state.voters)


def main() -> int:
    intact = partial(steps, None)
    results = [
        # A leaver may be wrong about who stays, so here every leave may give a standing pledge.
        check("pledges, all rules", State(), partial(steps, Rule.ENDS_QUORUM), has_two_owners, reachable=False),
        check("pledges, the last node keeps its lease", State(), intact, keeps_alone, reachable=True),
        check("pledges, the leader recovers", State(), intact, lambda state: state.is_recovered, reachable=True),
        check("pledges, the last node outlasts a stall", State(), intact, outlasts_stall, reachable=True),
        check("pledges, a rolling reboot", State(), partial(rolling_steps, None), has_standing_pledge, reachable=False),
        check("pledges in a pair, all rules", Pair(), partial(pair_steps, None), has_two_owners, reachable=False),
    ]
    for rule in Rule:
        title = f'pledges, without "{rule.value}"'
        model, goal = (rolling_steps, has_standing_pledge) if rule is Rule.ENDS_QUORUM else (steps, has_two_owners)
        results.append(check(title, State(), partial(model, rule), goal, reachable=True))
    for pair_rule in PairRule:
        title = f'pledges in a pair, without "{pair_rule.value}"'
        results.append(check(title, Pair(), partial(pair_steps, pair_rule), has_two_owners, reachable=True))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
