"""Sends requests.txt through HAProxy, and writes requests.json with what the server behind it received."""

import base64
import codecs
import json
import re
import socket
import subprocess
import tempfile
from pathlib import Path

HERE: Path = Path(__file__).resolve().parent
# A connection on which nothing arrives for this long has delivered all that it will.
SILENCE_SECONDS: float = 1
CONFIGURATION: str = """
listen record
    mode http
    timeout connect 5s
    timeout client 5s
    timeout server 5s
    http-reuse never
    bind fd@{door}
    server one 127.0.0.1:{port}
"""


def payload(text: str) -> bytes:
    repeated: str = re.sub(r"\{(\d+)\*([^}]*)\}", lambda match: match[2] * int(match[1]), text)
    return codecs.decode(repeated.replace("¶", r"\r\n"), "unicode_escape").encode("latin-1")


def receive(server: socket.socket) -> str | None:
    received: bytes = b""
    try:
        with server.accept()[0] as connection:
            connection.settimeout(SILENCE_SECONDS)
            while piece := connection.recv(65536):
                received += piece
    except (TimeoutError, ConnectionResetError):
        pass
    return received.decode() or None


def record(line: str, door: socket.socket, server: socket.socket) -> dict[str, object]:
    name, status, text = line.split(" | ", 2)
    with socket.create_connection(door.getsockname()) as client:
        client.sendall(payload(text))
        forwarded: str | None = receive(server)
    encoded: str = base64.b64encode(payload(text)).decode()
    return {"id": name, "expect": status, "haproxy": {"forwarded": forwarded}, "payload_base64": encoded}


def main() -> None:
    lines: list[str] = [line for line in (HERE / "requests.txt").read_text().splitlines() if line[:1] not in ("", "#")]
    with (
        socket.create_server(("127.0.0.1", 0)) as door,
        socket.create_server(("127.0.0.1", 0)) as server,
        tempfile.NamedTemporaryFile("w") as file,
    ):
        server.settimeout(SILENCE_SECONDS)
        file.write(CONFIGURATION.format(door=door.fileno(), port=server.getsockname()[1]))
        file.flush()
        with subprocess.Popen(["haproxy", "-db", "-f", file.name], pass_fds=[door.fileno()]) as haproxy:
            try:
                cases: list[str] = [json.dumps(record(line, door, server)) for line in lines]
            finally:
                haproxy.terminate()
    (HERE / "requests.json").write_text("[\n" + ",\n".join(cases) + "\n]\n")


if __name__ == "__main__":
    main()
