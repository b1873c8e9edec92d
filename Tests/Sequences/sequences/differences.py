"""The differences that docs/reference/pcs-differences.md names, each with a test for its situation."""

from collections.abc import Callable

from .comparison import Step
from .state import INFINITY, Fact, State

ATTRIBUTES: set[str] = {"meta", "disabled"}
CONSTRAINTS: set[str] = {"location", "colocation", "order", "ban"}


def _subjects(fact: Fact, state: State) -> list[str]:
    return [word for word in fact[1:] if word in state.primitives]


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
            fact[0] in ATTRIBUTES | CONSTRAINTS and not members.isdisjoint(_subjects(fact, step.before))
            for fact in step.only_haven
        )
    )


def _inherits(step: Step) -> bool:
    """Whether only attributes differ, of resources that are or were in a group or clone."""
    return all(
        fact[0] in ATTRIBUTES
        and any(state.group_of(fact[1]) or state.clone_of(fact[1]) for state in (step.before, step.after))
        for fact in step.only_pcs | step.only_haven
    )


def _is_within_group(fact: Fact, state: State) -> bool:
    groups: list[str | None] = [state.group_of(name) for name in _subjects(fact, state)]
    return fact[0] in ("colocation", "order") and groups[0] is not None and groups[0] == groups[1]


def _drops_optional_order(step: Step) -> bool:
    return (
        not step.only_haven
        and all(fact[0] == "order" and fact[-1] == "Optional" for fact in step.only_pcs)
        and step.command.startswith(("constraint order start", "constraint order promote", "constraint colocation add"))
        and any(fact[0] == "colocation" and fact[-1] == str(INFINITY) for fact in step.after.constraints.values())
    )


def _keeps_ban(step: Step) -> bool:
    return step.command.startswith("constraint location") and not step.only_pcs and _are_bans(step.only_haven)


def _clears_group(step: Step) -> bool:
    is_first_member: bool = any(step.command.split()[2] == members[0] for members in step.before.groups.values())
    return (
        step.command.startswith("resource clear")
        and is_first_member
        and not step.only_haven
        and _are_bans(step.only_pcs)
    )


def _pins_order(step: Step) -> bool:
    """Whether a resource has joined a group with which it has a constraint, which pcs lets name it on both sides."""
    return (
        step.command.startswith("resource group add")
        and len(step.only_pcs) == len(step.only_haven)
        and all(_is_within_group(fact, step.after) for fact in step.only_pcs | step.only_haven)
    )


def _colocated_pairs(state: State) -> set[tuple[str, str]]:
    """Each dependent with its primary; a group stands for its members."""
    pairs: list[list[str]] = [
        [state.group_of(name) or name for name in _subjects(fact, state)]
        for fact in state.constraints.values()
        if fact[0] == "colocation"
    ]
    return {(dependent, primary) for dependent, primary in pairs if dependent != primary}


def _has_colocation_cycle(step: Step) -> bool:
    edges: set[tuple[str, str]] = _colocated_pairs(step.after)
    while further := {(one, last) for one, middle in edges for other, last in edges if middle == other} - edges:
        edges |= further
    return any(one == other for one, other in edges)


def _leaves_clone(step: Step) -> bool:
    """Whether only resources differ that were clone instances before the command, and no longer are."""
    return all(
        step.before.clone_of(name) and not step.after.clone_of(name)
        for name, _, _ in step.pcs_placement ^ step.haven_placement
    )


def _has_other_primary(step: Step) -> bool:
    """Whether a resource differs whose dependent has another primary too."""
    pairs: set[tuple[str, str]] = _colocated_pairs(step.after)
    return any(
        primary in _differing(step) and other == dependent and second != primary
        for dependent, primary in pairs
        for other, second in pairs
    )


def _clears_clone(step: Step) -> bool:
    words: list[str] = step.command.split()
    return (
        words[:2] == ["resource", "clear"]
        and step.before.clone_of(words[2]) is not None
        and not step.only_haven
        and _are_bans(step.only_pcs)
    )


def _differing(step: Step) -> set[str]:
    """The resources whose placement differs; a group stands for its members."""
    return {step.after.group_of(name) or name for name, _, _ in step.pcs_placement ^ step.haven_placement}


def _has_disabled_dependent(step: Step) -> bool:
    return any(
        primary in _differing(step) and ("disabled", step.after.members(dependent)[0]) in step.after.settings
        for dependent, primary in _colocated_pairs(step.after)
    )


def _avoids_clone(step: Step) -> bool:
    pairs: list[list[str]] = [
        _subjects(fact, step.after)
        for fact in step.after.constraints.values()
        if fact[0] == "colocation" and -INFINITY < int(fact[-1]) < 0
    ]
    return any(
        (step.after.group_of(dependent) or dependent) in _differing(step) and step.after.clone_of(primary)
        for dependent, primary in pairs
    )


def _follows_stopped_clone(step: Step) -> bool:
    running: set[str] = {name for name, _, _ in step.haven_placement}
    orders: list[list[str]] = [
        _subjects(fact, step.after) for fact in step.after.constraints.values() if fact[0] == "order"
    ]
    return step.haven_placement < step.pcs_placement and any(
        step.after.clone_of(first) and running.isdisjoint({first, then}) for first, then in orders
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
        "member added again": _pcs_refuses("already present in group"),
    },
    "configuration": {
        "dissolved group": lambda step: _keeps(step, step.before.groups.keys() - step.after.groups.keys()),
        "unclone": lambda step: _keeps(step, step.before.clones.keys() - step.after.clones.keys()),
        "inherited attributes": _inherits,
        "optional order against a colocation": _drops_optional_order,
        "location on a banned node": _keeps_ban,
        "clear by the first member": _clears_group,
        "clear of a clone": _clears_clone,
        "constraint with its own group": _pins_order,
    },
    "placement": {
        "equal scores": lambda step: step.is_tie,
        "equal scores after stops": lambda step: step.is_tie_after_stops,
        "disabled dependent": _has_disabled_dependent,
        "anti-colocation with a clone": _avoids_clone,
        "order after a stopped clone": _follows_stopped_clone,
        "leaving a clone": _leaves_clone,
        "several primaries": _has_other_primary,
        "colocation cycle": _has_colocation_cycle,
        "constraint within a group": lambda step: any(
            _is_within_group(fact, step.after) for fact in step.after.constraints.values()
        ),
    },
}


def known_difference(step: Step) -> str | None:
    return next((name for name, applies in KNOWN[step.subject or ""].items() if applies(step)), None)
