import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Placement
import Primitives
import Recovery
import ReplicatedState
import RequestCore

/// The state of a resource, from its assignment and from the report of its node.
struct ResourceStanding {
    let state: ResourceView.State
    let node: NodeID?
    let reason: String
    /// Whether it may run on `node` although no current report says so.
    private(set) var isUnconfirmed: Bool = false

    private static let noQuorum: String = "no quorum"

    private init(_ state: ResourceView.State, on node: NodeID? = nil, _ reason: String = "") {
        self.state = state
        self.node = node
        self.reason = reason
    }

    init(_ resource: Resource, core: NodeCore, isQuorate: Bool) {
        guard !core.claimedAddresses.contains(resource.name) else {
            self = Self(.started, on: core.id, isQuorate ? "" : "served without a quorum")
            return
        }
        let blocked: String? = core.notices.lazy.compactMap { notice in
            guard case .blocked(resource.name, let reason) = notice else { return nil }
            return NoticeText.describe(reason, name: core.nodeName)
        }.first
        guard let assigned: Assignment = core.state.assignments[resource.name] else {
            self = blocked.map { Self(.blocked, $0) } ?? Self.unassigned(resource, core: core)
            return
        }
        self =
            Self.reported(resource.name, assigned, blocked: blocked, core: core, isQuorate: isQuorate)
            ?? Self.unreported(resource, assigned, blocked: blocked, core: core, isQuorate: isQuorate)
    }

    /// Nil unless a current report shows the resource active.
    private static func reported(
        _ resource: ResourceName,
        _ assigned: Assignment,
        blocked: String?,
        core: NodeCore,
        isQuorate: Bool
    ) -> Self? {
        let node: NodeID = assigned.node
        // Nodes report only to the leader, so a former leader's reports are stale.
        guard node == core.id || (core.isHeard(node) && core.consensus.role == .leader),
            let report: ResourceReport = core.reports[node]?.resources
                .first(where: { $0.resource == resource && $0.epoch == assigned.epoch })
        else { return nil }
        switch report.state {
        case .running where report.response == .blocked: return Self(.failed, on: node, blocked ?? report.reason)
        case .running where core.reports[node]?.takenAddresses?.contains(resource) == true:
            return Self(.blocked, on: node, NoticeText.describe(.stillAnswers, name: core.nodeName))
        case .running:
            if let outage: String = outage(of: resource, on: node, core: core, isQuorate: isQuorate) {
                return Self(.blocked, on: node, outage)
            }
            let former: String? = assigned.formerAddresses?.first.map { "still has the address \($0)" }
            return Self(.started, on: node, blocked ?? former ?? "")
        // Nothing restarts an unmanaged resource.
        case .starting
        where core.condition(of: resource, on: node, report).isFailing
            && !core.state.configuration.isManaged(resource, on: node):
            return Self(.failed, on: node, report.reason)
        case .starting where isQuorate: return Self(.starting, on: node, report.reason)
        case .starting: return Self(.blocked, on: node, noQuorum)
        case .stopping: return Self(.stopping, on: node, blocked ?? "")
        case .failed, .unknown: return Self(.failed, on: node, report.reason)
        case .stopped: return nil
        }
    }

    /// Why a virtual IP that stays on its node does not answer there.
    private static func outage(of unit: ResourceName, on node: NodeID, core: NodeCore, isQuorate: Bool) -> String? {
        if !isQuorate, node == core.id, core.isSilenced(unit) { return noQuorum }
        return core.plan?.node(of: unit) == node ? core.reports[node]?.obstacles?[unit] : nil
    }

    private static func unreported(
        _ resource: Resource,
        _ assigned: Assignment,
        blocked: String?,
        core: NodeCore,
        isQuorate: Bool
    ) -> Self {
        let node: NodeID = assigned.node
        let hasEnded: Bool = core.hasEnded(node, assigned.incarnation)
        let isOwn: Bool = node == core.id && assigned.incarnation == core.incarnation
        if !hasEnded, !isOwn, !isQuorate || !core.isHeard(node) {
            let doubt: String = "may still run on \(core.nodeName(node))"
            var standing: Self = Self(.blocked, on: node, isQuorate ? blocked ?? doubt : "\(noQuorum); \(doubt)")
            standing.isUnconfirmed = true
            return standing
        }
        let isHomeDown: Bool = resource.copy?.node != nil && !core.isHeard(node)
        if isHomeDown || (!isQuorate && !resource.enabled) { return Self(.stopped) }
        if !isQuorate { return Self(.blocked, noQuorum) }
        if let blocked { return Self(.blocked, on: node, blocked) }
        guard core.isHeard(node) else { return Self(.stopped) }
        // Nothing starts an unmanaged resource, so it stays as its node last found it.
        if !core.state.configuration.isManaged(resource.name, on: node), let report = core.reports[node], report.probed
        {
            return probed(resource.name, in: report, isManaged: false) ?? Self(.stopped)
        }
        return Self(.starting, on: node)
    }

    /// What a report says of a unit that its node does not run for the cluster; nil if it is stopped there.
    static func probed(_ unit: ResourceName, in report: NodeReport, isManaged: Bool) -> Self? {
        guard let entry: ResourceReport = report.resources.first(where: { $0.resource == unit && !$0.state.isDown })
        else {
            guard !isManaged, report.probes?.pending.contains(unit) == true else { return nil }
            var standing: Self = Self(.blocked, on: report.node, "its probe has not answered")
            standing.isUnconfirmed = true
            return standing
        }
        let hasFailedProbe: Bool = entry.state == .stopping && entry.found != true && !isManaged
        if entry.state == .unknown || hasFailedProbe {
            return Self(.blocked, on: report.node, "may be running" + (entry.reason.isEmpty ? "" : ": \(entry.reason)"))
        }
        return Self(isManaged ? .stopping : .started, on: report.node)
    }

    private static func unassigned(_ resource: Resource, core: NodeCore) -> Self {
        let isManaged: Bool = core.state.configuration.isManaged(resource.name, on: nil)
        if !isManaged || !resource.enabled || core.plan?.node(of: resource.name) == nil {
            // Nodes report only to the leader.
            let seen: [Self] = core.reports.values.sorted { $0.node < $1.node }
                .filter { $0.node == core.id || core.isHeard($0.node) && core.consensus.role == .leader }
                .compactMap {
                    probed(
                        resource.name,
                        in: $0,
                        isManaged: isManaged && core.state.probes?.leftRunning[$0.node] == nil
                    )
                }
            if let node: NodeID = seen.first(where: { $0.state == .started })?.node {
                let verb: String = core.state.probes?.leftRunning[node] == nil ? "was started" : "was left running"
                return Self(.started, on: node, "\(verb) outside cluster control")
            }
            if let first: Self = seen.first { return first }
        }
        let failures: [NodeID: FailureRecord] = core.state.failures[resource.name] ?? [:]
        guard resource.enabled, let newest = failures.max(by: { $0.value.recordedAt < $1.value.recordedAt }) else {
            return Self(.stopped)
        }
        return Self(.failed, on: newest.key, newest.value.reason)
    }
}
