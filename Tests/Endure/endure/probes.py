"""Runs inside the lab's hosts, and appends to traces beside this script's copy, which all hosts share.

probes.py host | client | rates | writer NAME
"""

import itertools
import json
import os
import re
import signal
import socket
import socketserver
import subprocess
import sys
import threading
import time
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from pathlib import Path

VIPS = ("10.99.0.30", "10.99.0.31")
ROLE_FILE = Path("/run/role")
BASE_FILE = Path("/run/resource-agents/Dummy-Base.state")
# Warnings that outlast their cause by design. Fail counts have a checker of their own.
LINGERING = re.compile(r"haven-proxy.*restarted|stalled|not scheduled|resource .* has failed on|is flapping")
# Seconds between two health checks on a host.
VERDICT_INTERVAL = 2.0
# Seconds between two ARP probes for one address.
ARP_INTERVAL: float = 0.025
RATE_KINDS: tuple[str, ...] = ("heartbeats", "probes", "bmc", "wake-ups")
# Seconds. Every window has the same number of health checks, which wake the agent.
RATE_WINDOW: float = 2 * VERDICT_INTERVAL


def record(name: str, *words: object, at: float = 0) -> None:
    with open(Path(__file__).with_name(name + ".trace"), "a") as file:
        file.write(" ".join(map(str, (f"{at or time.time():.4f}", *words))) + "\n")


def background(work: Callable[..., object], *arguments: object) -> None:
    threading.Thread(target=work, args=arguments, daemon=True).start()


def probe_writer(name: str) -> None:
    """A single-instance resource. It takes 0.3 s to stop, so that a start that does not wait for the stop shows."""
    signal.signal(signal.SIGTERM, lambda *_: threading.Timer(0.3, os._exit, [0]).start())
    instance = f"{socket.gethostname()}@{time.time():.3f}"
    while True:
        record(name, instance)
        if name == "Member" and not BASE_FILE.exists():
            record("baseless", instance)
        time.sleep(0.025)


def verdict_level(output: bytes) -> str:
    """Lingering warnings count as OK. Otherwise one restart of a proxy would hide every false OK for ten minutes."""
    try:
        verdict = json.loads(output)
    except ValueError:
        return "unknown"
    if verdict["level"] == "warning" and all(LINGERING.search(each["message"]) for each in verdict["problems"]):
        return "ok"
    return str(verdict["level"])


def report_verdicts() -> None:
    while True:
        time.sleep(VERDICT_INTERVAL)
        asked, output = time.time(), b""
        with suppress(subprocess.TimeoutExpired):
            command = ["haven", "status", "--check", "--json"]
            output = subprocess.run(command, capture_output=True, timeout=10, check=False).stdout
        record("verdicts", socket.gethostname(), verdict_level(output), f"{time.time():.4f}", at=asked)


def probe_role(name: str, role_file: Path) -> None:
    """Records for as long as the file says that this host is promoted."""

    def promoted() -> bool:
        with suppress(OSError):
            return role_file.read_text() == "Promoted\n"
        return False

    while True:
        instance = f"{socket.gethostname()}@{time.time():.3f}"
        # The role is read on both sides of the time, in case this process is delayed.
        while promoted() and (now := time.time()) and promoted():
            record(name, instance, at=now)
            time.sleep(0.025)
        time.sleep(0.025)


def probe_host() -> None:
    """Starts at boot: records power, verdicts and the promoted role; echoes request lines as the listeners' server."""

    class Echo(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with suppress(OSError):
                line = self.request.recv(8192).split(b"\r")[0]
                self.request.sendall(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(line), line))

    def report_power() -> None:
        boot = f"{time.time():.3f}"
        while True:
            record("power", socket.gethostname(), boot)
            time.sleep(0.1)

    background(report_power)
    background(report_verdicts)
    socketserver.ThreadingTCPServer.request_queue_size = 128
    background(socketserver.ThreadingTCPServer(("", 8080), Echo).serve_forever)
    probe_role("promoted", ROLE_FILE)


def load(name: str, request: Callable[[int], str], pause: float) -> None:
    """Sends numbered requests, one at a time and without retries, and records the verdict on each."""
    for number in itertools.count():
        record("requests", name, request(number))
        time.sleep(pause)


def probe_client() -> None:
    """Sends 13 requests a second."""

    def request(address: tuple[str, int], path: str, number: int) -> str:
        line = f"GET {path.format(number)} HTTP/1.".encode()
        with suppress(OSError), socket.create_connection(address, 1) as connection:
            connection.sendall(line + b"1\r\nHost: lab\r\nConnection: close\r\n\r\n")
            answer = connection.makefile("rb").read()
            if answer[9:12] == b"200":
                return "ok" if path == "/metrics" or line in answer else "wrong"
        return "failed"

    background(load, "http", partial(request, (VIPS[0], 80), "/{}"), 0.125)
    background(load, "tcp", partial(request, (VIPS[1], 7000), "/{}"), 0.25)
    background(load, "dashboard", partial(request, (VIPS[0], 8404), "/metrics"), 1)
    probe_addresses()


def probe_addresses() -> None:
    """Sends numbered ARP probes: two replies with one number mean two holders."""

    def listen() -> None:
        while frame := wire.recv(64):
            if frame[21] == 2 and frame[32:34] == b"\x02\xee":
                record("arp", socket.inet_ntoa(frame[28:32]), frame[34:38].hex(), frame[22:28].hex())

    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
    wire.bind(("eth0", 0x806))
    # The probe's number is in the sender's hardware address, after 02:ee, and the reply repeats that address.
    head = b"\xff" * 6 + wire.getsockname()[4] + bytes.fromhex("0806 0001 0800 0604 0001 02ee")
    background(listen)
    for number in itertools.count():
        wire.send(head + number.to_bytes(4) + bytes(10) + socket.inet_aton(VIPS[number % 2]))
        time.sleep(ARP_INTERVAL / len(VIPS))


def packet_kind(interface: str, frame: bytes) -> str | None:
    """The rate to which a sent frame counts; None for the load balancer's traffic and for replies to the client."""
    if interface == "lo":
        return None
    ethertype = frame[12:14].hex()
    if ethertype == "0806":
        return None if frame[32:34] == b"\x02\xee" else "probes"
    protocol = frame[23] if ethertype == "0800" else frame[20] if ethertype == "86dd" else None
    if protocol not in (socket.IPPROTO_TCP, socket.IPPROTO_UDP):
        return "probes"
    if interface == "eth0":
        return None if protocol == socket.IPPROTO_TCP else "probes"
    return "bmc" if interface == "eth2" else "heartbeats"


def wake_ups() -> Counter[str]:
    """How often each thread of the agent and its guard has slept."""
    counts: Counter[str] = Counter()
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (process / "comm").read_text().strip() in ("havend", "haven-guard"):
                for thread in (process / "task").iterdir():
                    with suppress(OSError):
                        words = (thread / "status").read_text().split()
                        counts[thread.name] = int(words[words.index("voluntary_ctxt_switches:") + 1])
    return counts


def probe_rates() -> None:
    """Prints the packets that this host sends and the wake-ups, each per second of one window."""
    all_protocols = socket.htons(3)
    wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, all_protocols)
    counts: Counter[str | None] = Counter()
    began, before = time.monotonic(), wake_ups()
    while (left := began + RATE_WINDOW - time.monotonic()) > 0:
        wire.settimeout(left)
        with suppress(TimeoutError):
            frame, (interface, _, direction, *_) = wire.recvfrom(64)
            if direction == socket.PACKET_OUTGOING:
                counts[packet_kind(interface, frame)] += 1
    seconds = time.monotonic() - began
    counts["wake-ups"] = (wake_ups() - before).total()
    print(json.dumps({kind: round(counts[kind] / seconds, 1) for kind in RATE_KINDS}))


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["host"]:
            probe_host()
        case ["client"]:
            probe_client()
        case ["rates"]:
            probe_rates()
        case ["writer", resource]:
            probe_writer(resource)
        case _:
            sys.exit(__doc__)
