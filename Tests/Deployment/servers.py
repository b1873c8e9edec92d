"""Usage: servers.py ADDRESS PORT...   Stands in for the services of one controller; /slow takes a second.

With CERTIFICATE and KEY in the environment, they speak TLS.
"""

import asyncio
import contextlib
import os
import socket
import ssl
import sys

PROXY_V2 = b"\r\n\r\n\0\r\nQUIT\n"


async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Answers HTTP requests with the host's name, after an optional header of the PROXY protocol."""
    name = socket.gethostname().encode()
    with contextlib.closing(writer), contextlib.suppress(OSError, asyncio.IncompleteReadError):
        start = await reader.readexactly(len(PROXY_V2))
        if start == PROXY_V2:
            await reader.readexactly(int.from_bytes((await reader.readexactly(4))[2:], "big"))
            start = b""
        while True:
            head, start = start + await reader.readuntil(b"\r\n\r\n"), b""
            if b" /slow " in head:
                await asyncio.sleep(1)
            body = b"" if head.startswith(b"HEAD ") else name
            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(name), body))
            await writer.drain()


async def main() -> None:
    context = None
    if "CERTIFICATE" in os.environ:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(os.environ["CERTIFICATE"], os.environ["KEY"])
    servers = [await asyncio.start_server(serve, sys.argv[1], int(port), ssl=context) for port in sys.argv[2:]]
    await asyncio.gather(*(server.serve_forever() for server in servers))


asyncio.run(main())
