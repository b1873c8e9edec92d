import ClusterModel
import NodeCore
import Primitives
import ReplicatedState
import Timing

/// L9: after the nodes have gone down in turn, any majority of the configured voters comes up.
struct PowerCutCheck {
    /// In the order in which they go down.
    private let hosts: [SimulatedHost]
    private let majority: Set<NodeID>
    private let isClean: Bool

    /// Nil for three seeds of four, and unless the voter set shrinks and every node can fence every other.
    init?(_ simulator: borrowing ClusterSimulator) {
        var random: SeededGenerator = SeededGenerator(seed: simulator.seed ^ 0x7600_0009)
        let state: ClusterState = simulator.state
        guard random.hits(perMille: 250), state.permitsBypass, simulator.options.checksDevices,
            state.configuration.nodes.allSatisfy({ !state.usableLevels(for: $0.id).isEmpty })
        else { return nil }
        hosts = simulator.hosts.filter(\.isMember).shuffled(using: &random)
        let voters: [NodeID] = hosts.map(\.id).filter { state.configuration.node($0)?.role.votes == true }
        majority = Set(voters.dropLast().shuffled(using: &random).prefix(voters.count / 2 + 1))
        isClean = Bool.random(using: &random)
    }

    func run(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        simulator.network.quality = NetworkQuality()
        for host in hosts {
            if isClean {
                simulator.leave(host.id)
                try simulator.run(for: .seconds(20)) { _ in host.agent == nil }
            }
            host.isHeldDown = true
            simulator.powerOff(host.id)
            try simulator.run(for: .seconds(5))
        }
        let boot: Duration = simulator.options.hardware.bootTime + simulator.options.hardware.portDelay
        let first: [SimulatedHost] = hosts.filter { majority.contains($0.id) }
        Self.powerOn(first, &simulator)
        let isUp: Bool = try simulator.run(for: boot + CoreTimes.bootWait * 2) { [first] cluster in
            let now: TrueTime = cluster.now
            return first.allSatisfy { $0.holdsLease(at: now) }
        }
        guard isUp else { throw simulator.failure("L9: the majority \(majority.sorted()) does not come up") }
        // S1 must survive the last voters booting unheard.
        let rest: [SimulatedHost] = hosts.filter { !majority.contains($0.id) }
        simulator.partition([first.map(\.id), rest.map(\.id)])
        Self.powerOn(rest, &simulator)
        try simulator.run(for: boot + .seconds(15))
    }

    private static func powerOn(_ hosts: [SimulatedHost], _ simulator: inout ClusterSimulator) {
        for host in hosts {
            host.isHeldDown = false
            simulator.powerOn(host.id)
        }
    }
}
