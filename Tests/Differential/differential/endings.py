"""Ends connections in every way under HAProxy and under Haven, and reports what differs for clients and servers.

The exit code is 0 if nothing differs, and 1 otherwise.
"""

import re
import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress

from . import lab, standalone
from .ending_differences import ALLOWED
from .ending_scenarios import OPEN_SECONDS, SCENARIOS, Scenario, half_close
from .proxies import HAProxy, Haven
from .standalone import PORT, server_address

# What the client and the server have read to the end, such as "late FIN".
Outcome = dict[str, str]


def configuration() -> str:
    lines: list[str] = ["defaults", *(f"timeout {name} 600s" for name in ("connect", "client", "server"))]
    for number, each in enumerate(SCENARIOS):
        lines += [f"listen {each.name}", f"mode {each.state.mode}", f"bind 127.0.0.1:{8000 + number}"]
        lines += [*each.lines.split(";"), f"server s {server_address(number)}:{PORT} {each.missing or ''}"]
    return "\n".join(lines) + "\n"


def read_message(side: socket.socket, message: bytes) -> None:
    received: bytes = b""
    while not received.endswith(message[-4:]):
        if not (more := side.recv(4096)):
            raise lab.LabError(f"a connection ended before {message!r}, after {received!r}")
        received += more


def read_to_end(side: socket.socket) -> str:
    if side.fileno() < 0:
        return "gone"
    side.settimeout(OPEN_SECONDS)
    received: bytes = b""
    try:
        while more := side.recv(4096):
            received += more
        ending: str = "FIN"
    except ConnectionResetError:
        ending = "RST"
    except TimeoutError:
        ending = "open"
    # Error pages differ, and so do the headers.
    if status := re.match(rb"HTTP/1\.1 (\d+)", received):
        received = status[1] + (received.partition(b"\r\n\r\n")[2] if status[1] == b"200" else b"")
    return " ".join([*received.decode().split(), ending])


def play(number: int, scenario: Scenario) -> Outcome:
    with ExitStack() as stack:
        if scenario.missing is not None:
            try:
                client: socket.socket = stack.enter_context(connect(number))
                client.sendall(scenario.state.messages[0])
            except ConnectionError:
                return {"client": "RST"}
            return {"client": read_to_end(client)}
        listener: socket.socket = stack.enter_context(socket.create_server((server_address(number), PORT)))
        listener.settimeout(lab.TIMEOUT)
        client = stack.enter_context(connect(number))
        client.sendall(scenario.state.messages[0])
        server: socket.socket = stack.enter_context(listener.accept()[0])
        server.settimeout(lab.TIMEOUT)
        listener.close()
        for turn, message in enumerate(scenario.state.messages):
            sender, receiver = (server, client) if turn % 2 else (client, server)
            sender.sendall(message if turn else b"")
            read_message(receiver, message)
        return end(scenario, {"client": client, "server": server})


def connect(number: int) -> socket.socket:
    return socket.create_connection(("127.0.0.1", 8000 + number), lab.TIMEOUT)


def end(scenario: Scenario, sides: dict[str, socket.socket]) -> Outcome:
    other: str = "server" if scenario.side == "client" else "client"
    scenario.act(sides[scenario.side])
    if scenario.continues:
        try:
            sides[other].sendall(scenario.state.server_rest[:-4] or scenario.state.server_rest[:1])
        except ConnectionResetError:
            return {other: "RST", scenario.side: "gone"}
    outcome: Outcome = {other: read_to_end(sides[other])}
    if scenario.answers:
        with suppress(OSError):
            sides[other].sendall(scenario.state.server_rest if other == "server" else scenario.state.client_rest)
        half_close(sides[other])
    return outcome | {scenario.side: read_to_end(sides[scenario.side])}


def record() -> list[Outcome]:
    with ThreadPoolExecutor(len(SCENARIOS)) as pool:
        return list(pool.map(play, range(len(SCENARIOS)), SCENARIOS))


def compare(programs: str, haproxy_program: str) -> list[str]:
    lab.prepare()
    haven: Haven = Haven(programs, configuration())
    haproxy: HAProxy = HAProxy(haproxy_program, configuration())
    haproxy.serve()
    expected: list[Outcome] = record()
    haproxy.stop()
    haven.serve()
    return haven.losses() + [
        f"{scenario.name}:\n  HAProxy {theirs}\n  Haven   {ours}"
        for scenario, theirs, ours in zip(SCENARIOS, expected, record(), strict=True)
        if ours != theirs | ALLOWED.get(scenario.name, {})
    ]


def main() -> int:
    return standalone.main(__doc__, compare, f"{len(SCENARIOS)} endings")
