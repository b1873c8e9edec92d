import LoadBalancerModel
import Primitives
import ProxyControl
import RuleLanguage
import Testing

/// Stick table counters and variables in the running proxy; the differential test has the meaning of each counter.
@Suite
struct RateLimitTests {
    private final class Rig {
        let proxy: TestProxy
        let endpoint: Endpoint
        var listener: Listener

        init(mode: ListenerMode = .http, size: Int = 100, _ change: (inout ListenerRules) -> Void) throws {
            (proxy, _, endpoint) = try TestProxy.withOrigins("a", threads: 2)
            listener = .test(endpoint, proxy.origins, mode: mode) { $0.name = "web" }
            var rules = ListenerRules()
            let columns: [CounterTableSettings.Column] = [
                .init(.errorRate, period: 3_600_000), .init(.currentConnections),
            ]
            rules.counterTable = CounterTableSettings(size: size, columns: columns)
            change(&rules)
            listener.rules = rules
            try apply()
        }

        func apply() throws { try proxy.apply([PlannedListener(listener)]) }

        func status(from source: String, answer: Int = 200) throws -> Int {
            try TestClient(endpoint, from: IPAddress(source)).get("/", "X-At: a \(answer)\r\n").status
        }

        func table(clearing key: String? = nil) throws -> [String] {
            var query = TableQuery(table: "web")
            (query.key, query.clears) = (key, key != nil)
            return try #require(try proxy.client.table(query, deadline: TestProxy.soon)).lines
        }
    }

    private static let limit = ["track-sc0 src", "deny deny_status 429 if { sc_http_err_rate(0) gt 2 }"]

    @Test
    func `A client over the limit is refused until it is cleared, and why names the limit`() throws {
        let rig = try Rig { $0.httpRequest = Self.limit }
        #expect(try (0..<4).map { _ in try rig.status(from: "127.0.0.2", answer: 401) } == [401, 401, 401, 429])
        #expect(try rig.proxy.exchanges(4).contains { $0.rule?.hasSuffix("(limit: http_err_rate over 2)") == true })
        #expect(try rig.status(from: "127.0.0.3") == 200)
        rig.listener.timeouts.client = 50_000
        try rig.apply()
        #expect(try rig.status(from: "127.0.0.2") == 429)
        #expect(try rig.table().contains { $0.contains("key=127.0.0.2 ") && $0.hasSuffix("http_err_rate(3600000)=5") })
        _ = try rig.table(clearing: "127.0.0.2")
        #expect(try rig.status(from: "127.0.0.2") == 200)
    }

    @Test
    func `A full table locks nobody out`() throws {
        let rig = try Rig(size: 1) {
            $0.tcpRequest = ["connection track-sc0 src"]
            $0.httpRequest = [Self.limit[1]]
        }
        let holder = try TestClient(rig.endpoint, from: IPAddress("127.0.0.2"))
        #expect(try holder.get("/").status == 200)
        #expect(try (3..<9).allSatisfy { try rig.status(from: "127.0.0.\($0)") == 200 })
        #expect(try rig.table().count == 1 && holder.get("/").status == 200)
    }

    @Test(arguments: [ListenerMode.http, .tcp])
    func `A connection counts until it closes, also across a change of its table`(mode: ListenerMode) throws {
        let rig = try Rig(mode: mode) {
            $0.tcpRequest = ["connection track-sc0 src", "connection reject if { sc_conn_cur(0) gt 1 }"]
        }
        var first: TestClient? = try TestClient(rig.endpoint)
        #expect(try first?.get("/").status == 200)
        #expect(throws: (any Error).self) { try TestClient(rig.endpoint).get("/") }
        first = nil
        #expect(try rig.proxy.eventually { _ in (try? rig.table().first?.contains("conn_cur=0")) == true })
        let second = try TestClient(rig.endpoint)
        #expect(try second.get("/").status == 200)
        rig.listener.rules?.counterTable?.size = 50
        try rig.apply()
        #expect(try second.get("/").status == 200 && rig.table() == [])
    }

    @Test
    func `A variable of one request is gone in the next, and one of the session stays`() throws {
        let rig = try Rig {
            $0.httpRequest = ["set-var(txn.a) req.hdr(a)", "set-var(sess.a) req.hdr(a)"]
            $0.httpResponse = ["set-header Values <%[var(txn.a)]><%[var(sess.a)]>"]
        }
        let client = try TestClient(rig.endpoint)
        #expect(try client.get("/", "A: secret\r\n")["values"] == "<secret><secret>")
        #expect(try client.get("/")["values"] == "<><secret>")
        #expect(try (0..<8).allSatisfy { _ in try TestClient(rig.endpoint).get("/")["values"] == "<><>" })
    }
}
