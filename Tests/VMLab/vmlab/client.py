"""A client in the VLAN: it knows the VIP and nothing of the cluster."""

import http.client
import socket
import struct
import threading
import time

from .layout import CLIENT_ADDRESS, NODES, VIP
from .network import CLIENT_INTERFACE
from .shell import Failure, require

# In seconds.
REQUEST_INTERVAL: float = 0.2
REQUEST_TIMEOUT: float = 20
ARP_WINDOW: float = 3

ETH_P_ARP: int = 0x0806
# Ethernet and IPv4, with the lengths of their addresses.
ARP_HEADER: bytes = struct.pack("!HHBB", 1, 0x0800, 6, 4)
ARP_REQUEST: bytes = ARP_HEADER + b"\0\1"
ARP_REPLY: bytes = ARP_HEADER + b"\0\2"


def fetch() -> str:
    """Sends one request to the listener on a new connection, and returns the name of the node that served it."""
    connection: http.client.HTTPConnection = http.client.HTTPConnection(VIP, timeout=REQUEST_TIMEOUT)
    try:
        connection.request("GET", "/")
        response: http.client.HTTPResponse = connection.getresponse()
        body: str = response.read().decode(errors="replace").strip()
    except (OSError, http.client.HTTPException) as error:
        raise Failure(f"request to {VIP}: {error!r}") from None
    finally:
        connection.close()
    require(response.status == 200 and body in NODES, f"request to {VIP}: status {response.status}, body {body!r}")
    return body


def connect_error(port: int) -> int:
    """The errno of a connection to a port of the VIP, or 0."""
    with socket.socket() as connection:
        connection.settimeout(REQUEST_TIMEOUT)
        return connection.connect_ex((VIP, port))


def arp_responders(address: str = VIP) -> set[str]:
    """The nodes that answer a broadcast ARP request for an address."""
    names: dict[str, str] = {node.bond_mac: node.name for node in NODES.values()}
    target: bytes = socket.inet_aton(address)
    responders: set[str] = set()
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
        link.bind((CLIENT_INTERFACE, ETH_P_ARP))
        request: bytes = ARP_REQUEST + link.getsockname()[4] + socket.inet_aton(CLIENT_ADDRESS) + bytes(6) + target
        link.sendto(request, (CLIENT_INTERFACE, ETH_P_ARP, 0, 0, b"\xff" * 6))
        deadline: float = time.monotonic() + ARP_WINDOW
        while (remaining := deadline - time.monotonic()) > 0:
            link.settimeout(remaining)
            try:
                packet: bytes = link.recv(128)
            except TimeoutError:
                break
            if packet.startswith(ARP_REPLY) and packet[14:18] == target:
                mac: str = packet[8:14].hex(":")
                responders.add(names.get(mac, mac))
    return responders


class Load:
    """Starts a request at every interval, whatever becomes of the earlier ones, until the `with` block ends."""

    def __init__(self) -> None:
        self.failures: list[str] = []
        self._answer_times: list[float] = []
        self._span: list[float] = []
        self._requests: list[threading.Thread] = []
        self._stopped: threading.Event = threading.Event()
        self._pacer: threading.Thread = threading.Thread(target=self._pace, daemon=True)

    def __enter__(self) -> "Load":
        self._span.append(time.monotonic())
        self._pacer.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._span.append(time.monotonic())
        self._stopped.set()
        self._pacer.join()
        for request in self._requests:
            request.join()

    @property
    def request_count(self) -> int:
        return len(self._requests)

    @property
    def longest_outage(self) -> float:
        """The longest time without a correct answer, in seconds."""
        start, end = self._span
        times: list[float] = [start, *sorted(moment for moment in self._answer_times if moment < end), end]
        return max(later - earlier for earlier, later in zip(times, times[1:]))

    def describe_failures(self) -> str:
        """Each kind of failure with its count and its times, for a comparison with the guests' journals."""
        times: dict[str, list[str]] = {}
        for failure in self.failures:
            moment, _, reason = failure.partition(" ")
            times.setdefault(reason, []).append(moment)
        return "; ".join(f"{len(found)} from {min(found)} to {max(found)}: {reason}" for reason, found in times.items())

    def _pace(self) -> None:
        while not self._stopped.wait(REQUEST_INTERVAL):
            self._requests.append(threading.Thread(target=self._request, daemon=True))
            self._requests[-1].start()

    def _request(self) -> None:
        try:
            fetch()
            self._answer_times.append(time.monotonic())
        except Failure as failure:
            self.failures.append(f"{time.strftime('%T', time.gmtime())} {failure}")
