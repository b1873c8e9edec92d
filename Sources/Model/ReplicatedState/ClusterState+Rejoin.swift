import ClusterModel
import Primitives

/// A node rejoins without its failures, as under Pacemaker.
extension ClusterState {
    /// The protocol level from which failures end with their incarnation.
    private static let rejoinLevel: UInt8 = 6

    /// Clears failures of an incarnation that a later one replaces.
    ///
    /// A resource that is blocked or failed to stop may have outlived the agent, so its record lasts until its release.
    mutating func endFailures(of resources: [ResourceName], on node: NodeID, after incarnation: Incarnation) {
        guard protocolLevel >= Self.rejoinLevel, !wasResetForFailure(node, incarnation) else { return }
        for resource in resources {
            guard let record: FailureRecord = failures[resource]?[node] else { continue }
            if assignments[resource]?.node == node, record.stopFailed || record.response == .blocked { continue }
            failures[resource]?[node] = nil
            if failures[resource]?.isEmpty == true { failures[resource] = nil }
        }
    }

    /// Whether a resource's failure had that incarnation fenced by its watchdog.
    ///
    /// A watchdog cannot keep a node off at `stonith-loop-limit`, so only the fail count ends such a fence loop. Any
    /// outcome counts, because a fast boot cancels the fence.
    private func wasResetForFailure(_ node: NodeID, _ incarnation: Incarnation) -> Bool {
        let newest: FenceRecord? = fences[node] ?? pastFences?.last(where: { $0.node == node })?.record
        guard let newest, newest.incarnation >= incarnation, newest.request == nil, !newest.isForLoss else {
            return false
        }
        // Without means, no device has switched it off; one that failed leaves the reset to the watchdog.
        guard let means: FenceMeans = newest.means else {
            return usableLevels(for: node).isEmpty || newest.failures != nil && watchdogs?[node] != nil
        }
        return means.devices == [FenceMeans.watchdog]
    }
}
