"""Usage: api.py ADDRESS PORT   Answers each HTTP request with a line that names the host; /slow takes two seconds."""

import asyncio
import contextlib
import socket
import sys

SLOW_SECONDS: float = 2


async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    body: bytes = f"{socket.gethostname()}\n".encode()
    with contextlib.closing(writer), contextlib.suppress(OSError, asyncio.IncompleteReadError):
        while head := await reader.readuntil(b"\r\n\r\n"):
            if head.startswith(b"GET /slow "):
                await asyncio.sleep(SLOW_SECONDS)
            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
            await writer.drain()


async def main() -> None:
    await (await asyncio.start_server(serve, sys.argv[1], int(sys.argv[2]))).serve_forever()


asyncio.run(main())
