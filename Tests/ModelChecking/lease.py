"""Rule 4.3-c in discrete time: a new leader recovers nothing while a lease of the old one remains.

A leads, B and C vote, and the satellite S holds a lease without a vote. B replaces A after a timeout or a transfer.
Voters restart at any time. A message takes up to LONGEST_DELAY ticks, or is lost.
"""

import sys
from collections.abc import Iterator
from enum import Enum
from functools import partial
from typing import NamedTuple

from search import check

# In ticks.
LEASE = 2
ELECTION_TIMEOUT = 3
LONGEST_DELAY = 5


class Rule(Enum):
    LEADER_FROM_SEND = "the leader's lease counts from sending"
    FOLLOWER_FROM_SEND = "a follower's lease counts from sending"
    REMAINDER = "a follower gets at most the leader's remainder"
    WAIT = "the winner waits for the lease less q"
    UPTIME = "a restarted voter takes its uptime for q"


class Exchange(NamedTuple):
    """A heartbeat in flight, or its acknowledgement."""

    age: int = 0
    is_acknowledged: bool = False
    remainder: int = 0


class Voter(NamedTuple):
    # q. No rule tells ages beyond the election timeout apart, so it stops there.
    since_acknowledgement: int = 0
    exchange: Exchange | None = None


class State(NamedTuple):
    leader_lease: int = LEASE
    voters: tuple[Voter, ...] = (Voter(), Voter())
    satellite_lease: int = 0
    satellite_exchange: Exchange | None = None
    # How long B still waits before it recovers resources; None until it is elected.
    wait: int | None = None


Steps = Iterator[tuple[str, State]]


def aged(exchange: Exchange | None) -> Exchange | None:
    return exchange._replace(age=exchange.age + 1) if exchange and exchange.age < LONGEST_DELAY else None


def tick(state: State) -> State:
    return State(
        leader_lease=max(0, state.leader_lease - 1),
        voters=tuple(Voter(min(ELECTION_TIMEOUT, v.since_acknowledgement + 1), aged(v.exchange)) for v in state.voters),
        satellite_lease=max(0, state.satellite_lease - 1),
        satellite_exchange=aged(state.satellite_exchange),
        wait=None if state.wait is None else max(0, state.wait - 1),
    )


def voter_steps(removed: Rule | None, state: State, index: int) -> Steps:
    def with_voter(new: Voter) -> State:
        return state._replace(voters=(*state.voters[:index], new, *state.voters[index + 1 :]))

    name, voter = "BC"[index], state.voters[index]
    yield f"A sends a heartbeat to {name}", with_voter(voter._replace(exchange=Exchange()))
    after_restart = ELECTION_TIMEOUT if removed is Rule.UPTIME else 0
    yield f"{name} restarts", with_voter(voter._replace(since_acknowledgement=after_restart))
    if voter.exchange and voter.exchange.is_acknowledged:
        lease = max(state.leader_lease, LEASE - (0 if removed is Rule.LEADER_FROM_SEND else voter.exchange.age))
        yield f"A hears {name}", with_voter(voter._replace(exchange=None))._replace(leader_lease=lease)
    elif voter.exchange and state.wait is None:
        yield f"{name} acknowledges", with_voter(Voter(0, voter.exchange._replace(is_acknowledged=True)))


def satellite_steps(removed: Rule | None, state: State) -> Steps:
    exchange = state.satellite_exchange
    if exchange is None:
        yield "S sends a heartbeat", state._replace(satellite_exchange=Exchange())
    elif exchange.is_acknowledged:
        lease = exchange.remainder - (0 if removed is Rule.FOLLOWER_FROM_SEND else exchange.age)
        yield "S hears A", state._replace(satellite_exchange=None, satellite_lease=max(state.satellite_lease, lease))
    elif state.leader_lease:
        remainder = LEASE if removed is Rule.REMAINDER else state.leader_lease
        yield f"A grants S {remainder}", state._replace(satellite_exchange=Exchange(exchange.age, True, remainder))


def steps(removed: Rule | None, state: State) -> Steps:
    yield "tick", tick(state)
    for index in range(len(state.voters)):
        yield from voter_steps(removed, state, index)
    yield from satellite_steps(removed, state)
    if state.wait is None:
        # A transfer can arrive at any time, and overrides the voters' timeouts.
        q = min(voter.since_acknowledgement for voter in state.voters)
        cause = "timeout" if q >= ELECTION_TIMEOUT else "transfer"
        yield f"B is elected by {cause}", state._replace(wait=0 if removed is Rule.WAIT else max(0, LEASE - q))


def recovers_too_early(state: State) -> bool:
    return state.wait == 0 and (state.leader_lease > 0 or state.satellite_lease > 0)


def main() -> int:
    results = [check("lease, all rules", State(), partial(steps, None), recovers_too_early, reachable=False)]
    for rule in Rule:
        title = f'lease, without "{rule.value}"'
        results.append(check(title, State(), partial(steps, rule), recovers_too_early, reachable=True))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
