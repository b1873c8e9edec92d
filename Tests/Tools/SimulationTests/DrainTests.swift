import ClusterModel
import LoadBalancerModel
import Primitives
import ReplicatedState
import Simulation
import Testing

/// A drain with an end, while leaders come and go.
@Suite
struct DrainTests {
    private static let within = 30

    /// A cluster in which a drain of half a minute has just been ordered.
    private func draining(seed: UInt64) throws -> ClusterSimulator {
        var options = ClusterOptions(ClusterOptions.example(nodes: 3))
        options.machines.clockErrorPercent = 1
        var simulator = ClusterSimulator(options: options, seed: seed)
        let isReady = try simulator.run(for: .seconds(10)) {
            $0.unfinished == nil && $0.state.protocolLevel == ProtocolLevel.newest
        }
        #expect(isReady, "\(simulator.unfinished ?? "")")
        let endpoint = try #require(Endpoint("10.0.0.1:80"))
        let bind = try #require(Endpoint("10.0.0.9:80"))
        simulator.configure {
            var listener = Listener(name: "web", binds: [bind], mode: .http)
            listener.servers = [Server(name: "s1", endpoint: endpoint)]
            listener.servers[0].state = .drain
            listener.servers[0].drain = ServerDrain(within: Milliseconds(Int64(Self.within) * 1000))
            $0.listeners = [listener]
        }
        let isOrdered = try simulator.run(for: .seconds(2)) { !$0.state.configuration.drains.isEmpty }
        #expect(isOrdered)
        return simulator
    }

    private func isOver(_ simulator: ClusterSimulator) -> Bool {
        simulator.state.configuration.listeners.first?.servers.first?.state == .maint
    }

    /// From the order on, `spent` seconds of it being over: not before its time, and not much later.
    private func expectEnd(of simulator: inout ClusterSimulator, spent: Int) throws {
        let wasEarly = try simulator.run(for: .seconds(Self.within - spent - 2)) { isOver($0) }
        #expect(!wasEarly)
        let ended = try simulator.run(for: .seconds(5)) { isOver($0) }
        #expect(ended)
    }

    @Test(arguments: 1...3)
    func `It ends in time although its leader died`(seed: UInt64) throws {
        var simulator = try draining(seed: seed)
        try simulator.run(for: .seconds(10))
        simulator.powerOff(try #require(simulator.leader))
        try expectEnd(of: &simulator, spent: 10)
        // One entry in the log, and then it rests.
        let version = simulator.state.version
        try simulator.run(for: .seconds(5))
        #expect(simulator.state.version == version)
    }

    @Test(arguments: 1...3)
    func `It ends in time although every agent was started anew meanwhile`(seed: UInt64) throws {
        var simulator = try draining(seed: seed)
        try simulator.run(for: .seconds(10))
        for node in simulator.voters { simulator.killAgent(node) }
        for node in simulator.voters { simulator.startAgent(node) }
        try expectEnd(of: &simulator, spent: 10)
    }
}
