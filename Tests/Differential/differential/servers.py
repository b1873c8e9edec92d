"""The recording servers: one for each `server` line, which answers requests and passes its pool's health check."""

import http
import re
import selectors
import socket
import ssl
import struct
import threading
from dataclasses import dataclass

from .config import Config, Line, Section
from .probe import ID_HEADER, Arrival, Case, Probe
from .rewrite import CHECK_PORT, TRAFFIC_PORT, has_dialogue_check, server_address
from .wire import Message, read_body, read_head

PROXY_V2: bytes = b"\r\n\r\n\0\r\nQUIT\n"
TLS_HANDSHAKE: bytes = b"\x16"
# A BindResponse, with a place for its result code.
LDAP_RESULT: bytes = b"\x30\x0c\2\1\1\x61\7\x0a\1%c\4\0\4\0"
MYSQL_GREETING: bytes = b"\x0a8.0.0\0\1\0\0\0" + b"s" * 8 + b"\0\xff\xf7\x21\2\0" + bytes(13) + b"s" * 12 + b"\0"
MYSQL_QUIT: bytes = b"\1\0\0\0\1"
REASONS: dict[int, str] = {status.value: status.phrase for status in http.HTTPStatus}


@dataclass(frozen=True)
class Endpoint:
    pool: Section
    server: Line
    port: int

    def arrival(self, transport: dict[str, str], request: Message) -> Arrival:
        role: dict[str, str] = {"port": str(self.port), "backup": str("backup" in self.server.words[3:])}
        return Arrival(self.pool.name, self.server.words[1], role | transport, request)


class Servers:
    """Serves while it is used as a context manager."""

    def __init__(self, config: Config, cases: list[Case], directory: str) -> None:
        self.cases: list[Case] = cases
        # By the number of the case.
        self.requests: dict[int, list[Arrival]] = {}
        self.checks: list[Arrival] = []
        self.context: ssl.SSLContext = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(f"{directory}/lab.pem")
        self.context.sni_callback = lambda connection, name, _: setattr(connection, "requested_name", name)
        self.selector: selectors.BaseSelector = selectors.DefaultSelector()
        for pool in config.pools:
            for index, line in enumerate(pool.find("server")):
                for port in (TRAFFIC_PORT, CHECK_PORT):
                    listener: socket.socket = socket.create_server((server_address(config, pool, index), port))
                    self.selector.register(listener, selectors.EVENT_READ, Endpoint(pool, line, port))
        self.stop_reader, self.stop_writer = socket.socketpair()
        self.selector.register(self.stop_reader, selectors.EVENT_READ)
        self.acceptor: threading.Thread = threading.Thread(target=self.accept, daemon=True)

    def __enter__(self) -> "Servers":
        self.acceptor.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stop_writer.close()
        self.acceptor.join()
        for key in self.selector.get_map().values():
            key.fileobj.close()
        self.selector.close()

    def accept(self) -> None:
        while True:
            for key, _ in self.selector.select():
                if not key.data:
                    return
                threading.Thread(target=self.serve, args=(key.fileobj.accept()[0], key.data), daemon=True).start()

    def serve(self, connection: socket.socket, endpoint: Endpoint) -> None:
        try:
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if endpoint.port == CHECK_PORT and has_dialogue_check(endpoint.pool):
                if not dialogue(endpoint.pool)[0] and connection.recv(1, socket.MSG_PEEK) == TLS_HANDSHAKE:
                    connection = self.context.wrap_socket(connection, server_side=True)
                return self.serve_dialogue(connection, endpoint)
            transport: dict[str, str] = read_proxy_header(connection)
            if connection.recv(1, socket.MSG_PEEK) == TLS_HANDSHAKE:
                connection = self.context.wrap_socket(connection, server_side=True)
                transport["TLS server name"] = str(getattr(connection, "requested_name", None))
            self.serve_http(connection, endpoint, transport)
        except OSError:
            # Proxies reset connections after checks and when they stop.
            pass
        finally:
            connection.close()

    def serve_http(self, connection: socket.socket, endpoint: Endpoint, transport: dict[str, str]) -> None:
        with connection.makefile("rb") as stream:
            # A second handshake comes from a TLS client whose connection the proxy encrypts again.
            while stream.peek(1)[:1] != TLS_HANDSHAKE and (request := read_head(stream)):
                read_body(stream, request, until_close=False)
                if numbers := request.values(ID_HEADER):
                    self.requests.setdefault(int(numbers[0]), []).append(endpoint.arrival(transport, request))
                    response: Message = reply(self.cases[int(numbers[0])].probe)
                else:
                    # The addresses in a check's PROXY protocol header include an ephemeral port.
                    stable: dict[str, str] = {
                        key: value for key, value in transport.items() if key != "PROXY addresses"
                    }
                    self.checks.append(endpoint.arrival(stable, request))
                    response = check_reply(endpoint.pool)
                if request.start.startswith("HEAD "):
                    response.body = b""
                if request.closes:
                    response.headers.append(("Connection", "close"))
                connection.sendall(response.encode())
                if request.closes:
                    return

    def serve_dialogue(self, connection: socket.socket, endpoint: Endpoint) -> None:
        greeting, *replies = dialogue(endpoint.pool)
        connection.sendall(greeting)
        for answer in replies:
            if not answer or not (received := connection.recv(4096)):
                break
            # HAProxy sends MySQL's COM_QUIT with the login, and Haven after the reply to it.
            body: bytes = received.removesuffix(MYSQL_QUIT)
            self.checks.append(endpoint.arrival({}, Message("(not HTTP)", body=body)))
            connection.sendall(answer)
        while connection.recv(4096):
            pass


def read_proxy_header(connection: socket.socket) -> dict[str, str]:
    start: bytes = connection.recv(16, socket.MSG_PEEK)
    if start.startswith(b"PROXY "):
        line: bytes = connection.recv(connection.recv(108, socket.MSG_PEEK).index(b"\n") + 1)
        return {"PROXY version": "1", "PROXY addresses": line.decode().strip()}
    if start.startswith(PROXY_V2):
        header: bytes = connection.recv(16 + int.from_bytes(start[14:16], "big"), socket.MSG_WAITALL)
        return {"PROXY version": "2", "PROXY addresses": header[12:].hex()}
    return {}


def reply(probe: Probe) -> Message:
    response: Message = Message(f"HTTP/1.1 {probe.status} {REASONS.get(probe.status, 'Other')}")
    response.headers = [("Server", "recorder/1.0"), ("X-Powered-By", "lab"), *probe.reply_headers]
    if probe.status not in (204, 304):
        response.body = b"from the server\n"
        if not response.values("content-type"):
            response.headers.append(("Content-Type", "text/plain"))
        response.headers.append(("Content-Length", str(len(response.body))))
    return response


def check_reply(pool: Section) -> Message:
    expectations: list[Line] = [line for line in pool.find("http-check", "expect") if "!" not in line.words]
    statuses: list[str] = [code for line in expectations for code in re.findall(r"\d{3}", line.after("status") or "")]
    body: bytes = " ".join(line.after("string") or "ok" for line in expectations).encode("latin-1")
    return Message(f"HTTP/1.1 {(statuses + ['200'])[0]} Checked", [("Content-Length", str(len(body)))], body)


def dialogue(pool: Section) -> list[bytes]:
    """What a healthy server sends at once, and then after each message of the check."""
    if pool.find("option", "mysql-check"):
        return [struct.pack("<I", len(MYSQL_GREETING)) + MYSQL_GREETING, b"\7\0\0\2\0\0\0\2\0\0\0"]
    if pool.find("option", "pgsql-check"):
        return [b"", b"R" + struct.pack(">II", 8, 0)]
    if pool.find("option", "ldap-check"):
        return [b"", LDAP_RESULT % 0]
    if pool.find("option", "redis-check"):
        return [b"", b"+PONG\r\n"]
    replies: list[bytes] = [b""]
    for line in pool.find("tcp-check"):
        if line.words[1].startswith("send"):
            replies.append(b"")
        elif line.words[1] == "expect" and "!" not in line.words:
            replies[-1] += (line.after("string") or "").encode("latin-1") + b"\r\n"
    return replies
