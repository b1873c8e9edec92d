import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import RuleLanguage
import Testing

/// Encrypted connections to servers: a listener that encrypts stands behind one that does not.
@Suite
struct ServerTLSTests {
    private let authority: TestAuthority
    private let proxies = ProxyKeeper()

    init() throws { authority = try TestAuthority() }

    private func start(
        _ settings: ServerTLS,
        _ files: PlannedServerTLS,
        mode: ListenerMode = .http,
        back change: (inout PlannedListener) -> Void = { _ in }
    ) throws -> (proxy: TestProxy, endpoint: Endpoint) {
        let origin = try Origin("s1")
        let (front, behind) = (try TestNet.freeEndpoint(), try TestNet.freeEndpoint())
        let proxy = try TestProxy(threads: 1)
        proxy.origins = [origin]
        proxies.keep(proxy)
        var back = PlannedListener(.test(behind, [origin]) { $0.name = "back" })
        back.listener.tls = ListenerTLS(certificates: ["/back.pem"])
        back.tls = PlannedTLS(certificates: [
            try authority.certificate("back.test", "*.wild.test", "127.0.0.1", "2001:db8::7")
        ])
        change(&back)
        var listener = Listener.test(front, [], mode: mode)
        listener.retries = 1
        listener.redispatch = false
        var server = Server(name: "back", endpoint: behind)
        server.tls = settings
        listener.servers = [server]
        var planned = PlannedListener(listener)
        planned.serverTLS = ["back": files]
        try proxy.apply([planned, back])
        return (proxy, front)
    }

    private func named(_ name: String?, host: String? = nil) -> ServerTLS {
        var settings = ServerTLS()
        settings.serverName = name
        settings.verifiedHost = host
        return settings
    }

    @Test
    func `Hundreds of servers that believe the authorities of the system fit into a plan, and into a change`() throws {
        let system = try TestAuthority.run("/bin/cat", ["/etc/ssl/certs/ca-certificates.crt"])
        let own = try PlannedFile(path: "/all.pem", content: system + authority.own.content.exposed)
        let endpoint = try TestNet.freeEndpoint()
        let behind = try TestNet.freeEndpoint()
        let proxy = try TestProxy(threads: 1)
        proxy.origins = [try Origin("s1")]
        var back = PlannedListener(.test(behind, proxy.origins) { $0.name = "back" })
        back.listener.tls = ListenerTLS(certificates: ["/back.pem"])
        back.tls = PlannedTLS(certificates: [try authority.certificate("back.test")])
        var front = PlannedListener(.test(endpoint, []))
        front.listener.reuse = .never
        front.serverTLS = [:]
        for number in 1...250 {
            front.listener.servers.append(Server(name: "s\(number)", endpoint: behind))
            front.listener.servers[number - 1].tls = named("back.test")
            front.serverTLS?["s\(number)"] = PlannedServerTLS(authority: own)
        }
        try proxy.apply([front, back])
        for _ in 0..<3 { #expect(try TestClient(endpoint).get("/").status == 200) }
        // Another file is another matter, though it has the same path.
        front.listener.balance = .first
        front.serverTLS?["s1"] = PlannedServerTLS(authority: PlannedFile(path: own.path, content: system))
        front.listener.redispatch = false
        front.listener.retries = 0
        try proxy.apply([front, back])
        #expect(try TestClient(endpoint).get("/")["x-haven-reason"] == "handshake-failed")
        front.listener.servers[0].state = .maint
        try proxy.apply([front, back])
        #expect(try TestClient(endpoint).get("/").status == 200)
    }

    @Test
    func `A plan that no message can hold is refused, and the one before goes on`() throws {
        let (proxy, endpoint) = try start(named("back.test"), PlannedServerTLS(authority: authority.own))
        var huge = PlannedListener(.test(endpoint, []))
        let content = String(repeating: "x", count: ControlFrame.payloadBytes)
        huge.tls = PlannedTLS(certificates: [PlannedFile(path: "/huge.pem", content: content)])
        let result = try proxy.client.apply(proxy.plan([huge]), deadline: TestProxy.soon)
        #expect(result.refusal?.contains("32 MiB") == true)
        #expect(try TestClient(endpoint).get("/").status == 200)
    }

    @Test
    func `Requests of all sizes pass over connections that are kept`() throws {
        let (proxy, endpoint) = try start(named("back.test"), PlannedServerTLS(authority: authority.own))
        let client = try TestClient(endpoint)
        for size in [0, 1, 16_384, 100_000, 2_000_000] {
            for path in ["/big?\(size)", "/chunked?\(size)"] {
                let response = try client.get(path)
                #expect(response.status == 200 && response.body == Origin.pattern(size), "\(path)")
            }
            try client.send("POST / HTTP/1.1\r\nHost: a.test\r\nContent-Length: \(size)\r\n\r\n")
            try client.send(Origin.pattern(size))
            #expect(try client.response().body.suffix(size) == Origin.pattern(size)[...])
        }
        // All of it went over one connection.
        let status = try proxy.listener("back")
        #expect(status.accepted == 1 && status.requests == 15)
        #expect(try client.get("/until-close?70000").body == Origin.pattern(70_000))
    }

    @Test(
        arguments: [
            ("back.test", nil, true), ("x.wild.test", nil, true), ("nobody.test", "back.test", true),
            (nil, "back.test", true), ("other.test", nil, false), ("back.test", "other.test", false),
            (nil, "127.0.0.1", true), (nil, "2001:db8::7", true), (nil, "127.0.0.2", false),
            (nil, "2001:db8::8", false),
        ] as [(String?, String?, Bool)]
    )
    func `A server must bear the name that is asked for`(name: String?, host: String?, passes: Bool) throws {
        let (proxy, endpoint) = try start(named(name, host: host), PlannedServerTLS(authority: authority.own))
        let response = try TestClient(endpoint).get("/")
        #expect(response.status == (passes ? 200 : 503))
        guard !passes else { return }
        #expect(response["x-haven-reason"] == "handshake-failed")
        let told = try proxy.listener().servers[0]
        #expect(told.handshakeFailures == 2 && told.answers == ["handshake-failed": 1])
        let report = try proxy.client.exchanges(ExchangeQuery(listener: nil, last: 1), deadline: TestProxy.soon)
        let causes: [String: UInt64] = try #require(report.listeners[0].servers[0].failedHandshakes)
        #expect((causes["hostname mismatch"] ?? causes["IP address mismatch"]) == 2)
    }

    @Test
    func `A server that another authority has certified is believed only where nothing is verified`() throws {
        let others = try TestAuthority()
        let (_, endpoint) = try start(named("back.test"), PlannedServerTLS(authority: others.own))
        #expect(try TestClient(endpoint).get("/").status == 503)
        var careless = named("back.test")
        careless.isVerified = false
        let (_, open) = try start(careless, PlannedServerTLS())
        #expect(try TestClient(open).get("/").status == 200)
    }

    @Test
    func `A server whose certificate is revoked is not believed`() throws {
        let (good, bad) = (try authority.certificate("back.test"), try authority.certificate("back.test"))
        var settings = named("back.test")
        settings.revocations = "/crl.pem"
        var files = PlannedServerTLS(authority: try authority.own)
        files.revocations = try authority.revocations(of: bad)
        for (certificate, status) in [(good, 200), (bad, 503)] {
            let (_, endpoint) = try start(settings, files) { $0.tls?.certificates = [certificate] }
            #expect(try TestClient(endpoint).get("/").status == status)
        }
        files.revocations = nil
        let (_, endpoint) = try start(settings, files)
        let reason = try TestClient(endpoint).get("/")["x-haven-reason"]
        #expect(reason == "tls-files-unusable", "no list is not an empty one")
    }

    @Test
    func `A connection that was kept serves nobody once its server's certificate is revoked`() throws {
        let (own, other) = (try authority.certificate("back.test"), try authority.certificate("back.test"))
        var settings = named("back.test")
        settings.revocations = "/crl.pem"
        var files = PlannedServerTLS(authority: try authority.own)
        files.revocations = try authority.revocations(of: other)
        let (proxy, endpoint) = try start(settings, files) { $0.tls?.certificates = [own] }
        var listeners = proxy.listeners
        let client = try TestClient(endpoint)
        #expect(try client.get("/").status == 200)
        listeners[0].listener.retries = 0
        try proxy.apply(listeners)
        #expect(try client.get("/").status == 200 && proxy.listener("back").accepted == 1)
        listeners[0].serverTLS?["back"]?.revocations = try authority.revocations(of: own)
        try proxy.apply(listeners)
        #expect(try client.get("/").status == 503)
    }

    @Test
    func `A certificate is shown to a server that wants one`() throws {
        let own = try authority.certificate("proxy.test")
        let authority = try authority.own
        let wants: (inout PlannedListener) -> Void = { back in
            back.listener.tls?.verify = .required
            back.listener.tls?.authority = authority.path
            back.tls?.authority = authority
        }
        let files = PlannedServerTLS(authority: authority, certificate: own)
        let (_, endpoint) = try start(named("back.test"), files, back: wants)
        #expect(try TestClient(endpoint).get("/").status == 200)
        let (_, bare) = try start(named("back.test"), PlannedServerTLS(authority: authority), back: wants)
        #expect(try TestClient(bare).get("/")["x-haven-reason"] == "handshake-failed")
    }

    @Test
    func `A server that speaks in clear text, or says nothing, is none`() throws {
        let origin = try Origin("plain")
        let (silent, quiet) = try TestNet.listenAlone()
        defer { _ = haven_close(silent) }
        let endpoint = try TestNet.freeEndpoint()
        let proxy = try TestProxy(threads: 1)
        proxy.origins = [origin]
        for target in [origin.endpoint, quiet] {
            var listener = Listener.test(endpoint, [])
            listener.retries = 0
            listener.timeouts.connect = 200
            var server = Server(name: "s", endpoint: target)
            server.tls = ServerTLS()
            server.tls?.serverName = "a.test"
            listener.servers = [server]
            var planned = PlannedListener(listener)
            planned.serverTLS = ["s": PlannedServerTLS(authority: try authority.own)]
            try proxy.apply([planned])
            #expect(try TestClient(endpoint).get("/").status == 503)
        }
        #expect(origin.requests == 0)
    }

    @Test
    func `A stream to an encrypting server passes both ways, and its end too`() throws {
        let (_, endpoint) = try start(named("back.test"), PlannedServerTLS(authority: authority.own), mode: .tcp)
        let client = try TestClient(endpoint)
        #expect(try client.get("/big?500000").body == Origin.pattern(500_000))
        #expect(try client.get("/until-close?70000").body == Origin.pattern(70_000))
        #expect(client.isClosed())
    }

    @Test
    func `A response that ends with its connection is cut if the connection was`() throws {
        // The origin of the middle listener hangs up in a body of known length, so that one resets its connection.
        let (_, endpoint) = try start(named("back.test"), PlannedServerTLS(authority: authority.own))
        let client = try TestClient(endpoint)
        #expect(throws: (any Error).self) { try client.get("/cut") }
    }

    @Test
    func `What cannot be used is named, and the server not reached without it`() throws {
        var settings = named("back.test")
        settings.authority = "/gone.pem"
        let (proxy, origin, endpoint) = try TestProxy.withOrigin(threads: 1)
        var listener = Listener.test(endpoint, [origin]) { $0.retries = 0 }
        listener.servers[0].tls = settings
        var planned = PlannedListener(listener)
        planned.serverTLS = [
            "s1": PlannedServerTLS(authority: PlannedFile(path: "/gone.pem", fault: "there is no such file"))
        ]
        let result = try proxy.client.apply(proxy.plan([planned]), deadline: TestProxy.soon)
        #expect(result.faults == ["server web/s1 cannot be used: /gone.pem: there is no such file"])
        #expect(try TestClient(endpoint).get("/").status == 503)
        #expect(origin.requests == 0)
    }

    @Test
    func `A computed server name is sent and verified, and no connection serves two names`() throws {
        let (proxy, _, front) = try TestProxy.withOrigins("s1", threads: 1)
        let behind = try TestNet.freeEndpoint()
        var back = PlannedListener(.test(behind, proxy.origins) { $0.name = "back" })
        back.listener.tls = ListenerTLS(certificates: ["/back.pem"])
        back.listener[.httpResponse] = ["set-header X-Name %[ssl_fc_sni]", "set-header X-Port %[src_port]"]
        back.tls = PlannedTLS(certificates: [try authority.certificate("a.test", "b.test")])
        var planned = PlannedListener(
            .test(front, []) { ($0.retries, $0.rules) = (0, .init()) }
        )
        planned.listener.rules?.serverSNI = "req.hdr(x-name),host_only"
        planned.listener.servers = [Server(name: "back", endpoint: behind)]
        planned.listener.servers[0].tls = named(nil, host: "a.test")
        planned.serverTLS = ["back": PlannedServerTLS(authority: try authority.own)]
        try proxy.apply([planned, back])
        let client = try TestClient(front)
        let responses = try ["a.test", "b.test:443", "a.test", "c.test"].map {
            try client.get("/", "X-Name: \($0)\r\n")
        }
        #expect(
            responses.map { $0["x-name"] ?? $0["x-haven-reason"] } == [
                "a.test", "b.test", "a.test", "handshake-failed",
            ]
        )
        #expect(responses[0]["x-port"] == responses[2]["x-port"])
    }

    @Test(arguments: [("X25519:secp384r1", 200), ("X25519:prime256v1", 503)])
    func `Both sides need a common curve`(offered: String, status: Int) throws {
        var settings = ServerTLS()
        (settings.isVerified, settings.curves) = (false, offered)
        let (_, endpoint) = try start(settings, PlannedServerTLS()) { $0.listener.tls?.curves = "secp384r1" }
        #expect(try TestClient(endpoint).get("/").status == status)
    }
}
