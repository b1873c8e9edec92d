import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// One unit of a clone with `ClonePhases` as its node sees it: what its agent is notified of, and what it waits for.
struct LocalInstance {
    private let cell: ResourceCell
    private let copy: ResourceCopy
    private let node: NodeID
    private let instanceName: ResourceName
    private let configuration: ClusterConfiguration
    private let graph: ColocationGraph?
    private let cells: [ResourceName: ResourceCell]
    /// The locations of units according to the log.
    private let places: [ResourceName: NodeID]
    private let permits: [CloneNotification]?
    private let permitWaits: PermitWaits
    /// Whether the leader sequences this unit's actions with permits.
    private let isSequenced: Bool
    private let isLeaving: Bool
    private let holdsLease: Bool
    /// See `NodeLease.retention`.
    private let retention: Duration

    /// Nil for any other unit.
    init?(_ cell: ResourceCell, _ executor: borrowing NodeExecutor) {
        guard let unit: ResourceCopy = cell.resource.copy, ClonePhases.apply(to: unit),
            let configuration: ClusterConfiguration = executor.configuration
        else { return nil }
        let instance: ResourceName = executor.instanceName(of: cell.resource.name)
        let level: UInt8 = executor.circumstances.clusterLevel
        (self.cell, self.copy, node, instanceName) = (cell, unit, executor.node, instance)
        (self.configuration, graph, cells, places) = (configuration, executor.graph, executor.cells, executor.places)
        (permits, permitWaits) = (executor.sheet?.permits, executor.permitWaits)
        (isLeaving, holdsLease, retention) = (executor.leaving, executor.lease.isHeld, executor.lease.retention)
        isSequenced =
            level >= CopyReport.permitLevel && executor.circumstances.storageFault == nil
            && executor.units.contains(cell.resource.name) && executor.units.contains(instance)
            && ClonePhases.apply(to: configuration.clone(of: unit.resource), level: level)
    }

    private var name: ResourceName { cell.resource.name }
    private var here: [CloneNotification.Member] { configuration.copyMembers(on: [node]) }
    private var permit: CloneNotification? { permits?.first { $0.resource == copy.resource } }

    private func action(_ kind: OperationKind) -> CloneOperation {
        kind == .start ? (copy.isPromotion ? .promote : .start) : (copy.isPromotion ? .demote : .stop)
    }

    // MARK: Permits

    /// The action that this node has decided on and not begun; nil if there is none that the leader sequences.
    var due: CloneOperation? {
        guard isSequenced, cell.failedStops == 0, cell.operation?.kind != .stop else { return nil }
        switch cell.phase {
        case .pausing: return action(.start)
        case _ where cell.endsWithInstance: return .stop
        case .stopping: return action(.stop)
        default: return nil
        }
    }

    /// Whether the action that is due must wait for the leader.
    ///
    /// The clone's promoted roles on this node, and whether the guard kills a unit, matter only to a stop or demotion.
    func needsPermit(roles: (ResourceCopy) -> [ResourceName], isGuarded: (ResourceName) -> Bool) -> Bool {
        guard let due else { return false }
        if let permit, permit.operation == due || permit.operation == .stop && due == .demote { return false }
        if due >= .start { return true }
        if permitWaits.hasExpired(name) || isLeaving && !holdsLease { return false }
        // What the end of the lease frees for other nodes cannot wait.
        let promoted: [ResourceCell] = roles(copy).compactMap { cells[$0] }
        return ([cell] + promoted.filter(\.endsWithInstance)).allSatisfy { unit in
            isProtectedProbe(unit) || !unit.isVoid && (holdsLease || !isGuarded(unit.resource.name))
        }
    }

    /// Whether a `RecoveryRecheck` comes before the stop or demotion that the leader has permitted.
    func needsRecheck(now: Instant) -> Bool {
        guard let instance: ResourceCell = cells[instanceName], let from: Instant = instance.recheckFrom
        else { return false }
        return now >= from && permit?.operation == action(.stop) && holdsLease && cell.awaitsRestart
            && instance.awaitsRestart
    }

    /// Whether a unit has only failed its probe, and no other node replaces it unless this one is fenced.
    private func isProtectedProbe(_ unit: ResourceCell) -> Bool {
        guard unit.isOnlyProbed, let graph else { return false }
        return configuration.requirement(of: unit.resource.name, in: graph) != .lease
    }

    /// How long the permit is waited for; nil for as long as it takes.
    var permitTimeout: Duration? {
        guard cell.isStopping else { return nil }
        let settings: OperationSettings = (cells[instanceName] ?? cell).resource.operations
        if holdsLease { return CloneTimeouts(settings).permit }
        // Only a leader knows whether a primary that crashed with its node is still the primary. Its agent would
        // either fail to stop it, or bring it up beside its successor.
        return copy.isPromotion && isProtectedProbe(cell) ? nil : retention
    }

    var report: CopyReport {
        var report: CopyReport = CopyReport(startedBy: cell.startedBy)
        if let heard: ResourceCell.Hearing = cell.heard {
            (report.heard, report.epoch, report.failure) = (heard.number, heard.epoch, heard.failure)
        }
        report.due = due
        if report.due != nil, permitWaits.contains(name) { report.awaitsPermit = true }
        return report
    }

    // MARK: Notifications

    /// Adds the `notify_*` lists to an operation, and the local `pre` notification if the leader has sent none.
    func describe(_ operation: inout Operation) {
        if operation.kind == .notify { operation.notification = cell.told }
        guard copy.notify, operation.kind == .start || operation.kind == .stop else { return }
        let isPermitted: Bool = permit?.operation == action(operation.kind)
        // To pgsql an empty list means that there is no standby, so there are no lists before the log is known.
        let isKnown: Bool = operation.kind == .start || places[name] == node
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
        var places: [ResourceName: NodeID] = self.places.filter { UnitName.isCopy($0.key, of: copy.resource) }
        if !copy.isPromotion, kind == .start || cell.isOnlyProbed {
            places = places.filter { $0.value != node }
        }
        places[name] = kind == .stop ? node : nil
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
            if places[name] == node { result.promoted = here }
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
        guard let own: ResourceCell = cells[instanceName], let told: CloneNotification = own.told,
            own.heard?.number == told.number, own.heard?.failure == nil
        else { return false }
        return told.phase == .pre && told.operation == .demote && here.allSatisfy(told.demoted.contains)
    }
}
