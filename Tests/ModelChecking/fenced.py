"""The fence rule: a virtual IP that answers without a lease never has a second owner.

The configuration changes, the cluster is upgraded from protocol level 5, and the holder H applies the log with any delay.
Its agent may hang at any step, and the kernel or the guard then silences the address. The model has only the order of
the deadlines. The retention model supplies a premise: H accepts no instruction for an address that is being released.
"""

import sys
from collections.abc import Iterator
from enum import Enum, IntEnum, auto
from functools import partial
from typing import NamedTuple

from search import check

CHANGES = 3


class Rule(Enum):
    RECORD = "the holder needs the record"
    DERIVED = "the holder needs a configuration that derives the rule"
    SHORTEN = "the holder shortens the kernel's timer before it reports a version"
    NO_RESUME = "only an instruction resumes a silent address"
    APPLIED = "a node starts an address after applying the version of its instruction"
    VERSION = "an entry for an earlier version is ignored"
    REPORTED = "the record of an assigned address is cleared after the holder's report"
    TIMEOUT = "the leader waits for the no-quorum timeout"
    FROZEN = "the leader waits for a fence if any version since the assignment had freeze"
    LEVEL = "the record is written only at level 6"
    ALL_NEW = "the level rises when all nodes are new"


class Time(IntEnum):
    """The periods that follow the last renewal of H's lease."""

    LEASE = auto()
    RETENTION = auto()
    LATER = auto()


class View(NamedTuple):
    """The replicated state after some entry."""

    version: int = 0
    derives: bool = True
    freezes: bool = False
    is_recorded: bool = False


class State(NamedTuple):
    # From what H has applied to what has committed.
    log: tuple[View, ...] = (View(),)
    # The version and the value of a record that has not committed yet.
    proposal: tuple[int, bool] | None = None
    level: int = 5
    # It may lead at any time.
    has_old_node: bool = True
    # While this is false, another node may answer.
    is_assigned: bool = True
    may_be_frozen: bool = False
    # The version of the oldest instruction that H still accepts. A newer one permits no more.
    instructed: int = 0
    time: Time = Time.LEASE
    # The last period in which H's kernel answers; None if it is silent.
    timer: Time | None = Time.LEASE
    is_started: bool = True

    def committing(self, view: View) -> "State":
        return self if view == self.log[-1] else self._replace(log=(*self.log, view))

    def answering(self, timer: Time | None) -> "State":
        return self._replace(timer=timer if timer and timer >= self.time else None)


Steps = Iterator[tuple[str, State]]


def permitted(removed: Rule | None, view: View) -> Time:
    if (view.is_recorded or removed is Rule.RECORD) and (view.derives or removed is Rule.DERIVED):
        return Time.LATER if view.freezes else Time.RETENTION
    return Time.LEASE


def holder_steps(removed: Rule | None, state: State) -> Steps:
    if state.time is not Time.LATER:
        yield f"the {state.time.name.lower()} ends", state._replace(time=Time(state.time + 1)).answering(state.timer)
    yield "H gets a lease", state._replace(time=Time.LEASE)
    if len(state.log) > 1:
        applied, timer = state._replace(log=state.log[1:]), permitted(removed, state.log[1])
        if state.timer:
            applied = applied.answering(max(timer, state.timer) if removed is Rule.SHORTEN else timer)
        elif state.is_started and timer > Time.LEASE and removed is Rule.NO_RESUME:
            applied = applied.answering(timer)
        yield "H applies an entry", applied
    is_current = state.log[0].version >= state.instructed or removed is Rule.APPLIED
    if state.is_assigned and state.time is Time.LEASE and is_current:
        yield "H starts or resumes it", state._replace(is_started=True, timer=permitted(removed, state.log[0]))


def record_steps(removed: Rule | None, state: State) -> Steps:
    view = state.log[-1]
    if state.proposal:
        version, value = state.proposal
        done = state._replace(proposal=None)
        yield "the proposal is lost or ignored", done
        if version == view.version or removed is Rule.VERSION:
            yield "the proposal commits", done.committing(view._replace(is_recorded=value))
    elif view.derives != view.is_recorded and (state.level == 6 or removed is Rule.LEVEL):
        has_reported = state.log[0].version == view.version or removed is Rule.REPORTED
        if view.derives or has_reported or not state.is_assigned:
            action = f"the leader proposes to {'set' if view.derives else 'clear'} the record"
            yield action, state._replace(proposal=(view.version, view.derives))


def placement_steps(removed: Rule | None, state: State) -> Steps:
    view = state.log[-1]
    if not state.is_assigned:
        yield "H is assigned it", state._replace(is_assigned=True, instructed=view.version, may_be_frozen=view.freezes)
        return
    moved = state._replace(is_assigned=False, instructed=0, may_be_frozen=False)
    yield "it moves after a stop or a fence", moved._replace(timer=None, is_started=False)
    if state.time is Time.LEASE:
        return
    if state.has_old_node:
        yield "an old leader moves it after the lease", moved
    is_frozen = view.freezes if removed is Rule.FROZEN else state.may_be_frozen
    if not view.is_recorded:
        yield "it moves after the lease", moved
    elif not view.derives and not is_frozen and (state.time is Time.LATER or removed is Rule.TIMEOUT):
        yield "it moves without a fence", moved


def operator_steps(removed: Rule | None, state: State) -> Steps:
    yield "the last node is upgraded", state._replace(has_old_node=False)
    if not state.has_old_node or removed is Rule.ALL_NEW:
        yield "the level rises", state._replace(level=6)
    view = state.log[-1]
    if view.version == CHANGES:
        return
    for derives in False, True:
        for freezes in False, True:
            changed = state.committing(View(view.version + 1, derives, freezes, view.is_recorded))
            action = f"{'fencing' if derives else 'lease'} and {'freeze' if freezes else 'stop'} are configured"
            yield action, changed._replace(may_be_frozen=state.is_assigned and (state.may_be_frozen or freezes))


def steps(removed: Rule | None, state: State) -> Steps:
    for actor in holder_steps, record_steps, placement_steps, operator_steps:
        yield from actor(removed, state)


def has_two_owners(state: State) -> bool:
    return state.timer is not None and not state.is_assigned


def answers_without_lease(state: State) -> bool:
    return state.timer is not None and state.time is not Time.LEASE


def is_cleared_while_serving(state: State) -> bool:
    return state.timer is not None and state.log[0].is_recorded and not state.log[-1].is_recorded


def main() -> int:
    intact = partial(steps, None)
    results = [
        check("fence rule, all rules", State(), intact, has_two_owners, reachable=False),
        check("fence rule, an address outlasts the lease", State(), intact, answers_without_lease, reachable=True),
        check("fence rule, a change needs no stop", State(), intact, is_cleared_while_serving, reachable=True),
    ]
    for rule in Rule:
        title = f'fence rule, without "{rule.value}"'
        results.append(check(title, State(), partial(steps, rule), has_two_owners, reachable=True))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
