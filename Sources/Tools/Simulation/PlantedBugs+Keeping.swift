import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery

/// Mistakes in keeping resources without a leader.
extension PlantedBug {
    static let keeping: [PlantedBug] = [
        PlantedBug(
            name: "4.3-e: a leader ignores pledges",
            seeds: 5,
            mistake: .consensus { $0.ignorePledges = true },
            world: .clusterStory(nodes: 3, fencing: false, othersLeaveAndBootUnheard),
            expected: ["S1", "S2"]
        ),
        PlantedBug(
            name: "a claim never yields",
            seeds: 5,
            mistake: .recovery { $0.neverYield = true },
            world: .clusterStory(nodes: 3, fencing: false, claimantsMeet),
            expected: ["S16"]
        ),
        PlantedBug(
            name: "an instruction starts an address that answers",
            seeds: 5,
            mistake: .recovery { $0.startBesideHolder = true },
            world: .clusterStory(nodes: 2, fencing: false, claimantPauses),
            expected: ["S16"]
        ),
        PlantedBug(
            name: "a claim never expires",
            seeds: 5,
            mistake: .recovery { $0.claimForever = true },
            world: .clusterStory(nodes: 3, fencing: false, claimantPauses),
            expected: ["S16"]
        ),
        PlantedBug(
            name: "the fence rule ends before the holder knows",
            seeds: 5,
            mistake: .recovery { $0.recovery.changeRuleAtOnce = true },
            world: .clusterStory(nodes: 3, holderMissesChangeOfRule),
            expected: ["S1"]
        ),
    ]

    private static func holderMissesChangeOfRule(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        try simulator.run(for: .seconds(4))
        let holders: [NodeID] = simulator.answering(for: "front")
        simulator.partition([holders, simulator.voters.filter { !holders.contains($0) }])
        try simulator.run(for: .seconds(2))
        simulator.configure { $0.colocations = [] }
        try simulator.run(for: .seconds(3))
    }

    /// Returns the node that answers after all nodes have lost their heartbeats.
    private static func isolateAll(_ simulator: inout ClusterSimulator) throws(SimulationFailure) -> [NodeID] {
        try simulator.run(for: .seconds(6))
        simulator.configure { $0.properties.lastNodeServes = true }
        try simulator.run(for: .seconds(2))
        simulator.partition(simulator.voters.map { [$0] })
        try simulator.run(for: .seconds(8))
        return simulator.answering(for: "vip")
    }

    private static func claimantsMeet(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        for node in try isolateAll(&simulator) { simulator.impair(node, by: .uplink, for: .seconds(5)) }
        try simulator.run(for: .seconds(10))
    }

    private static func claimantPauses(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        for node in try isolateAll(&simulator) { simulator.pause(node, for: .seconds(8)) }
        try simulator.run(for: .seconds(15))
    }

    private static func othersLeaveAndBootUnheard(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        try simulator.run(for: .seconds(4))
        let others: [NodeID] = Array(simulator.voters.dropFirst())
        for node in others {
            simulator.leave(node)
            try simulator.run(for: .seconds(3))
        }
        guard simulator.holdsLease(simulator.voters[0]) else {
            throw simulator.failure("L7: the last node has no lease")
        }
        simulator.partition([[simulator.voters[0]], others])
        for node in others { simulator.startAgent(node) }
        try simulator.run(for: .seconds(8))
    }
}
