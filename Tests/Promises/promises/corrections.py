"""The deliberate corrections of wrong results, each with a test for its cause."""

from collections.abc import Callable
from typing import NamedTuple

from .judge import Difference


class Correction(NamedTuple):
    # The releases that had the wrong result.
    releases: tuple[str, ...]
    # Words of its entry in docs/reference/version-changes.md.
    entry: str
    explains: Callable[[Difference], bool]


CORRECTIONS: tuple[Correction, ...] = ()


def correction(release: str, difference: Difference) -> str | None:
    return next((each.entry for each in CORRECTIONS if release in each.releases and each.explains(difference)), None)
