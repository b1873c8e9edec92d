"""Scripted servers that record every connection of a health check, from `accept` to its end."""

import selectors
import socket
import ssl
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Self

from .servers import read_proxy_header

PORTS: tuple[int, int] = (7000, 7001)
# Seconds between two parts of a slow response, unless the proxy ends the connection first.
PAUSE: float = 0.4


@dataclass
class Visit:
    """One accepted connection."""

    port: int
    transport: dict[str, str] = field(default_factory=dict)
    received: bytes = b""
    # Whether the server sent all of its script before the connection ended.
    finished: bool = False
    # "FIN", "RST", "close_notify" or a TLS error; empty if the server closed first.
    ending: str = ""


class Ended(Exception):
    """The proxy ended the connection."""


class Peer:
    """The steps of a server's script."""

    def __init__(self, connection: socket.socket, visit: Visit, context: ssl.SSLContext) -> None:
        self.connection: socket.socket = connection
        self.visit: Visit = visit
        self.context: ssl.SSLContext = context

    def proxy_header(self) -> "Peer":
        header: dict[str, str] = read_proxy_header(self.connection)
        own_port: str = f" {self.connection.getsockname()[1]}"
        # Version 1 names the check's source port, which differs between runs.
        words: list[str] = header.get("PROXY addresses", "").removesuffix(own_port).split()
        self.visit.transport |= header | {"PROXY addresses": " ".join(words[:4])}
        return self

    def tls(self) -> "Peer":
        secured: ssl.SSLSocket = self.context.wrap_socket(
            self.connection, server_side=True, suppress_ragged_eofs=False, do_handshake_on_connect=False
        )
        self.connection = secured
        secured.do_handshake()
        self.visit.transport |= {
            "server name": str(getattr(secured, "requested_name", None)),
            "ALPN": str(secured.selected_alpn_protocol()),
        }
        return self

    def read(self, until: bytes = b"") -> "Peer":
        """Reads at least once, and until the data ends with `until`."""
        self.receive()
        while not self.visit.received.endswith(until):
            self.receive()
        return self

    def send(self, data: bytes) -> "Peer":
        self.connection.sendall(data)
        return self

    def pause(self) -> "Peer":
        self.connection.settimeout(PAUSE)
        try:
            self.receive()
        except TimeoutError:
            pass
        self.connection.settimeout(None)
        return self

    def stay(self) -> None:
        """Ends the script, and leaves closing to the proxy."""
        self.visit.finished = True
        while True:
            self.receive()

    def close(self) -> None:
        self.visit.finished = True

    def receive(self) -> None:
        data: bytes = self.connection.recv(4096)
        self.visit.received += data
        if not data:
            self.visit.ending = "close_notify" if isinstance(self.connection, ssl.SSLSocket) else "FIN"
            raise Ended


Script = Callable[[Peer], None]


class CheckServers:
    """Runs a script for each connection to its address, while it is used as a context manager."""

    def __init__(self, scripts: dict[str, Script], certificate: str) -> None:
        self.scripts: dict[str, Script] = scripts
        self.visits: dict[str, list[Visit]] = {address: [] for address in scripts}
        self.context: ssl.SSLContext = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(certificate)
        self.context.options &= ~ssl.OP_IGNORE_UNEXPECTED_EOF
        self.context.set_alpn_protocols(["http/1.1"])
        self.context.sni_callback = lambda connection, name, _: setattr(connection, "requested_name", name)
        self.selector: selectors.BaseSelector = selectors.DefaultSelector()
        for address in scripts:
            for port in PORTS:
                self.watch(socket.create_server((address, port)))
        self.stop_reader, self.stop_writer = socket.socketpair()
        self.watch(self.stop_reader)
        self.threads: list[threading.Thread] = []
        self.acceptor: threading.Thread = threading.Thread(target=self.accept, daemon=True)

    def __enter__(self) -> Self:
        self.acceptor.start()
        return self

    def __exit__(self, error: object, *_: object) -> None:
        """Waits until every connection has ended."""
        self.stop_writer.close()
        self.acceptor.join()
        for thread in [] if error else self.threads:
            thread.join()
        for key in self.selector.get_map().values():
            key.data.close()
        self.selector.close()

    def watch(self, source: socket.socket) -> None:
        self.selector.register(source, selectors.EVENT_READ, source)

    def accept(self) -> None:
        while listeners := [key.data for key, _ in self.selector.select() if key.data is not self.stop_reader]:
            for listener in listeners:
                address, port = listener.getsockname()
                self.visits[address].append(Visit(port))
                peer: Peer = Peer(listener.accept()[0], self.visits[address][-1], self.context)
                self.threads.append(threading.Thread(target=serve, args=(peer, self.scripts[address]), daemon=True))
                self.threads[-1].start()


def serve(peer: Peer, script: Script) -> None:
    try:
        peer.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        script(peer)
    except Ended:
        pass
    except ssl.SSLError as error:
        # Python reports a reset as a TLS error without a reason.
        peer.visit.ending = error.reason or "RST"
    except OSError:
        peer.visit.ending = "RST"
    finally:
        peer.connection.close()
