import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// One unit of a clone with `ClonePhases` as its node sees it: what its agent is notified of, and what it waits for.
struct LocalInstance {
    private let executor: NodeExecutor
    private let cell: ResourceCell
    private let copy: ResourceCopy
    private let configuration: ClusterConfiguration

    /// Nil for any other unit.
    init?(_ cell: ResourceCell, _ executor: NodeExecutor) {
        guard let unit: ResourceCopy = cell.resource.copy, ClonePhases.apply(to: unit),
            let configuration: ClusterConfiguration = executor.configuration
        else { return nil }
        (self.executor, self.cell, self.copy, self.configuration) = (executor, cell, unit, configuration)
    }

    private var name: ResourceName { cell.resource.name }
    private var instanceName: ResourceName { executor.instanceName(of: name) }
    private var here: [CloneNotification.Member] { configuration.copyMembers(on: [executor.node]) }
    private var permit: CloneNotification? { executor.sheet?.permits?.first { $0.resource == copy.resource } }

    private func action(_ kind: OperationKind) -> CloneOperation {
        kind == .start ? (copy.isPromotion ? .promote : .start) : (copy.isPromotion ? .demote : .stop)
    }

    // MARK: Permits

    /// The action that this node has decided on and not begun; nil if there is none that the leader sequences.
    var due: CloneOperation? {
        guard executor.circumstances.clusterLevel >= CopyReport.permitLevel, executor.circumstances.storageFault == nil,
            executor.units.contains(name), executor.units.contains(instanceName), cell.failedStops == 0,
            ClonePhases.apply(to: configuration.clone(of: copy.resource), level: executor.circumstances.clusterLevel),
            cell.operation?.kind != .stop
        else { return nil }
        switch cell.phase {
        case .pausing: return action(.start)
        case _ where cell.endsWithInstance: return .stop
        case .stopping: return action(.stop)
        default: return nil
        }
    }

    /// Whether the action that is due must wait for the leader.
    var needsPermit: Bool {
        guard let due else { return false }
        if let permit, permit.operation == due || permit.operation == .stop && due == .demote { return false }
        if due >= .start { return true }
        if executor.permitWaits.hasExpired(name) || executor.leaving && !executor.lease.isHeld { return false }
        // What the end of the lease frees for other nodes cannot wait.
        let roles: [ResourceCell] = executor.roles(of: copy).compactMap { executor.cells[$0] }
        return ([cell] + roles.filter(\.endsWithInstance)).allSatisfy { unit in
            isProtectedProbe(unit) || !unit.isVoid && (executor.lease.isHeld || !executor.isGuarded(unit.resource.name))
        }
    }

    /// Whether a `RecoveryRecheck` comes before the stop or demotion that the leader has permitted.
    func needsRecheck(now: Instant) -> Bool {
        guard let instance: ResourceCell = executor.cells[instanceName], let from: Instant = instance.recheckFrom
        else { return false }
        return now >= from && permit?.operation == action(.stop) && executor.lease.isHeld && cell.awaitsRestart
            && instance.awaitsRestart
    }

    /// Whether a unit has only failed its probe, and no other node replaces it unless this one is fenced.
    private func isProtectedProbe(_ unit: ResourceCell) -> Bool {
        guard unit.isOnlyProbed, let graph: ColocationGraph = executor.graph else { return false }
        return configuration.requirement(of: unit.resource.name, in: graph) != .lease
    }

    /// How long the permit is waited for; nil for as long as it takes.
    var permitTimeout: Duration? {
        guard cell.isStopping else { return nil }
        let settings: OperationSettings = (executor.cells[instanceName] ?? cell).resource.operations
        if executor.lease.isHeld { return CloneTimeouts(settings).permit }
        // Only a leader knows whether a primary that crashed with its node is still the primary. Its agent would
        // either fail to stop it, or bring it up beside its successor.
        return copy.isPromotion && isProtectedProbe(cell) ? nil : executor.lease.retention
    }

    var report: CopyReport {
        var report: CopyReport = CopyReport(startedBy: cell.startedBy)
        if let heard: ResourceCell.Hearing = cell.heard {
            (report.heard, report.epoch, report.failure) = (heard.number, heard.epoch, heard.failure)
        }
        report.due = due
        if report.due != nil, executor.permitWaits.contains(name) { report.awaitsPermit = true }
        return report
    }

    // MARK: Notifications

    /// The leader's notification that the agent has not had; nil for none.
    var notification: CloneNotification? {
        guard let list: [CloneNotification] = executor.sheet?.notify, executor.awaitedEntry == nil, !copy.isPromotion
        else { return nil }
        // It would be cut short at once, and repeated for ever.
        if executor.roles(of: copy).contains(where: { executor.cells[$0].map(executor.isStopDue) ?? false }) {
            return nil
        }
        return list.first { $0.resource == copy.resource && $0.number > cell.heard?.number ?? 0 }
    }

    /// Adds the `notify_*` lists to an operation, and the local `pre` notification if the leader has sent none.
    func describe(_ operation: inout Operation) {
        if operation.kind == .notify { operation.notification = cell.told }
        guard copy.notify, operation.kind == .start || operation.kind == .stop else { return }
        let isPermitted: Bool = permit?.operation == action(operation.kind)
        // To pgsql an empty list means that there is no standby, so there are no lists before the log is known.
        let isKnown: Bool = operation.kind == .start || executor.places[name] == executor.node
        operation.notification = isPermitted ? permit : isKnown ? lists(operation.kind) : nil
        guard copy.promoted != nil, !isPermitted, !operation.followsKill else { return }
        operation.announcement = announcement(of: operation)
    }

    /// The lists of an action on its own, from the log.
    private func lists(_ kind: OperationKind) -> CloneNotification {
        var result: CloneNotification = CloneNotification(
            number: 0,
            resource: copy.resource,
            phase: .pre,
            operation: action(kind)
        )
        var places: [ResourceName: NodeID] = executor.places.filter { UnitName.isCopy($0.key, of: copy.resource) }
        if !copy.isPromotion, kind == .start || cell.isOnlyProbed {
            places = places.filter { $0.value != executor.node }
        }
        places[name] = kind == .stop ? executor.node : nil
        let leading: [NodeID] = places.filter { UnitName.isPromotion($0.key) }.map(\.value)
        result.setCopies(active: Array(places.values), leading: leading, in: configuration)
        result[result.operation] = here
        return result
    }

    /// As in Pacemaker, a recovery in place lists the node in both directions, such as stop and start.
    ///
    /// PostgreSQL Automatic Failover relies on that to run crash recovery, without which its stop fails.
    private func announcement(of operation: Operation) -> CloneNotification? {
        var result: CloneNotification = lists(operation.kind)
        let isRestart: Bool = cell.phase == .stopping(.restart) && cell.isWanted
        switch result.operation {
        case .demote where cell.isOnlyProbed:
            (result.stopped, result.started) = (here, here)
            if executor.places[name] == executor.node { result.promoted = here }
        case .demote where !hasHeardOfDemotion: if isRestart { result.promoted = here }
        case .stop where isRestart || cell.isOnlyProbed: result.started = here
        case .promote where !operation.isRequested:
            result.demoted = here
            result.leading = (result.leading + here).sorted { $0.number < $1.number }
        default: return nil
        }
        return result
    }

    /// The agents of MySQL and MariaDB make their database read-only on the notification, not on the demotion.
    private var hasHeardOfDemotion: Bool {
        guard let own: ResourceCell = executor.cells[instanceName], let told: CloneNotification = own.told,
            own.heard?.number == told.number, own.heard?.failure == nil
        else { return false }
        return told.phase == .pre && told.operation == .demote && here.allSatisfy(told.demoted.contains)
    }
}
