"""Breadth-first search of all states of a model."""

from collections import deque
from collections.abc import Callable, Hashable, Iterable
from typing import TypeVar

State = TypeVar("State", bound=Hashable)


def check(
    title: str,
    initial: State,
    steps: Callable[[State], Iterable[tuple[str, State]]],
    goal: Callable[[State], bool],
    *,
    reachable: bool,
) -> bool:
    """Prints a shortest trace to the goal, if there is one, and returns whether that was expected."""
    origins: dict[State, tuple[str, State] | None] = {initial: None}
    queue = deque([initial])
    while queue and not goal(queue[0]):
        state = queue.popleft()
        for action, successor in steps(state):
            if successor not in origins:
                origins[successor] = (action, state)
                queue.append(successor)
    is_expected = bool(queue) == reachable
    print(
        f"{'ok' if is_expected else 'FAILED'}: {title}: {'a' if queue else 'no'} trace in {len(origins)} states",
        flush=True,
    )
    if queue:
        trace: list[str] = []
        state = queue[0]
        while origin := origins[state]:
            action, state = origin
            trace.append(action)
        print("    " + "; ".join(reversed(trace)))
    return is_expected
