import ClusterModel
import Consensus
public import Primitives
import Recovery
import ReplicatedState

/// Decides when one of two voters stops its agent, because it can neither write its log nor serve.
///
/// While such a node is heard, its peer has no quorum and cannot take over.
public struct StorageHandover: Sendable {
    /// Something that keeps this node from serving a resource.
    enum Fault: Hashable, Sendable {
        case resource(ResourceName)
        case network(ResourceName)
        case listener(String)
        case check(String)
    }

    /// How long a fault must last, which leaves time for a local restart.
    private static let delay: Duration = .seconds(3)
    /// How long the leader may take to react to a fault; its reaction is often the first write that fails.
    private static let reactionTime: Duration = .seconds(30)

    /// When each present fault began.
    private var onsets: [Fault: Instant] = [:]
    /// When the first write failed; nil while the disk works.
    private var failedAt: Instant?
    private var since: Instant?

    /// For a disk that works.
    public init() {}

    /// Takes the node's state periodically, to know the faults for which the leader has moved nothing.
    public mutating func observe(_ core: NodeCore, now: Instant) { observe(Self.faults(of: core), now: now) }

    /// A write has succeeded.
    public mutating func written() { (failedAt, since) = (nil, nil) }

    /// Takes the node's state after a failed write.
    public mutating func isDue(on core: NodeCore, now: Instant) -> Bool {
        let voters: [NodeID] = core.consensus.voters
        let isPeerFit: Bool =
            voters.count == 2 && voters.contains(core.id) && UnfencedUnits.on(core.id, in: core.state).isEmpty
            && voters.contains {
                core.consensus.peer($0)?.wantsLease == true && core.isHeard($0)
                    && ServingAbility.acceptsResources($0, in: core.state)
            }
        return isDue(Self.faults(of: core), isPeerFit: isPeerFit, now: now)
    }

    mutating func observe(_ faults: Set<Fault>, now: Instant) {
        onsets = Dictionary(uniqueKeysWithValues: faults.map { ($0, onsets[$0] ?? now) })
    }

    mutating func isDue(_ faults: Set<Fault>, isPeerFit: Bool, now: Instant) -> Bool {
        observe(faults, now: now)
        let failure: Instant = failedAt ?? now
        failedAt = failure
        since = isPeerFit && onsets.values.contains { $0 + Self.reactionTime > failure } ? since ?? now : nil
        return now - (since ?? now) >= Self.delay
    }

    private static func faults(of core: NodeCore) -> Set<Fault> {
        guard core.consensus.voters.count == 2, let report: NodeReport = core.reports[core.id] else { return [] }
        let state: ClusterState = core.state
        let readiness: NodeReadiness = report.health?.readiness ?? NodeReadiness()
        var faults: Set<Fault> = []
        for entry in report.resources where state.assignments[entry.resource]?.node == report.node {
            let name: ResourceName = entry.resource
            guard state.configuration.isManaged(name, on: report.node) else { continue }
            if entry.state != .running, entry.failures > 0 { faults.insert(.resource(name)) }
            if report.obstacles?[name] != nil || readiness.networks?.failed.contains(name) == true {
                faults.insert(.network(name))
            }
            faults.formUnion((readiness.listeners[name]?.failed ?? []).map(Fault.listener))
            let checks: [String] = state.configuration.nodeChecks(of: UnitName.configured(name)).map(\.name)
            faults.formUnion(readiness.checks.failed.intersection(checks).map(Fault.check))
        }
        return faults
    }
}
