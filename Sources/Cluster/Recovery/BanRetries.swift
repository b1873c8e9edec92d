import ClusterModel
import Placement
import Primitives
import ReplicatedState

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
        for (unit, records) in round.state.failures where isStranded(unit, plan) {
            for (node, record) in records where canLift(record, of: unit, on: node, plan, graph) {
                bans[Subject(unit), default: []].append(FailurePlace(resource: unit, node: node))
            }
        }
        let failing: Set<Subject> = Set(round.state.failures.keys.map(Subject.init))
        retries = retries.filter { failing.contains($0.key) }
        due = due.filter { bans[$0.key] != nil }
        for (subject, list) in bans {
            let backOff: Duration = RecoveryLimits.pause(
                RecoveryLimits.banRetryInterval,
                longest: RecoveryLimits.longestBanRetryInterval,
                repetition: retries[subject] ?? 0
            )
            let time: Instant = due[subject] ?? round.now + backOff
            due[subject] = round.now < time ? time : nil
            round.wake(at: max(time, round.now + .nanoseconds(1)))
            guard round.now >= time else { continue }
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

    private func canLift(
        _ record: FailureRecord,
        of unit: ResourceName,
        on node: NodeID,
        _ plan: PlacementPlan,
        _ graph: ColocationGraph
    ) -> Bool {
        guard !record.stopFailed, record.response?.lasts != true,
            lifted[FailurePlace(resource: unit, node: node)] == nil,
            let resource = plan.input.configuration.resource(named: unit)
        else { return false }
        let threshold: Int = plan.input.configuration.migrationThreshold(of: resource) ?? .max
        guard record.response == .fatalStart || record.countAgainstNode >= threshold else { return false }
        // A retry must not drag a working primary, such as a virtual IP, from node to node.
        return graph.mandatoryPrimaries(of: unit, on: node) { plan.node(of: $0) == node }
            .allSatisfy { plan.node(of: $0) == node }
    }
}
