import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import RequestCore

/// An operator who reads only the status, and follows docs/guide/procedures.md.
struct SimulatedOperator {
    /// How often the status may ask for a confirmation, and how long each may take to show its effect.
    private static let mostRounds: Int = 3
    private static let effectTime: Duration = .seconds(45)
    private static let detectionTime: Duration = .seconds(3)

    let site: SimulatedSite

    /// Brings the services back; a procedure that ends without them is a violation.
    func recover(until isServed: () -> Bool) throws(SimulationFailure) {
        // Without a node that has its disk, the status says that there is no log to continue from.
        guard !site.reachableWithLog.isEmpty else { return }
        var last: String = "the status names no way out"
        for _ in 0..<Self.mostRounds {
            // A node that has missed a join cannot name the new host.
            let usable: [Int] = site.reachable.filter { site.isCandidate($0) && !site.outdated.contains($0) }
            guard let index: Int = usable.randomElement(using: &site.random) else { return }
            let names: [NodeName] = confirmable(on: index)
            if !names.isEmpty {
                last = try declareOff(names, on: index) ?? "the confirmation of \(names) has no effect"
            }
            if try site.wait(Self.effectTime, until: isServed) { return try endMaintenance(on: index) }
        }
        throw site.cluster.failure("G5: the procedure ends with the service down: \(last)")
    }

    /// Confirms that the former disk of a node is out of use, if the status asks for that node alone.
    func confirmIfAsked(_ host: Int) throws(SimulationFailure) {
        guard let name: NodeName = site.names[host],
            let index: Int = site.reachable.first(where: { $0 != host && confirmable(on: $0) == [name] })
        else { return }
        site.forfeit(unlessOn: site.powered.filter { $0 != host })
        if let failure: String = try declare([name], on: index) {
            throw site.cluster.failure("G5: the line that the status gives is refused: \(failure)")
        }
        try site.wait(Self.detectionTime)
    }

    /// Pulls the cables of these nodes and says so, with either command; returns why that failed, or nil.
    func declareOff(_ names: [NodeName], on index: Int) throws(SimulationFailure) -> String? {
        let named: [Int] = site.members.filter { site.names[$0].map(names.contains) == true }
        if named.contains(index) { return "the status asks to confirm the node that answers" }
        for host in named {
            site.cluster.powerOff(site.hosts[host].id)
            site.hosts[host].isHeldDown = true
        }
        for host in named { site.owners.declaredOff(host, beside: site.powered) }
        try site.wait(Self.detectionTime)
        site.noteChanges()
        site.forfeit(unlessOn: site.powered)
        return try declare(names, on: index)
    }

    /// Ends a maintenance again if the cluster has reported that it discarded its end; returns whether it did.
    func repeatDiscardedEndOfMaintenance() throws(SimulationFailure) -> Bool {
        guard let index: Int = site.reachable.first(where: site.hasQuorum) else { return false }
        let names: [NodeName] = inMaintenance(on: index)
        let wasDiscarded: Bool = site.cluster.discarded.contains { saved in
            saved.nodes.contains { names.contains($0.name) && !$0.maintenance }
        }
        if wasDiscarded { try endMaintenance(on: index) }
        return wasDiscarded
    }

    /// Ends a maintenance again whose end only other nodes had.
    private func endMaintenance(on index: Int) throws(SimulationFailure) {
        let names: [NodeName] = inMaintenance(on: index)
        guard !names.isEmpty else { return }
        _ = try site.request(.edit(.setMaintenance(nodes: names, maintenance: false), expected: nil), on: index)
    }

    private func inMaintenance(on index: Int) -> [NodeName] {
        site.hosts[index].agent?.core.state.configuration.nodes.filter(\.maintenance).map(\.name) ?? []
    }

    private func declare(_ names: [NodeName], on index: Int) throws(SimulationFailure) -> String? {
        site.cluster.note(index, "OPERATOR: \(names.joined(separator: " ")) is off")
        if Bool.random(using: &site.random) { return try unblock(names, on: index) }
        for name in names {
            if let failure: String = try site.request(.confirmOff(node: name), on: index) { return failure }
        }
        return nil
    }

    /// Like the agent, it continues with the other names after a confirmation.
    private func unblock(_ names: [NodeName], on index: Int) throws(SimulationFailure) -> String? {
        let verdict: QuorumOverride.Verdict? = site.hosts[index].agent.map {
            QuorumOverride.unblock(dead: names, core: $0.core)
        }
        if let failure: String = try site.request(.unblock(dead: names), on: index) { return failure }
        guard case .confirm(_, let rest)? = verdict, !rest.isEmpty else { return nil }
        return try unblock(rest, on: index)
    }

    /// The names in the line that `haven status` gives on a node; the leader answers if there is one.
    private func confirmable(on index: Int) -> [NodeName] {
        guard let own: NodeCore = site.hosts[index].agent?.core else { return [] }
        let leader: NodeCore? = own.consensus.leader.flatMap { site.cluster.index(of: $0) }
            .flatMap { site.hosts[$0].agent?.core }
        return QuorumOverride.confirmable(core: (leader ?? own).previewingStoredLog())
    }
}
