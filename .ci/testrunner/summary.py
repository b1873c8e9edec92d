"""The closing report, and the rule for which skips are failures."""

import re

from .results import Result

# Third-party data, which is not in the repository.
OUTSIDE_DATA: str = "../shared"
# Root can install every package and create namespaces, so these are its only valid reasons to skip a test.
VALID_FOR_ROOT: re.Pattern[str] = re.compile(
    "|".join(
        [
            re.escape(OUTSIDE_DATA),
            r"sushy-emulator",  # from the Python package index, which may be out of reach
            r"make test-long",
            r"little-endian",
            r"under a sanitizer",
            r"runs only as the child",  # the body of a process that another test starts
        ]
    )
)

MOST_FAILURES_SHOWN: int = 40
LONGEST_LINE: int = 900


def summarize(results: list[Result], is_root: bool, requires_data: bool) -> tuple[list[str], bool]:
    """The lines of the report, and whether the run passed."""
    failed: dict[str, str] = {test: issue for result in results for test, issue in result.failed.items()}
    skipped: dict[str, list[str]] = {}
    for result in results:
        for test, reason in result.skipped.items():
            if is_root and not VALID_FOR_ROOT.search(reason):
                failed[test] = f"must not be skipped as root: {reason}"
            elif requires_data and OUTSIDE_DATA in reason:
                failed[test] = f"must not be skipped with HAVEN_REQUIRE_SHARED: {reason}"
            else:
                skipped.setdefault(reason, []).append(test)

    lines: list[str] = ["Skipped:" if skipped else "Skipped: nothing"]
    for reason, tests in sorted(skipped.items()):
        suites: list[str] = sorted({test.split("/`")[0].split(".", 1)[-1].split("/")[-1] for test in tests})
        lines.append(f"  {len(tests)} in {', '.join(suites)}: {reason}")
    if failed:
        lines.append("Failed:")
    for test, issue in sorted(failed.items())[:MOST_FAILURES_SHOWN]:
        lines += [f"  {test}", f"    {' '.join(issue.split())[:LONGEST_LINE]}"]
    passed: int = sum(result.passed for result in results)
    lines.append(f"{passed} passed, {len(failed)} failed, {sum(map(len, skipped.values()))} skipped")
    return lines, not failed and passed > 0
