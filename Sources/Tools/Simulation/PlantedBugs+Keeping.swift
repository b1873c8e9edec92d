import Consensus
import NodeCore
import Primitives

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
            name: "4.3-e: keeping needs a leader",
            seeds: 5,
            mistake: .recovery { $0.needsLeaderToKeep = true },
            world: .clusterStory(nodes: 3, fencing: false, othersLeaveAndBootUnheard),
            expected: ["L7"]
        ),
    ]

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
