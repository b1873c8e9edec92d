import ClusterModel
import LoadBalancerModel
import Placement
import Primitives
import ReplicatedState
import Timing

/// Retries a resource that its failures have banned from every node, instead of waiting for `failure-timeout`.
///
/// After each back-off every ban is lifted for one attempt. The failures stay on record, so a new leader begins again.
struct BanRetries: Sendable {
    /// A resource's instances, or its promoted roles: they are retried together.
    private struct Subject: Hashable, Sendable {
        let resource: ResourceName
        let isPromotion: Bool

        init(_ unit: ResourceName) {
            resource = UnitName.resource(ofCopy: unit) ?? unit
            isPromotion = UnitName.isPromotion(unit)
        }
    }

    /// What a retry on another node does to the resources that would have to move there too.
    private enum Cost {
        case free
        case disruptive
    }

    /// Up to this retry, each one may move the working members of a group; after it, only every power of two.
    private static let promptGroupRetries: Int = 4

    /// Each ban is lifted until its record changes.
    private var lifted: [FailurePlace: FailureRecord] = [:]
    private var due: [Subject: Instant] = [:]
    private var retries: [Subject: Int] = [:]

    /// The failures that placement has to heed.
    mutating func heeded(
        of failures: [ResourceName: [NodeID: FailureRecord]]
    ) -> [ResourceName: [NodeID: FailureRecord]] {
        if lifted.isEmpty { return failures }
        lifted = lifted.filter { failures[$0.key.resource]?[$0.key.node] == $0.value }
        var result: [ResourceName: [NodeID: FailureRecord]] = failures
        for ban in lifted.keys { result[ban.resource]?[ban.node] = nil }
        return result
    }

    /// Lifts the bans of resources whose back-off is over, and asks for another round if it did.
    mutating func review(_ plan: PlacementPlan, _ graph: ColocationGraph, _ round: inout Round) {
        if round.state.failures.isEmpty, retries.isEmpty, due.isEmpty { return }
        var bans: [Subject: [FailurePlace]] = [:]
        for unit in round.state.failures.keys where isStranded(unit, plan) {
            for node in plan.input.configuration.nodes.map(\.id) {
                let chain: Set<ResourceName> = Precedence.reached(from: [unit]) { dependent in
                    graph.mandatoryPrimaries(of: dependent, on: node) { plan.node(of: $0) == node }
                }
                let absent: Set<ResourceName> = chain.filter { plan.node(of: $0) != node }
                let liftable: [FailurePlace] = absent.map { FailurePlace(resource: $0, node: node) }
                    .filter { canLift($0, round.state) }
                guard !liftable.isEmpty, let cost = cost(ofMoving: absent.subtracting([unit]), for: unit, plan, graph)
                else { continue }
                // The timer also runs for a retry that is skipped.
                bans[Subject(unit), default: []] += cost == .free || mayMoveGroup(of: unit) ? liftable : []
            }
        }
        let failing: Set<Subject> = Set(round.state.failures.keys.map(Subject.init))
        retries = retries.filter { failing.contains($0.key) }
        due = due.filter { bans[$0.key] != nil }
        for (subject, list) in bans {
            let backOff: Duration = RecoveryLimits.pause(
                CoreTimes.retryPause,
                longest: CoreTimes.longestRetryPause,
                repetition: retries[subject] ?? 0
            )
            let time: Instant = due[subject] ?? round.now + backOff
            due[subject] = round.now < time ? time : nil
            guard round.isDue(time) else { continue }
            round.runAgain()
            retries[subject, default: 0] += 1
            for ban in list { lifted[ban] = round.state.failures[ban.resource]?[ban.node] }
        }
    }

    private func isStranded(_ unit: ResourceName, _ plan: PlacementPlan) -> Bool {
        guard let verdict = plan.decision(for: unit)?.verdict, verdict == .noUsableNode || verdict == .noPromotion,
            plan.input.configuration.failureTimeout(of: unit) != nil
        else { return false }
        let subject: Subject = Subject(unit)
        return plan.input.configuration.unitNames(of: subject.resource).allSatisfy { other in
            Subject(other) != subject || plan.node(of: other) == nil
        }
    }

    private func canLift(_ ban: FailurePlace, _ state: ClusterState) -> Bool {
        guard let record: FailureRecord = state.failures[ban.resource]?[ban.node], !record.stopFailed,
            record.response?.lasts != true, lifted[ban] == nil,
            state.configuration.failureTimeout(of: ban.resource) != nil,
            let resource: Resource = state.configuration.resource(named: ban.resource)
        else { return false }
        let threshold: Int = state.configuration.migrationThreshold(of: resource) ?? .max
        return record.response == .fatalStart || record.countAgainstNode >= threshold
    }

    private func mayMoveGroup(of unit: ResourceName) -> Bool {
        let count: Int = retries[Subject(unit)] ?? 0
        return count <= Self.promptGroupRetries || count.nonzeroBitCount == 1
    }

    /// Nil if the primaries must stay: a retry does not drag another service from node to node.
    private func cost(
        ofMoving primaries: Set<ResourceName>,
        for unit: ResourceName,
        _ plan: PlacementPlan,
        _ graph: ColocationGraph
    ) -> Cost? {
        guard primaries.allSatisfy({ graph.groups.areColocated($0, unit) }) else { return nil }
        let moving: Set<ResourceName> = Precedence.reached(from: Array(primaries)) { graph.mandatoryFollowers(of: $0) }
        let working: Set<ResourceName> = moving.filter {
            plan.node(of: $0) != nil && !isAddressWithoutListener($0, plan.input.configuration)
        }
        let isOwn: (ResourceName) -> Bool = { graph.groups.areGrouped($0, unit) }
        if primaries.allSatisfy(isOwn) { return working.isEmpty ? .free : .disruptive }
        // An address outside the group may have clients that Haven does not know.
        return working.allSatisfy(isOwn) ? .disruptive : nil
    }

    private func isAddressWithoutListener(_ unit: ResourceName, _ configuration: ClusterConfiguration) -> Bool {
        guard case .virtualIP(let virtual)? = configuration.resource(named: unit)?.kind else { return false }
        return !configuration.listeners.contains {
            $0.hasWildcardBind || $0.binds.contains { $0.address == virtual.address }
        }
    }
}
