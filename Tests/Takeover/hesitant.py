"""Clients that pause between connecting and sending. Prints each failed request, until the site's load stops."""

import socket
import sys
import threading
import time
from pathlib import Path

CLIENTS = 3
PAUSE_SECONDS = 0.2


def run() -> None:
    while not Path("/run/load.stop").exists():
        try:
            with socket.create_connection((sys.argv[1], 5000), 5) as connection:
                time.sleep(PAUSE_SECONDS)
                connection.sendall(b"GET / HTTP/1.1\r\nHost: api\r\n\r\n")
                response = connection.recv(4096)
            if b" 200 " not in response:
                print(response[:40], flush=True)
        except OSError as error:
            print(error, flush=True)


for _ in range(CLIENTS):
    threading.Thread(target=run).start()
