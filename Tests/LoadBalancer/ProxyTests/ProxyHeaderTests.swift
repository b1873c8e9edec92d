import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// The PROXY protocol through a whole proxy, from clients and to servers.
@Suite
struct ProxyHeaderTests {
    static let signature: [UInt8] = [0x0D, 0x0A, 0x0D, 0x0A, 0, 0x0D, 0x0A, 0x51, 0x55, 0x49, 0x54, 0x0A]
    private static let line = Array("PROXY TCP4 203.0.113.7 10.0.0.1 4711 443\r\n".utf8)
    private static let block =
        signature + [0x21, 0x11, 0, 15, 203, 0, 113, 7, 10, 0, 0, 1, 0x12, 0x67, 1, 0xBB, 4, 0, 0]

    private let proxies = ProxyKeeper()

    private func start(
        _ origins: [Origin],
        mode: ListenerMode = .http,
        _ change: (inout Listener) -> Void = { _ in }
    ) throws -> (proxy: TestProxy, endpoint: Endpoint) {
        let endpoint = try TestNet.freeEndpoint()
        let proxy = try TestProxy(threads: 1)
        proxies.keep(proxy)
        proxy.origins = origins
        try proxy.apply([
            PlannedListener(
                .test(endpoint, origins, mode: mode) {
                    $0.acceptsProxy = true
                    change(&$0)
                }
            )
        ])
        return (proxy, endpoint)
    }

    // MARK: Clients

    @Test
    func `The header has room in front of a request that rewriting has made longer than any read`() throws {
        let server = try ScriptedServer { peer in
            var count = 0
            while case let more = peer.hear(), !more.isEmpty, more.last != UInt8(ascii: "!") { count += more.count }
            peer.send("HTTP/1.1 \(count > 80_000 ? 200 : 500) X\r\nContent-Length: 0\r\n\r\n")
        }
        let (proxy, endpoint) = try start([]) {
            $0.headSize = 65_536
            $0.cookie = CookiePersistence(name: "SRV", indirect: true)
            $0.servers = [Server(name: "s", endpoint: server.endpoint)]
            $0.servers[0].sendProxy = .v1
        }
        let client = try TestClient(endpoint)
        // Each of these cookies gets a blank behind it.
        let cookies = String(repeating: "a;", count: 20_000)
        try client.send(Self.line + Array("POST / HTTP/1.1\r\nHost: a\r\nCookie: SRV=s;\(cookies)\r\n".utf8))
        #expect(try proxy.eventually { $0.connections == 1 })
        try proxy.comeRound()
        try client.send("Content-Length: 25001\r\n\r\n" + String(repeating: "x", count: 25_000) + "!")
        #expect(try client.response().status == 200)
    }

    @Test
    func `A client is who the header says, for all its requests`() throws {
        let (proxy, endpoint) = try start([Origin("s1")])
        for header in [Self.line, Self.block] {
            let client = try TestClient(endpoint)
            try client.send(header)
            for _ in 0..<2 { #expect(try client.get("/x").text.contains("\r\nX-Forwarded-For: 203.0.113.7\r\n")) }
        }
        let clients = try proxy.exchanges(4).map(\.client)
        #expect(clients == Array(repeating: "203.0.113.7:4711", count: 4))
    }

    @Test
    func `A header may come byte by byte, and a request with its end`() throws {
        let (_, endpoint) = try start([Origin("s1")])
        let client = try TestClient(endpoint)
        _ = haven_setsockopt_int(client.number, Int32(IPPROTO_TCP), TCP_NODELAY, 1)
        for byte in Self.block.dropLast() { try client.send([byte]) }
        try client.send([0] + Array("GET /x HTTP/1.1\r\nHost: a.test\r\n\r\n".utf8))
        #expect(try client.response().text.contains("\r\nX-Forwarded-For: 203.0.113.7\r\n"))
    }

    @Test
    func `A proxy that speaks for itself is served under its own address`() throws {
        let (_, endpoint) = try start([Origin("s1")])
        for header in [Self.signature + [0x20, 0, 0, 0], Array("PROXY UNKNOWN\r\n".utf8)] {
            let client = try TestClient(endpoint)
            try client.send(header)
            #expect(try client.get("/x").text.contains("\r\nX-Forwarded-For: 127."))
        }
    }

    @Test(arguments: [ListenerMode.http, .tcp])
    func `Without a header nobody is served, and it is counted`(mode: ListenerMode) throws {
        let origin = try Origin("s1")
        let (proxy, endpoint) = try start([origin], mode: mode) { $0.timeouts.httpRequest = 200 }
        let starts: [[UInt8]] = [
            Array("GET /x HTTP/1.1\r\nHost: a.test\r\n\r\n".utf8), Array(Self.line.dropLast()),
            Self.signature + [0x31], [],
        ]
        for bytes in starts {
            let client = try TestClient(endpoint)
            try client.send(bytes)
            #expect(client.isClosed(), "\(bytes)")
        }
        let half = try TestClient(endpoint)
        try half.send(Array(Self.line.prefix(9)))
        half.finish()
        #expect(half.isClosed())
        #expect(origin.connections == 0)
        #expect(try proxy.eventually { $0.connections == 0 && $0.listeners[0].unannounced == 5 })
    }

    @Test
    func `The named address picks the server of balance source`() throws {
        let (_, endpoint) = try start([Origin("A"), Origin("B"), Origin("C")]) { $0.balance = .source }
        var servers: [String: Set<String>] = [:]
        for _ in 0..<3 {
            for last in 1...12 {
                let client = try TestClient(endpoint)
                try client.send("PROXY TCP4 203.0.113.\(last) 10.0.0.1 \(4000 + last) 443\r\n")
                servers["\(last)", default: []].insert(try client.get("/x")["x-server"] ?? "")
            }
        }
        #expect(servers.values.allSatisfy { $0.count == 1 })
        #expect(Set(servers.values.flatMap(\.self)).count > 1)
    }

    @Test
    func `The header comes before the handshake`() throws {
        let authority = try TestAuthority()
        let certificate = try authority.certificate("a.test")
        let origin = try Origin("s1")
        let endpoint = try TestNet.freeEndpoint()
        let proxy = try TestProxy(threads: 1)
        proxies.keep(proxy)
        proxy.origins = [origin]
        var planned = PlannedListener(.test(endpoint, [origin]) { $0.acceptsProxy = true })
        planned.listener.tls = ListenerTLS(certificates: ["/a.pem"])
        planned.tls = PlannedTLS(certificates: [certificate])
        try proxy.apply([planned])
        let client = try TestClient(endpoint)
        try client.send(Self.block)
        try client.encrypt(authority.clientContext())
        #expect(try client.get("/x").text.contains("\r\nX-Forwarded-For: 203.0.113.7\r\n"))
    }

    // MARK: Servers

    /// What a server hears first, of requests and of streams.
    private func heard(_ version: ProxyHeaderVersion, _ mode: ListenerMode) throws -> (text: [UInt8], from: String) {
        let server = try ScriptedServer { peer in
            var heard = peer.hear()
            // A stream begins before the client has said anything, for there are servers that speak first.
            if mode == .tcp, heard.firstRange(of: Array("GET /x".utf8)) == nil { heard += peer.hear() }
            peer.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\nX-Heard: \(Hexadecimal.text(heard))\r\n\r\n")
            _ = peer.hear()
        }
        defer { withExtendedLifetime(server) {} }
        let endpoint = try TestNet.freeEndpoint()
        let proxy = try TestProxy(threads: 1)
        proxies.keep(proxy)
        var listener = Listener.test(endpoint, [], mode: mode)
        listener.servers = [Server(name: "s", endpoint: server.endpoint)]
        listener.servers[0].sendProxy = version
        try proxy.apply([PlannedListener(listener)])
        let client = try TestClient(endpoint)
        let response = try client.get("/x")
        let own = try #require(SocketAddress.local(of: client.number)?.endpoint)
        return (Hexadecimal.bytes(response["x-heard"] ?? ""), "\(own.address) \(endpoint.address) \(own.port) 8080")
    }

    @Test(arguments: [ListenerMode.http, .tcp])
    func `A server hears in one piece who the client is and what it wants`(mode: ListenerMode) throws {
        let (text, ends) = try heard(.v1, mode)
        let start = "PROXY TCP4 \(ends)\r\nGET /x HTTP/1.1\r\nHost: a.test\r\n"
        #expect(String(decoding: text, as: UTF8.self).hasPrefix(start))
        let (block, _) = try heard(.v2, mode)
        #expect(block.starts(with: Self.signature + [0x21, 0x11, 0, 12, 127]))
        #expect(String(decoding: block.dropFirst(28), as: UTF8.self).hasPrefix("GET /x HTTP/1.1\r\n"))
    }

    @Test(arguments: ProxyHeaderVersion.allCases)
    func `What one proxy sends the next one believes, encrypted or not`(version: ProxyHeaderVersion) throws {
        let authority = try TestAuthority()
        for isEncrypted in [false, true] {
            let origin = try Origin("s1")
            let (front, behind) = (try TestNet.freeEndpoint(), try TestNet.freeEndpoint())
            let proxy = try TestProxy(threads: 1)
            proxies.keep(proxy)
            proxy.origins = [origin]
            var back = PlannedListener(.test(behind, [origin]) { $0.name = "back" })
            back.listener.acceptsProxy = true
            var first = PlannedListener(.test(front, []) { $0.forwardFor = false })
            first.listener.acceptsProxy = true
            first.listener.servers = [Server(name: "back", endpoint: behind)]
            first.listener.servers[0].sendProxy = version
            if isEncrypted {
                back.listener.tls = ListenerTLS(certificates: ["/back.pem"])
                back.tls = PlannedTLS(certificates: [try authority.certificate("back.test")])
                first.listener.servers[0].tls = ServerTLS()
                first.listener.servers[0].tls?.serverName = "back.test"
                first.serverTLS = ["back": PlannedServerTLS(authority: try authority.own)]
            }
            try proxy.apply([first, back])
            for port in [1001, 1002] {
                let client = try TestClient(front)
                try client.send("PROXY TCP6 2001:db8::\(port) 2001:db8::1 \(port) 443\r\n")
                for _ in 0..<3 {
                    #expect(try client.get("/x").text.contains("\r\nX-Forwarded-For: 2001:db8::\(port)\r\n"))
                }
            }
            // One connection for each client, however many requests.
            #expect(try proxy.listener("back").accepted == 2)
            #expect(try proxy.exchanges(6, of: "back").allSatisfy { $0.client.hasPrefix("[2001:db8::100") })
        }
    }

    @Test
    func `A check says that it is one`() throws {
        let proxy = try TestProxy(threads: 1)
        proxies.keep(proxy)
        let endpoint = try TestNet.freeEndpoint()
        var servers: [ScriptedServer] = []
        defer { withExtendedLifetime(servers) {} }
        func check(_ change: (inout Server) -> Void) throws -> [UInt8] {
            // A server for each plan, because checks of the plan before may still wait in its queue.
            let heard = FailureList()
            let server = try ScriptedServer { peer in
                heard.add(Hexadecimal.text(peer.hear()))
                _ = peer.hear()
            }
            servers.append(server)
            var listener = Listener.test(endpoint, [], mode: .tcp)
            listener.servers = [Server(name: "s", endpoint: server.endpoint)]
            listener.servers[0].check = ServerCheck()
            listener.servers[0].check?.inter = 50
            // The server must accept even a check that sends nothing.
            listener.servers[0].check?.lingers = true
            change(&listener.servers[0])
            try proxy.apply([PlannedListener(listener)])
            #expect(try proxy.eventually { _ in heard.all.count >= 3 })
            // A check that timed out has sent nothing.
            return Hexadecimal.bytes(heard.all.first { !$0.isEmpty } ?? "")
        }
        #expect(try check { $0.sendProxy = .v2 } == Self.signature + [0x20, 0, 0, 0])
        let line = String(decoding: try check { $0.sendProxy = .v1 }, as: UTF8.self)
        #expect(line.hasPrefix("PROXY TCP4 127.") && line.hasSuffix(" \(servers[1].endpoint.port)\r\n"))
        // Elsewhere, or without clients' headers, only if told to.
        let elsewhere = try check {
            $0.sendProxy = .v2
            let port = $0.endpoint.port
            $0.check?.port = port
        }
        #expect(elsewhere == [])
        let told = try check {
            $0.check?.sendsProxy = true
            let port = $0.endpoint.port
            $0.check?.port = port
        }
        #expect(told.starts(with: Array("PROXY ".utf8)))
    }

    @Test
    func `After a server has another address no request goes to the old one`() throws {
        let (old, new) = (try Origin("old"), try Origin("new"))
        let endpoint = try TestNet.freeEndpoint()
        let proxy = try TestProxy(threads: 1)
        proxies.keep(proxy)
        proxy.origins = [old, new]
        func plan(_ origin: Origin) -> PlannedListener {
            PlannedListener(.test(endpoint, []) { $0.servers = [Server(name: "s", endpoint: origin.endpoint)] })
        }
        try proxy.apply([plan(old)])
        let client = try TestClient(endpoint)
        #expect(try client.get("/x")["x-server"] == "old")
        try proxy.apply([plan(new)])
        for _ in 0..<3 { #expect(try client.get("/x")["x-server"] == "new") }
        #expect(old.requests == 1)
    }
}

/// Bytes as text that fits a field.
enum Hexadecimal {
    static func text(_ bytes: [UInt8]) -> String {
        bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
    }

    static func bytes(_ text: String) -> [UInt8] {
        let digits = Array(text)
        return stride(from: 0, to: digits.count - 1, by: 2).compactMap { place in
            UInt8(String(digits[place...(place + 1)]), radix: 16)
        }
    }
}
