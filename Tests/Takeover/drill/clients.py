"""Usage: clients.py INTERVAL KIND:ADDRESS:PORT...   Runs on the lab's client, beside a copy of endure/probes.py.

Each endpoint gets sessions, and every INTERVAL seconds a request on a new connection. The kinds are http, tls,
postgresql, browser: HTTP with idle sessions too, and writer: a pool of which only one server may be in use.
"""

import http.client
import ssl
import sys
import threading
import time
import uuid
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

import psycopg2  # type: ignore[import-untyped]
from endure.probes import background, probe_addresses, record

# Seconds.
PAUSE: float = 0.15
# Long enough for one retransmission of a SYN.
REQUEST_TIMEOUT: int = 2
SESSION_TIMEOUT: int = 10
# A busy session is in TCP's back-off from the start of an outage, and can miss a short move of the address by chance.
# Idle sessions pause for this time, and begin at these offsets.
IDLE_PAUSE: float = 2
IDLE_OFFSETS: tuple[float, ...] = (0, 1)
# HTTP sessions send nothing while this file exists.
SESSION_HOLD: Path = Path(__file__).with_name("hold-sessions")
DATABASE_HOSTS: tuple[str, ...] = ("10.99.0.11", "10.99.0.12")
# A TLS session stays on one server. Each gets one, so that chance does not decide whether a fault cuts any.
TLS_SERVERS: tuple[str, ...] = ("ctl1", "ctl2", "ctl3")
FAILURES: tuple[type[Exception], ...] = (OSError, http.client.HTTPException, psycopg2.Error)
# What a request gets after the server's FIN; EPIPE if a reset has followed that.
CLOSINGS: tuple[type[Exception], ...] = (http.client.RemoteDisconnected, BrokenPipeError)
TLS: ssl.SSLContext = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname, TLS.verify_mode = False, ssl.CERT_NONE


class Web:
    def __init__(self, kind: str, address: str, port: int, timeout: int) -> None:
        self._kind: str = kind
        self.server: str = ""
        self._connection: http.client.HTTPConnection = (
            http.client.HTTPSConnection(address, port, timeout=timeout, context=TLS)
            if kind == "tls"
            else http.client.HTTPConnection(address, port, timeout=timeout)
        )

    def use(self) -> bool:
        self._connection.request("GET", "/")
        response = self._connection.getresponse()
        self.server = response.read().decode()
        if self._kind == "writer" and response.status == 200:
            record("writers", self.server)
        return response.status == 200

    def close(self) -> None:
        self._connection.close()


class PostgreSQL:
    def __init__(self, _: str, address: str, port: int, timeout: int) -> None:
        limits = {"connect_timeout": timeout, "tcp_user_timeout": 1000 * timeout, "keepalives_idle": 1}
        plain = {"sslmode": "disable", "gssencmode": "disable"}
        self._connection: Any = psycopg2.connect(
            host=address, port=port, user="postgres", keepalives_interval=1, **limits, **plain
        )
        self._connection.autocommit = True
        self._cursor: Any = self._connection.cursor()

    def use(self) -> bool:
        value = uuid.uuid4().hex
        self._cursor.execute("insert into writes values (%s)", (value,))
        record("acknowledged", value)
        return True

    def is_primary(self) -> bool:
        self._cursor.execute("select not pg_is_in_recovery()")
        return bool(self._cursor.fetchone()[0])

    def close(self) -> None:
        self._connection.close()


class Client:
    def __init__(self, endpoint: str) -> None:
        kind, address, port = endpoint.split(":")
        self._name: str = endpoint
        self._kind: str = kind
        self._address: str = address
        self._port: int = int(port)
        # Released when a session has reached the server that it was to begin on.
        self._placed: threading.Semaphore = threading.Semaphore(0)

    def start(self, interval: float) -> None:
        for server in TLS_SERVERS if self._kind == "tls" else ("",):
            background(self._keep_session, server)
            # Clients in step with the round robin could miss their server for ever. The event waits for the requests.
            if server:
                self._placed.acquire()
        background(self._send_requests, interval)
        for offset in IDLE_OFFSETS if self._kind == "browser" else ():
            background(self._keep_session, "", IDLE_PAUSE, offset)
        for address in DATABASE_HOSTS if self._kind == "postgresql" else ():
            background(self._watch_role, address)

    def _connect(self, timeout: int) -> Web | PostgreSQL:
        return (PostgreSQL if self._kind == "postgresql" else Web)(self._kind, self._address, self._port, timeout)

    def _request(self) -> str:
        with suppress(*FAILURES), closing(self._connect(REQUEST_TIMEOUT)) as connection:
            return "ok" if connection.use() else "failed"
        return "failed"

    def _send_requests(self, interval: float) -> None:
        """No request waits for an earlier one, so one that is stuck does not look like an outage."""
        while True:
            background(lambda: record("requests", self._name, self._request()))
            time.sleep(interval)

    def _keep_session(self, first_server: str, pause: float = PAUSE, offset: float = 0) -> None:
        time.sleep(offset)
        while True:
            was_open = False
            try:
                with closing(self._connect(SESSION_TIMEOUT)) as connection:
                    while connection.use():
                        if isinstance(connection, Web) and first_server not in ("", connection.server):
                            break
                        if first_server:
                            self._placed.release()
                        was_open, first_server = True, ""
                        time.sleep(pause)
                        while self._kind == "http" and SESSION_HOLD.exists():
                            time.sleep(PAUSE)
            except FAILURES as error:
                # An HTTP server may close an idle connection.
                is_idle_close = self._kind in ("http", "browser") and isinstance(error, CLOSINGS)
                if was_open and not is_idle_close:
                    record("cuts", self._name, type(error).__name__)
            time.sleep(PAUSE)

    def _watch_role(self, address: str) -> None:
        while True:
            with suppress(*FAILURES), closing(PostgreSQL(self._kind, address, self._port, REQUEST_TIMEOUT)) as server:
                while True:
                    if server.is_primary():
                        record("writers", address)
                    time.sleep(PAUSE)
            time.sleep(PAUSE)


if __name__ == "__main__":
    for argument in sys.argv[2:]:
        Client(argument).start(float(sys.argv[1]))
    probe_addresses()
