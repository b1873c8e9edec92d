"""Reads what became of a job's tests from Swift Testing's event stream."""

import json
import re
from collections.abc import Iterable
from dataclasses import dataclass, field

from .plan import Job


@dataclass
class Result:
    job: Job
    seconds: float = 0
    cpu_seconds: float = 0
    passed: int = 0
    # Test identifier to its first issue.
    failed: dict[str, str] = field(default_factory=dict)
    # Test identifier to the reason.
    skipped: dict[str, str] = field(default_factory=dict)


def read_events(job: Job, lines: Iterable[str], abnormal_end: str | None) -> Result:
    """A test counts as passed only if it was seen to end without an issue, so a crash cannot hide the tests after it."""
    result: Result = Result(job)
    ended: set[str] = set()
    for line in lines:
        try:
            record: dict = json.loads(line)
        except ValueError:
            continue  # The last line of a process that crashed.
        if record["kind"] != "event":
            continue
        event: dict = record["payload"]
        test: str = without_location(event.get("testID", job.name))
        texts: list[str] = [message["text"] for message in event["messages"]]
        if event["kind"] == "testEnded":
            ended.add(test)
        elif event["kind"] == "issueRecorded" and not event["issue"]["isKnown"]:
            place: dict = event["issue"].get("sourceLocation", {})
            # A comment explains more than the values of the expression, and the summary cuts long lines.
            texts = texts[1:] + texts[:1]
            result.failed.setdefault(test, f"{place.get('fileID', '?')}:{place.get('line', '?')}: " + " ".join(texts))
        elif event["kind"] in ("testSkipped", "testCancelled", "testCaseCancelled") and test in job.tests:
            result.skipped[test] = reason(" ".join(texts))
    for test in job.tests:
        if test in result.failed:
            result.skipped.pop(test, None)
        elif test in result.skipped:
            pass
        elif test in ended:
            result.passed += 1
        else:
            result.failed[test] = f"did not finish: {abnormal_end or 'its suite ended before it'}"
    if abnormal_end and not result.failed:
        result.failed[job.name] = abnormal_end
    return result


def without_location(identifier: str) -> str:
    """Drops `/File.swift:line:column`, which events always append and the list of tests only sometimes."""
    head, _, last = identifier.rpartition("/")
    return head if ".swift:" in last else identifier


def reason(message: str) -> str:
    """The quoted comment at the end of `Test "name" skipped: "comment"`."""
    comment: re.Match[str] | None = re.search(r'(?:skipped|cancelled)[^:]*: "(.*)"', message)
    return comment.group(1) if comment else message
