import ClusterModel
public import Primitives
public import ReplicatedState

/// What the replicated state asks of one node's probes.
public struct ProbeRequests: Hashable, Sendable {
    var ledger: ProbeLedger = ProbeLedger()
    /// The configuration that the requests belong to.
    var version: ConfigurationVersion = 0
    /// Whether this agent stops and leaves its resources running.
    var leavesRunning: Bool = false
    /// The units that are no longer configured and must stop, and that an earlier agent of this node may have started.
    var orphans: [Resource] = []
    /// The units that are assigned to an earlier agent of this node; they are probed despite `resource-discovery`.
    var inherited: Set<ResourceName> = []

    init() {}

    /// Takes the requests for one incarnation of a node.
    public init(_ state: ClusterState, node: NodeID, incarnation: Incarnation) {
        ledger = state.probes ?? ProbeLedger()
        version = state.version
        leavesRunning = state.leavesRunning(node, incarnation)
        inherited = Set(state.assignments.filter { $1.node == node && $1.incarnation < incarnation }.keys)
        orphans = (ledger.unconfigured ?? [:]).values.filter { [inherited] unit in
            inherited.contains(unit.name) && state.probes?.abandoned.contains(UnitName.configured(unit.name)) != true
        }.sorted { $0.name < $1.name }
    }
}

/// Repeated probes, the monitor of the stopped role, and resources that leave the cluster's control while they run.
extension NodeExecutor {
    var probesDecide: Bool { circumstances.clusterLevel >= ProbeLedger.protocolLevel }

    /// Sets the requests of the stored state, before the first configuration.
    public mutating func prepare(_ requests: ProbeRequests) {
        probeRequests = requests
        isReturning = requests.ledger.leftRunning[node] != nil
    }

    var probeProgress: ProbeProgress? {
        guard probesDecide, configuration != nil else { return nil }
        let pending: [ResourceName] = names.filter { cells[$0]?.awaitsProbe == true }
        return ProbeProgress(request: lastProbeRequest, pending: pending, managers: circumstances.managers)
    }

    /// Marks the units that new requests cover, once their configuration is applied.
    mutating func takeProbeRequests() {
        guard probeRequests.version == version, probeRequests.ledger.last > lastProbeRequest else { return }
        for name in names where probeRequests.ledger.request(for: name) > lastProbeRequest && units.contains(name) {
            cells[name]?.isProbeDue = true
            // Without a sheet the request may be an old one from the replayed log.
            if sheet != nil, cells[name]?.reportedState == .unknown { cells[name]?.isRefreshed = true }
            repeatFailedProbe(of: name)
        }
        lastProbeRequest = probeRequests.ledger.last
    }

    /// A probe that failed in maintenance must not stop a service that a new probe would find healthy.
    private mutating func repeatFailedProbe(of name: ResourceName) {
        guard var cell: ResourceCell = cells[name], case .stopping(.rest, _) = cell.phase, cell.operation == nil,
            cell.epoch <= cell.floor, cell.failedStops == 0, !cell.wasFound, !cell.isVoid
        else { return }
        cell.resource = configuration?.resource(named: name) ?? cell.resource
        (cell.phase, cell.reason) = (.unprobed, "")
        cells[name] = cell
    }

    /// Whether a start must wait for a probe on any node.
    func isHeld(_ name: ResourceName) -> Bool {
        guard let decisions: ProbeDecisions = sheet?.probes else { return false }
        return decisions.request < probeRequests.ledger.request(for: name) || decisions.hold.contains(name)
    }

    /// Whether the present sheet lets a unit that was found running continue.
    func isTolerated(_ name: ResourceName) -> Bool {
        sheet?.probes.map { !$0.stop.contains(name) } ?? left.contains(name)
    }

    func isManagedElsewhere(_ name: ResourceName) -> Bool {
        !circumstances.managers.isEmpty && circumstances.managers[UnitName.configured(name)] != nil
    }

    /// Runs a requested probe, also in maintenance; returns whether the unit waits for it.
    mutating func probeIfDue(
        _ cell: inout ResourceCell,
        _ pass: inout Pass,
        into effects: inout [ExecutorEffect]
    ) -> Bool {
        let name: ResourceName = cell.resource.name
        // What is unmanaged was stopped by its operator.
        if cell.failedProbe.hasExited, isHandsOff(name, cell) { cell.close(.stopped) }
        // No monitor would notice that an operator has removed or added an address.
        if cell.isCheckDue, cell.resource.isAddress, isHandsOff(name, cell), cell.isDown || cell.isRunning {
            (cell.isCheckDue, cell.isProbeDue) = (false, true)
        }
        if cell.isRefreshed, case .unknown = cell.phase {
            if !isAgentBusy(cell, into: &effects) { check(&cell, .probe, &pass, into: &effects) }
            cell.isRefreshed = cell.operation == nil
            return true
        }
        guard cell.isProbeDue, cell.phase != .unprobed, cell.awaitsProbe else { return false }
        let isKnown: Bool =
            cell.isDown
            ? hasOtherRole(name, cell) || hasFormerSelf(name, cell)
            : cell.isVoid || cell.response == .blocked || cell.phase == .running && (cell.isSuspended || !cell.isWanted)
        if isKnown || !units.contains(name) {
            cell.isProbeDue = false
            return false
        }
        if isAgentBusy(cell, into: &effects) { return true }
        if cell.isDown { cell.resource = configuration?.resource(named: name) ?? cell.resource }
        check(&cell, .probe, &pass, into: &effects)
        return true
    }

    /// `op monitor role=Stopped`.
    mutating func monitorStopped(_ cell: inout ResourceCell, _ pass: inout Pass, into effects: inout [ExecutorEffect]) {
        let name: ResourceName = cell.resource.name
        let interval: Duration = cell.stoppedMonitorInterval
        guard interval > .zero, probesDecide, cell.operation == nil, !cell.isWanted, !leaving, units.contains(name),
            cell.isDown, cell.resource.copy?.isPromotion != true, !hasFormerSelf(name, cell)
        else { return }
        let due: Instant = min(cell.nextMonitorAt ?? pass.now + interval, pass.now + interval)
        cell.nextMonitorAt = due
        guard pass.isDue(due) else { return }
        cell.resource = configuration?.resource(named: name) ?? cell.resource
        check(&cell, .probe, &pass, into: &effects)
    }

    /// Takes the answer of a probe other than the first.
    mutating func endRepeatedProbe(
        _ cell: inout ResourceCell,
        _ outcome: OperationOutcome,
        _ probe: ResourceCell.RunningOperation,
        now: Instant
    ) {
        cell.nextMonitorAt = nil
        switch (outcome, cell.phase) {
        case (.notRunning, .stopped), (.notRunning, .failed), (.succeeded, .running): break
        case (.notRunning, .running) where cell.resource.isAddress:
            // Its stop takes it out of the kernel's lease, in maintenance too.
            (cell.isVoid, cell.phase) = (true, .stopping(.rest))
        case (.notRunning, _):
            // No failure, and no restart here: it may have been moved by hand.
            cell.close(.stopped)
            cell.restartsDependents = true
        case (_, .running): cell.isCheckDue = true
        case (.succeeded, _):
            cell.close(.stopped)
            markFound(&cell, by: probe.id, now: now)
            guard let copy: ResourceCopy = cell.resource.copy, !probe.isRequestedProbe else { return }
            for role in roles(of: copy) { cells[role]?.isProbeDue = true }
        case (.failed(let reason), _) where probe.isRequestedProbe || cell.resource.operations.stoppedMonitor != nil:
            cell.reason = String(reason.prefix(RecoveryLimits.longestReason))
            cell.phase = .stopping(.rest)
        default: if probe.isRequestedProbe { cell.phase = .stopping(.rest) }
        }
    }

    /// Gives up a unit without stopping it, where that is due; returns whether it did.
    mutating func abandonIfDue(_ cell: inout ResourceCell, _ now: Instant, into effects: inout [ExecutorEffect]) -> Bool
    {
        guard cell.phase != .stopped, cell.phase != .failed, isAbandoned(cell) else { return false }
        (cell.wasFound, cell.isProbeDue, cell.phase) = (false, false, .stopping(.rest))
        run(.stop, &cell, now, into: &effects)
        return true
    }

    func isAbandoned(_ cell: ResourceCell) -> Bool {
        let name: ResourceName = cell.resource.name
        if probeRequests.leavesRunning || sheet?.probes?.abandon.contains(name) == true { return true }
        if isManagedElsewhere(name) { return leaving || cell.wasFound || cell.epoch <= cell.floor }
        return !probeRequests.ledger.abandoned.isEmpty && !units.contains(name)
            && probeRequests.ledger.abandoned.contains(UnitName.configured(name))
    }
}
