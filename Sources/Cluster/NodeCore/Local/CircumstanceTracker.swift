import LoadBalancerModel
import Primitives
import Recovery
import ReplicatedState

/// Collects what a node reports about itself apart from its resources, and detects changes.
struct CircumstanceTracker: Sendable {
    /// A fact that the agent supplies.
    enum Observation {
        case obstacles([ResourceName: String])
        case addresses([IPAddress])
        case health(HealthReport)
        case managers([ResourceName: String])
        case drained(through: UInt64)
        case probes(silent: [ResourceName: Epoch], taken: [ResourceName])
    }

    private(set) var reported: NodeCircumstances = NodeCircumstances()

    /// Returns the circumstances for the executor to report; nil if they are unchanged.
    ///
    /// `heardIncarnation` returns a peer's incarnation if the peer is heard.
    mutating func update(
        _ observation: Observation?,
        clusterLevel: UInt8,
        storageFault: String?,
        diskDelay: DiskDelay? = nil,
        fences: [NodeID: FenceRecord],
        heardIncarnation: (NodeID) -> Incarnation?
    ) -> NodeCircumstances? {
        var current: NodeCircumstances = reported
        switch observation {
        case .obstacles(let reasons): current.obstacles = reasons
        case .addresses(let addresses): current.addresses = addresses
        case .drained(let drain): current.drainedThrough = drain
        case .managers(let managers): current.managers = managers
        case .health(let health): current.health = health
        case .probes(let silent, let taken): (current.silentAddresses, current.takenAddresses) = (silent, taken)
        case nil: break
        }
        current.clusterLevel = clusterLevel
        current.storageFault = storageFault
        current.diskDelay = diskDelay
        current.hears = [:]
        for (node, fence) in fences where fence.outcome != .verified { current.hears[node] = heardIncarnation(node) }
        guard current != reported else { return nil }
        reported = current
        return current
    }
}
