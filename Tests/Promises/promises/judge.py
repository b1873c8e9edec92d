"""Compares the working tree with a former release, step by step."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from sequences.state import Fact

from .script import Outcome, Script, Step, View
from .site import UNSETTLED, Site

Symptom = Literal["fails", "configuration", "name", "down"]
CONSTRAINTS: frozenset[str] = frozenset({"location", "colocation", "order", "ban"})
ATTRIBUTES: frozenset[str] = frozenset({"meta", "disabled"})


@dataclass(frozen=True)
class Difference:
    symptom: Symptom
    step: Step
    # What each side showed before the step, and made of it.
    old_before: View
    new_before: View
    old: Outcome
    new: Outcome
    # The kinds of facts that a difference in the configuration is about, because one step may have several causes.
    kinds: frozenset[str] = frozenset()

    @property
    def earlier(self) -> frozenset[Fact]:
        """The facts that differed before the step."""
        return self.old_before.facts ^ self.new_before.facts

    @property
    def only_old(self) -> frozenset[Fact]:
        """The facts that differ since this step, and that only the release has."""
        return self._chosen(self.old.view.facts - self.new.view.facts)

    @property
    def only_new(self) -> frozenset[Fact]:
        return self._chosen(self.new.view.facts - self.old.view.facts)

    @property
    def lost_names(self) -> frozenset[str]:
        return self.old.view.names - self.new.view.names - (self.old_before.names - self.new_before.names)

    @property
    def lost_services(self) -> frozenset[str]:
        known: frozenset[str] = self.old_before.services - self.new_before.services
        return self.old.view.services - self.new.view.services - known

    @property
    def follows_from_tie(self) -> bool:
        """Whether resources that cannot move were on different nodes, so that the step has met another situation."""
        needs_nodes: bool = self.symptom == "down" or self.symptom == "fails" and UNSETTLED in self.new.message
        return needs_nodes and self.old_before.held != self.new_before.held

    def _chosen(self, facts: frozenset[Fact]) -> frozenset[Fact]:
        return frozenset(fact for fact in facts - self.earlier if not self.kinds or fact[0] in self.kinds)

    def occurs(self) -> bool:
        match self.symptom:
            case "fails":
                # An export differs rightly from a cluster that a correction has changed.
                return self.old.code == 0 != self.new.code and not (self.step.kind == "export" and self.earlier)
            case "configuration":
                return bool(self.only_old or self.only_new)
            case "name":
                return bool(self.lost_names)
            case "down":
                return bool(self.lost_services)

    def describe(self) -> str:
        def listed(facts: frozenset[Fact]) -> str:
            return ", ".join(" ".join(fact) for fact in sorted(facts)) or "nothing"

        match self.symptom:
            case "fails":
                return f"exit code {self.new.code}: {self.new.message[-600:]}"
            case "configuration":
                return f"only the release has {listed(self.only_old)}; only the tree has {listed(self.only_new)}"
            case "name":
                return f"there is no {', '.join(sorted(self.lost_names))}"
            case "down":
                return f"not running: {', '.join(sorted(self.lost_services))}"


def _candidates(step: Step, before: tuple[View, View], old: Outcome, new: Outcome) -> list[Difference]:
    kinds: set[str] = {fact[0] for fact in old.view.facts | new.view.facts}
    families: list[frozenset[str]] = [CONSTRAINTS, ATTRIBUTES]
    families += [frozenset([kind]) for kind in sorted(kinds - CONSTRAINTS - ATTRIBUTES)]
    return [
        Difference("fails", step, *before, old, new),
        *(Difference("configuration", step, *before, old, new, family) for family in families),
        Difference("name", step, *before, old, new),
        Difference("down", step, *before, old, new),
    ]


def replay(script: Script, site: Site) -> Iterator[list[Difference]]:
    """Yields the differences of each step that is compared.

    After a command has failed, the two sides have parted, and the script continues at the restore.
    """
    old_view = new_view = site.reset()
    has_parted: bool = False
    for step, old in script.steps:
        if step.kind == "export":
            site.end_maintenance()
            new_view, old_view = site.look(), old.view
        if step.kind == "restore":
            has_parted, old_view, new_view = False, View(), View()
        # A script that works has no command that is refused.
        if has_parted or (old.code != 0 and old.view == old_view and step.kind != "guard"):
            continue
        new: Outcome = site.run(step)
        found: list[Difference] = _candidates(step, (old_view, new_view), old, new)
        has_parted = found[0].occurs() and new.view == new_view != old.view
        yield [each for each in found[: 1 if has_parted else None] if each.occurs()]
        old_view, new_view = old.view, new.view
