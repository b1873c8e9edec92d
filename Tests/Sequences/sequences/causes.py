"""Rewrites Pacemaker's configuration so that one known cause of another placement or other actions is gone.

A cause explains a difference only if crm_simulate then arrives at Haven's result.
"""

from collections.abc import Callable, Iterable, Iterator
from xml.etree import ElementTree
from xml.etree.ElementTree import Element, SubElement

from .comparison import Step
from .state import INFINITY, NODES, Fact, State

Rewrite = Callable[[Step], Iterator[str]]
# More than any finite score that the commands give.
STICKINESS: int = 10_000


def explains(rewrite: Rewrite) -> Callable[[Step], bool]:
    return lambda step: any(map(step.reproduces, rewrite(step)))


def subjects(fact: Fact, state: State) -> list[str]:
    return [word for word in fact[1:] if word in state.primitives]


def is_within_group(fact: Fact, state: State) -> bool:
    groups: list[str | None] = [state.group_of(name) for name in subjects(fact, state)]
    return fact[0] in ("colocation", "order") and groups[0] is not None and groups[0] == groups[1]


def _rewritten(step: Step, removed: set[str], locations: list[tuple[str, str, str]]) -> Iterator[str]:
    """Nothing if there is nothing to change."""
    root: Element = ElementTree.fromstring(step.configuration)
    constraints: Element = root.findall("constraints")[0]
    constraints[:] = [each for each in constraints if each.attrib["id"] not in removed]
    for number, (name, node, score) in enumerate(locations):
        SubElement(constraints, "rsc_location", id=f"cause-{number}", rsc=name, node=node, score=score)
    if removed or locations:
        yield ElementTree.tostring(root, encoding="unicode")


def _colocations(state: State) -> dict[str, tuple[str, str]]:
    """Each dependent with its primary, by the constraint's ID; a group stands for its members."""
    return {
        name: (state.group_of(fact[1]) or fact[1], state.group_of(fact[3]) or fact[3])
        for name, fact in state.constraints.items()
        if fact[0] == "colocation"
    }


def disabled_dependent(step: Step) -> Iterator[str]:
    state: State = step.after
    removed: set[str] = {
        name for name, pair in _colocations(state).items() if ("disabled", state.members(pair[0])[0]) in state.settings
    }
    # A group's member depends on the one before it.
    removed.update(
        name
        for name, fact in state.constraints.items()
        if fact[0] == "location"
        and ("disabled", fact[1]) in state.settings
        and fact[1] in state.groups.get(state.group_of(fact[1]) or "", [])[1:]
    )
    return _rewritten(step, removed, [])


def disabled_member(step: Step) -> Iterator[str]:
    """Removes the anti-colocations with a disabled group member."""
    state: State = step.after
    removed: set[str] = {
        name
        for name, fact in state.constraints.items()
        if fact[0] == "colocation"
        and int(fact[-1]) < 0
        and state.group_of(fact[3])
        and ("disabled", fact[3]) in state.settings
    }
    return _rewritten(step, removed, [])


def anti_colocation_with_clone(step: Step) -> Iterator[str]:
    """Counts the score once on each node with an instance."""
    state: State = step.after
    chosen: dict[str, Fact] = {
        name: fact
        for name, fact in state.constraints.items()
        if fact[0] == "colocation" and -INFINITY < int(fact[-1]) < 0 and state.clone_of(fact[3])
    }
    locations: list[tuple[str, str, str]] = [
        (state.clone_of(fact[1]) or fact[1], node, fact[-1])
        for fact in chosen.values()
        for name, node, role in sorted(step.haven_placement)
        if name == fact[3] and fact[2] in ("Started", role)
    ]
    return _rewritten(step, set(chosen), locations)


def mandatory_colocation_first(step: Step) -> Iterator[str]:
    """Offsets, on all nodes alike, an optional anti-colocation of a pair that must run together."""
    pairs: dict[str, tuple[str, str]] = _colocations(step.after)
    scores: dict[str, int] = {name: int(step.after.constraints[name][-1]) for name in pairs}
    together: set[tuple[str, str]] = {pair for name, pair in pairs.items() if scores[name] == INFINITY}
    offsets: list[tuple[str, str, str]] = [
        (step.after.clone_of(step.after.constraints[name][1]) or pair[0], node, str(-scores[name]))
        for name, pair in pairs.items()
        if -INFINITY < scores[name] < 0 and pair in together
        for node in NODES
    ]
    return _rewritten(step, set(), offsets)


def order_after_stopped_clone(step: Step) -> Iterator[str]:
    state: State = step.after
    running: set[str] = {name for name, _, _ in step.haven_placement}
    waiting: list[str] = [
        state.clone_of(fact[4]) or fact[4]
        for fact in state.constraints.values()
        if fact[0] == "order" and fact[-1] == "Mandatory" and state.clone_of(fact[2]) and fact[2] not in running
    ]
    return _rewritten(step, set(), [(name, node, "-INFINITY") for name in waiting for node in NODES])


def colocation_implies_order(step: Step) -> Iterator[str]:
    """Starts the dependent of each mandatory colocation after its primary."""
    root: Element = ElementTree.fromstring(step.configuration)
    constraints: Element = root.findall("constraints")[0]
    mandatory: list[Element] = constraints.findall("rsc_colocation[@score='INFINITY']")
    for number, colocation in enumerate(mandatory):
        order: Element = SubElement(constraints, "rsc_order", id=f"cause-{number}")
        for side, end in (("first", "with-rsc"), ("then", "rsc")):
            order.set(side, colocation.attrib[end])
            order.set(f"{side}-action", "promote" if colocation.get(f"{end}-role") == "Promoted" else "start")
    if mandatory:
        yield ElementTree.tostring(root, encoding="unicode")


def _with_clone_attribute(step: Step, resources: Iterable[str], name: str, value: str) -> Iterator[str]:
    """Sets it on the clones of these resources; nothing if there are none."""
    root: Element = ElementTree.fromstring(step.configuration)
    ids: set[str | None] = set(map(step.after.clone_of, resources))
    clones: list[Element] = [clone for clone in root.findall("resources/clone") if clone.attrib["id"] in ids]
    for number, clone in enumerate(clones):
        attributes: Element = SubElement(clone, "meta_attributes", id=f"cause-{number}", score="1")
        SubElement(attributes, "nvpair", id=f"cause-{number}-0", name=name, value=value)
    if clones:
        yield ElementTree.tostring(root, encoding="unicode")


def shuffled_instances(step: Step) -> Iterator[str]:
    """Keeps the instances in place that Pacemaker would swap between nodes."""
    return _with_clone_attribute(step, step.shuffled, "resource-stickiness", str(STICKINESS))


def interleave_ignored(step: Step) -> Iterator[str]:
    """Restores Pacemaker's default for a clone that is kept from another one, or ordered after a promotion."""
    dependents: list[str] = []
    for fact in step.after.constraints.values():
        if fact[0] == "colocation" and fact[-1] == str(-INFINITY) and step.after.clone_of(fact[3]):
            dependents.append(fact[1])
        elif fact[:2] == ("order", "promote"):
            dependents.append(fact[4])
    return _with_clone_attribute(step, dependents, "interleave", "false")


def several_primaries(step: Step) -> Iterator[str]:
    """Lets a dependent of several primaries have no influence on one of them."""
    pairs: dict[str, tuple[str, str]] = _colocations(step.after)
    for name, (dependent, primary) in pairs.items():
        if any(other == dependent and second != primary for other, second in pairs.values()):
            root: Element = ElementTree.fromstring(step.configuration)
            root.findall(f"constraints/*[@id='{name}']")[0].set("influence", "false")
            yield ElementTree.tostring(root, encoding="unicode")


def colocation_cycle(step: Step) -> Iterator[str]:
    """Removes one colocation of a cycle."""
    pairs: dict[str, tuple[str, str]] = _colocations(step.after)
    edges: set[tuple[str, str]] = {pair for pair in pairs.values() if pair[0] != pair[1]}
    while further := {(one, last) for one, middle in edges for other, last in edges if middle == other} - edges:
        edges |= further
    for name, (dependent, primary) in pairs.items():
        if dependent != primary and (primary, dependent) in edges:
            yield from _rewritten(step, {name}, [])


def constraint_within_group(step: Step) -> Iterator[str]:
    state: State = step.after
    return _rewritten(step, {name for name, fact in state.constraints.items() if is_within_group(fact, state)}, [])
