import Consensus
import Primitives
import Recovery
import ReplicatedState

/// What a node tells the leader about itself, and how long it keeps its addresses without a lease.
extension NodeCore {
    /// Why this node cannot write its log; nil while it can.
    public var storageFault: String? { disk.fault }

    /// Where reports go.
    ///
    /// A node that cannot write follows no new leader, but that leader must learn what has stopped here.
    var reportRecipient: NodeID? {
        consensus.leader ?? (disk.fault == nil || faults.reportOnlyToOwnLeader ? nil : consensus.announcedLeader)
    }

    /// How long addresses stay configured after the end of a lease: as long as a failover may take.
    var retention: Duration { retainsAddresses ? consensus.timing.longestFailover : .zero }

    /// Passes changed circumstances on to the executor, which reports them.
    mutating func updateCircumstances(
        now: Instant,
        into effects: inout [NodeEffect],
        _ change: (inout NodeCircumstances) -> Void = { _ in }
    ) {
        var new: NodeCircumstances = circumstances
        change(&new)
        new.clusterLevel = state.protocolLevel
        new.storageFault = disk.fault
        new.hears = [:]
        for (node, fence) in state.fences where fence.outcome != .verified && node != id && isHeard(node) {
            new.hears[node] = sessions[node]?.incarnation
        }
        guard new != circumstances else { return }
        circumstances = new
        execute(.circumstances(new), now: now, into: &effects)
    }

    /// Steps aside or takes part again after the disk's state changed.
    mutating func followDisk(from former: String?, now: Instant, into effects: inout [NodeEffect]) {
        guard disk.fault != former else { return }
        if (disk.fault == nil) != (former == nil) { effects.append(.event(.storage(fault: disk.fault))) }
        if disk.fault != nil { step(.storage(working: false), now: now, into: &effects) }
        updateCircumstances(now: now, into: &effects)
    }

    /// Half of the voters needs a fence to elect a leader.
    ///
    /// The other half could take the addresses only by fencing this node.
    mutating func retainWhileHolding(now: Instant, into effects: inout [NodeEffect]) {
        guard let end = executor.retentionEnd, consensus.isHolder, let leaseEnd = lastLeaseEnd else { return }
        let until: Instant = leaseEnd + ExecutorLimits.noQuorumPatience
        guard end < until else { return }
        execute(.extendRetention(until: until), now: now, into: &effects)
        effects.append(.retain(until: until))
    }

    /// Whether a node that cannot write can never report on what an earlier incarnation left: it lacks the configuration.
    func cannotAccountForItself(_ node: NodeID) -> Bool {
        guard let report = reports[node], report.storageFault != nil, report.version < state.version else {
            return false
        }
        return state.assignments.values.contains { $0.node == node && $0.incarnation < report.incarnation }
    }
}
