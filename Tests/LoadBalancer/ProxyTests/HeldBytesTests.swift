import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import TestSupport
import Testing

/// Bytes that come at a moment in which they cannot be passed on, and of which no later event tells.
@Suite
struct HeldBytesTests {
    /// More than a client's socket holds, and less than the proxy's does before it is narrowed.
    private static let filling = Origin.pattern(400_000)
    /// More than the kernel adds to the last segment of a socket that is full.
    private static let segment = 65_500

    /// Plays a server's end of the next connection.
    private func serve(_ listening: Int32, _ script: (inout OriginConnection) throws -> Void) throws {
        try #require(haven_poll_one(listening, Int16(POLLIN), TestClient.patience) > 0)
        let (number, _) = try #require(try StreamSocket.accept(from: listening))
        defer { _ = haven_close(number) }
        var connection = OriginConnection(number: number)
        try script(&connection)
    }

    @Test(arguments: [true, false])
    func `An interim response for which a client has no room reaches him, and the answer behind it too`(
        serverLives: Bool
    ) throws {
        let (listening, behind) = try TestNet.listen()
        defer { _ = haven_close(listening) }
        let (proxy, endpoint) = (try TestProxy(threads: 1), try TestNet.freeEndpoint())
        let listener = Listener.test(endpoint, []) {
            $0.servers = [Server(name: "s", endpoint: behind)]
            $0.headSize = 65_536
        }
        try proxy.apply([PlannedListener(listener)])
        let client = try TestClient(endpoint)
        try client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n")
        try serve(listening) { server in
            // Two answers on one connection, so that the POST may use it too.
            #expect(try server.request() != nil && server.send(204, "", []) && client.response().status == 204)
            try client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n")
            #expect(server.request() != nil)
            #expect(server.send(200, "Content-Length: \(Self.filling.count)\r\n", Self.filling))
            try #require(try proxy.exchanges(2).count == 2)
            TestNet.narrow(towards: client.number)
            try client.send("POST /early HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n")
            #expect(
                server.request() != nil && server.send(100, "X: \(String(repeating: "x", count: Self.segment))\r\n", [])
            )
            if !serverLives { _ = haven_shutdown(server.number, Int32(SHUT_WR)) }
            try proxy.comeRound()
            #expect(try client.response().body.count == Self.filling.count && client.response().status == 100)
            if serverLives { #expect(server.send(204, "", [])) }
            #expect(try client.response().status == (serverLives ? 204 : 502))
        }
    }

    @Test
    func `An answer that is there as soon as the connection stands is passed on`() throws {
        let hole = try BlackHole()
        let (proxy, endpoint) = (try TestProxy(programWith: 1024, threads: 1), try TestNet.freeEndpoint())
        let listener = Listener.test(endpoint, []) {
            $0.servers = [Server(name: "s", endpoint: hole.endpoint)]
        }
        try proxy.apply([PlannedListener(listener)])
        let client = try TestClient(endpoint)
        try client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try proxy.eventually { $0.listeners[0].servers[0].connections == 1 })
        // The kernel goes on connecting, and the loop hears of that and of the answer in one event.
        proxy.program?.signalGroup(SIGSTOP)
        try serve(hole.open()) { server in
            #expect(server.send(429, "Content-Length: 0\r\n", []))
            proxy.program?.signalGroup(SIGCONT)
            let response = try client.response()
            #expect(response.status == 429)
        }
    }

    /// With a second server, the attempt's limit is shorter than the kernel's wait before it repeats the SYN.
    @Test(arguments: [["a"], ["a", "b"]], [ListenerMode.http, .tcp])
    func `A request that is still connecting when its pool is deleted is served`(
        names: [String],
        mode: ListenerMode
    ) throws {
        let hole = try BlackHole()
        let (proxy, endpoint) = (try TestProxy(threads: 1), try TestNet.freeEndpoint())
        let listener = Listener.test(endpoint, [], mode: mode) {
            $0.servers = names.map { Server(name: $0, endpoint: hole.endpoint) }
        }
        try proxy.apply([PlannedListener(listener)])
        let client = try TestClient(endpoint)
        try client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try proxy.eventually { $0.listeners[0].servers.contains { $0.connections == 1 } })
        try proxy.apply([])
        try serve(hole.open()) { server in
            #expect(server.send(200, "Content-Length: 0\r\n", []))
            let response = try client.response()
            #expect(response.status == 200)
        }
    }

    @Test
    func `The last words of a server at a Unix socket that has stopped listening wait for a slow client`() throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory)/held.sock"
        let listening = try StreamSocket.listenUnix(path: path, mode: 0o600).release()
        defer { _ = haven_close(listening) }
        let (proxy, endpoint) = (try TestProxy(threads: 1), try TestNet.freeEndpoint())
        let listener = Listener.test(endpoint, [], mode: .tcp) { $0.servers = [Server(name: "s", path: path)] }
        try proxy.apply([PlannedListener(listener)])
        let client = try TestClient(endpoint)
        try client.send("never read")
        try serve(listening) { server in
            // In small pieces, which are copied and not spliced.
            for start in stride(from: 0, to: Self.filling.count, by: 10_000) {
                #expect(server.send(raw: Array(Self.filling[start..<(start + 10_000)])))
                try proxy.comeRound()
            }
            TestNet.narrow(towards: client.number)
            // While the first wait for room the proxy reads no more, and finds the second together with the end.
            #expect(server.send(raw: Origin.pattern(Self.segment)))
            try proxy.comeRound()
            #expect(server.send(raw: Origin.pattern(30_000)))
        }
        try client.send("not heard")
        try proxy.comeRound()
        #expect(try client.readAll().count == Self.filling.count + Self.segment + 30_000)
    }
}
