"""A web server on a TCP port and a Unix socket: backend.py PORT PATH."""

import os
import socketserver
import sys
import threading


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        while self.rfile.readline().strip():
            pass
        self.wfile.write(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")


def main() -> None:
    os.umask(0)
    threading.Thread(target=socketserver.ThreadingUnixStreamServer(sys.argv[2], Handler).serve_forever).start()
    socketserver.ThreadingTCPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()


if __name__ == "__main__":
    main()
