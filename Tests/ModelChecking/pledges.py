"""Rule 4.3-e in discrete time: a leader recovers nothing from a node that extends its lease with pledges.

The holder H needs the pledge of one other voter. B and C are the only quorum without H, so the leader needs reports from
both. Voters pledge, crash and leave at any time, and may boot without hearing H. Messages are delayed or lost.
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
    if state.lease or removed is Rule.UNEXPIRED:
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
    yield f"{name} leaves", become(voter._replace(has_left=True, is_bound=True, is_counted=True))
    yield f"H hears that {name} is back", become(voter._replace(is_counted=False))
    if voter.is_bound and not voter.is_counted:
        yield f"{name} hears H", become(voter._replace(is_bound=False, reports_for=memory))
    if not voter.reports_for and not voter.is_bound and (not state.granted or removed is Rule.AFTER_GRANT):
        yield f"{name} reports no pledge", become(voter._replace(clean_for=LEASE + 1))


def steps(removed: Rule | None, state: State) -> Steps:
    later = State(max(0, state.lease - 1), max(0, state.granted - 1), tuple(map(aged, state.voters)))
    yield "tick", later._replace(is_recovered=state.is_recovered)
    for index in range(len(state.voters)):
        yield from voter_steps(removed, state, index)
    if not state.granted and all(voter.clean_for for voter in state.voters):
        yield "the leader recovers", state._replace(is_recovered=True)


def has_two_owners(state: State) -> bool:
    return state.is_recovered and state.lease > 0


def keeps_alone(state: State) -> bool:
    return state.lease > 0 and not state.granted and all(voter.has_left for voter in state.voters)


def main() -> int:
    intact = partial(steps, None)
    results = [
        check("pledges, all rules", State(), intact, has_two_owners, reachable=False),
        check("pledges, the last node keeps its lease", State(), intact, keeps_alone, reachable=True),
        check("pledges, the leader recovers", State(), intact, lambda state: state.is_recovered, reachable=True),
    ]
    for rule in Rule:
        title = f'pledges, without "{rule.value}"'
        results.append(check(title, State(), partial(steps, rule), has_two_owners, reachable=True))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
