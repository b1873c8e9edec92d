"""Sends requests in pieces through HAProxy and through Haven, and reports what differs for clients and servers.

The exit code is 0 if nothing differs, and 1 otherwise.
"""

import re
import select
import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from dataclasses import dataclass

from . import lab, standalone
from .proxies import HAProxy, Haven
from .standalone import PORT, server_address

# A side that gets nothing for this many seconds is not meant to.
QUIET_SECONDS: float = 3
STATUS: bytes = rb"HTTP/1\.1 (\d+)"
BUFFER: str = "option http-buffer-request"
POST: bytes = b"POST / HTTP/1.1\r\nHost: a\r\n"
SHORT: bytes = POST + b"Content-Length: 4\r\n\r\n"
CHUNKED: bytes = POST + b"Transfer-Encoding: chunked\r\n\r\n"
EXPECT: bytes = POST + b"Expect: 100-continue\r\nContent-Length: 4\r\n\r\n"


@dataclass(frozen=True)
class Scenario:
    name: str
    pieces: tuple[bytes, ...]
    # The lines of each section, separated by `;`.
    frontend: str = BUFFER
    backend: str = ""


SCENARIOS: list[Scenario] = [
    Scenario("unbuffered", (SHORT + b"ab", b"cd"), ""),
    Scenario("whole", (SHORT + b"abcd",)),
    Scenario("no-body", (POST + b"\r\n",)),
    Scenario("length", (SHORT, b"ab", b"cd")),
    Scenario("split-head", (SHORT[:9], SHORT[9:] + b"a", b"bcd")),
    Scenario("in-backend", (SHORT + b"ab", b"cd"), "", BUFFER),
    Scenario("chunked", (CHUNKED + b"2\r\nab\r\n", b"2\r\ncd\r\n0\r\n", b"\r\n")),
    Scenario("malformed", (CHUNKED + b"2\r\nab\r\n", b"x\r\n")),
    Scenario("large", (POST + b"Content-Length: 90000\r\n\r\n" + b"a" * 8000, b"a" * 12000)),
    Scenario("expect", (EXPECT, b"ab", b"cd")),
    Scenario("expect-with-body", (EXPECT + b"ab", b"cd")),
    Scenario("timeout", (SHORT + b"ab",), f"{BUFFER};timeout http-request 500ms"),
    Scenario("denied", (SHORT + b"ab", b"cd"), f"{BUFFER};http-request deny"),
    Scenario("server-close", (SHORT + b"abcd",), "", "option http-server-close"),
    Scenario("pretend", (SHORT + b"abcd",), "", "option http-server-close;option http-pretend-keepalive"),
    Scenario("pretend-in-httpclose", (SHORT + b"abcd",), "option httpclose", "option http-pretend-keepalive"),
]


def configuration() -> str:
    lines: list[str] = ["defaults", "mode http", *(f"timeout {name} 600s" for name in ("connect", "client", "server"))]
    for number, each in enumerate(SCENARIOS):
        lines += [f"frontend {each.name}", f"bind 127.0.0.1:{8000 + number}", f"default_backend to-{each.name}"]
        lines += [*each.frontend.split(";"), f"backend to-{each.name}", *each.backend.split(";")]
        lines.append(f"server s {server_address(number)}:{PORT}")
    return "\n".join(lines) + "\n"


class Session:
    """A client, and the server that its request may reach."""

    def __init__(self, number: int, stack: ExitStack) -> None:
        self._stack: ExitStack = stack
        self._listener: socket.socket = stack.enter_context(socket.create_server((server_address(number), PORT)))
        self.client: socket.socket = stack.enter_context(
            socket.create_connection(("127.0.0.1", 8000 + number), lab.TIMEOUT)
        )
        self._received: dict[socket.socket, bytes] = {self.client: b""}
        self._watched: list[socket.socket] = [self._listener, self.client]

    def state(self) -> str:
        """The statuses that the client has read, and the head of each request at the server."""
        answers, *requests = self._received.values()
        heads: list[list[bytes]] = [sorted(data.partition(b"\r\n\r\n")[0].lower().splitlines()) for data in requests]
        return f"client {re.findall(STATUS, answers)}, server {heads}"

    def read(self, seconds: float) -> bool:
        """Returns whether anything has happened."""
        ready: list[socket.socket] = select.select(self._watched, [], [], seconds)[0]
        for side in ready:
            if side is self._listener:
                self._watched.append(self._stack.enter_context(side.accept()[0]))
                self._received[self._watched[-1]] = b""
                continue
            more: bytes = b""
            with suppress(ConnectionResetError):
                more = side.recv(65536)
            self._received[side] += more
            if not more:
                self._watched.remove(side)
        return bool(ready)


def play(number: int, scenario: Scenario, expected: list[str]) -> list[str]:
    """The state after each piece; a state that is expected may take its time."""
    outcome: list[str] = []
    with ExitStack() as stack:
        session: Session = Session(number, stack)
        for step, piece in enumerate(scenario.pieces):
            session.client.sendall(piece)
            while session.read(lab.TIMEOUT if expected and session.state() != expected[step] else QUIET_SECONDS):
                pass
            outcome.append(session.state())
    return outcome


def record(expected: list[list[str]]) -> list[list[str]]:
    with ThreadPoolExecutor(len(SCENARIOS)) as pool:
        return list(pool.map(play, range(len(SCENARIOS)), SCENARIOS, expected))


def compare(programs: str, haproxy_program: str) -> list[str]:
    lab.prepare()
    haven: Haven = Haven(programs, configuration())
    haproxy: HAProxy = HAProxy(haproxy_program, configuration())
    haproxy.serve()
    expected: list[list[str]] = record([[] for _ in SCENARIOS])
    haproxy.stop()
    haven.serve()
    return haven.losses() + [
        f"{scenario.name}:\n  HAProxy {theirs}\n  Haven   {ours}"
        for scenario, theirs, ours in zip(SCENARIOS, expected, record(expected), strict=True)
        if ours != theirs
    ]


def main() -> int:
    return standalone.main(__doc__, compare, f"{len(SCENARIOS)} uploads")
