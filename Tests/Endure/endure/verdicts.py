"""Compares the verdicts of `haven status --check` with what the clients saw at the same time."""

import itertools
from collections.abc import Iterator, Sequence

from .lab import Sample, clock

# Seconds for which a client may fail before every node must report a problem.
DETECTION = 5.0
# Seconds for which a client may go on failing after a correct OK: its timeout, and a repeated ARP request.
CLIENT_LAG = 2.0


def longest_gap(requests: Sequence[Sample], client: str, begin: float, end: float) -> float:
    answers = [at for at, fields in requests if fields == [client, "ok"]]
    return max(b - a for a, b in itertools.pairwise(sorted([begin, *answers, end])))


def outages(requests: Sequence[Sample], client: str) -> Iterator[tuple[float, float]]:
    """The first and the last failure of each series without an answer in between."""
    own = (sample for sample in requests if sample.fields[0] == client)
    for has_failed, series in itertools.groupby(own, lambda sample: sample.fields[1] == "failed"):
        if has_failed:
            times = [sample.at for sample in series]
            yield times[0], times[-1]


def false_verdicts(requests: Sequence[Sample], verdicts: Sequence[Sample]) -> Iterator[str]:
    """One violation for each outage during which a node reported OK. The whole command must fall into the outage."""
    for client in sorted({sample.fields[0] for sample in requests}):
        for first, last in outages(requests, client):
            hosts = {
                host: asked
                for asked, (host, level, answered) in verdicts
                if level == "ok" and first + DETECTION <= asked and float(answered) <= last - CLIENT_LAG
            }
            if hosts:
                reports = ", ".join(f"{host} at {clock(at)}" for host, at in sorted(hosts.items()))
                yield f"the {client} client failed from {clock(first)} to {clock(last)}, with OK on {reports}"
