import Balancing
import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// `maxconn`, `maxqueue` and `timeout queue`, with real sockets.
@Suite
struct QueueTests {
    private let origins: [Origin]
    private let proxy: TestProxy
    private let endpoint: Endpoint

    init() throws { (proxy, origins, endpoint) = try TestProxy.withOrigins("s1", "s2", threads: 3) }

    /// A listener whose first server serves one at a time; the second one as many, if it is there.
    private func planned(
        _ servers: Int = 1,
        mode: ListenerMode = .http,
        _ change: (inout Listener) -> Void = { _ in }
    ) -> PlannedListener {
        PlannedListener(
            .test(endpoint, Array(origins.prefix(servers)), mode: mode) {
                if mode == .http { $0.cookie = CookiePersistence(name: "SRV", indirect: true) }
                for index in 0..<servers { $0.servers[index].maxConnections = 1 }
                $0.timeouts.queue = 20_000
                change(&$0)
            }
        )
    }

    /// A client whose request is on its way.
    private func ask(_ path: String, cookie: String? = nil) throws -> TestClient {
        let client = try TestClient(endpoint)
        let field = cookie.map { "Cookie: SRV=\($0)\r\n" } ?? ""
        try client.send("GET \(path) HTTP/1.1\r\nHost: a\r\n\(field)\r\n")
        return client
    }

    /// Whether so many wait for any server, and for each alone.
    private func wait(_ any: Int, _ own: [Int]) throws -> Bool {
        try proxy.eventually { status in
            status.listeners[0].waiting == any && status.listeners[0].servers.map { $0.waiting ?? 0 } == own
        }
    }

    private func isServing(_ count: Int, at origin: Int = 0) throws -> Bool {
        try proxy.eventually { _ in origins[origin].desk.present == count }
    }

    @Test(arguments: [ListenerMode.http, .tcp])
    func `No server ever has more than its limit, and everybody is served`(mode: ListenerMode) throws {
        try proxy.apply([planned(2, mode: mode) { $0.servers[0].maxConnections = 3 }])
        let failures = FailureList()
        let endpoint = endpoint
        let threads = (0..<16).map { number in
            TestThread {
                do {
                    for _ in 0..<10 {
                        let client = try TestClient(endpoint)
                        let cookie = number % 4 == 0 ? "Cookie: SRV=s1\r\n" : ""
                        for _ in 0..<2 where try client.get("/work", cookie).status != 200 { failures.add("status") }
                    }
                } catch { failures.add("\(error)") }
            }
        }
        for thread in threads { thread.join() }
        #expect(failures.all.isEmpty, "\(failures.all.prefix(5))")
        #expect(origins[0].desk.peak <= 3 && origins[1].desk.peak == 1)
        #expect(origins.reduce(0) { $0 + $1.requests } == 320)
        #expect(try proxy.eventually { $0.listeners[0].servers.allSatisfy { $0.places == 0 && $0.waiting == 0 } })
        #expect(try proxy.listener(mode == .http ? "web" : "raw").queued ?? 0 > 0)
    }

    @Test(arguments: [ListenerMode.http, .tcp])
    func `Clients are served in the order of their coming, whatever thread has them`(mode: ListenerMode) throws {
        try proxy.apply([planned(mode: mode)])
        var clients = [try ask("/hold?0")]
        #expect(try isServing(1))
        for number in 1...6 {
            // Every other one wants this server, the others any.
            let isSticky = mode == .http && number % 2 == 0
            clients.append(try ask("/hold?\(number)", cookie: isSticky ? "s1" : nil))
            #expect(
                try proxy.eventually {
                    ($0.listeners[0].waiting ?? 0) + ($0.listeners[0].servers[0].waiting ?? 0) == number
                }
            )
        }
        for client in clients {
            origins[0].desk.release()
            #expect(try client.response().status == 200)
            client.finish()
        }
        #expect(origins[0].desk.order == (0...6).map(String.init))
        #expect(origins[0].desk.peak == 1)
    }

    @Test
    func `Who waits too long is told so, and may ask again`() throws {
        try proxy.apply([planned { $0.timeouts.queue = 100 }])
        let first = try ask("/hold")
        #expect(try isServing(1))
        let second = try ask("/x")
        let response = try second.response()
        #expect(response.status == 503 && response["x-haven-reason"] == "queue-timeout")
        let noted = try #require(try proxy.exchanges(1).first)
        #expect(noted.answer == .queueTimeout && noted.server == nil)
        #expect(noted.waited ?? 0 >= 100)
        origins[0].desk.release()
        #expect(try first.response().status == 200)
        #expect(try second.get("/x").status == 200)
        #expect(try proxy.listener().answers == ["queue-timeout": 1])
    }

    @Test
    func `A cookie's client waits for its server while others go where there is room`() throws {
        try proxy.apply([planned(2)])
        let first = try ask("/hold", cookie: "s1")
        #expect(try isServing(1))
        let second = try ask("/x?2", cookie: "s1")
        #expect(try wait(0, [1, 0]))
        for _ in 0..<4 { #expect(try TestClient(endpoint).get("/x")["x-server"] == "s2") }
        #expect(try TestClient(endpoint).get("/x", "Cookie: SRV=s2\r\n")["x-server"] == "s2")
        origins[0].desk.release()
        #expect(try first.response().status == 200)
        let response = try second.response()
        #expect(response["x-server"] == "s1" && response["set-cookie"] == nil)
    }

    @Test(arguments: [true, false])
    func `With maxqueue reached a client goes elsewhere, if it may`(redispatches: Bool) throws {
        try proxy.apply([
            planned(2) {
                $0.servers[0].maxQueue = 1
                $0.redispatch = redispatches
            }
        ])
        let first = try ask("/hold", cookie: "s1")
        #expect(try isServing(1))
        let second = try ask("/x", cookie: "s1")
        #expect(try wait(0, [1, 0]))
        let third = try TestClient(endpoint).get("/x", "Cookie: SRV=s1\r\n")
        if redispatches {
            #expect(third["x-server"] == "s2" && third["set-cookie"]?.hasPrefix("SRV=s2") == true)
        } else {
            #expect(third.status == 503 && third["x-haven-reason"] == "queue-full")
        }
        origins[0].desk.release()
        #expect(try first.response().status == 200)
        #expect(try second.response()["x-server"] == "s1")
    }

    @Test
    func `Who found the queue full waits from the time of his next request on`() throws {
        let planned = planned {
            $0.servers[0].maxQueue = 1
            $0.redispatch = false
        }
        try proxy.apply([planned])
        let first = try ask("/hold", cookie: "s1")
        #expect(try isServing(1))
        var second: TestClient? = try ask("/x", cookie: "s1")
        #expect(try wait(0, [1]))
        let third = try ask("/x", cookie: "s1")
        #expect(try third.response()["x-haven-reason"] == "queue-full")
        second?.finish()
        second = nil
        #expect(try wait(0, [0]))
        var brief = planned
        brief.listener.timeouts.queue = 300
        try proxy.apply([brief])
        #expect(try ask("/x", cookie: "s1").response()["x-haven-reason"] == "queue-timeout")
        let asked = Clock.monotonic()
        #expect(try third.get("/x", "Cookie: SRV=s1\r\n")["x-haven-reason"] == "queue-timeout")
        // A busy machine makes it longer, never shorter.
        #expect(Clock.monotonic() - asked >= .milliseconds(200))
        origins[0].desk.release()
        #expect(try first.response().status == 200)
    }

    @Test
    func `A client that goes away leaves the queue, and its request reaches nobody`() throws {
        try proxy.apply([planned()])
        let first = try ask("/hold?first")
        #expect(try isServing(1))
        var leaving: TestClient? = try ask("/hold?leaving")
        #expect(try wait(1, [0]))
        let sticky = try ask("/hold?sticky", cookie: "s1")
        #expect(try wait(1, [1]))
        sticky.finish()
        #expect(try wait(1, [0]))
        let last = try ask("/hold?last")
        #expect(try wait(2, [0]))
        withExtendedLifetime(leaving) {}
        leaving = nil
        #expect(try wait(1, [0]))
        origins[0].desk.release(2)
        #expect(try first.response().status == 200)
        #expect(try last.response().status == 200)
        #expect(origins[0].desk.order == ["first", "last"])
        #expect(sticky.isClosed())
    }

    @Test
    func `A client that is cut off gives its place to the next`() throws {
        try proxy.apply([planned { $0.timeouts.server = TestProxy.briefTimeout }])
        let first = try ask("/hang")
        let second = try ask("/x")
        #expect(try first.response().status == 504)
        #expect(try second.response().status == 200)
        origins[0].stop()
        #expect(try TestClient(endpoint).get("/x").status == 503)
        #expect(try proxy.eventually { $0.listeners[0].servers[0].places == 0 })
    }

    /// What happens to the server that clients wait for.
    enum Loss: CaseIterable {
        case maintenance, lost, removed
    }

    @Test(arguments: Loss.allCases, [true, false])
    func `Who waits for a server that goes is sent elsewhere at once`(loss: Loss, redispatches: Bool) throws {
        func plan(_ change: (inout PlannedListener) -> Void = { _ in }) -> PlannedListener {
            var plan = planned(2) {
                $0.redispatch = redispatches
                // Whoever does not go elsewhere waits for its end; others have time on a slow machine, too.
                $0.timeouts.queue = loss == .maintenance && !redispatches ? 600 : 30_000
                // The request that is under way may be sent there, too.
                $0.servers[1].maxConnections = nil
            }
            change(&plan)
            return plan
        }
        try proxy.apply([plan()])
        let first = try ask("/hold", cookie: "s1")
        #expect(try isServing(1))
        let waiting = try (0..<3).map { _ in try ask("/x", cookie: "s1") }
        #expect(try wait(0, [3, 0]))
        try proxy.apply([
            plan {
                switch loss {
                case .maintenance: $0.listener.servers[0].state = .maint
                case .lost: $0.nodes["s1"] = .lost
                case .removed: $0.listener.servers.removeFirst()
                }
            }
        ])
        for client in waiting {
            let response = try client.response()
            if loss == .maintenance && !redispatches {
                // As in HAProxy.
                #expect(response.status == 503 && response["x-haven-reason"] == "queue-timeout")
            } else {
                #expect(response["x-server"] == "s2" && response["set-cookie"]?.hasPrefix("SRV=s2") == true)
            }
        }
        for origin in origins { origin.desk.release() }
        withExtendedLifetime(first) {}
    }

    @Test
    func `A server that was removed has no place for those who wait for any`() throws {
        try proxy.apply([planned(2)])
        let held = try ["s1", "s2"].map { try ask("/hold", cookie: $0) }
        #expect(try isServing(1) && isServing(1, at: 1))
        let waiting = try (0..<2).map { _ in try ask("/x") }
        #expect(try wait(2, [0, 0]))
        try proxy.apply([planned(1)])
        origins[1].desk.release()
        #expect(try held[1].response().status == 200)
        try proxy.comeRound()
        #expect(try proxy.listener().queued == 2)
        origins[0].desk.release()
        for client in [held[0]] + waiting { #expect(try client.response()["x-server"] == "s1") }
    }

    @Test
    func `A new limit counts for those who wait and for those who are served`() throws {
        try proxy.apply([planned { $0.servers[0].maxConnections = nil }])
        var clients = try (0..<2).map { _ in try ask("/hold") }
        #expect(try isServing(2))
        // Both are counted, so nobody else comes in.
        try proxy.apply([planned { $0.servers[0].maxConnections = 2 }])
        clients += try (0..<4).map { _ in try ask("/hold") }
        #expect(try wait(4, [0]))
        #expect(origins[0].desk.peak == 2)
        try proxy.apply([planned { $0.servers[0].maxConnections = 3 }])
        #expect(try wait(3, [0]) && isServing(3))
        try proxy.apply([planned()])
        origins[0].desk.release(2)
        #expect(try isServing(1))
        #expect(try wait(3, [0]))
        try proxy.apply([planned { $0.servers[0].maxConnections = nil }])
        #expect(try isServing(4))
        origins[0].desk.release(4)
        for client in clients { #expect(try client.response().status == 200) }
    }

    @Test
    func `A limit that changes all the time loses nobody`() throws {
        try proxy.apply([planned(2)])
        let failures = FailureList()
        let endpoint = endpoint
        let threads = (0..<8).map { number in
            TestThread {
                do {
                    for _ in 0..<40 {
                        let cookie = number % 2 == 0 ? "Cookie: SRV=s1\r\n" : ""
                        if try TestClient(endpoint).get("/work", cookie).status != 200 { failures.add("status") }
                    }
                } catch { failures.add("\(error)") }
            }
        }
        for round in 0..<30 {
            try proxy.apply([planned(2) { $0.servers[0].maxConnections = [1, 4, nil][round % 3] }])
        }
        for thread in threads { thread.join() }
        #expect(failures.all.isEmpty, "\(failures.all.prefix(5))")
        try proxy.apply([planned(2)])
        #expect(try proxy.eventually { $0.listeners[0].servers.allSatisfy { $0.places == 0 } })
    }

    @Test
    func `Those who wait go to a server that comes back`() throws {
        func plan(_ state: ServerAdminState) -> PlannedListener { planned(2) { $0.servers[1].state = state } }
        try proxy.apply([plan(.maint)])
        let first = try ask("/hold")
        #expect(try isServing(1))
        let second = try ask("/x")
        #expect(try wait(1, [0, 0]))
        try proxy.apply([plan(.ready)])
        #expect(try second.response()["x-server"] == "s2")
        origins[0].desk.release()
        #expect(try first.response().status == 200)
    }

    @Test
    func `With minconn the limit follows the load`() throws {
        try proxy.apply([
            planned {
                ($0.servers[0].minConnections, $0.servers[0].maxConnections) = (1, 4)
                $0.fullConnections = 8
            }
        ])
        var clients: [TestClient] = []
        for (load, served) in [(1, 1), (3, 1), (4, 2), (6, 3), (8, 4), (10, 4)] {
            clients += try (clients.count..<load).map { _ in try ask("/hold") }
            #expect(try isServing(served) && wait(load - served, [0]), "\(load)")
            #expect(try proxy.listener().servers[0].limit == served)
        }
        // With the load the limit goes down again: of five who are left two are served.
        origins[0].desk.release(5)
        #expect(try isServing(2) && wait(3, [0]))
        origins[0].desk.release(5)
        for client in clients { #expect(try client.response().status == 200) }
        #expect(origins[0].desk.peak == 4)
        #expect(try proxy.eventually { $0.listeners[0].servers[0].limit == 1 })
    }

    @Test
    func `The limit grows with the share of a server that comes up again`() throws {
        func plan(_ state: ServerAdminState) -> PlannedListener {
            planned {
                $0.servers[0].state = state
                $0.servers[0].maxConnections = 32
                $0.servers[0].slowStart = 3_600_000
            }
        }
        try proxy.apply([plan(.ready)])
        #expect(try proxy.listener().servers[0].limit == 32)
        try proxy.apply([plan(.maint)])
        try proxy.apply([plan(.ready)])
        #expect(try proxy.listener().servers[0].limit == 2)
        let clients = try (0..<3).map { _ in try ask("/hold") }
        #expect(try wait(1, [0]) && isServing(2))
        origins[0].desk.release(3)
        for client in clients { #expect(try client.response().status == 200) }
    }
}
