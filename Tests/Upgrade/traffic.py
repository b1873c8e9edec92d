"""The backend and the clients of the upgrade test.

traffic.py serve PORT          answers each path with a body that only this path has
traffic.py load ADDRESS PORT...  checks every answer until standard input ends, then prints the counts as JSON
"""

import hashlib
import http.client
import http.server
import json
import socket
import sys
import threading
import time
import uuid

CLIENTS_PER_PORT = 2
REQUEST_INTERVAL = 0.02
REQUEST_TIMEOUT = 2
WRONG_ANSWERS_KEPT = 10


def body_for(path):
    digest = hashlib.sha256(path.encode())
    # Up to 32 KiB, so that some answers span several segments and buffers.
    return digest.hexdigest().encode() * (1 + 2 * digest.digest()[0])


class Backend(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        body = body_for(self.path)
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("X-Host", socket.gethostname())
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *arguments):
        pass


class Tally:
    """What the clients of one port saw. A connection that breaks while the VIP moves is no wrong answer."""

    def __init__(self):
        self.lock = threading.Lock()
        self.last_right = time.monotonic()
        self.counts = {"right": 0, "wrong": 0, "broken": 0, "longest_gap": 0, "hosts": {}, "examples": []}

    def close_gap(self):
        now = time.monotonic()
        self.counts["longest_gap"] = max(self.counts["longest_gap"], now - self.last_right)
        self.last_right = now

    def right(self, host):
        with self.lock:
            self.counts["right"] += 1
            self.counts["hosts"][host] = self.counts["hosts"].get(host, 0) + 1
            self.close_gap()

    def wrong(self, what):
        with self.lock:
            self.counts["wrong"] += 1
            if len(self.counts["examples"]) < WRONG_ANSWERS_KEPT:
                self.counts["examples"].append(f"{time.strftime('%T')} {what}")

    def broken(self):
        with self.lock:
            self.counts["broken"] += 1


def client(address, port, keeps_connection, tally, stop):
    connection = http.client.HTTPConnection(address, port, timeout=REQUEST_TIMEOUT)
    while not stop.wait(REQUEST_INTERVAL):
        path = f"/{uuid.uuid4()}"
        try:
            connection.request("GET", path)
            response = connection.getresponse()
            body = response.read()
        except (OSError, http.client.IncompleteRead):
            tally.broken()
            connection.close()
            continue
        except http.client.HTTPException as error:
            tally.wrong(repr(error))
            connection.close()
            continue
        if response.status == 200 and body == body_for(path):
            tally.right(response.getheader("X-Host"))
        else:
            tally.wrong(f"status {response.status}, body {body[:80]!r}")
        if not keeps_connection:
            connection.close()


def load(address, ports):
    stop = threading.Event()
    tallies = {port: Tally() for port in ports}
    clients = [
        threading.Thread(target=client, args=(address, port, number % 2 == 0, tallies[port], stop))
        for port in ports
        for number in range(CLIENTS_PER_PORT)
    ]
    for thread in clients:
        thread.start()
    sys.stdin.read()
    stop.set()
    for thread in clients:
        thread.join()
    for tally in tallies.values():
        tally.close_gap()
    print(json.dumps({port: tally.counts for port, tally in tallies.items()}))


if __name__ == "__main__":
    if sys.argv[1] == "serve":
        http.server.ThreadingHTTPServer(("", int(sys.argv[2])), Backend).serve_forever()
    else:
        load(sys.argv[2], [int(port) for port in sys.argv[3:]])
