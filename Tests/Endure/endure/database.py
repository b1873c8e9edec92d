"""Runs inside the lab's hosts: a replicated list of numbered rows, whose role rows-agent sets, and its client.

database.py server | client ADDRESS...

The primary sends all its rows to every other host before it acknowledges one. It does not wait long for a replica.
"""

import itertools
import socket
import socketserver
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path

from endure.probes import background, probe_role, record

ROWS_FILE: Path = Path("/var/lib/rows")
ROWS_ROLE_FILE: Path = Path("/run/rows.role")
SYNCED_FILE: Path = Path("/run/rows.synced")
PORT: int = 8090
# Seconds.
REPLICA_TIMEOUT: float = 0.5
CLIENT_TIMEOUT: float = 1.0
WRITE_INTERVAL: float = 0.25


def request(message: str, timeout: float, address: str) -> str:
    """The reply; empty after a refusal or an error."""
    with suppress(OSError), socket.create_connection((address, PORT), timeout) as connection:
        connection.sendall(message.encode() + b"\n")
        return connection.makefile().readline().strip()
    return ""


def role() -> str:
    with suppress(OSError):
        return ROWS_ROLE_FILE.read_text().strip()
    return "Stopped"


def store(rows: list[str]) -> None:
    """A power cut must not leave half a file."""
    draft = ROWS_FILE.with_suffix(".new")
    draft.write_text("".join(f"{row}\n" for row in rows))
    draft.replace(ROWS_FILE)


def serve(addresses: list[str]) -> None:
    lock = threading.Lock()
    pool = ThreadPoolExecutor(len(addresses))

    def write(row: str) -> str:
        """Names the hosts that have the row, this one first."""
        with lock:
            rows = [*ROWS_FILE.read_text().split(), row]
            store(rows)
            replicas = list(pool.map(partial(request, "replace " + " ".join(rows), REPLICA_TIMEOUT), addresses))
        # After a demotion, the next primary may have refused the row.
        return " ".join([socket.gethostname(), *replicas]) if role() == "Promoted" else ""

    def replace(rows: list[str]) -> str:
        with lock:
            store(rows)
        SYNCED_FILE.touch()
        return socket.gethostname()

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            with suppress(OSError):
                line = self.rfile.readline().decode()
                match line.endswith("\n") and (role(), *line.split()):
                    case "Promoted", "write", row:
                        self.wfile.write(write(row).encode())
                    case "Unpromoted", "replace", *rows:
                        self.wfile.write(replace(rows).encode())

    ROWS_FILE.touch()
    background(probe_role, "primary", ROWS_ROLE_FILE)
    socketserver.ThreadingTCPServer(("", PORT), Handler).serve_forever()


def write_rows(addresses: list[str]) -> None:
    """Stays with a host for as long as it acknowledges. No number is sent twice."""
    rows = itertools.count(1)
    for address in itertools.cycle(addresses):
        while holders := request(f"write {(row := next(rows))}", CLIENT_TIMEOUT, address):
            record("rows", row, holders)
            time.sleep(WRITE_INTERVAL)
        time.sleep(WRITE_INTERVAL / len(addresses))


if __name__ == "__main__":
    {"server": serve, "client": write_rows}[sys.argv[1]](sys.argv[2:])
