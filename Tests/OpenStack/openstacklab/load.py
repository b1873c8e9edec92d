"""Token requests and SQL writes from the client, and what became of them."""

import collections
import contextlib
import dataclasses
import json
import subprocess
import tempfile
import time
from collections.abc import Iterator

from .deploy import CLIENT_COMMAND
from .lab import CLIENT, TIMEOUT, Failure, command, eventually


@dataclasses.dataclass
class Request:
    kind: str
    began: float
    ended: float
    failure: str | None


@contextlib.contextmanager
def running() -> Iterator[list[Request]]:
    """Keeps the load up during the block. The list is filled at its end, once every request has ended."""
    requests: list[Request] = []
    with tempfile.NamedTemporaryFile("a") as output, open(output.name) as reader:

        def require_answer() -> None:
            if '"token"' not in reader.read():
                raise Failure("no token request has ended")

        client: subprocess.Popen[bytes] = subprocess.Popen(
            command(CLIENT, f"exec {CLIENT_COMMAND} load"), stdin=subprocess.PIPE, stdout=output
        )
        try:
            eventually("the client runs", require_answer)
            yield requests
            if client.poll() is not None:
                raise Failure(f"the client ended early, with exit code {client.returncode}")
        finally:
            client.communicate(timeout=TIMEOUT)
        reader.seek(0)
        requests += [Request(**json.loads(line)) for line in reader]


def failed(requests: list[Request], kind: str) -> int:
    return sum(request.kind == kind and request.failure is not None for request in requests)


def summary(requests: list[Request], kind: str) -> list[str]:
    own: list[Request] = [request for request in requests if request.kind == kind]
    answers: list[float] = sorted(request.ended for request in own if request.failure is None)
    moments: list[float] = [min(request.began for request in own), *answers, max(request.ended for request in own)]
    gap: float = max(later - earlier for earlier, later in zip(moments, moments[1:]))
    slowest: float = max(request.ended - request.began for request in own)
    lines: list[str] = [f"{kind}: {failed(own, kind)} of {len(own)} failed, gap {gap:.2f} s, slowest {slowest:.2f} s"]
    # The time of day finds the failure in the hosts' logs.
    times: dict[str, list[float]] = collections.defaultdict(list)
    for request in own:
        if request.failure is not None:
            times[request.failure].append(request.ended)
    for reason, ends in times.items():
        lines.append(f"    {len(ends)} x {reason}, first at {time.strftime('%T', time.gmtime(min(ends)))} UTC")
    return lines
