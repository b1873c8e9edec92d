import Balancing
import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import RuleLanguage
import Synchronization
import TestSupport
import Testing

/// `stick on src` and `stick on dst` on real connections.
@Suite
struct StickTests {
    private struct Setup {
        let proxy: TestProxy
        let planned: PlannedListener
        let endpoint: Endpoint

        /// The server that a new connection from an address comes to; nil for none.
        func server(from source: IPAddress? = nil) -> String? { Self.server(at: endpoint, from: source) }

        static func server(at endpoint: Endpoint, from source: IPAddress? = nil) -> String? {
            try? TestClient(endpoint, from: source).get("/x")["x-server"]
        }

        /// Says which servers' nodes are gone.
        func lose(_ names: String...) throws {
            var changed = planned
            for name in names { changed.nodes[name] = .lost }
            try proxy.apply([changed])
        }
    }

    private func start(
        _ key: StickinessKey,
        mode: ListenerMode = .tcp,
        threads: Int = 2,
        _ change: @escaping (inout Listener) -> Void = { _ in }
    ) throws -> Setup {
        let (proxy, origins, endpoint) = try TestProxy.withOrigins("s1", "s2", "s3", threads: threads)
        let planned = PlannedListener(
            .test(endpoint, origins, mode: mode) {
                $0.stick = Stickiness(key)
                if key == .rules { $0.changeRules { $0.stickRules = ["match src", "store-request src"] } }
                change(&$0)
            }
        )
        try proxy.apply([planned])
        return Setup(proxy: proxy, planned: planned, endpoint: endpoint)
    }

    private static func client(_ number: Int) throws -> IPAddress {
        try #require(IPAddress(bytes: [127, 7, UInt8(number / 250), UInt8(number % 250 + 1)]))
    }

    @Test(arguments: [ListenerMode.tcp, .http])
    func `A client's address stays with its server, also when others come and go`(mode: ListenerMode) throws {
        let setup = try start(.source, mode: mode)
        let clients = try (0..<9).map { try Self.client($0) }
        let homes = clients.map { setup.server(from: $0) }
        #expect(Set(homes) == ["s1", "s2", "s3"])
        for _ in 0..<3 { #expect(clients.map { setup.server(from: $0) } == homes) }
        #expect(try setup.proxy.status().listeners[0].picks["stick"] == 27)
        try setup.lose("s2")
        let moved = clients.map { setup.server(from: $0) }
        #expect(!moved.contains("s2"))
        #expect(zip(homes, moved).allSatisfy { $0 == "s2" || $0 == $1 })
        try setup.lose()
        #expect(clients.map { setup.server(from: $0) } == moved, "nobody goes back by himself")
    }

    @Test
    func `A valid cookie comes first, and is remembered for the time without it`() throws {
        let setup = try start(.source, mode: .http) { $0.cookie = CookiePersistence(name: "SRV") }
        func served(_ cookie: String) throws -> String? {
            try TestClient(setup.endpoint).get("/x", cookie.isEmpty ? "" : "Cookie: SRV=\(cookie)\r\n")["x-server"]
        }
        let first = try #require(try served(""))
        let other = first == "s1" ? "s2" : "s1"
        #expect(try served(other) == other)
        #expect(try served("") == other)
        #expect(try served("unknown") == other)
    }

    /// The servers that many clients who come at once are sent to.
    private static func crowd(at endpoint: Endpoint) -> Set<String?> {
        let seen = Mutex<Set<String?>>([])
        let threads = (0..<8).map { _ in
            TestThread {
                for _ in 0..<4 {
                    let server = Setup.server(at: endpoint)
                    seen.withLock { _ = $0.insert(server) }
                }
            }
        }
        for thread in threads { thread.join() }
        return seen.withLock { $0 }
    }

    @Test
    func `All clients go to one backup, and stay when others are back`() throws {
        let setup = try start(.destination, threads: 4) { listener in
            for index in listener.servers.indices { listener.servers[index].isBackup = true }
        }
        #expect(Self.crowd(at: setup.endpoint) == ["s1"])
        try setup.lose("s1")
        #expect(Self.crowd(at: setup.endpoint) == ["s2"])
        try setup.lose()
        #expect(Self.crowd(at: setup.endpoint) == ["s2"])
        try setup.lose("s2")
        #expect(Self.crowd(at: setup.endpoint) == ["s1"])
    }

    @Test
    func `Threads that would each draw another server agree on one, again and again`() throws {
        let setup = try start(.destination, threads: 4) { $0.balance = .random }
        var last: String?
        for _ in 0..<12 {
            if let last { try setup.lose(last) }
            let servers = Self.crowd(at: setup.endpoint)
            #expect(servers.count == 1 && servers.first != last && servers.first != .some(nil), "\(servers)")
            last = servers.first ?? nil
        }
    }

    @Test
    func `Whoever cannot reach the one server waits for it, until it is known to be down`() throws {
        let setup = try start(.destination) {
            $0.balance = .first
            $0.retries = 1
            $0.timeouts.connect = 50
        }
        let held = try TestClient(setup.endpoint)
        #expect(try held.get("/x")["x-server"] == "s1")
        setup.proxy.origins[0].stop()
        #expect(setup.server() == nil && setup.server() == nil)
        #expect(setup.proxy.origins[1].connections + setup.proxy.origins[2].connections == 0)
        try setup.lose("s1")
        let next = setup.server()
        #expect(next != nil && next != "s1" && setup.server() == next)
    }

    @Test
    func `When the one server is out of service its connections end, for all others go elsewhere`() throws {
        let setup = try start(.destination) { $0.balance = .first }
        let held = try TestClient(setup.endpoint)
        #expect(try held.get("/x")["x-server"] == "s1")
        var changed = setup.planned
        changed.listener.servers[0].state = .maint
        try setup.proxy.apply([changed])
        #expect(held.isClosed())
        #expect(setup.server() == "s2")
    }

    @Test
    func `A full queue of the one server sends nobody elsewhere`() throws {
        let setup = try start(.destination, mode: .http) {
            $0.balance = .source
            $0.timeouts.queue = 20_000
            for index in $0.servers.indices {
                $0.servers[index].maxConnections = 1
                $0.servers[index].maxQueue = 1
            }
        }
        let (first, second) = (try TestClient(setup.endpoint), try TestClient(setup.endpoint))
        try first.send("GET /hold HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try setup.proxy.eventually { _ in setup.proxy.origins.contains { $0.desk.present == 1 } })
        try second.send("GET /x HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try setup.proxy.eventually { $0.listeners[0].queued == 1 })
        #expect(try TestClient(setup.endpoint).get("/x")["x-haven-reason"] == "queue-full")
        for origin in setup.proxy.origins { origin.desk.release() }
        #expect(try first.response()["x-server"] == second.response()["x-server"])
    }

    @Test(arguments: ["server", "address", "listener"])
    func `When the one server leaves the configuration its connections end`(gone: String) throws {
        let setup = try start(.destination) { $0.balance = .first }
        let held = try TestClient(setup.endpoint)
        #expect(try held.get("/x")["x-server"] == "s1")
        var changed = setup.planned
        switch gone {
        case "server": changed.listener.servers.removeFirst()
        case "address": changed.listener.servers[0].endpoint = setup.proxy.origins[1].endpoint
        default:
            changed.listener.name = "other"
            changed.listener.servers.removeFirst()
        }
        try setup.proxy.apply([changed])
        #expect(setup.server() == "s2")
        #expect(throws: TestClient.Failure.self) { try held.get("/x") }
    }

    @Test
    func `The one server is not forgotten, whatever an earlier version has stored for its table`() throws {
        let setup = try start(.destination) {
            $0.balance = .first
            $0.stick?.expire = 40
        }
        try setup.lose("s1")
        let held = try TestClient(setup.endpoint)
        #expect(try held.get("/x")["x-server"] == "s2")
        // Nothing can be asked meanwhile, because every question is a use.
        letTimePass(.milliseconds(60))
        var changed = setup.planned
        changed.listener.stick?.size = 50
        try setup.proxy.apply([changed])
        #expect(setup.server() == "s2")
        #expect(try held.get("/x")["x-server"] == "s2")
    }

    @Test
    func `A client whose server refuses moves alone, and one that nobody serves is not remembered`() throws {
        let setup = try start(.source) { $0.timeouts.connect = 50 }
        let client = try Self.client(1)
        let home = try #require(setup.server(from: client))
        let index = try #require(["s1", "s2", "s3"].firstIndex(of: home))
        setup.proxy.origins[index].stop()
        let next = setup.server(from: client)
        #expect(next != nil && next != home && setup.server(from: client) == next)
    }

    /// What the agents do for a virtual IP that moves: one proxy's table, given to another one before its plan.
    @Test(arguments: StickinessKey.allCases)
    func `Another process that is told sends everybody where the first one did`(key: StickinessKey) throws {
        let setup = try start(key) { $0.balance = .random }
        let clients = try (0..<6).map { try Self.client($0) }
        let homes = clients.map { setup.server(from: $0) }
        let nothing = StickUpdate(batches: [], wantsAll: false)
        let news = try setup.proxy.client.exchangeSticks(nothing, deadline: TestProxy.soon)
        #expect(news.batches.count == 1)
        #expect(try setup.proxy.client.exchangeSticks(nothing, deadline: TestProxy.soon).batches.isEmpty)
        let other = try TestProxy()
        let told = StickUpdate(batches: news.batches, wantsAll: false)
        #expect(try other.client.exchangeSticks(told, deadline: TestProxy.soon).batches.isEmpty)
        var planned = setup.planned
        planned.listener.binds = [try TestNet.freeEndpoint()]
        planned.stickEpoch = 9
        try other.apply([planned])
        let moved = Setup(proxy: other, planned: planned, endpoint: planned.listener.binds[0])
        #expect(clients.map { moved.server(from: $0) } == homes)
        // Used under its epoch an entry is the other's own, and the first one follows.
        let back = try other.client.exchangeSticks(nothing, deadline: TestProxy.soon).batches
        let records = try back.flatMap { try StickBatch(text: $0).records }
        #expect(!records.isEmpty && records.allSatisfy { $0.version.epoch == 9 })
        // A new agent wants to know everything.
        let all = StickUpdate(batches: [], wantsAll: true)
        #expect(try other.client.exchangeSticks(all, deadline: TestProxy.soon).batches.count == 1)
    }

    @Test
    func `Behind a wildcard bind, connections leave a writer that another node has replaced`() throws {
        let setup = try start(.destination) {
            $0.binds = $0.binds.map { Endpoint(address: .unspecified, port: $0.port) }
        }
        let client = try TestClient(setup.endpoint)
        let other = try client.get("/x")["x-server"] == "s2" ? "s3" : "s2"
        let version = StickVersion(epoch: 9, count: 1)
        let record = StickRecord(key: .everybody, server: StickServer.number(of: other), version: version, age: 0)
        let batch = StickBatch(listener: setup.planned.listener.name, upTo: 0, records: [record])
        _ = try setup.proxy.client.exchangeSticks(
            StickUpdate(batches: [batch.text], wantsAll: false),
            deadline: TestProxy.soon
        )
        #expect(client.isClosed() && setup.server() == other)
    }

    @Test
    func `A table of another size knows whom the one before knew`() throws {
        let setup = try start(.source) { $0.balance = .random }
        let clients = try (0..<6).map { try Self.client($0) }
        let homes = clients.map { setup.server(from: $0) }
        var changed = setup.planned
        changed.listener.stick?.size = 50
        try setup.proxy.apply([changed])
        #expect(clients.map { setup.server(from: $0) } == homes)
        changed.listener.stick = nil
        try setup.proxy.apply([changed])
        try setup.proxy.apply([setup.planned])
        #expect(setup.server() != nil)
    }
}
