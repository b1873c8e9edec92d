/// The client of the tour's services: a program that uses one of them again and again, and writes a `ProbeRecord` each time.
///
/// A connection that can stay open does, so that what ends connections is seen too.
enum ServiceClient {
    static let program = "\(ServiceFiles.directory)/service-client.py"

    static func words(_ service: TourService) -> [String] {
        ["python3", "-I", "-S", program, service.rawValue, service.address, "\(service.port)"]
    }

    /// Waits for connections and answers are far longer than they take here, and far shorter than an outage.
    static let text = """
        import base64, os, socket, ssl, sys, time
        service, address, port = sys.argv[1], sys.argv[2], int(sys.argv[3])

        class Wrong(Exception): pass

        def connect():
            link = socket.create_connection((address, port), 0.2)
            link.settimeout(0.4)
            return link

        \(https)
        \(websocket)
        \(database)
        \(redis)
        \(shop)
        use = {"https": Https, "websocket": WebSocket, "database": Pool, "redis": Redis, "shop": Shop}[service]()
        while True:
            began = time.monotonic_ns()
            try: outcome = "good " + use.ask(began)
            except Wrong as reason: outcome = "wrong " + str(reason).replace(" ", "-")
            except (OSError, IndexError) as reason:
                outcome = "none " + type(reason).__name__
                use.forget()
            print(began, time.monotonic_ns(), 0, outcome, flush=True)
            time.sleep(0.04)

        """

    /// A handshake for every request, and a certificate that has to be the address's.
    private static let https = """
        class Https:
            def __init__(self): self.context = ssl.create_default_context(cafile="\(Stage.authorityFile)")
            def forget(self): pass
            def ask(self, number):
                try: link = self.context.wrap_socket(connect(), server_hostname=address)
                except ssl.SSLCertVerificationError as reason: raise Wrong("certificate")
                with link:
                    link.sendall(b"GET /?id=%d HTTP/1.1\\r\\nHost: a\\r\\nConnection: close\\r\\n\\r\\n" % number)
                    answer = b""
                    while (more := link.recv(4096)): answer += more
                head, _, body = answer.partition(b"\\r\\n\\r\\n")
                words = body.decode().split()
                if not head: raise OSError("closed")
                if b" 200 " not in head.split(b"\\r\\n")[0] + b" ": raise Wrong(head.split(b"\\r\\n")[0].decode())
                if words[1:] != [str(number)]: raise Wrong("body")
                return words[0]

        """

    private static let websocket = """
        class WebSocket:
            link = None
            def forget(self):
                if self.link: self.link.close()
                self.link = None
            def open(self):
                self.link = connect()
                self.stream = self.link.makefile("rb")
                key = base64.b64encode(os.urandom(16))
                self.link.sendall(b"GET /console HTTP/1.1\\r\\nHost: a\\r\\nConnection: Upgrade\\r\\nUpgrade: websocket\\r\\n"
                    b"Sec-WebSocket-Version: 13\\r\\nSec-WebSocket-Key: " + key + b"\\r\\n\\r\\n")
                status = self.stream.readline()
                if not status.startswith(b"HTTP/1.1 101"): raise OSError("no upgrade")
                while self.stream.readline().strip(): pass
            def ask(self, number):
                if not self.link: self.open()
                text, mask = str(number).encode(), os.urandom(4)
                coded = bytes(byte ^ mask[at % 4] for at, byte in enumerate(text))
                self.link.sendall(bytes([0x81, 0x80 | len(text)]) + mask + coded)
                head = self.stream.read(2)
                words = self.stream.read(head[1]).decode().split()
                if words[1:] != [str(number)]: raise Wrong("echo")
                return words[0]

        """

    /// Writes over a connection that stays, and asks over fresh ones who would take the next client.
    private static let database = """
        class Session:
            def __init__(self):
                self.link = connect()
                self.stream = self.link.makefile("rb")
                if self.packet()[0] != 10: raise OSError("refused")
                # Handshake response 4.1 with plugins, for a user without a password.
                self.send((0x88200).to_bytes(4, "little") + (1 << 24).to_bytes(4, "little") + b"\\x21" + bytes(23)
                    + b"haven\\0\\0mysql_native_password\\0", 1)
                if self.packet()[0]: raise OSError("no login")
            def close(self): self.link.close()
            def packet(self):
                head = self.stream.read(4)
                if len(head) < 4: raise OSError("closed")
                return self.stream.read(int.from_bytes(head[:3], "little"))
            def send(self, body, number=0):
                self.link.sendall(len(body).to_bytes(3, "little") + bytes([number]) + body)
            def ask(self, text):
                self.send(b"\\3" + text.encode())
                answer = self.packet()
                if answer[0] == 0xFF:
                    # Interrupted by a stop: that is no answer.
                    if int.from_bytes(answer[1:3], "little") in (1053, 1317, 1927): raise OSError("stopping")
                    raise Wrong(answer[9:].decode())
                if answer[0] == 0: return ""
                while self.packet()[0] != 0xFE: pass
                row = self.packet()
                self.packet()
                return row[1:1 + row[0]].decode()

        class Pool:
            writer = None
            def forget(self):
                if self.writer: self.writer.close()
                self.writer = None
            def ask(self, number):
                fresh = Session()
                owner = fresh.ask("select @@hostname")
                fresh.close()
                if not self.writer: self.writer = Session()
                self.writer.ask("insert into lab.notes values (%d)" % number)
                other = self.writer.ask("select @@hostname")
                if other != owner:
                    # The proxy's threads need not act in the same millisecond.
                    time.sleep(0.2)
                    self.writer.ask("insert into lab.notes values (%d)" % (number + 1))
                    raise Wrong("two-writers-%s-%s" % (owner, other))
                return owner

        """

    /// Counts, and remembers what all replicas have: that must never be lost.
    private static let redis = """
        class Redis:
            link = None
            safe = 0
            def forget(self):
                if self.link: self.link.close()
                self.link = None
            def call(self, text):
                self.link.sendall(text.encode() + b"\\r\\n")
                line = self.stream.readline().decode().strip()
                if not line or line[0] == "-": raise OSError(line or "closed")
                if line[0] == "$": line = "$" + self.stream.read(int(line[1:]) + 2).decode()
                return line[1:]
            def ask(self, number):
                if not self.link:
                    self.link = connect()
                    self.stream = self.link.makefile("rb")
                count = int(self.call("INCR count"))
                if count <= self.safe:
                    self.safe, lost = 0, self.safe - count + 1
                    raise Wrong("%d-lost-writes" % lost)
                if int(self.call("WAIT 2 50")) >= 2: self.safe = count
                return [word for word in self.call("CLIENT INFO").split() if word.startswith("laddr=")][0][6:]

        """

    /// Whatever was confirmed once must be there after every move.
    private static let shop = """
        class Shop:
            link = None
            newest = 0
            def forget(self):
                if self.link: self.link.close()
                self.link = None
            def ask(self, number):
                if not self.link:
                    self.link = Session()
                    kept = int(self.link.ask("select ifnull(max(number), 0) from lab.notes"))
                    if kept < self.newest:
                        self.newest = 0
                        raise Wrong("lost-rows")
                self.link.ask("insert into lab.notes values (%d)" % number)
                self.newest = number
                return self.link.ask("select @@hostname")

        """
}
