"""The differences that docs/reference/pcs-differences.md names, each with a test for its cause."""

from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from itertools import pairwise, takewhile

from . import causes
from .causes import explains, is_within_group, subjects
from .comparison import Step
from .state import INFINITY, Fact, State

ATTRIBUTES: set[str] = {"meta", "disabled"}
CONSTRAINTS: set[str] = {"location", "colocation", "order", "ban"}


def _are_bans(facts: set[Fact]) -> bool:
    return all(fact[0] == "ban" for fact in facts)


def _haven_refuses(text: str) -> Callable[[Step], bool]:
    return lambda step: text in (step.haven_refusal or "")


def _pcs_refuses(text: str) -> Callable[[Step], bool]:
    return lambda step: text in (step.pcs_refusal or "")


def _keeps(step: Step, containers: set[str]) -> bool:
    """Whether Haven has only kept what pcs dropped with these groups or clones."""
    members: set[str] = {member for name in containers for member in step.before.members(name)}
    return (
        not step.command.startswith("resource delete")
        and not step.only_pcs
        and all(
            fact[0] in ATTRIBUTES | CONSTRAINTS and not members.isdisjoint(subjects(fact, step.before))
            for fact in step.only_haven
        )
    )


def _differing_attributes(step: Step) -> set[str]:
    """The resources whose attributes differ; empty if anything else does."""
    facts: set[Fact] = step.only_pcs | step.only_haven
    return {fact[1] for fact in facts} if all(fact[0] in ATTRIBUTES for fact in facts) else set()


def _enables_member(step: Step) -> bool:
    name: str = step.command.split()[-1]
    group: str | None = step.before.group_of(name)
    is_inherited: bool = (group, "target-role") in step.before.own
    return step.command == f"resource enable {name}" and is_inherited and _differing_attributes(step) == {name}


def _changes_shared_value(step: Step) -> bool:
    """Whether a command for a group has changed the own value that all members had, or those at its start."""
    state: State = step.before
    verb, name, *settings = step.command.split()[1:]
    members: list[str] = state.members(name)
    key: str = settings[0].partition("=")[0] if verb == "meta" else "target-role"
    owners: list[str] = list(takewhile(lambda member: (member, key) in state.own, members))
    values: set[str] = {
        fact[3] for fact in state.settings if fact[0] == "meta" and fact[1] in members and fact[2] == key
    }
    is_shared: bool = owners == members and len(values) <= 1 or verb == "enable" and (name, key) not in state.own
    differing: set[str] = _differing_attributes(step)
    return (
        verb in ("meta", "enable")
        and name not in members
        and is_shared
        and bool(differing)
        and differing <= set(owners)
    )


def _has_one_value(step: Step) -> bool:
    """Whether an attribute differs that both a clone and its resource or group set, or that one of them removes."""
    verb, name = step.command.split()[1:3]
    clone: str | None = step.before.clone_of(name)
    if clone is None or verb not in ("meta", "enable", "disable"):
        return False
    other: str = step.before.clones[clone] if name == clone else clone
    key: str = step.command.split()[3].partition("=")[0] if verb == "meta" else "target-role"
    return (other, key) in step.before.own and bool(_differing_attributes(step))


def _drops_optional_order(step: Step) -> bool:
    state: State = step.after

    def whole(name: str) -> str:
        return state.group_of(name) or name

    together: set[tuple[str, str]] = {
        (whole(fact[1]), whole(fact[3]))
        for fact in state.constraints.values()
        if fact[0] == "colocation" and fact[-1] == str(INFINITY)
    }
    return not step.only_haven and all(
        fact[0] == "order" and fact[-1] == "Optional" and (whole(fact[2]), whole(fact[4])) in together
        for fact in step.only_pcs
    )


def _merges_with_group(step: Step) -> bool:
    """Whether pcs has kept one of two constraints that said the same, for a member and for its group."""
    counts: Counter[Fact] = Counter(step.before.constraints.values())
    repeated: set[str] = {name for name, fact in step.before.constraints.items() if counts[fact] > 1}
    kept: set[Fact] = {fact for name, fact in step.after.constraints.items() if name in repeated}
    return not step.only_haven and step.only_pcs <= kept


def _replaces_location_of_member(step: Step) -> bool:
    words: list[str] = step.command.split()
    if words[:2] != ["constraint", "location"] or step.only_haven:
        return False
    first: str = step.before.members(words[2])[0]
    return first != words[2] and {fact[:3] for fact in step.only_pcs} == {
        ("location", first, words[4].partition("=")[0])
    }


def _keeps_ban(step: Step) -> bool:
    words: list[str] = step.command.split()
    return (
        words[:2] == ["constraint", "location"]
        and not step.only_pcs
        and step.only_haven == {("ban", step.before.members(words[2])[0], words[4].partition("=")[0])}
    )


def _clears_group(step: Step) -> bool:
    is_first_member: bool = any(step.command.split()[2] == members[0] for members in step.before.groups.values())
    return (
        step.command.startswith("resource clear")
        and is_first_member
        and not step.only_haven
        and _are_bans(step.only_pcs)
    )


def _clears_members(step: Step) -> bool:
    """Whether a clear of a group has ended only those bans more that its members had of their own."""
    words: list[str] = step.command.split()
    members: list[str] = step.before.groups.get(words[2], [])
    own: set[Fact] = {
        ("ban", name, node) for name, node in step.before.bans if name in members and words[3:] in ([], [node])
    }
    return words[:2] == ["resource", "clear"] and not step.only_haven and step.only_pcs <= own


def _pins_order(step: Step) -> bool:
    """Whether a resource has joined a group with which it has a constraint, which pcs lets name it on both sides."""
    return (
        step.command.startswith("resource group add")
        and len(step.only_pcs) == len(step.only_haven)
        and all(is_within_group(fact, step.after) for fact in step.only_pcs | step.only_haven)
    )


def _leaves_clone(step: Step) -> bool:
    """Whether only resources differ that were clone instances before the command, and no longer are."""
    return all(
        step.before.clone_of(name) and not step.after.clone_of(name)
        for name, _, _ in step.pcs_placement ^ step.haven_placement
    )


def _with_dependents(names: set[str], state: State) -> set[str]:
    """These resources, and all that must start after one of them."""
    edges: list[tuple[str, str]] = [pair for members in state.groups.values() for pair in pairwise(members)]
    for fact in state.constraints.values():
        if fact[0] == "order" and fact[-1] == "Mandatory":
            edges.append((fact[2], fact[4]))
        elif fact[0] == "colocation" and fact[-1] == str(INFINITY):
            edges.append((fact[3], fact[1]))
    while further := {then for first, then in edges if first in names} - names:
        names = names | further
    return names


def _restarted_for_clone(step: Step) -> set[str]:
    """The resources that have entered or left a clone, and what depends on them."""
    state: State = step.after
    changed: set[str] = {
        name
        for name in state.primitives
        if name in step.before.primitives and bool(step.before.clone_of(name)) != bool(state.clone_of(name))
    }
    return _with_dependents(changed, state)


def _restarts_for_clone(step: Step) -> bool:
    return {name for _, name, _ in step.pcs_actions ^ step.haven_actions} <= _restarted_for_clone(step)


def _restarts_after_promotion(step: Step) -> bool:
    """Whether only Haven restarts what is ordered after a promoted role that both sides move."""
    demoted: set[str] = {name for action, name, _ in step.pcs_actions if action == "demote"}
    waiting: set[str] = {
        fact[4]
        for fact in step.after.constraints.values()
        if fact[:2] == ("order", "promote") and fact[2] in demoted and fact[-1] == "Mandatory"
    }
    extra: set[str] = {name for _, name, _ in step.haven_actions - step.pcs_actions}
    return step.pcs_actions <= step.haven_actions and extra <= _with_dependents(waiting, step.after)


def _shuffles_instances(step: Step) -> bool:
    """Whether only Pacemaker restarts instances of a clone that has a preference for a node."""
    state: State = step.after
    located: set[str | None] = {state.clone_of(fact[1]) for fact in state.constraints.values() if fact[0] != "order"}
    running: set[tuple[str, str]] = {(name, node) for name, node, _ in step.haven_placement}
    return step.haven_actions <= step.pcs_actions and all(
        state.clone_of(name) in located - {None} and (name, node) in running
        for _, name, node in step.pcs_actions - step.haven_actions
    )


def _shuffles_beside_new_clone(step: Step) -> bool:
    """Pacemaker shuffles again in every transition, so also in one in which Haven restarts another resource."""
    restarted: set[str] = _restarted_for_clone(step)
    pcs, haven = (
        frozenset(action for action in actions if action[1] not in restarted)
        for actions in (step.pcs_actions, step.haven_actions)
    )
    return _shuffles_instances(replace(step, pcs_actions=pcs, haven_actions=haven))


def _clears_clone(step: Step) -> bool:
    words: list[str] = step.command.split()
    return (
        words[:2] == ["resource", "clear"]
        and step.before.clone_of(words[2]) is not None
        and not step.only_haven
        and _are_bans(step.only_pcs)
    )


KNOWN: dict[str, dict[str, Callable[[Step], bool]]] = {
    "acceptance": {
        "cycle": _haven_refuses("creates a cycle"),
        "contradiction": _haven_refuses("but this one keeps them apart"),
        "promoted role in use": lambda step: " unclone " in step.command and _haven_refuses("is not promotable")(step),
        "empty cloned group": _haven_refuses("would be left empty"),
        "clone of a member": _haven_refuses("clone the group instead"),
        "second constraint for a pair": _haven_refuses("already exists for these two"),
        "clone of a clone": _pcs_refuses("is already a clone resource"),
        "cloned resource by name": _pcs_refuses("you should use the clone id"),
        "order within a group": _pcs_refuses("for resources in the same group"),
        "last member moved": _pcs_refuses("as it would leave group"),
        "order removed by a member": _pcs_refuses("No matching resources found in ordering list"),
        "constraint added again": _pcs_refuses("duplicate constraint already exists"),
        "member added again": _pcs_refuses("already present in group"),
    },
    "configuration": {
        "dissolved group": lambda step: _keeps(step, step.before.groups.keys() - step.after.groups.keys()),
        "unclone": lambda step: _keeps(step, step.before.clones.keys() - step.after.clones.keys()),
        "enabled member": _enables_member,
        "value of all members": _changes_shared_value,
        "attribute of a clone": _has_one_value,
        "optional order against a colocation": _drops_optional_order,
        "location on a banned node": _keeps_ban,
        "clear by the first member": _clears_group,
        "group's constraint after a member's": _merges_with_group,
        "group's location after a member's": _replaces_location_of_member,
        "clear of a clone": _clears_clone,
        "clear of a group": _clears_members,
        "constraint with its own group": _pins_order,
    },
    "placement": {
        "shuffled instances": explains(causes.shuffled_instances),
        "equal scores": lambda step: step.is_tie,
        "equal scores after stops": lambda step: step.is_tie_after_stops,
        "disabled dependent": explains(causes.disabled_dependent),
        "disabled member": explains(causes.disabled_member),
        "anti-colocation with a clone": explains(causes.anti_colocation_with_clone),
        "mandatory colocation first": explains(causes.mandatory_colocation_first),
        "interleave ignored": explains(causes.interleave_ignored),
        "order after a stopped clone": explains(causes.order_after_stopped_clone),
        "leaving a clone": _leaves_clone,
        "several primaries": explains(causes.several_primaries),
        "colocation cycle": explains(causes.colocation_cycle),
        "constraint within a group": explains(causes.constraint_within_group),
        "colocation implies an order": explains(causes.colocation_implies_order),
    },
    "actions": {
        "entering or leaving a clone": _restarts_for_clone,
        "shuffled instances": _shuffles_instances,
        "entering or leaving a clone, and shuffled instances": _shuffles_beside_new_clone,
        "promoted role moves": _restarts_after_promotion,
        "colocation implies an order": explains(causes.colocation_implies_order),
    },
}

# Only the causes below may change what runs, as opposed to where it runs.
# Haven keeps a setting, as its releases did. The command must print how to remove it.
KEEPS_SETTING: set[str] = {"dissolved group", "unclone", "location on a banned node"}
REMEDIES: tuple[str, ...] = ("haven constraint delete", "haven resource clear", "haven resource enable")
# Haven runs more: scripts for its releases expect that, or Pacemaker stops something without need.
STARTS_MORE: set[str] = {
    "enabled member",
    "value of all members",
    "clear by the first member",
    "group's location after a member's",
    "clear of a clone",
    "clear of a group",
    "shuffled instances",
    "mandatory colocation first",
}
# Pacemaker runs a resource against a mandatory constraint, so only here may Haven stop what Pacemaker leaves running.
KEEPS_CONSTRAINT: set[str] = {
    "interleave ignored",
    "order after a stopped clone",
    "colocation cycle",
    "constraint within a group",
    "colocation implies an order",
}


def _can_explain(cause: str, step: Step) -> bool:
    if not step.changes_what_runs or cause in KEEPS_CONSTRAINT:
        return True
    is_announced: bool = cause in KEEPS_SETTING and any(remedy in step.haven_output for remedy in REMEDIES)
    return not step.stops_more and (is_announced or cause in STARTS_MORE)


def known_difference(step: Step) -> str | None:
    known: dict[str, Callable[[Step], bool]] = KNOWN[step.subject or ""]
    return next((cause for cause, applies in known.items() if _can_explain(cause, step) and applies(step)), None)
