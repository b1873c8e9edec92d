import Balancing
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import Testing

/// Health checks over HTTP/2, against nghttpd, which speaks nothing else.
@Suite
struct HTTP2CheckTests {
    private func startServer(at endpoint: Endpoint, certificate: String? = nil) throws -> PeerProgram {
        let transport = certificate.map { ["\(endpoint.port)", $0, $0] } ?? ["--no-tls", "\(endpoint.port)"]
        let server = try PeerProgram(
            try #require(Invocation.find("nghttpd")),
            ["--address", "\(endpoint.address)", "--htdocs", "@@", "--echo-upload"] + transport,
            file: "health",
            String(repeating: "x", count: 9000) + "all is well"
        )
        try #require(server.listens(on: endpoint))
        return server
    }

    /// The result of the first check that has ended.
    private func result(
        _ check: HTTPCheck,
        at endpoint: Endpoint,
        _ change: (inout Server) -> Void = { $0.httpProtocol = .h2 }
    ) throws -> CheckReport {
        var server = Server(name: "s1", endpoint: endpoint)
        server.check = ServerCheck()
        server.check?.inter = 30_000
        change(&server)
        var listener = Listener.test(try TestNet.freeEndpoint(), [])
        (listener.httpCheck, listener.servers) = (check, [server])
        listener.timeouts.check = 30_000
        let proxy = try TestProxy(threads: 1)
        try proxy.apply([PlannedListener(listener)])
        try #require(try proxy.eventually { $0.listeners[0].servers[0].lastCheck != nil })
        return try #require(try proxy.listener().servers[0].lastCheck)
    }

    @Test
    func `Status and body decide as they do over HTTP1`() throws {
        let endpoint = try TestNet.freeEndpoint()
        let server = try startServer(at: endpoint)
        var check = HTTPCheck(method: "GET", uri: "/health")
        check.headers = [CheckHeader("X-Check", "1"), CheckHeader("Keep-Alive", "5")]
        check.expect = [HTTPExpectation(.string("all is well"))]
        #expect(try result(check, at: endpoint).result == .passed)
        check.expect = [HTTPExpectation(.string("absent"))]
        #expect(try result(check, at: endpoint).info == "does not contain \"absent\"")
        let missing = try result(HTTPCheck(method: "HEAD", uri: "/missing", host: "h"), at: endpoint)
        #expect(missing.result == .wrongStatus && missing.httpStatus == 404)
        var echo = HTTPCheck(method: "POST", uri: "/echo")
        (echo.body, echo.expect) = ("ping", [HTTPExpectation(.pattern("^ping$"))])
        #expect(try result(echo, at: endpoint).result == .passed)
        let old = try result(HTTPCheck(method: "GET", uri: "/health"), at: endpoint) {
            $0.httpProtocol = .h2
            $0.check?.httpProtocol = .h1
        }
        #expect(old.result == .invalidResponse)
        withExtendedLifetime(server) {}
    }

    @Test
    func `ALPN selects the version of a check`() throws {
        let (authority, endpoint) = (try TestAuthority(), try TestNet.freeEndpoint())
        let server = try startServer(at: endpoint, certificate: try authority.certificate("back.test").path)
        func passes(alpn: [String]?, checkALPN: [String]? = nil, proto: HTTPProtocol? = nil) throws -> Bool {
            try result(HTTPCheck(method: "GET", uri: "/health"), at: endpoint) {
                $0.tls = ServerTLS()
                $0.tls?.isVerified = false
                $0.tls?.protocols = alpn
                $0.check?.protocols = checkALPN
                $0.httpProtocol = proto
            }.result == .passed
        }
        #expect(try passes(alpn: ["h2", "http/1.1"]))
        #expect(try passes(alpn: nil, checkALPN: ["h2"]))
        #expect(try passes(alpn: nil, proto: .h2))
        #expect(try !passes(alpn: ["h2"], checkALPN: ["http/1.1"]))
        withExtendedLifetime((server, authority)) {}
    }

    @Test
    func `A server without HTTP2 fails the check, and the cause is named`() throws {
        let server = try ScriptedServer { peer in
            _ = peer.hear()
            peer.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
        }
        let report = try result(HTTPCheck(), at: server.endpoint)
        #expect(report.result == .invalidResponse && report.info == "no HTTP/2 response")
    }
}
