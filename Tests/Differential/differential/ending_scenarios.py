"""Each way in which a connection can end, in each state of a session."""

import socket
import struct
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass

# A side that sees no end for this many seconds counts as open. The timeout under test is much shorter.
OPEN_SECONDS: float = 15
SHORT: str = "4s"
GET: bytes = b"GET / HTTP/1.1\r\nHost: a\r\n\r\n"
UPGRADE: bytes = b"Connection: upgrade\r\nUpgrade: test\r\n\r\n"
HEAD: bytes = b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n"
CHUNKED: bytes = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"


@dataclass(frozen=True)
class State:
    """How a session gets to the state, and what each side would send next."""

    name: str
    mode: str
    # Each message, sent in turn by the client and the server, ends with bytes that the proxy does not change.
    messages: tuple[bytes, ...]
    client_rest: bytes = b"late"
    server_rest: bytes = b"late"


STATES: list[State] = [
    State("tcp", "tcp", (b"hello", b"there")),
    State("tunnel", "http", (GET[:-2] + UPGRADE, b"HTTP/1.1 101 OK\r\n" + UPGRADE, b"hello", b"there")),
    State("waiting", "http", (GET,), b"", HEAD + b"therelate"),
    State("uploading", "http", (b"PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhello",), server_rest=b""),
    State("length", "http", (GET, HEAD + b"there"), b""),
    State("chunked", "http", (GET, CHUNKED + b"5\r\nthere\r\n"), b"", b"4\r\nlate\r\n0\r\n\r\n"),
    State("until-close", "http", (GET, b"HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nthere"), b""),
]


def close(side: socket.socket) -> None:
    side.close()


def half_close(side: socket.socket) -> None:
    with suppress(OSError):
        side.shutdown(socket.SHUT_WR)


def reset(side: socket.socket) -> None:
    side.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    side.close()


def stay(_: socket.socket) -> None:
    """Leaves it to a timeout."""


@dataclass(frozen=True)
class Scenario:
    name: str
    state: State
    # "client" or "server": the side that acts, or whose timeout expires.
    side: str
    act: Callable[[socket.socket], None]
    # Further lines of the `listen` section, separated by `;`.
    lines: str = ""
    # Whether the other side then sends the rest and ends too.
    answers: bool = True
    # Nothing listens for a server that is missing, and these are its options.
    missing: str | None = None
    # Whether the other side sends more right after the action.
    continues: bool = False


def _endings(state: State, side: str) -> list[Scenario]:
    name: str = f"{state.name}-{side}"
    # Neither proxy is sure to notice the reset of such a client until it has more to send.
    awaits_response: bool = side == "client" and not state.client_rest
    return [
        Scenario(f"{name}-closes", state, side, close),
        Scenario(f"{name}-half-closes", state, side, half_close),
        Scenario(f"{name}-resets", state, side, reset, continues=awaits_response),
    ]


def _timeouts(state: State) -> list[Scenario]:
    if state.name not in ("tcp", "tunnel"):
        side: str = "client" if state.name == "uploading" else "server"
        return [Scenario(f"{state.name}-{side}-timeout", state, side, stay, f"timeout {side} {SHORT}", answers=False)]
    result: list[Scenario] = [
        Scenario(f"{state.name}-tunnel-timeout", state, "client", stay, f"timeout tunnel {SHORT}", answers=False),
        Scenario(
            f"{state.name}-both-timeouts",
            state,
            "client",
            stay,
            f"timeout client {SHORT};timeout server {SHORT}",
            answers=False,
        ),
    ]
    for side, other in (("client", "server"), ("server", "client")):
        result += [
            Scenario(f"{state.name}-{side}-timeout", state, side, stay, f"timeout {side} {SHORT}"),
            Scenario(f"{state.name}-{side}-timeout-silent", state, side, stay, f"timeout {side} {SHORT}", False),
            Scenario(f"{state.name}-{other}-fin-timeout", state, side, half_close, f"timeout {other}-fin {SHORT}", False),
            Scenario(f"{state.name}-{other}-timeout-after-fin", state, side, half_close, f"timeout {other} {SHORT}", False),
        ]
    return result


def _missing(state: State) -> list[Scenario]:
    return [
        Scenario(f"{state.name}-server-{name}", state, "server", stay, "retries 0", missing=options)
        for name, options in (("refuses", ""), ("down", "check inter 1h"), ("disabled", "disabled"))
    ]


SCENARIOS: list[Scenario] = [
    *(each for state in STATES for side in ("client", "server") for each in _endings(state, side)),
    *(each for state in STATES for each in _timeouts(state)),
    *_missing(State("silent", "tcp", (b"",))),
    *_missing(State("tcp", "tcp", (b"hello",))),
    *_missing(State("http", "http", (GET[:-2] + b"Connection: close\r\n\r\n",))),
]
