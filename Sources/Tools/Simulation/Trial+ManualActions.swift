import ClusterModel
import Primitives
import ReplicatedState

/// After its recovery, a cluster must cope with resources that are started, stopped and promoted behind its back.
extension Trial {
    private static let manualRounds: Int = 2

    func checkManualActions(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0xAD09_7000)
        let commitTime: Duration = .seconds(1) + (options.syncTimes.values.max() ?? .zero) * 6
        for _ in 0..<Self.manualRounds {
            let usesMaintenance: Bool = Bool.random(using: &random)
            if usesMaintenance {
                simulator.configure { $0.properties.maintenanceMode = true }
                try simulator.run(for: commitTime)
            }
            simulator.disturbProbes(&random)
            for _ in 0..<Int.random(in: 1...4, using: &random) { simulator.actManually(&random) }
            if let leader: NodeID = simulator.leader, !usesMaintenance || Bool.random(using: &random) {
                simulator.change(.refresh(nil), on: leader)
                try simulator.run(for: commitTime)
            }
            simulator.configure { $0.properties.maintenanceMode = false }
            try simulator.run(for: .milliseconds(Int.random(in: 0...1500, using: &random)))
            if Int.random(in: 0..<3, using: &random) == 0, let node = simulator.members.randomElement(using: &random) {
                simulator.killAgent(node)
                simulator.startAgent(node)
            }
            try simulator.run(for: commitTime * 4)
            simulator.endFaults()
            try waitUntilAllRuns(without: [], "L6", &simulator)
            for host in simulator.hosts { for name in host.active.keys { host.active[name]?.manualSince = nil } }
        }
    }
}

extension ClusterSimulator {
    /// Makes about one probe in six slow, and one in four of those fail.
    mutating func disturbProbes(_ random: inout SeededGenerator) {
        for node in members {
            for resource in state.configuration.resources
            where !observer.isAddress(resource.name) && Int.random(in: 0..<6, using: &random) == 0 {
                let delay: Duration = .milliseconds(Int.random(in: 0...3000, using: &random))
                delayProbes(of: resource.name, on: node, by: delay, fails: Int.random(in: 0..<4, using: &random) == 0)
            }
        }
    }

    /// Stops a unit, starts a second instance of it, or both.
    fileprivate mutating func actManually(_ random: inout SeededGenerator) {
        let workers: [NodeID] = state.configuration.nodes.filter(\.role.runsResources).map(\.id)
        guard let unit: Resource = state.configuration.units.randomElement(using: &random),
            let target: NodeID = unit.copy?.node ?? workers.randomElement(using: &random), let index = index(of: target)
        else { return }
        let action: Int = Int.random(in: 0..<4, using: &random)
        if action > 0 { for node in places(of: unit.name) { stopManually(unit.name, on: node) } }
        // Nothing shows that an address was removed and added again, and the kernel still admits it.
        if action == 1 || observer.isAddress(unit.name) && state.assignments[unit.name]?.node == target { return }
        if unit.copy?.isPromotion == true {
            guard hosts[index].active[state.configuration.unit(of: unit.instance, on: target)] != nil,
                hosts[index].activeNames(of: unit).isEmpty
            else { return }
        }
        startManually(unit.name, on: target)
    }
}
