import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// Orders and configurations.
extension NodeExecutor {
    /// Acts on a sheet as far as `SheetGate` admits it.
    ///
    /// - Returns: Whether anything changed.
    mutating func take(_ new: OrderSheet) -> Bool {
        let admission: SheetGate.Admission = sheets.admit(new, leaseTerm: lease.term, faults)
        // The leader repeats what it believes unheard, so the answer, whatever it is, is due.
        if admission != .invalid { outbox.isDue = true }
        switch admission {
        case .invalid, .unchanged: return false
        case .seen: return takeBack(new)
        case .followed: break
        }
        isReturning = false
        left = Set((new.leave ?? []) + (new.adopt ?? []))
        let orders = new.epochs
        for name in names { cells[name]?.wanted = orders[name] }
        return true
    }

    /// Without a lease a sheet orders nothing, but what it does not name must not run on.
    ///
    /// - Returns: Whether anything changed.
    private mutating func takeBack(_ new: OrderSheet) -> Bool {
        let orders = new.epochs
        var changed = false
        for name in names {
            guard let wanted = cells[name]?.wanted, orders[name].map({ $0 < wanted }) ?? true else { continue }
            cells[name]?.wanted = nil
            changed = true
        }
        let awaited = Set((new.leave ?? []) + (new.adopt ?? []))
        for name in names where cells[name]?.isFound == true {
            guard new.probes?.stop.contains(name) ?? !awaited.contains(name) else { continue }
            changed = changed || cells[name]?.phase != .found(adoptableUntil: nil)
            cells[name]?.phase = .found(adoptableUntil: nil)
        }
        // A node that cannot write its log never learns that a maintenance has ended; the leader knows.
        for name in names where new.version > version && orders[name] == nil && circumstances.storageFault != nil {
            guard let cell = cells[name], cell.isLeaving, isHandsOff(name, cell),
                cell.epoch > 0 || new.probes?.stop.contains(name) == true
            else { continue }
            cells[name]?.isVoid = true
            changed = true
        }
        return changed
    }

    /// Applies a configuration: new resources are looked for, changed ones restarted if they changed in earnest.
    ///
    /// - Returns: Whether anything changed.
    mutating func take(_ new: ClusterConfiguration, _ newVersion: ConfigurationVersion, now: Instant) -> Bool {
        guard configuration == nil || newVersion > version else { return false }
        let former = configuration
        // While the log is replayed, a resource that an earlier agent started appears to be new.
        let wasCurrent: Bool = sheets.firstVersion.map { version >= $0 } ?? false
        configuration = new
        version = newVersion
        graph = ColocationGraph(new)
        mostPromoted = max(mostPromoted, (new.clones ?? []).compactMap(\.promoted).max() ?? 0)
        sequence = StartSequence(new)
        addressPath = AddressPath(new, graph: graph, sequence: sequence, node: node)
        isInMaintenance = new.isInMaintenance(node)
        let configured = new.units(on: node) {
            probeRequests.inherited.contains($0) || cells[$0].map { !$0.isDown && $0.phase != .unprobed } ?? false
        }
        units = Set(configured.map(\.name))
        // Also by the names that they may still run under since they were cloned.
        unmanaged = Set((configured + new.resources).lazy.filter { !$0.managed }.map(\.name))
        for resource in configured {
            defer { cells[resource.name]?.stoppedMonitorInterval = resource.stoppedMonitorInterval.duration }
            guard var cell = cells[resource.name] else {
                let name: ResourceName = resource.copy?.resource ?? resource.name
                cells[resource.name] = ResourceCell(resource: resource)
                cells[resource.name]?.isNew = wasCurrent && former?.resources.contains { $0.name == name } == false
                continue
            }
            cell.follow(resource, former: former, isReplay: !wasCurrent, now: now)
            cells[resource.name] = cell
        }
        for orphan in probeRequests.orphans where cells[orphan.name] == nil {
            cells[orphan.name] = ResourceCell(resource: orphan)
            mostPromoted = max(mostPromoted, orphan.copy?.promoted ?? 0)
        }
        markInsertions(since: former)
        redefined = configured.filter { cells[$0.name]?.resource.kind != $0.kind }
        names = cells.keys.sorted()
        if let orders = sheet?.epochs { for name in names { cells[name]?.wanted = orders[name] } }
        return true
    }

    /// Forgets resources that are gone from the configuration, are down and are not ordered.
    mutating func forgetWhatIsGone() {
        // Every configured resource has a cell, so none is left over unless there are more of them.
        guard configuration != nil, let sheet, sheet.version >= version, names.count > units.count else { return }
        let gone = names.filter { name in
            guard !units.contains(name), let cell = cells[name] else { return false }
            let isIdle = cell.operation == nil && (cell.phase == .stopped || cell.phase == .failed)
            return isIdle && cell.wanted == nil
        }
        guard !gone.isEmpty else { return }
        for name in gone { cells[name] = nil }
        names = cells.keys.sorted()
    }
}

extension OrderSheet {
    /// The epoch under which each unit is ordered to run.
    fileprivate var epochs: [ResourceName: Epoch] {
        Dictionary(run.map { ($0.resource, $0.epoch) }, uniquingKeysWith: max)
    }
}
