import AdminAPI
import ClusterModel
import LinuxIO
import LoadBalancerModel
import NodeCore
import Placement
import Primitives
import Recovery
import ReplicatedState
import RequestCore

/// Collects what the leader has still to do, for `--wait`.
struct SettlementAnswer {
    let core: NodeCore
    let isQuorate: Bool

    private var configuration: ClusterConfiguration { core.state.configuration }

    func view(now: Instant = Clock.monotonic()) -> SettlementView {
        var view: SettlementView = SettlementView(version: core.state.version, isLeading: core.isLeading && isQuorate)
        guard view.isLeading else { return view }
        let progress: RecoveryProgress? = core.recoveryProgress
        view.isPlanned = progress?.isPlanned == true
        view.online = configuration.nodes.filter { core.isHeard($0.id) }.map(\.name)
        view.lagging = progress?.lagging.map(core.nodeName) ?? []
        view.fences = fences
        view.drains = configuration.drains.map(\.drained)
            .filter { core.drains.left(listener: $0.listener, server: $0.server, now: now) != nil }
            .map { "\($0.listener)/\($0.server)" }
        view.units = units
        view.unmanaged = configuration.units.filter { !isManaged($0.name) }.map(unmanagedUnit)
        return view
    }

    private var fences: [SettlementView.Fence] {
        var failures: [NodeID: String] = [:]
        for notice in core.notices {
            switch notice {
            case .noFenceDevice(let node), .fenceFailing(let node, _):
                failures[node] = NoticeText.warning(notice, name: core.nodeName)
            default: break
            }
        }
        return configuration.nodes.filter {
            failures[$0.id] != nil || core.state.fences[$0.id]?.outcome == .ordered
                || core.notices.contains(.fenceAwaitsReturn($0.id))
        }
        .map { SettlementView.Fence(node: $0.name, failure: failures[$0.id]) }
    }

    private var units: [SettlementView.Unit] {
        var blocks: [ResourceName: BlockReason] = [:]
        for case .blocked(let name, let reason) in core.notices where blocks[name] == nil { blocks[name] = reason }
        let dependencies: DisabledDependencies = DisabledDependencies(configuration)
        // With every node in standby, the operator wants nothing to run.
        let isInService: Bool = configuration.nodes.contains {
            $0.role.runsResources && !$0.standby && !$0.maintenance && core.isHeard($0.id)
        }
        let configured: [Resource] = configuration.units
        var units: [SettlementView.Unit] = configured.filter { isManaged($0.name) }.map { resource in
            var unit: SettlementView.Unit = self.unit(resource, block: blocks[resource.name])
            unit.isWanted =
                isInService && resource.enabled && !(unit.isPromotion && resource.staysUnpromoted == true)
                && dependencies.cause(for: unit.resource) == nil
                && core.plan?.decision(for: resource.name)?.verdict != .enoughCopies
            return unit
        }
        let deleted: Set<ResourceName> = Set(core.state.assignments.keys).subtracting(configured.map(\.name))
        for name in deleted.sorted() where isManaged(name) {
            var unit: SettlementView.Unit = SettlementView.Unit(
                name: name,
                resource: UnitName.resource(ofCopy: name) ?? name,
                activity: blocks[name].map(Self.activity) ?? .changing,
                reason: blocks[name].map { NoticeText.describe($0, name: core.nodeName) } ?? "is being stopped"
            )
            unit.isWanted = false
            units.append(unit)
        }
        return units
    }

    private func unmanagedUnit(_ resource: Resource) -> SettlementView.Unit {
        let found: ResourceStanding = ResourceStanding(resource, core: core, isQuorate: true)
        let node: NodeName? = [.stopped, .failed].contains(found.state) ? nil : onlineName(found.node)
        var unit: SettlementView.Unit = SettlementView.Unit(
            name: resource.name,
            resource: resource.copy?.resource ?? resource.name,
            activity: node == nil ? .idle : .running,
            reason: "it is unmanaged or in maintenance"
        )
        (unit.node, unit.isWanted) = (node, false)
        unit.isPromotion = resource.copy?.isPromotion == true
        return unit
    }

    private func onlineName(_ node: NodeID?) -> NodeName? {
        guard let node, core.isHeard(node) else { return nil }
        return core.nodeName(node)
    }

    private func isManaged(_ unit: ResourceName) -> Bool {
        configuration.isManaged(unit, on: core.state.assignments[unit]?.node ?? core.plan?.node(of: unit))
    }

    private func unit(_ resource: Resource, block: BlockReason?) -> SettlementView.Unit {
        let (activity, reason): (SettlementView.Unit.Activity, String) =
            block.map { (Self.activity($0), NoticeText.describe($0, name: core.nodeName)) } ?? standing(of: resource)
        var unit: SettlementView.Unit = SettlementView.Unit(
            name: resource.name,
            resource: resource.copy?.resource ?? resource.name,
            activity: activity,
            reason: reason
        )
        unit.isPromotion = resource.copy?.isPromotion == true
        unit.node = onlineName(core.state.assignments[resource.name]?.node)
        unit.failures = (core.state.failures[resource.name] ?? [:]).filter { $0.value.countAgainstNode > 0 }
            .sorted { $0.key < $1.key }
            .map { ResourceView.Failure(node: core.nodeName($0), count: $1.countAgainstNode, reason: $1.reason) }
        return unit
    }

    private func standing(of resource: Resource) -> (SettlementView.Unit.Activity, String) {
        let target: NodeID? = core.plan?.node(of: resource.name)
        guard let assignment: Assignment = core.state.assignments[resource.name] else {
            if let target { return (.changing, "is about to start on \(core.nodeName(target))") }
            let stray: ResourceStanding = ResourceStanding(resource, core: core, isQuorate: true)
            if let node: NodeName = stray.node.map(core.nodeName) {
                if stray.state == .stopping { return (.changing, "is stopping on \(node)") }
                if stray.state == .blocked { return (.blocked, "on \(node) \(stray.reason)") }
            }
            let verdict: String = core.plan?.decision(for: resource.name)?.verdict.text ?? "it is not planned"
            let cause: String? = configuration.nodes.lazy.compactMap { obstacle(to: resource, on: $0.id) }.first
            let text: String = verdict + (cause.map { " (\($0))" } ?? "")
            return (.idle, "\(text); see haven why \(resource.copy?.resource ?? resource.name)")
        }
        let node: NodeName = core.nodeName(assignment.node)
        // A clone instance stays assigned to its lost node.
        if resource.copy?.node != nil, !core.isHeard(assignment.node) { return (.idle, "\(node) is offline") }
        guard assignment.node == target, assignment.restart != true else {
            return (.changing, "is stopping on \(node)")
        }
        let isRunning: Bool = ResourceStanding(resource, core: core, isQuorate: true).state == .started
        if isRunning { return (.running, "runs on \(node)") }
        // An address that no node can hold stays assigned, and its start waits without a limit.
        if let cause: String = obstacle(to: resource, on: assignment.node) { return (.idle, cause) }
        return (.changing, "is starting on \(node)")
    }

    private func obstacle(to resource: Resource, on node: NodeID) -> String? {
        core.reports[node]?.obstacles?[resource.name].map { "on \(core.nodeName(node)), \($0)" }
    }

    private static func activity(_ reason: BlockReason) -> SettlementView.Unit.Activity {
        switch reason {
        case .needsFenceDevice, .needsConfirmation, .stopFailed, .probeFailed, .multipleActive, .leftAfterFailure,
            .leftRunning, .managedElsewhere, .mayBeKept, .mayBeStale, .stillAnswers:
            .blocked
        case .waitsForResource, .waitsForOrder, .waitsForFence: .waiting
        case .waitsForLease, .waitsForStop, .waitsForDrain, .waitsForProbe, .waitsForNotification, .strays,
            .pausesAfterFailure, .waitsForAdoption:
            .changing
        }
    }
}

/// How far a proxy has followed the configuration.
struct ProxyProgress {
    /// The configuration that it serves; nil while it has not taken the newest plan.
    let version: ConfigurationVersion?
    /// The last log entry that it acts on, or that it will start with.
    let index: UInt64
    let isRunning: Bool
    let faults: [String]
}

extension NodeProgress {
    init(core: NodeCore, proxy: ProxyProgress) {
        self.init(version: proxy.version)
        (proxyRuns, proxyFaults, busy) = (proxy.isRunning, proxy.faults, core.busyResources)
        log = Log(applied: core.appliedIndex, inForce: proxy.index)
    }
}
