"""Takes one sequence through both sides, and compares after each command."""

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from . import pacemaker
from .haven import Cluster, Snapshot
from .recording import Answer, Source
from .state import Fact, Placement, State

# A group's members add up their points, so one may be too few to outweigh Pacemaker's other tie-breakers.
BONUSES: tuple[int, ...] = (1, 3)


@dataclass
class Step:
    command: str
    # Pacemaker's configuration before and after the command.
    before: State
    after: State
    # The error messages; None if the command was accepted.
    pcs_refusal: str | None
    haven_refusal: str | None
    only_pcs: set[Fact]
    only_haven: set[Fact]
    # The placements are compared only if all else is equal.
    pcs_placement: Placement = frozenset()
    haven_placement: Placement = frozenset()
    is_tie: bool = False
    # Whether it is a tie only once the resources that move have stopped.
    is_tie_after_stops: bool = False

    @property
    def subject(self) -> str | None:
        """What differs, if anything."""
        if (self.pcs_refusal is None) != (self.haven_refusal is None):
            return "acceptance"
        if self.only_pcs or self.only_haven:
            return "configuration"
        return "placement" if self.pcs_placement != self.haven_placement else None

    def describe(self) -> str:
        sides: dict[str, tuple[str | None, set[Fact]]] = {
            "pcs": (self.pcs_refusal, self.only_pcs | (self.pcs_placement - self.haven_placement)),
            "Haven": (self.haven_refusal, self.only_haven | (self.haven_placement - self.pcs_placement)),
        }
        return "\n".join(
            f"  {side}: {refusal or 'accepted'}; {', '.join(' '.join(fact) for fact in sorted(facts)) or 'nothing else'}"
            for side, (refusal, facts) in sides.items()
        )


def compare(
    source: Source, configuration: str, cluster: Cluster, snapshot: Snapshot, directory: Path
) -> Iterator[Step]:
    """A command that leaves different configurations is undone on both sides, so that each difference counts once."""
    answer: Answer | None
    while answer := source.answer(configuration):
        result = cluster.run(answer.command)
        settled: Snapshot = cluster.settle()
        after: State = pacemaker.read(answer.configuration)
        step: Step = Step(
            answer.command,
            before=pacemaker.read(configuration),
            after=after,
            pcs_refusal=answer.refusal,
            haven_refusal=result.stderr.strip() if result.returncode else None,
            only_pcs=after.facts() - settled.state.facts(),
            only_haven=settled.state.facts() - after.facts(),
        )
        if step.subject:
            snapshot = cluster.restore(snapshot)
        else:
            configuration = answer.configuration
            _compare_placement(step, configuration, snapshot.placement, settled.placement, directory)
            snapshot = settled
        yield step


def _compare_placement(step: Step, configuration: str, current: Placement, actual: Placement, directory: Path) -> None:
    """Pacemaker starts from where Haven ran things before the command, so an earlier difference does not carry on."""
    expected: list[Placement] = pacemaker.placements(configuration, current, directory)
    step.haven_placement = actual
    step.pcs_placement = actual if actual in expected else expected[-1]
    if actual in expected:
        return

    def is_tie(start: Placement) -> bool:
        return any(actual in pacemaker.placements(configuration, start, directory, actual, bonus) for bonus in BONUSES)

    step.is_tie = is_tie(current)
    # Only resources that both sides move may have lost their stickiness.
    moved: Placement = current - actual - step.pcs_placement
    step.is_tie_after_stops = not step.is_tie and bool(moved) and is_tie(current - moved)
