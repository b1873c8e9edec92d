import ClusterModel
import Consensus
import Primitives
import ReplicatedState

/// By what this node powered another one off.
struct FencedHere: Sendable {
    var incarnation: Incarnation
    var devices: [String]
}

/// Fence devices that reported a running node off.
extension NodeCore {
    /// Tells the log by what a node was powered off, where this node did it: to find a lying device, and for the operator.
    func withMeans(_ change: Change) -> Change {
        guard case .fenceEnded(let node, let incarnation, nil, nil) = change, let done = fencedHere[node],
            done.incarnation >= incarnation, !done.devices.isEmpty
        else { return change }
        let means = FenceMeans(node: id, devices: done.devices)
        return .fenceEnded(node: node, incarnation: incarnation, failure: nil, means: means)
    }

    /// A start of a node that was reported off says that it runs.
    mutating func deathDisproved(of node: NodeID, _ incarnation: Incarnation, into effects: inout [NodeEffect]) {
        guard disproved[node] != incarnation else { return }
        disproved[node] = incarnation
        effects.append(.event(.deathDisproved(node, incarnation, devices: liars(about: node, incarnation))))
    }

    /// The leader takes devices out of use that lied, in one entry for all nodes.
    ///
    /// Only with nothing under way, as for drains.
    mutating func distrustDevices(now: Instant, into effects: inout [NodeEffect]) {
        if disproved.isEmpty { return }
        // Everybody is told by the node itself, the leader included; later an operator may have looked at the device.
        if let leader = consensus.leader, leader != id { disproved = [:] }
        guard !disproved.isEmpty, leadsWithNothingUnderWay, appliedIndex == consensus.commitIndex else { return }
        var wanted = state.configuration
        for (node, incarnation) in disproved.sorted(by: { $0.key < $1.key }) {
            let names = liars(about: node, incarnation)
            guard let name = wanted.node(node)?.name else { continue }
            for index in wanted.fenceDevices.indices where names.contains(wanted.fenceDevices[index].name) {
                if wanted.fenceDevices[index].disabled == nil {
                    wanted.fenceDevices[index].disabled = .disproved(by: name)
                }
            }
            if names.contains(FenceMeans.watchdog), let index = wanted.nodes.firstIndex(where: { $0.id == node }) {
                wanted.nodes[index].watchdogFailed = true
            }
        }
        disproved = [:]
        if wanted == state.configuration { return }
        proposeOwn(.configure(expected: state.version, wanted), now: now, into: &effects)
    }

    /// The devices that reported that start of a node off, as far as the log says.
    private func liars(about node: NodeID, _ incarnation: Incarnation) -> [String] {
        let past = (state.pastFences ?? []).filter { $0.node == node }.map(\.record)
        let record = (past + [state.fences[node]].compactMap(\.self)).last { $0.incarnation == incarnation }
        return record?.means?.devices ?? []
    }
}
