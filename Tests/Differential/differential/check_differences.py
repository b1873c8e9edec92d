"""The only differences between health checks that are allowed. docs/guide/health-checks.md describes each of them."""

import re
from collections.abc import Callable
from dataclasses import dataclass

from .check_servers import Visit
from .differences import PGSQL_STARTUP

MYSQL_LOGIN: re.Pattern[bytes] = re.compile(rb"(?s)^.{3}\x01.{9}\x00{23}(\w+)\x00\x00(?:mysql_native_password\x00)?")
REDIS_QUIT: bytes = b"*1\r\n$4\r\nQUIT\r\n"


@dataclass
class Outcome:
    """The result of a server's first check, and the connections that the server accepted."""

    passed: bool | None
    visits: list[Visit]


def header_name_case(name: str, haproxy: Outcome, haven: Outcome) -> None:
    """HAProxy writes header names in lower case."""
    for visit in haproxy.visits + haven.visits if name.startswith("http") else []:
        visit.received = re.sub(rb"\n[\w-]+:", lambda match: match[0].lower(), visit.received)


def close_notify(_: str, haproxy: Outcome, haven: Outcome) -> None:
    """Haven always ends TLS with `close_notify`, and HAProxy only in HTTP checks."""
    for expected, actual in zip(haproxy.visits, haven.visits):
        # Whether the server sees HAProxy's reset, or only the end of the stream, depends on timing.
        if expected.ending in ("RST", "UNEXPECTED_EOF_WHILE_READING") and actual.ending == "close_notify":
            expected.ending = actual.ending


def server_name(name: str, haproxy: Outcome, _: Outcome) -> None:
    """Without `check-sni`, Haven sends the name of `sni`."""
    if name == "ssl-sni":
        haproxy.visits[0].transport["server name"] = "a.test"


def unused_connections(name: str, haproxy: Outcome, _: Outcome) -> None:
    """HAProxy lets a server accept an unused connection if another `connect` follows, and Haven does not."""
    if name == "tcp-two-ports":
        haproxy.visits = []


def cut_head(name: str, haproxy: Outcome, _: Outcome) -> None:
    """Haven accepts a status line without the rest of the head, if the server then closes."""
    if name == "http-cut-head":
        haproxy.passed = True


def session_details(_: str, haproxy: Outcome, haven: Outcome) -> None:
    """Haven names PostgreSQL's default database and MySQL's login method, and ends sessions by their protocol."""
    for visit in haproxy.visits + haven.visits:
        visit.received = MYSQL_LOGIN.sub(rb"login \1", visit.received).removesuffix(REDIS_QUIT)
        if startup := PGSQL_STARTUP.fullmatch(visit.received.removesuffix(b"X\0\0\0\4")):
            visit.received = b"startup " + startup[1]


ALLOWED: list[Callable[[str, Outcome, Outcome], None]] = [
    header_name_case,
    close_notify,
    server_name,
    unused_connections,
    cut_head,
    session_details,
]
