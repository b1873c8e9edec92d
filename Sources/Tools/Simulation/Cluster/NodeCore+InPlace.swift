import Consensus
import NodeCore
import Primitives
import Readiness
import ReplicatedState

/// What the simulation asks of a core after every event. Mutating although nothing is changed: so the core is looked at
/// where it stands, and not copied out of its object first, which would cost more than all that it does.
extension NodeCore {
    /// One of these nodes whose lease this leader would take for ended now.
    mutating func takesForEnded(leaseOfOneOf nodes: NodeSet, at now: Instant) -> NodeID? {
        consensus.takesForEnded(leaseOfOneOf: nodes, at: now)
    }

    /// Whether this leader decides now.
    mutating func decides(at now: Instant) -> Bool { consensus.decides(at: now) }

    /// Whether a node may speak to this one.
    mutating func isPeer(_ node: NodeID) -> Bool { consensus.knows(node) }

    /// An entry in the log; nil when it is compacted away or not there.
    mutating func entryInLog(at index: LogIndex) -> LogEntry? { consensus.entryInLog(at: index) }

    /// The newest start of a node that is known here.
    mutating func observedIncarnation(of node: NodeID) -> Incarnation { newestIncarnation(of: node) }

    /// The cluster's level of the protocol, as far as it is applied.
    mutating func observedLevel() -> UInt8 { state.protocolLevel }

    /// The last log entry that is applied.
    mutating func observedAppliedIndex() -> LogIndex { appliedIndex }

    /// Whether this node has probed its resources.
    mutating func hasProbed() -> Bool { reports[id]?.probed == true }

    /// The id of the newest drain that is applied.
    mutating func newestDrain() -> UInt64? { state.lastDrain }

    /// What this core knows of its node's readiness.
    mutating func observedReadiness() -> ReadinessCore.Observations { observations }

    /// The node that should answer a probe of an address.
    mutating func observedHolder(of address: ResourceName, now: Instant) -> ReachabilityCore.Holder {
        probedHolder(of: address, now: now)
    }

    /// Whether a peer is alive or suspect.
    mutating func hears(_ node: NodeID) -> Bool { isHeard(node) }
}

extension ConsensusCore {
    fileprivate mutating func knows(_ node: NodeID) -> Bool { isPeer(node) }
}
