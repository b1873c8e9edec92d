import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery
import ReplicatedState

/// L7: a node that may keep serving does, after one last disturbance of all other nodes of a healthy cluster.
struct KeepingCheck {
    private enum Disturbance: CaseIterable {
        case leaderDies
        case othersLeave
        case disksFill
        case othersLosePower
        case pairSplits
    }

    /// A virtual IP without constraints, which no other resource can take along.
    static let address: ResourceName = "lone-ip"
    /// Longer than the retention, so that `no-quorum-policy` would have applied.
    private static let observation: Duration = .seconds(20)
    /// How long probes may take to justify a claim, with the slowest profile.
    private static let claimTime: Duration = .seconds(8)

    private let holder: SimulatedHost
    private let others: [SimulatedHost]
    private let disturbance: Disturbance
    private let state: ClusterState

    /// Nil if the cluster is not one in which a node may keep serving.
    init?(_ simulator: borrowing ClusterSimulator) {
        var random: SeededGenerator = SeededGenerator(seed: simulator.seed ^ 0x6400_0007)
        let (members, now): ([SimulatedHost], TrueTime) = (simulator.hosts.filter(\.isMember), simulator.now)
        state = simulator.state
        guard let holder: SimulatedHost = members.first(where: { $0.answers(for: Self.address, at: now) }),
            let drawn: Disturbance = Disturbance.allCases.randomElement(using: &random),
            state.configuration.node(holder.id)?.role.votes == true, state.protocolLevel >= Pledge.protocolLevel
        else { return nil }
        (self.holder, others, disturbance) = (holder, members.filter { $0 !== holder }, drawn)
    }

    func run(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        // Lost requests and pledges can end a lease like lost heartbeats.
        (simulator.network.quality, simulator.lostProbes) = (NetworkQuality(), 0)
        try simulator.run(for: .seconds(3))
        let isLastNode: Bool = state.configuration.properties.lastNodeServes == true
        switch disturbance {
        case .leaderDies:
            guard let leader: NodeID = simulator.leader, leader != holder.id else { return }
            simulator.powerOff(leader)
            try expectLease(for: .seconds(5), &simulator)
        case .disksFill:
            for host in others { simulator.fillDisk(of: host.id) }
            simulator.provokeWrites()
            try expectLease(for: .seconds(5), &simulator)
        case .othersLeave:
            for host in others {
                simulator.leave(host.id)
                try simulator.run(for: Self.observation) { _ in host.agent == nil }
            }
            if isLastNode { try expectAddress(&simulator) } else { try expectLease(for: Self.observation, &simulator) }
            // Without stickiness, the address may have moved to a node that left later.
            guard holder.answers(for: Self.address, at: simulator.now) else { break }
            simulator.pause(holder.id, for: .seconds(1))
            try expectAddress(&simulator)
        case .pairSplits: return try expectSurvivor(&simulator)
        case .othersLosePower:
            guard isLastNode else { return }
            for host in others {
                host.isHeldDown = true
                simulator.powerOff(host.id)
            }
            try expectAddress(&simulator)
        }
        // S1 and S16 must survive voters that boot without hearing the holder.
        simulator.partition([[holder.id], others.map(\.id)])
        for host in others {
            host.isHeldDown = false
            if host.isPowered { simulator.startAgent(host.id) } else { simulator.powerOn(host.id) }
        }
        try simulator.run(for: .seconds(10))
    }

    /// Unless a site's own delays are shorter than its BMCs need, a fence race costs one node.
    private func expectSurvivor(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        guard others.count == 1, state.configuration.fenceDevices.allSatisfy({ $0.longestDelay == nil }) else { return }
        let start: TrueTime = simulator.now
        // Wrong clocks would use up the margin of the slowest BMCs.
        try simulator.withExactClocks { cluster throws(SimulationFailure) in
            cluster.partition([[holder.id], others.map(\.id)])
            try cluster.run(for: Self.observation * 2)
        }
        guard (others + [holder]).allSatisfy({ !$0.isPowered || $0.poweredOnAt > start }) else { return }
        throw simulator.failure("L7: both nodes of a split pair lose power")
    }

    private func expectLease(for time: Duration, _ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        guard try simulator.run(for: time, until: { !holder.holdsLease(at: $0.now) }) else { return }
        throw simulator.failure("L7: \(holder.id) loses its lease (\(disturbance))")
    }

    private func expectAddress(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        try simulator.run(for: Self.claimTime)
        guard try simulator.run(for: Self.observation, until: { !holder.answers(for: Self.address, at: $0.now) }) else {
            return
        }
        throw simulator.failure("L7: \(holder.id) does not serve \(Self.address) (\(disturbance))")
    }
}

extension ClusterOptions {
    /// Adds the address of `KeepingCheck`, and in one run of four `last-node-serves`.
    mutating func drawKeeping(seed: UInt64, isMixed: Bool) {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0x6400_0000)
        configuration.resources.append(Self.address(KeepingCheck.address, 120))
        if !isMixed, !configuration.properties.resetsWithoutQuorum, Int.random(in: 0..<4, using: &random) == 0 {
            configuration.properties.lastNodeServes = true
        }
    }
}
