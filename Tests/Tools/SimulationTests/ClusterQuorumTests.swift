import ClusterModel
import Primitives
import ReplicatedState
import Simulation
import Testing

/// Whole nodes in clusters of an even size: the survivors of a half keep what they run, prove the others dead and recover.
@Suite
struct ClusterQuorumTests {
    private func started(nodes: Int, seed: UInt64) throws -> ClusterSimulator {
        var simulator = ClusterSimulator(options: ClusterOptions(ClusterOptions.example(nodes: nodes)), seed: seed)
        let isUp = try simulator.run(for: .seconds(12)) { $0.unfinished == nil }
        #expect(isUp, "seed \(seed): \(simulator.unfinished ?? "")")
        try simulator.run(for: .milliseconds(500 + Int64(seed) * 37))
        return simulator
    }

    @Test(arguments: 1...6)
    func `A leader that is left of two powers the other off once, stops nothing and takes the rest`(seed: UInt64) throws
    {
        var simulator = try started(nodes: 2, seed: seed)
        let survivor = try #require(simulator.leader)
        let dies = try #require(simulator.voters.first { $0 != survivor })
        let names = simulator.state.configuration.resources.map(\.name)
        let kept = names.filter { simulator.places(of: $0) == [survivor] }
        simulator.powerOff(dies)
        try takeOver(&simulator, survivor)
        for name in kept { #expect(simulator.stops(of: name) == 0, "\(name)") }
        try comeBack(&simulator)
    }

    @Test(arguments: 1...6)
    func `A follower that is left of two powers the leader off once and takes over`(seed: UInt64) throws {
        var simulator = try started(nodes: 2, seed: seed)
        // The follower must know that it is listed as a voter.
        try simulator.run(for: .seconds(1))
        let dies = try #require(simulator.leader)
        let survivor = try #require(simulator.voters.first { $0 != dies })
        simulator.powerOff(dies)
        try takeOver(&simulator, survivor)
        try comeBack(&simulator)
    }

    private func takeOver(_ simulator: inout ClusterSimulator, _ survivor: NodeID) throws {
        let names = simulator.state.configuration.resources.map(\.name)
        let isBack = try simulator.run(for: .seconds(25)) { cluster in
            cluster.fences == 1 && cluster.leader == survivor
                && names.allSatisfy { cluster.places(of: $0) == [survivor] }
        }
        guard isBack else { throw simulator.failure("\(survivor) does not take over") }
    }

    private func comeBack(_ simulator: inout ClusterSimulator) throws {
        let isWhole = try simulator.run(for: .seconds(30)) { $0.unfinished == nil }
        guard isWhole else { throw simulator.failure(simulator.unfinished ?? "") }
        #expect(simulator.fences == 1)
    }

    @Test(arguments: 1...4)
    func `Of four nodes cut into halves one half shoots, and everything runs again`(seed: UInt64) throws {
        var simulator = try started(nodes: 4, seed: seed)
        let leader = try #require(simulator.leader)
        let other = try #require(simulator.voters.first { $0 != leader })
        let half = [leader, other]
        simulator.partition([half, simulator.voters.filter { !half.contains($0) }])
        try simulator.run(for: .seconds(4))
        #expect(simulator.fences == 0)
        try simulator.run(for: .seconds(5))
        #expect(simulator.leader.map(half.contains) == true)
        #expect(simulator.fences == 2)
        simulator.heal()
        let isWhole = try simulator.run(for: .seconds(30)) { $0.unfinished == nil }
        #expect(isWhole, "\(simulator.unfinished ?? "")")
        #expect(simulator.fences == 2)
    }

    private func halves(of simulator: ClusterSimulator) throws -> (leading: [NodeID], other: [NodeID]) {
        let leader = try #require(simulator.leader)
        let rest = simulator.voters.filter { $0 != leader }
        return ([leader] + rest.prefix(rest.count / 2), Array(rest.dropFirst(rest.count / 2)))
    }

    @Test(arguments: [2, 4], 1...2)
    func `The leader's half wins a second split, and the rebooted half never fences back`(
        nodes: Int,
        seed: UInt64
    ) throws {
        var site = try Site(nodes: nodes, onLeader: true, seed: seed)
        let (leading, other) = try halves(of: site.cluster)
        site.cluster.partition([leading, other])
        try site.run(5)
        site.cluster.heal()
        try #require(try site.cluster.run(for: .seconds(5)) { $0.unfinished == nil })
        try site.run(1)
        site.cluster.partition([leading, other])
        try site.run(45)
        #expect(site.cluster.fences == other.count && site.cluster.leader == site.holder)
    }

    @Test(arguments: [1.0, 4.0])
    func `A half that loses a member during the grace loses the fence race, and fences no node`(after: Double) throws {
        var site = try Site(nodes: 4, onLeader: true)
        let (leading, other) = try halves(of: site.cluster)
        site.cluster.partition([leading, other])
        try site.run(after)
        site.cluster.pause(leading[1], for: .seconds(1))
        try site.run(20)
        #expect(site.cluster.fences == 2 && site.cluster.leader.map(other.contains) == true)
    }

    /// As when the other half's first fence hits: the rest cannot win, and would only take the winner down too.
    @Test(arguments: [4, 6], [5.4, 5.5])
    func `A half that loses a member just before its turn fences no node`(nodes: Int, after: Double) throws {
        var site = try Site(nodes: nodes, onLeader: true)
        let (leading, other) = try halves(of: site.cluster)
        site.cluster.partition([leading, other])
        try site.run(after)
        site.cluster.powerOff(leading[1])
        try site.run(16)
        #expect(site.cluster.leader.map(other.contains) == true)
    }

    /// Leadership moves to the best-connected node before any fence (F5 in docs/internals/quorum-and-leases.md).
    @Test(arguments: 1...8)
    func `Nobody is powered off whom only the leader does not reach`(seed: UInt64) throws {
        var simulator = ClusterSimulator(options: ClusterOptions(ClusterOptions.example(nodes: 3)), seed: seed)
        #expect(try simulator.run(for: .seconds(10)) { $0.unfinished == nil })
        try simulator.run(for: .milliseconds(6000 + Int64(seed) * 37))
        let leader = try #require(simulator.leader)
        let far = try #require(simulator.voters.last { $0 != leader })
        simulator.partition([[leader], [far]])
        try simulator.run(for: .seconds(8))
        #expect(simulator.fences == 0)
        #expect(simulator.unfinished == nil, "\(simulator.unfinished ?? "")")
    }
}
