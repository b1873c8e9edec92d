import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// Requests on a reused connection to a host that has become unreachable.
@Suite
struct DeliveryTests {
    /// Sends a request to `s1` on a connection that has been used before.
    private func response(
        _ method: String = "GET",
        _ fields: String = "",
        isReachable: Bool = false,
        _ change: (inout Listener) -> Void
    ) throws -> (status: Int, requestsAtOther: Int) {
        let (proxy, origins, endpoint) = try TestProxy.withOrigins("s1", "s2", threads: 1)
        let listener = Listener.test(endpoint, origins) {
            ($0.balance, $0.timeouts.server) = (.first, 3500)
            change(&$0)
        }
        try proxy.apply([PlannedListener(listener)])
        let client = try TestClient(endpoint)
        // A POST reuses a connection only once the server has shown that it keeps them.
        for _ in 0..<2 { try #require(try client.get("/")["x-server"] == "s1") }
        if !isReachable { try origins[0].dropPackets() }
        try client.send("\(method) / HTTP/1.1\r\nHost: a\r\n\(fields)Content-Length: 0\r\n\r\n")
        return try withExtendedLifetime(proxy) { (try client.response().status, origins[1].requests) }
    }

    @Test(arguments: ["GET", "PUT"])
    func `An idempotent request that is not acknowledged goes to another server`(method: String) throws {
        #expect(try response(method) { $0.timeouts.server = 20_000 } == (200, 1))
    }

    @Test
    func `A POST is not sent twice`() throws {
        #expect(try response("POST") { $0.reuse = .always } == (504, 0))
    }

    @Test
    func `A slow server keeps the request until its timeout`() throws {
        #expect(try response("GET", "X-At: s1 hang\r\n", isReachable: true) { _ in } == (504, 0))
    }

    @Test
    func `A request that may not be redispatched waits for its server`() throws {
        #expect(try response { $0.retries = 0 } == (504, 0))
        #expect(try response("GET", "Cookie: SRV=s1\r\n") { $0.cookie = CookiePersistence(name: "SRV") } == (504, 0))
    }
}
