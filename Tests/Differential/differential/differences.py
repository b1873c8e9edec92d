"""The only differences that the comparison allows. docs/reference/proxy.md describes each of them."""

import re
import zlib
from collections.abc import Callable

from .wire import Message

BUILT_IN_PAGE: re.Pattern[bytes] = re.compile(rb"<html><body><h1>\d{3} [\w -]+</h1>\n[^<]*\n</body></html>\n+")
PGSQL_STARTUP: re.Pattern[bytes] = re.compile(rb"(?s).{4}\x00\x03\x00\x00user\x00(\w+)\x00(?:database\x00\1\x00)?\x00")


def header_name_case(haproxy: Message, haven: Message) -> None:
    """HAProxy writes header names in lower case, and Haven keeps their case."""
    for message in (haproxy, haven):
        message.headers = [(name.lower(), value) for name, value in message.headers]


def hop_by_hop_headers(haproxy: Message, haven: Message) -> None:
    """Each proxy manages its own connections."""
    for message in (haproxy, haven):
        message.remove("connection", "keep-alive")


def absolute_target(haproxy: Message, haven: Message) -> None:
    """Haven reduces an absolute request target to its path."""
    for message in (haproxy, haven):
        message.start = re.sub(r"^(\w+ )https?://[^/ ]+", r"\1", message.start)


def date_header(haproxy: Message, haven: Message) -> None:
    """Haven adds `Date` to a response that has none."""
    if is_response(haproxy) and not haproxy.values("date"):
        haven.remove("date")


def built_in_pages(haproxy: Message, haven: Message) -> None:
    """Each proxy has its own error pages and its own answer to `monitor-uri`. The status code must be the same."""
    is_page: bool = bool(BUILT_IN_PAGE.fullmatch(haproxy.body)) if haproxy.body else is_page_head(haproxy)
    if is_response(haproxy) and is_page:
        for message in (haproxy, haven):
            message.start, message.body = message.start[:12], b""
            message.remove("cache-control", "content-length", "content-type")


def own_response_framing(haproxy: Message, haven: Message) -> None:
    """A response from a rule or an `errorfile` is always HTTP/1.1 with a length, and 302 is always `Found`."""
    if not is_response(haproxy):
        return
    haproxy.start = haproxy.start.replace("HTTP/1.0", "HTTP/1.1").replace("302 Moved Temporarily", "302 Found")
    if haproxy.body and not haproxy.values("content-length") and not haproxy.values("transfer-encoding"):
        haven.remove("content-length")


def compressed_bytes(haproxy: Message, haven: Message) -> None:
    """Debian's HAProxy compresses with libslz, and Haven with zlib. The content must be the same."""
    for message in (haproxy, haven):
        if message.body and message.values("content-encoding") in (["gzip"], ["deflate"]):
            # This window size accepts both wrappers.
            message.body = zlib.decompress(message.body, wbits=32 + zlib.MAX_WBITS)


def pgsql_database(haproxy: Message, haven: Message) -> None:
    """Haven's `pgsql-check` names the database that PostgreSQL would assume: the one with the user's name."""
    for message in (haproxy, haven):
        if startup := PGSQL_STARTUP.fullmatch(message.body):
            message.body = b"pgsql-check user " + startup[1]


def reason_header(_: Message, haven: Message) -> None:
    """Haven names the cause of its own responses."""
    haven.remove("x-haven-reason")


def is_response(message: Message) -> bool:
    return message.start.startswith("HTTP/")


def is_page_head(message: Message) -> bool:
    return message.values("content-type") == ["text/html"] and message.values("cache-control") == ["no-cache"]


# Applied in this order to each pair of health checks, and of messages in HTTP mode. TCP mode must match exactly.
DOCUMENTED_DIFFERENCES: list[Callable[[Message, Message], None]] = [
    header_name_case,
    hop_by_hop_headers,
    absolute_target,
    date_header,
    built_in_pages,
    own_response_framing,
    reason_header,
    compressed_bytes,
    pgsql_database,
]
