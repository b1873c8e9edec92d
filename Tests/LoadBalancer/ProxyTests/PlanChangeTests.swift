import Balancing
import LoadBalancerModel
import Primitives
import ProxyControl
import Testing

/// Plans of which only what is new is sent, and a status that comes in parts.
@Suite
struct PlanChangeTests {
    private func listener(_ name: String, servers: Int) throws -> PlannedListener {
        var listener = Listener(name: name, binds: [try TestNet.freeEndpoint()], mode: .tcp)
        listener.servers = try (0..<servers).map { index in
            let endpoint = try #require(Endpoint("192.0.2.\(index % 250 + 1):\(index / 250 + 1)"))
            return Server(name: "s\(index)", endpoint: endpoint)
        }
        return PlannedListener(listener)
    }

    @Test
    func `A proxy does what the newest plan says, whoever gave it the one before`() throws {
        let proxy = try TestProxy()
        var listeners = try ["a", "b", "c", "d"].map { try listener($0, servers: 200) }
        try proxy.apply(listeners)
        listeners[2].listener.servers[7].state = .maint
        listeners.swapAt(0, 1)
        try proxy.apply(listeners)
        let status = try proxy.status()
        #expect(status.listeners.map(\.name) == ["b", "a", "c", "d"])
        #expect(status.listeners.allSatisfy { $0.servers.count == 200 })
        #expect(status.listeners[2].servers[7].status == .maint)
        let other = try ProxyClient(path: proxy.controlPath, deadline: TestProxy.soon)
        // Even under the same generation.
        let foreign = ProxyPlan(generation: status.generation, listeners: listeners.reversed())
        #expect(try other.apply(foreign, deadline: TestProxy.soon).refusal == nil)
        #expect(try proxy.status().listeners.map(\.name) == ["d", "c", "a", "b"])
        listeners[0].listener.servers[0].state = .maint
        try proxy.apply(listeners)
        #expect(try proxy.status().listeners.map(\.name) == ["b", "a", "c", "d"])
        #expect(try proxy.status().listeners[0].servers[0].status == .maint)
        #expect(try proxy.status().listeners[2].servers[7].status == .maint)
    }

    /// Sockets came faster than they were taken over, and the proxy closed the connection.
    @Test
    func `Hundreds of sockets are handed over at once`() throws {
        let proxy = try TestProxy(threads: 1)
        let port = try TestNet.freeEndpoint().port
        let listeners = try (0..<50).map { number in
            let binds = try (1...16).map {
                Endpoint(address: try #require(IPAddress("127.77.\(number).\($0)")), port: port)
            }
            return PlannedListener(Listener(name: "l\(number)", binds: binds, mode: .tcp))
        }
        try proxy.apply(listeners)
        #expect(try proxy.status().listeners.count == 50)
    }

    @Test
    func `What is wrong with a change is told, and the plan before it goes on`() throws {
        let proxy = try TestProxy()
        var listeners = try ["a", "b"].map { try listener($0, servers: 2) }
        try proxy.apply(listeners)
        listeners[1].listener.servers[0].weight = 257
        let refused = try proxy.client.apply(proxy.plan(listeners), deadline: TestProxy.soon)
        #expect(refused.refusal == "listener b: server s0: weight must be 0 to 256")
        listeners[1].listener.servers[0].weight = 1
        listeners[1].listener.name = "a"
        #expect(try proxy.client.apply(proxy.plan(listeners), deadline: TestProxy.soon).refusal != nil)
        #expect(try proxy.status().listeners.map(\.name) == ["a", "b"])
        listeners.removeFirst()
        try proxy.apply(listeners)
        #expect(try proxy.status().listeners.map(\.name) == ["a"])
    }
}
