import Balancing
import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// Whatever the proxy answers itself, and whatever it cuts, has one reason of its own.
@Suite
struct ReasonTests {
    private let proxies = ProxyKeeper()

    private func start(
        _ servers: [Server],
        mode: ListenerMode = .http,
        nodes: [String: NodeCondition] = [:],
        withLease: Bool = false,
        _ change: (inout Listener) -> Void = { _ in }
    ) throws -> (proxy: TestProxy, endpoint: Endpoint) {
        let endpoint = try TestNet.freeEndpoint()
        let proxy = try TestProxy(threads: 1, withLease: withLease)
        proxies.keep(proxy)
        let listener = Listener.test(endpoint, [], mode: mode) {
            $0.name = "web"
            $0.servers = servers
            $0.retries = 0
            change(&$0)
        }
        try proxy.apply([PlannedListener(listener, virtualBinds: withLease ? [endpoint] : [], nodes: nodes)])
        return (proxy, endpoint)
    }

    /// The last exchange, once it is as wanted.
    private func expect(_ reason: AnswerReason, isCut: Bool, of proxy: TestProxy, server: String? = "s") throws {
        let told = try #require(try proxy.exchanges(1).last)
        #expect(told.answer == reason && told.isCut == isCut && told.server == server, "\(told)")
        let (listener, counts) = (try proxy.listener(), ["\(reason.name)": UInt64(1)])
        #expect(listener.answers == counts)
        #expect(listener.servers.allSatisfy { $0.answers == ($0.name == server ? counts : nil) })
    }

    @Test
    func `A server that takes no connection is told from one that refuses it, and from one without a handshake`() throws
    {
        let hole = try BlackHole()
        let silent = try start([Server(name: "s", endpoint: hole.endpoint)]) { $0.timeouts.connect = 50 }
        #expect(try TestClient(silent.endpoint).get("/")["x-haven-reason"] == "connect-timeout")
        try expect(.connectTimeout, isCut: false, of: silent.proxy)
        let refusing = try start([Server(name: "s", endpoint: try TestNet.freeEndpoint())])
        #expect(try TestClient(refusing.endpoint).get("/")["x-haven-reason"] == "connect-refused")
        try expect(.connectRefused, isCut: false, of: refusing.proxy)
        let (listening, mute) = try TestNet.listenAlone()
        defer { _ = haven_close(listening) }
        var server = Server(name: "s", endpoint: mute)
        server.tls = ServerTLS()
        server.tls?.isVerified = false
        let waiting = try start([server]) { $0.timeouts.connect = 50 }
        #expect(try TestClient(waiting.endpoint).get("/")["x-haven-reason"] == "handshake-timeout")
        try expect(.handshakeTimeout, isCut: false, of: waiting.proxy)
    }

    @Test
    func `A response that stops is cut for the server's silence, one that nobody reads for the client's`() throws {
        let server = try ScriptedServer { peer in
            _ = peer.hear()
            peer.send("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nhello")
            _ = peer.hearAll()
        }
        let stuck = try start([Server(name: "s", endpoint: server.endpoint)]) {
            $0.timeouts.server = TestProxy.briefTimeout
        }
        #expect(throws: (any Error).self) { try TestClient(stuck.endpoint).get("/") }
        try expect(.serverTimeout, isCut: true, of: stuck.proxy)
        let origin = try Origin("s")
        let deaf = try start([Server(name: "s", endpoint: origin.endpoint)]) { $0.timeouts.client = 50 }
        let client = try TestClient(deaf.endpoint)
        try client.send("GET /big?50000000 HTTP/1.1\r\nHost: a\r\n\r\n")
        try expect(.clientTimeout, isCut: true, of: deaf.proxy)
        withExtendedLifetime(client) {}
    }

    @Test(arguments: [(true, AnswerReason.tunnelTimeout), (false, .clientTimeout)])
    func `The silence of a stream has the name of the time-out that it broke`(
        hasTunnelTimeout: Bool,
        reason: AnswerReason
    ) throws {
        let origin = try Origin("s")
        let (proxy, endpoint) = try start([Server(name: "s", endpoint: origin.endpoint)], mode: .tcp) {
            if hasTunnelTimeout { $0.timeouts.tunnel = 50 } else { $0.timeouts.client = 50 }
        }
        #expect(try TestClient(endpoint).isClosed())
        try expect(reason, isCut: true, of: proxy)
    }

    @Test(arguments: [ListenerMode.http, .tcp])
    func `Who finds nobody is told whether servers are down, in maintenance or lost`(mode: ListenerMode) throws {
        let one = Server(name: "s", endpoint: try TestNet.freeEndpoint())
        var other = Server(name: "t", endpoint: try TestNet.freeEndpoint())
        other.state = .maint
        var checked = one
        checked.check = ServerCheck()
        checked.check?.inter = 10
        var idle = one
        idle.weight = 0
        for (servers, nodes, reason) in [
            ([one, other], ["s": .lost], .serversLost), ([checked, other], [:], .serversDown),
            ([idle, other], [:], .serversInMaintenance), ([], [:], .noServer),
            ([one, other], ["s": .unresolved], .serversUnresolved),
        ] as [([Server], [String: NodeCondition], AnswerReason)] {
            let (proxy, endpoint) = try start(servers, mode: mode, nodes: nodes)
            if reason == .serversDown {
                #expect(try proxy.eventually { $0.listeners[0].servers[0].status == .down })
            }
            // In TCP mode the reset may come before the client has looked at its connection.
            let client = try? TestClient(endpoint)
            if mode == .http { #expect(try client?.get("/")["x-haven-reason"] == "\(reason.name)") }
            try expect(reason, isCut: false, of: proxy, server: nil)
        }
    }

    @Test
    func `A stream that ends with the lease, or with its server, is cut for that`() throws {
        let origin = try Origin("s")
        let server = Server(name: "s", endpoint: origin.endpoint)
        let leased = try start([server], mode: .tcp, withLease: true)
        let client = try TestClient(leased.endpoint)
        #expect(try client.get("/x").status == 200)
        leased.proxy.lease?.end = Clock.monotonic()
        #expect(client.isClosed())
        try expect(.addressGone, isCut: true, of: leased.proxy)
        let left = try start([server], mode: .tcp)
        let other = try TestClient(left.endpoint)
        #expect(try other.get("/x").status == 200)
        let listener = Listener.test(left.endpoint, [], mode: .tcp) {
            $0.name = "web"
            $0.servers = [server]
        }
        try left.proxy.apply([PlannedListener(listener, nodes: ["s": .lost])])
        #expect(other.isClosed())
        try expect(.serverLeft, isCut: true, of: left.proxy)
    }

    @Test
    func `A hash that leads to a server is a reason of its own, and counts outlive the process`() throws {
        let origin = try Origin("s")
        let (proxy, endpoint) = try start([Server(name: "s", endpoint: origin.endpoint)]) {
            $0.balance = .source
            $0.timeouts.server = 50
        }
        #expect(try TestClient(endpoint).get("/hang").status == 504)
        let status = try proxy.listener()
        #expect(status.picks == ["hash": 1] && status.servers[0].answers == ["server-timeout": 1])
        let next = try TestProxy(threads: 1)
        proxies.keep(next)
        let listener = Listener.test(try TestNet.freeEndpoint(), []) {
            $0.servers = [Server(name: "s", endpoint: origin.endpoint)]
        }
        var planned = PlannedListener(listener)
        planned.counted = status
        try next.apply([planned])
        let known = try next.listener()
        #expect(known.answers == status.answers && known.servers[0].answers == status.servers[0].answers)
    }
}
