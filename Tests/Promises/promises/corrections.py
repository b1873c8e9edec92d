"""The deliberate corrections of wrong results, each with a test for its cause."""

import re
from collections.abc import Callable
from typing import NamedTuple

from sequences.state import Fact

from .balancer import BACKEND_SOCKET
from .judge import ATTRIBUTES, CONSTRAINTS, Difference


class Correction(NamedTuple):
    # The releases that had the wrong result.
    releases: tuple[str, ...]
    # Words of its entry in docs/reference/version-changes.md.
    entry: str
    explains: Callable[[Difference], bool]


LEVEL_5: tuple[str, ...] = ("f804b3f4",)
LEVEL_6: tuple[str, ...] = ("ae9454c6",)
CARRIED_OVER: set[str] = {"httpRequest", "tcpRequest", "log", "log-tag"}
MEMBERSHIP: re.Pattern[str] = re.compile(r"--group |resource (group|ungroup|delete) ")
CONFLICTS: re.Pattern[str] = re.compile(r"creates a cycle|keeps them apart|already exists for these two|runs nowhere")


def _changed(difference: Difference) -> frozenset[Fact]:
    return difference.only_old | difference.only_new


def _members(difference: Difference) -> set[str]:
    """The resources that are in a group before or after the step."""
    facts: frozenset[Fact] = difference.old_before.facts | difference.old.view.facts
    return {member for fact in facts if fact[0] == "group" for member in fact[2:]}


def _is_about_members(facts: frozenset[Fact], kinds: frozenset[str], difference: Difference) -> bool:
    members: set[str] = _members(difference) | {word for fact in difference.earlier for word in fact[1:]}
    return bool(facts) and all(fact[0] in kinds and not members.isdisjoint(fact[1:]) for fact in facts)


def _differing(kinds: frozenset[str], difference: Difference) -> bool:
    """Whether such facts differ; the step that made them differ has had to be explained."""
    return any(fact[0] in kinds for fact in difference.earlier | _changed(difference))


def _follows_group(difference: Difference) -> bool:
    has_differed: bool = any(fact[0] in CONSTRAINTS for fact in difference.earlier)
    may_differ: bool = has_differed or MEMBERSHIP.search(difference.step.title) is not None
    match difference.symptom:
        case "configuration":
            return may_differ and _is_about_members(_changed(difference), CONSTRAINTS, difference)
        case "name":
            # The release has made a second constraint for the new member, which the tree does not need.
            is_duplicate: bool = difference.old.view.facts == difference.old_before.facts
            is_needless: bool = has_differed or is_duplicate and "already in force" in difference.new.message
            return is_needless and difference.lost_names.isdisjoint(difference.old_before.names)
        case "fails":
            added: frozenset[Fact] = difference.old.view.facts - difference.old_before.facts
            is_repeated: bool = bool(added) and added <= difference.new_before.facts
            return has_differed and not is_repeated and CONFLICTS.search(difference.new.message) is not None
        case "down":
            return _differing(CONSTRAINTS, difference)


def _inherits(difference: Difference) -> bool:
    match difference.symptom:
        case "configuration":
            names_group: bool = any(
                fact[0] in ("group", "clone") and fact[1] in difference.step.title.split()
                for fact in difference.old_before.facts
            )
            is_unset: bool = re.search(r"resource meta \S+ \S+=( |$)", difference.step.title) is not None
            is_cause: bool = names_group or is_unset or MEMBERSHIP.search(difference.step.title) is not None
            return is_cause and _is_about_members(_changed(difference), ATTRIBUTES, difference)
        case "down":
            return any(fact[0] == "disabled" for fact in difference.new.view.facts - difference.old.view.facts)
        case "fails":
            # The releases do not move a disabled resource either.
            refusal: re.Match[str] | None = re.search(r"no other node could run (\S+);", difference.new.message)
            only_tree: frozenset[Fact] = difference.new_before.facts - difference.old_before.facts
            return refusal is not None and ("disabled", refusal[1]) in only_tree
    return False


def _carries_over(difference: Difference) -> bool:
    """Whether a sync has set these options, or an edit has changed one that a sync had made differ."""
    changed: frozenset[Fact] = _changed(difference)
    has_differed: bool = {fact[:3] for fact in changed} <= {fact[:3] for fact in difference.earlier}
    return (
        difference.symptom == "configuration"
        and ("lb sync" in difference.step.title or has_differed)
        and all(fact[0] == "option" and fact[2] in CARRIED_OVER for fact in changed)
    )


def _keeps_moved(difference: Difference) -> bool:
    """The status lists the preference with the bans."""
    return (
        difference.symptom == "configuration"
        and "resource move" in difference.step.title
        and not difference.only_old
        and {fact[0] for fact in difference.only_new} == {"ban", "location"}
    )


def _drops_empty_parameter(difference: Difference) -> bool:
    return (
        difference.symptom == "configuration"
        and not difference.only_new
        and all(fact[0] == "parameter" and fact[-1] == "" for fact in difference.only_old)
    )


def _finds_socket(difference: Difference) -> bool:
    def moved(fact: Fact) -> Fact:
        return (*fact[:-1], fact[-1].removeprefix("/var/lib/haproxy"))

    return (
        difference.symptom == "configuration"
        and all(fact[0] == "server" and fact[-1].startswith(BACKEND_SOCKET) for fact in difference.only_new)
        and bool(difference.only_new)
        and difference.only_new <= {moved(fact) for fact in difference.old.view.facts}
    )


def _restores_guard(difference: Difference) -> bool:
    return difference.symptom == "fails" and difference.step.kind == "guard" and "--force" in difference.new.message


KEPT_MOVE: str = "A move that would be undone [leaves a constraint]"
FAILED_MOVE: str = "or fails until all nodes are upgraded"

CORRECTIONS: tuple[Correction, ...] = (
    Correction(LEVEL_5, "Constraints and bans [follow their group]", _follows_group),
    Correction(LEVEL_5, "`lb sync` carries over `set-src` and more log targets", _carries_over),
    Correction(LEVEL_5, KEPT_MOVE, _keeps_moved),
    Correction(LEVEL_5, "`resource update NAME=` never stores an empty parameter", _drops_empty_parameter),
    Correction(LEVEL_6, "With `chroot`, a new server whose socket exists only at the path as written", _finds_socket),
    Correction(LEVEL_5 + LEVEL_6, "A group has [its own meta attributes]", _inherits),
    Correction(LEVEL_6, "A backup that needs protocol level 5 restores with `refuse-unsafe-stop`", _restores_guard),
)


def correction(release: str, difference: Difference) -> str | None:
    return next((each.entry for each in CORRECTIONS if release in each.releases and each.explains(difference)), None)


def half_upgraded_correction(difference: Difference, upgraded: set[str]) -> str | None:
    """`upgraded` are the corrections of the same step on the upgraded cluster, which shows that a move would be undone."""
    is_undone: bool = difference.symptom == "fails" and "could not be moved" in difference.new.message
    return FAILED_MOVE if is_undone and KEPT_MOVE in upgraded else None
