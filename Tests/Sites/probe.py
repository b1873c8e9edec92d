"""Usage: probe.py URL TIMEOUT PREFIX   Opens 50 connections a second, none waiting for another, until PREFIX.stop exists.

It creates PREFIX.ready after the first second. PREFIX.result gets the number of requests, the number that failed, and
the milliseconds between the last success before the first failure and the first success after the last.
"""

import asyncio
import ssl
import sys
import time
import urllib.parse
from pathlib import Path

RATE = 50
# The labs check certificates by themselves.
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE


async def fetch(url: urllib.parse.SplitResult) -> bool:
    context = TLS if url.scheme == "https" else None
    reader, writer = await asyncio.open_connection(url.hostname, url.port or 80, ssl=context)
    try:
        writer.write(f"GET {url.path} HTTP/1.1\r\nHost: site\r\nConnection: close\r\n\r\n".encode())
        return (await reader.read()).startswith(b"HTTP/1.1 200")
    finally:
        writer.close()


async def request(url: urllib.parse.SplitResult, seconds: float) -> tuple[float, bool]:
    began = time.monotonic()
    try:
        return began, await asyncio.wait_for(fetch(url), seconds)
    except OSError:
        return began, False


async def main() -> None:
    url, seconds, prefix = urllib.parse.urlsplit(sys.argv[1]), float(sys.argv[2]), sys.argv[3]
    requests: list[asyncio.Task[tuple[float, bool]]] = []
    remaining = RATE
    # The last second shows that the service has recovered.
    while remaining:
        requests.append(asyncio.create_task(request(url, seconds)))
        if len(requests) == RATE:
            Path(f"{prefix}.ready").touch()
        remaining -= Path(f"{prefix}.stop").exists()
        await asyncio.sleep(1 / RATE)
    results = await asyncio.gather(*requests)
    failed = [index for index, (_, is_ok) in enumerate(results) if not is_ok]
    outage = results[min(failed[-1] + 1, len(results) - 1)][0] - results[max(failed[0] - 1, 0)][0] if failed else 0
    Path(f"{prefix}.result").write_text(f"{len(results)} {len(failed)} {round(outage * 1000)}\n")


asyncio.run(main())
