import Balancing
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// `stick on dst` while one process takes over from another: at no moment do they send clients to two servers.
@Suite
struct StickTakeoverTests {
    private let origins: [Origin]
    private let endpoint: Endpoint

    init() throws {
        origins = try ["s1", "s2", "s3"].map { try Origin($0) }
        endpoint = try TestNet.freeEndpoint()
    }

    private func planned(_ mode: ListenerMode, _ change: (inout Listener) -> Void = { _ in }) -> PlannedListener {
        PlannedListener(
            .test(endpoint, origins, mode: mode) {
                $0.stick = Stickiness(.destination)
                $0.balance = .random
                change(&$0)
            }
        )
    }

    /// Clients that are connected, and the servers that they came to.
    private func crowd(_ count: Int) throws -> (clients: [TestClient], servers: Set<String?>) {
        let clients = try (0..<count).map { _ in try TestClient(endpoint) }
        return (clients, Set(try clients.map { try $0.get("/x")["x-server"] }))
    }

    @Test
    func `Only one of two processes decides where the first clients go`() throws {
        let planned = planned(.tcp)
        let (old, new) = (try TestProxy(), try TestProxy())
        try old.apply([planned])
        try new.client.takeSockets(of: old.client, deadline: TestProxy.soon)
        _ = try new.client.apply(new.plan([planned]).following(old.status()), deadline: TestProxy.soon)
        // Nobody came before, so neither knows of a server for all.
        let first = try crowd(12)
        #expect(try first.servers.count == 1 && new.listener("raw").accepted == 0)
        try new.complete(from: old, [planned], within: .seconds(60))
        let second = try crowd(12)
        #expect(second.servers == first.servers)
        #expect(try new.listener("raw").accepted == 12)
        #expect(try old.status().connections == 12)
    }

    @Test
    func `Who has not reached the server yet is cut, for the next process may pick another`() throws {
        let hole = try BlackHole()
        let planned = planned(.tcp) {
            $0.servers.insert(Server(name: "hole", endpoint: hole.endpoint), at: 0)
            $0.balance = .first
        }
        let (old, new) = (try TestProxy(), try TestProxy())
        try old.apply([planned])
        let client = try TestClient(endpoint)
        #expect(try old.eventually { $0.connections == 1 })
        try new.takeOver(from: old, [planned])
        #expect(client.isClosed())
    }

    @Test
    func
        `A process that leaves ends its connections when all go elsewhere, though it saw nothing wrong with their server`()
        throws
    {
        var planned = planned(.tcp)
        let (old, new) = (try TestProxy(), try TestProxy())
        try old.apply([planned])
        let held = try TestClient(endpoint)
        let home = try #require(try held.get("/x")["x-server"])
        try new.takeOver(from: old, [planned])
        func relay() throws {
            let news = try new.client.exchangeSticks(StickUpdate(batches: [], wantsAll: true), deadline: TestProxy.soon)
            _ = try old.client.exchangeSticks(
                StickUpdate(batches: news.batches, wantsAll: false),
                deadline: TestProxy.soon
            )
            try old.client.heartbeat(patience: .seconds(30))
        }
        try relay()
        #expect(try held.get("/x")["x-server"] == home)
        planned.nodes[home] = .lost
        try new.apply([planned])
        #expect(try TestClient(endpoint).get("/x")["x-server"] != home)
        try? relay()
        #expect(throws: TestClient.Failure.self) { try held.get("/x") }
    }

    @Test
    func `A process that leaves picks no other server for all, and follows the one that does`() throws {
        var planned = planned(.http)
        let (old, new) = (try TestProxy(), try TestProxy())
        try old.apply([planned])
        let (first, second) = (try TestClient(endpoint), try TestClient(endpoint))
        let home = try #require(try first.get("/x")["x-server"])
        #expect(try second.get("/x")["x-server"] == home)
        try new.takeOver(from: old, [planned])
        planned.nodes[home] = .lost
        _ = try old.client.apply(old.plan([planned]), deadline: TestProxy.soon)
        #expect(try first.get("/x").status == 503)
        _ = try new.client.apply(new.plan([planned]), deadline: TestProxy.soon)
        let next = try #require(try TestClient(endpoint).get("/x")["x-server"])
        #expect(next != home)
        let news = try new.client.exchangeSticks(StickUpdate(batches: [], wantsAll: false), deadline: TestProxy.soon)
        let told = StickUpdate(batches: news.batches, wantsAll: false)
        _ = try old.client.exchangeSticks(told, deadline: TestProxy.soon)
        #expect(try second.get("/x")["x-server"] == next)
    }
}
