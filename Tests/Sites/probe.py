"""Usage: probe.py URL TIMEOUT PREFIX   Opens 50 connections a second, none waiting for another, until PREFIX.stop exists.

It creates PREFIX.ready after the first second. PREFIX.result gets the number of requests, the number that failed, and
the milliseconds between the last success before the first failure and the first success after the last.
PREFIX.failures gets a line for each failed request, with the time of day at which it began, its duration and the cause.
"""

import asyncio
import ssl
import sys
import time
import urllib.parse
from datetime import UTC, datetime
from pathlib import Path

RATE = 50
# The labs check certificates by themselves.
TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TLS.check_hostname = False
TLS.verify_mode = ssl.CERT_NONE


async def fetch(url: urllib.parse.SplitResult) -> bytes:
    context = TLS if url.scheme == "https" else None
    reader, writer = await asyncio.open_connection(url.hostname, url.port or 80, ssl=context)
    try:
        writer.write(f"GET {url.path} HTTP/1.1\r\nHost: site\r\nConnection: close\r\n\r\n".encode())
        return await reader.read()
    finally:
        writer.close()


async def request(url: urllib.parse.SplitResult, seconds: float) -> tuple[float, str | None]:
    """When the request began, and a description if it failed."""
    began, clock = time.monotonic(), datetime.now(UTC)
    try:
        response = await asyncio.wait_for(fetch(url), seconds)
        if response.startswith(b"HTTP/1.1 200"):
            return began, None
        cause = repr(response.partition(b"\r")[0])
    except OSError as error:
        cause = repr(error)
    return began, f"{clock.time().isoformat('milliseconds')} after {time.monotonic() - began:.3f} s: {cause}\n"


async def main() -> None:
    url, seconds, prefix = urllib.parse.urlsplit(sys.argv[1]), float(sys.argv[2]), sys.argv[3]
    requests: list[asyncio.Task[tuple[float, str | None]]] = []
    remaining = RATE
    # The last second shows that the service has recovered.
    while remaining:
        requests.append(asyncio.create_task(request(url, seconds)))
        if len(requests) == RATE:
            Path(f"{prefix}.ready").touch()
        remaining -= Path(f"{prefix}.stop").exists()
        await asyncio.sleep(1 / RATE)
    results = await asyncio.gather(*requests)
    failed = [index for index, (_, failure) in enumerate(results) if failure]
    outage = results[min(failed[-1] + 1, len(results) - 1)][0] - results[max(failed[0] - 1, 0)][0] if failed else 0
    Path(f"{prefix}.failures").write_text("".join(failure for _, failure in results if failure))
    Path(f"{prefix}.result").write_text(f"{len(results)} {len(failed)} {round(outage * 1000)}\n")


asyncio.run(main())
