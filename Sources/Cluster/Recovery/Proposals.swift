import Primitives
import ReplicatedState
import Timing

/// Changes that were proposed and whose effect has not been seen, so that none is proposed twice in a row.
///
/// In every round the core asks for all changes that it still wants: one that is not asked for any more was applied or
/// is no longer wanted, and is forgotten. One that is still wanted after its timeout is proposed again, once the entries
/// that were in the log by then are applied: behind a slow disk it may only be late, and other decisions must fit it.
/// Applying a change twice is harmless (`ClusterState.apply`), proposing it in every round would be a flood.
struct Proposals {
    enum Key: Hashable {
        case announce(NodeID)
        case left(NodeID)
        case bypassEnded(NodeID)
        case replicas(ResourceName, ReplicaRecord.Update)
        case release(ResourceName, Epoch)
        case assign(ResourceName)
        case fenceOrdered(NodeID)
        case fenceEnded(NodeID)
        case fenceCancelled(NodeID)
        case policyAcknowledged(ConfigurationVersion)
        case addressRecords(AddressRecords)
        case failure(ResourceName, Epoch, Int)
        case cleanup(ResourceName, NodeID)
        case moveEnded(ResourceName)
        case found(ResourceName, NodeID)
        case watchdog(NodeID)
        case addresses(NodeID)
        case drain(Epoch, AssignmentDrain.Scope?)
        case adopt(Epoch, count: Int, ConfigurationVersion)
        case adoptFound(after: Epoch, ConfigurationVersion)
    }

    private var until: [Key: Instant] = [:]
    private var wanted: Set<Key> = []
    /// For each proposal past its timeout, the last log index that it can have.
    private var overdue: [Key: UInt64] = [:]

    /// The earliest moment at which a proposal counts as lost.
    var deadline: Instant? { until.values.min() }

    mutating func beginRound(now: Instant, log: LogProgress) {
        wanted.removeAll(keepingCapacity: true)
        for (key, end) in until where now >= end {
            let index: UInt64 = overdue.removeValue(forKey: key) ?? log.last
            if log.applied < index {
                (overdue[key], until[key]) = (index, now + CoreTimes.overdueProposalInterval)
            }
        }
    }

    mutating func endRound() {
        until = until.filter { wanted.contains($0.key) }
        if !overdue.isEmpty { overdue = overdue.filter { wanted.contains($0.key) } }
    }

    func isUnderWay(_ key: Key) -> Bool { until[key] != nil }

    /// Whether this round has asked for it; `isUnderWay` still holds in the round that sees it applied.
    func isWanted(_ key: Key) -> Bool { wanted.contains(key) }

    /// Whether it was proposed and is not yet to be proposed again.
    func isUnderWay(_ key: Key, now: Instant) -> Bool { until[key].map { now < $0 } ?? false }

    /// Says that a change is still wanted.
    ///
    /// - Returns: Whether it has to be proposed now.
    mutating func want(_ key: Key, now: Instant) -> Bool {
        wanted.insert(key)
        if let until = until[key], now < until { return false }
        until[key] = now + CoreTimes.proposalPatience
        return true
    }
}

/// How far the leader's state is behind its log.
public struct LogProgress: Sendable {
    /// The last entry in the state that recovery was given.
    public var applied: UInt64 = 0
    /// The last entry of the log.
    public var last: UInt64 = 0
}
