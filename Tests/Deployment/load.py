"""Usage: load.py DIRECTORY URL...   Requests each URL over and over, without retries, until the lab ends.

Each request appends a line to DIRECTORY/ok (the URL and the server that answered) or to DIRECTORY/failed.
"""

import http.client
import ssl
import sys
import threading
import time
import urllib.parse
from pathlib import Path

PAUSE = 0.2
DATABASE_PORT = 3306
TIMEOUT = 20


def record(name: str, line: str) -> None:
    with Path(sys.argv[1], name).open("a") as file:
        file.write(line + "\n")


def request_forever(url: str) -> None:
    """Keeps its connection for as long as the load balancer does."""
    parts = urllib.parse.urlsplit(url)
    connection = http.client.HTTPConnection(parts.netloc, timeout=TIMEOUT)
    if parts.scheme == "https":
        context = ssl.create_default_context(cafile=Path(sys.argv[1], "ca.crt"))
        connection = http.client.HTTPSConnection(parts.netloc, timeout=TIMEOUT, context=context)
    while True:
        try:
            connection.request("GET", parts.path)
            response = connection.getresponse()
            body = response.read().decode().partition("\n")[0]
            if response.status == http.HTTPStatus.OK:
                record("ok", f"{url} {body}")
            else:
                record("failed", f"{time.strftime('%T')} {url} status {response.status}")
        except (OSError, http.client.HTTPException) as error:
            record("failed", f"{time.strftime('%T')} {url} {error!r}")
            connection.close()
        # A drain waits for the sessions of a TCP proxy to end, as with HAProxy.
        if parts.port == DATABASE_PORT:
            connection.close()
        time.sleep(PAUSE)


for argument in sys.argv[2:]:
    threading.Thread(target=request_forever, args=(argument,)).start()
