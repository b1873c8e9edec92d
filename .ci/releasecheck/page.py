"""The table of results in the manual. It keeps the rows of earlier runs, so that a check can span several hosts."""

import re
from pathlib import Path

from .results import Result
from .steps import ROOT, Step

PAGE: Path = ROOT / "docs/benchmarks.md"
TABLE: re.Pattern[str] = re.compile(r"(?s)(?<=<!-- make release-table -->\n).*?(?=<!-- end -->)")


class PageError(Exception):
    """The table cannot be written."""


def row(name: str, result: Result | None) -> str:
    if result is None:
        return f"| `{name}` | not run | | | |"
    # A note is a line of a program's output, and must not end the cell or the table.
    note: str = re.sub(r"([\\`*_<>|\[])", r"\\\1", result.remark)
    return f"| `{name}` | {result.verdict} | {result.version} | {result.time} | {note} |".replace("|  |", "| |")


def publish(steps: list[Step], results: dict[str, Result]) -> str:
    if uncommitted := [name for name, result in results.items() if "+" in result.sources]:
        raise PageError(f"{uncommitted[0]} ran with changes that are not committed; commit them and run it again")
    page: str = PAGE.read_text()
    old: re.Match[str] | None = TABLE.search(page)
    if old is None:
        raise PageError(f"{PAGE} lacks the lines <!-- make release-table --> and <!-- end -->")
    rows: dict[str, str] = {found[1]: found[0] for found in re.finditer(r"(?m)^\| `([\w-]+)` \|.*$", old[0])}
    rows |= {name: row(name, result) for name, result in results.items()}
    lines: list[str] = ["| Step | Result | Version | Time (min:s) | Note |", "|---|---|---|---|---|"]
    text: str = "\n".join(lines + [rows.get(step.name, row(step.name, None)) for step in steps])
    PAGE.write_text(f"{page[: old.start()]}\n{text}\n\n{page[old.end() :]}")
    return text
