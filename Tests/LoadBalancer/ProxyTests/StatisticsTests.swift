import Balancing
import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Statistics
import TestSupport
import Testing

/// The counters behind HAProxy's statistics, over time and across threads.
@Suite
struct StatisticsTests {
    private let origins: [Origin]
    private let proxy: TestProxy
    private let endpoint: Endpoint

    init() throws { (proxy, origins, endpoint) = try TestProxy.withOrigins("s1", "s2", threads: 3) }

    @Test
    func `Sessions, queues and their maxima are counted across threads`() throws {
        let listener = Listener.test(endpoint, [origins[0]]) {
            $0.servers[0].maxConnections = 4
            $0.timeouts.queue = 60_000
        }
        try proxy.apply([PlannedListener(listener)])
        var clients: [TestClient] = []
        for count in 1...6 {
            clients.append(try TestClient(endpoint))
            try clients.last?.send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n")
            try proxy.statistics { $0.listeners[0].backend?[.currentSessions] == Int64(count) }
        }
        let busy = try proxy.statistics {
            $0.listeners[0].backend?[.queue] == 2 && $0.listeners[0].servers[0][.currentSessions] == 4
        }
        #expect(busy.listeners[0].rows.map { $0[.currentSessions] } == [6, 4, 6])
        #expect(busy.process[.currentConnections] == 6)
        origins[0].desk.release(6)
        for client in clients { #expect(try client.response().status == 200) }
        clients = []
        let web = try proxy.statistics { $0.listeners[0].rows.allSatisfy { $0[.currentSessions] == 0 } }.listeners[0]
        #expect(web.rows.map { $0[.maxSessions] } == [6, 4, 6] && web.rows.map { $0[.responses2xx] } == [6, 6, 6])
        #expect(web.backend?[.maxQueue] == 2 && web.latency?.count == 6)
        #expect(web.rows.allSatisfy { (1...6).contains($0[.maxSessionRate] ?? 0) })
    }

    @Test
    func `A timeout counts as a slow response, and an aborted download for the client`() throws {
        try proxy.apply([PlannedListener(.test(endpoint, [origins[0]]) { $0.timeouts.server = 60 })])
        #expect(try TestClient(endpoint).get("/hang").status == 504)
        let slow = try proxy.statistics { $0.listeners[0].latency?.count == 1 }.listeners[0]
        #expect(slow.latency?.counts.prefix(6).allSatisfy { $0 == 0 } == true && slow.servers[0][.responseErrors] == 1)
        try proxy.apply([PlannedListener(.test(endpoint, [origins[0]]))])
        do {
            let client = try TestClient(endpoint)
            try client.send("GET /big?30000000 HTTP/1.1\r\nHost: a\r\n\r\n")
            _ = try client.read(1000)
        }
        try proxy.statistics { $0.listeners[0].servers[0][.clientAborts] == 1 && $0.process[.usedPipes] == 0 }
    }

    @Test
    func `A redispatch counts for the server that failed`() throws {
        let refused = try TestNet.freeEndpoint()
        let listener = Listener.test(endpoint, origins) {
            $0.cookie = CookiePersistence(name: "SRV", indirect: true)
            $0.servers[0].endpoint = refused
            ($0.retries, $0.redispatch) = (1, true)
        }
        try proxy.apply([PlannedListener(listener)])
        #expect(try TestClient(endpoint).get("/", "Cookie: SRV=s1\r\n")["x-server"] == "s2")
        let rows = try proxy.statistics { $0.listeners[0].servers[1][.responses2xx] == 1 }.listeners[0].rows.dropFirst()
        #expect(rows.map { $0[.redispatches] } == [1, 0, 1] && rows.map { $0[.balanced] } == [0, 1, 1])
    }

    @Test
    func `Checks count failures and transitions of a server and its pool`() throws {
        let listener = Listener.test(endpoint, [origins[0]]) {
            $0.httpCheck = HTTPCheck()
            $0.httpCheck?.uri = "/health"
            $0.servers[0].check = ServerCheck()
            $0.servers[0].check?.inter = 10
            // Otherwise the interval is the timeout, and a slow response would count as one more failure.
            $0.timeouts.check = 20_000
        }
        try proxy.apply([PlannedListener(listener)])
        let before = try proxy.statistics { $0.listeners[0].servers[0][text: .status] == "UP" }.listeners[0]
        origins[0].setHealthy(false)
        let web = try proxy.statistics {
            $0.listeners[0].servers[0][text: .status] == "DOWN" && $0.listeners[0].servers[0][.checkCode] == 500
        }.listeners[0]
        func growth(_ field: StatisticsField, _ row: Int) -> Int64 {
            (web.rows[row][field] ?? 0) - (before.rows[row][field] ?? 0)
        }
        #expect(growth(.checkFailures, 1) == 3 && growth(.downTransitions, 1) == 1 && growth(.downTransitions, 2) == 1)
        #expect(web.backend?[text: .status] == "DOWN" && web.backend?[.active] == 0)
    }

    @Test
    func `Counters survive changes, and a removed server's are not inherited`() throws {
        var listener = Listener.test(endpoint, [origins[0]])
        try proxy.apply([PlannedListener(listener)])
        for _ in 0..<3 { #expect(try TestClient(endpoint).get("/").status == 200) }
        try proxy.statistics { $0.listeners[0].servers[0][.responses2xx] == 3 }
        listener.servers[0].endpoint = origins[1].endpoint
        try proxy.apply([PlannedListener(listener)])
        #expect(try proxy.statistics().listeners[0].rows.map { $0[.sessions] } == [3, 3, 3])
        for name in ["other", "third"] {
            listener.servers[0].name = name
            try proxy.apply([PlannedListener(listener)])
            #expect(try proxy.statistics().listeners[0].rows.map { $0[.sessions] } == [3, 0, 3])
        }
        try proxy.apply([])
        #expect(try proxy.statistics().process[.requests] == 3)
    }

    @Test
    func `The sessions of one server can be ended`() throws {
        try proxy.apply([PlannedListener(.test(endpoint, [origins[0]], mode: .tcp))])
        let client = try TestClient(endpoint)
        #expect(try client.get("/").status == 200)
        let request = SessionShutdown(listener: "raw", server: "s1")
        #expect(try proxy.client.shutDownSessions(request, deadline: TestProxy.soon))
        #expect(client.isClosed())
        #expect(try TestClient(endpoint).get("/").status == 200)
    }
}

extension TestProxy {
    /// The first snapshot that satisfies the condition.
    @discardableResult
    func statistics(
        file: String = #fileID,
        line: Int = #line,
        when condition: (ProxyStatistics) -> Bool = { _ in true }
    ) throws -> ProxyStatistics {
        var last: ProxyStatistics?
        func table() -> String { last.map { String(decoding: $0.table(), as: UTF8.self) } ?? "" }
        try waitUntil("other statistics than\n\(table())", within: WaitLimit.proxy, file: file, line: line) {
            let snapshot: ProxyStatistics = try #require(try client.statistics(deadline: Self.soon))
            last = snapshot
            return condition(snapshot)
        }
        return try #require(last)
    }
}
