"""Usage: clients.py KIND...   Uses the site without retries until /run/load.stop exists, then reports on each kind.

http and slow use a new connection for each request, and session keeps one to the single writer. redis appends to a
list. volume and promoted ask each host whether it runs the single service, or the primary of Redis.
"""

import asyncio
import contextlib
import itertools
import sys
import time
import uuid
from collections.abc import Awaitable, Callable
from pathlib import Path

VIP: str = "10.99.0.30"
HOSTS: dict[str, str] = {f"ctl{number}": f"10.99.0.1{number}" for number in (1, 2, 3)}
STOP: Path = Path("/run/load.stop")
INTERVAL_SECONDS: float = 0.125
# Also bounds the requests under way, at TIMEOUT_SECONDS / INTERVAL_SECONDS for each kind.
TIMEOUT_SECONDS: float = 6
FAILURES: tuple[type[Exception], ...] = (OSError, EOFError)

Stream = tuple[asyncio.StreamReader, asyncio.StreamWriter]


async def exchange(stream: Stream, request: str, end: bytes) -> bytes:
    stream[1].write(f"{request}\r\n".encode())
    return await stream[0].readuntil(end)


async def get(stream: Stream, path: str) -> bool:
    head: bytes = await exchange(stream, f"GET {path} HTTP/1.1\r\nHost: site\r\n", b"\r\n\r\n")
    return head.startswith(b"HTTP/1.1 200") and (await stream[0].readline()).startswith(b"ctl")


async def is_primary(stream: Stream) -> bool:
    return b"role:master" in await exchange(stream, "INFO replication", b"connected_slaves")


async def connected(address: str, port: int, use: Callable[[Stream], Awaitable[bool]]) -> bool:
    stream: Stream = await asyncio.open_connection(address, port)
    with contextlib.closing(stream[1]):
        return await use(stream)


class Client:
    """One kind of load, and what became of its requests."""

    def __init__(self, kind: str) -> None:
        self.kind: str = kind
        self.failed: int = 0
        self.answered: list[float] = []
        self.session: Stream | None = None
        self.key: str = uuid.uuid4().hex
        # The length of the list at the end.
        self.length: int = 0
        # Each change of the hosts that run the service.
        self.owners: list[str] = []

    async def request(self) -> bool:
        match self.kind:
            case "http" | "slow":
                return await connected(VIP, 5000, lambda stream: get(stream, f"/{self.kind}"))
            case "session":
                stream: Stream = self.session or await asyncio.open_connection(VIP, 5001)
                self.session = None
                if await get(stream, "/"):
                    self.session = stream
                return self.session is not None
            case "redis":
                return await connected(VIP, 6379, self.append)
            case "volume":
                return await self.locate(9000, lambda stream: get(stream, "/"))
            case "promoted":
                return await self.locate(6379, is_primary)
        raise ValueError(f"unknown kind {self.kind}")

    async def append(self, stream: Stream) -> bool:
        return (await exchange(stream, f"RPUSH {self.key} x", b"\n")).startswith(b":")

    async def measure_list(self, stream: Stream) -> bool:
        self.length = int((await exchange(stream, f"LLEN {self.key}", b"\n"))[1:])
        return True

    async def locate(self, port: int, runs: Callable[[Stream], Awaitable[bool]]) -> bool:
        found: list[str] = []
        for name, address in HOSTS.items():
            with contextlib.suppress(*FAILURES):
                found += [name] if await connected(address, port, runs) else []
        owner: str = "+".join(found) or "none"
        if self.owners[-1:] != [owner]:
            self.owners.append(owner)
        return len(found) == 1

    async def attempt(self) -> None:
        with contextlib.suppress(*FAILURES):
            if await asyncio.wait_for(self.request(), TIMEOUT_SECONDS):
                self.answered.append(time.monotonic())
                return
        self.failed += 1

    async def run(self) -> str:
        """Returns the line that `missed_targets` in observe.sh reads."""
        began: float = time.monotonic()
        async with asyncio.TaskGroup() as requests:
            while not STOP.exists():
                task: asyncio.Task[None] = requests.create_task(self.attempt())
                if self.kind not in ("http", "slow", "redis"):
                    await task
                await asyncio.sleep(INTERVAL_SECONDS)
        gap, at = max(
            ((later - earlier, earlier) for earlier, later in itertools.pairwise([*self.answered, time.monotonic()])),
            default=(time.monotonic() - began, began),
        )
        more: list[str] = self.owners
        if self.kind == "redis":
            await asyncio.wait_for(connected(VIP, 6379, self.measure_list), TIMEOUT_SECONDS)
            more = [f"lost={max(0, len(self.answered) - self.length)}"]
        counts: str = f"failed={self.failed} of={self.failed + len(self.answered)} gap={gap:.2f} at={at - began:.1f}"
        return " ".join([self.kind, counts, *more])


async def main() -> None:
    print(*await asyncio.gather(*(Client(kind).run() for kind in sys.argv[1:])), sep="\n")


asyncio.run(main())
