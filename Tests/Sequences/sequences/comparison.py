"""Takes one sequence through both sides, and compares after each command."""

from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from endure.lab import SetupError

from . import pacemaker
from .haven import Cluster, Snapshot
from .pacemaker import Outcome
from .recording import Answer, Source
from .state import Actions, Fact, Placement, State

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
    # What Haven's command has printed.
    haven_output: str = ""
    # Where Haven ran things before the command.
    former_placement: Placement = frozenset()
    # Empty if only one side has accepted the command.
    pcs_placement: Placement = frozenset()
    haven_placement: Placement = frozenset()
    is_tie: bool = False
    # Whether it is a tie only once the resources that move have stopped.
    is_tie_after_stops: bool = False
    # Compared only if the placements are equal.
    pcs_actions: Actions = frozenset()
    haven_actions: Actions = frozenset()
    # The resources that only Pacemaker stops and starts on one node, if the placements differ.
    shuffled: frozenset[str] = frozenset()
    # Pacemaker's configuration section after the command, and whether another one would give Haven's result.
    configuration: str = ""
    reproduces: Callable[[str], bool] = field(default=lambda _: False)

    @property
    def subject(self) -> str | None:
        """What differs, if anything."""
        if (self.pcs_refusal is None) != (self.haven_refusal is None):
            return "acceptance"
        if self.only_pcs or self.only_haven:
            return "configuration"
        if self.pcs_placement != self.haven_placement:
            return "placement"
        return "actions" if self.pcs_actions != self.haven_actions else None

    @property
    def is_undone(self) -> bool:
        return self.subject in ("acceptance", "configuration")

    @property
    def changes_what_runs(self) -> bool:
        """Whether a resource runs or is promoted more often on one side, on whichever nodes."""
        return _census(self.pcs_placement) != _census(self.haven_placement)

    @property
    def stops_more(self) -> bool:
        """Whether something that ran is down in Haven, and goes on running in Pacemaker."""
        return bool((_census(self.former_placement) & _census(self.pcs_placement)) - _census(self.haven_placement))

    def describe(self) -> str:
        pcs: frozenset[Fact] = self.pcs_placement | self.pcs_actions
        haven: frozenset[Fact] = self.haven_placement | self.haven_actions
        sides: dict[str, tuple[str | None, set[Fact]]] = {
            "pcs": (self.pcs_refusal, self.only_pcs | (pcs - haven)),
            "Haven": (self.haven_refusal, self.only_haven | (haven - pcs)),
        }
        return "\n".join(
            f"  {side}: {refusal or 'accepted'}; {', '.join(' '.join(fact) for fact in sorted(facts)) or 'nothing else'}"
            for side, (refusal, facts) in sides.items()
        )


def _census(placement: Placement) -> Counter[tuple[str, str]]:
    return Counter((name, role) for name, _, role in placement)


def _restarts(actions: Actions) -> set[tuple[str, str]]:
    return {(name, node) for action, name, node in actions if action == "stop" and ("start", name, node) in actions}


def compare(
    source: Source, configuration: str, cluster: Cluster, snapshot: Snapshot, directory: Path
) -> Iterator[Step]:
    """A command that leaves different configurations is undone on both sides, so that each difference counts once."""
    answer: Answer | None
    while answer := source.answer(configuration):
        cluster.take_actions()
        result = cluster.run(answer.command)
        try:
            settled: Snapshot = cluster.settle()
        except SetupError as error:
            raise SetupError(f"{answer.command}: {error}") from None
        after: State = pacemaker.read(answer.configuration)
        step: Step = Step(
            answer.command,
            before=pacemaker.read(configuration),
            after=after,
            pcs_refusal=answer.refusal,
            haven_refusal=result.stderr.strip() if result.returncode else None,
            only_pcs=after.facts() - settled.state.facts(),
            only_haven=settled.state.facts() - after.facts(),
            haven_output=result.stdout + result.stderr,
            former_placement=snapshot.placement,
        )
        if step.subject == "configuration":
            step.haven_placement = settled.placement
            step.pcs_placement = pacemaker.outcomes(answer.configuration, snapshot.placement, directory)[-1].placement
        if step.is_undone:
            snapshot = cluster.restore(snapshot)
        else:
            step.configuration = configuration = answer.configuration
            _compare_placement(step, Outcome(settled.placement, cluster.take_actions()), directory)
            snapshot = settled
        yield step


def _compare_placement(step: Step, actual: Outcome, directory: Path) -> None:
    """Pacemaker starts from where Haven ran things before the command, so an earlier difference does not carry on."""
    current: Placement = step.former_placement
    expected: list[Outcome] = pacemaker.outcomes(step.configuration, current, directory)
    match: Outcome = next((each for each in expected if each.placement == actual.placement), expected[-1])
    step.haven_placement, step.pcs_placement = actual.placement, match.placement
    if match.placement == actual.placement:
        # crm_simulate is told neither of deleted resources nor of former parameters.
        if not step.command.startswith("resource update"):
            step.pcs_actions = match.actions
            step.haven_actions = frozenset(action for action in actual.actions if action[1] in step.after.primitives)
            step.reproduces = lambda configuration: (
                Outcome(actual.placement, step.haven_actions) in pacemaker.outcomes(configuration, current, directory)
            )
        return

    step.shuffled = frozenset(name for name, _ in _restarts(match.actions) - _restarts(actual.actions))

    def reaches(configuration: str, start: Placement, bonuses: tuple[int, ...]) -> bool:
        return any(
            outcome.placement == actual.placement
            for bonus in bonuses
            for outcome in pacemaker.outcomes(configuration, start, directory, actual.placement, bonus)
        )

    step.is_tie = reaches(step.configuration, current, BONUSES)
    # Only resources that both sides move may have lost their stickiness.
    moved: Placement = current - actual.placement - step.pcs_placement
    step.is_tie_after_stops = not step.is_tie and bool(moved) and reaches(step.configuration, current - moved, BONUSES)
    step.reproduces = lambda configuration: reaches(configuration, current, (0, *BONUSES))
