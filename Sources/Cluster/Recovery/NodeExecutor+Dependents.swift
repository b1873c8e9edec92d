import ClusterModel
import Primitives
import Timing

/// Units of one node that cannot be treated alone: what runs on top of another one, and what one agent looks after.
extension NodeExecutor {
    private func dependents(of cell: ResourceCell) -> [ResourceName] {
        let promoted: [ResourceName] = cell.resource.copy.map(roles) ?? []
        return configuration?.unitsStopped(before: cell.resource, on: node, promotedRoles: promoted) ?? []
    }

    /// Marks the earlier members of an adopted unit's group that do not run.
    mutating func markGaps(below unit: Resource) {
        let name: ResourceName = UnitName.configured(unit.name)
        guard let configuration else { return }
        let members: [ResourceName] = configuration.stack(with: name)
        for member in members.prefix(while: { $0 != name }).map({ configuration.unit(of: $0, on: node) })
        where cells[member]?.phase != .running {
            cells[member]?.restartsDependents = true
        }
    }

    /// Marks the members that a change has put before another one, and that do not run.
    ///
    /// A file system that is mounted beneath a running service would not get its writes.
    mutating func markInsertions(since former: ClusterConfiguration?) {
        guard let configuration, let former, configuration.groups != former.groups else { return }
        for group in Set(configuration.groups ?? []).subtracting(former.groups ?? []) where group.ordered != false {
            let units: [ResourceName] = group.resources.map { configuration.unit(of: $0, on: node) }
            let lastActive: Int =
                units.lastIndex { cells[$0].map { !$0.isDown && $0.phase != .unprobed } ?? false } ?? 0
            for (index, member) in group.resources.enumerated().prefix(lastActive) {
                let unit: ResourceName = units[index]
                let known: Set<ResourceName> = Set(former.stack(with: member).drop { $0 != member })
                guard cells[unit]?.phase != .running, !known.isSuperset(of: group.resources[index...]) else { continue }
                cells[unit]?.restartsDependents = true
            }
        }
    }

    /// Stops the later members that run without a unit which is about to start; returns whether any is left.
    mutating func awaitsLaterMembers(
        _ cell: inout ResourceCell,
        now: Instant,
        into effects: inout [ExecutorEffect]
    ) -> Bool {
        cell.restartsDependents = cell.restartsDependents && stopDependents(of: cell, now: now, into: &effects)
        return cell.restartsDependents
    }

    /// Whether an earlier member of a unit's group waits for it to stop.
    ///
    /// The member directly before it may still run then, and starting the unit again would hold up that one for ever.
    func isAboveWaitingMember(_ name: ResourceName) -> Bool {
        let copied: ResourceName? = UnitName.resource(ofCopy: name)
        guard let configuration else { return false }
        return configuration.stack(with: copied ?? name).prefix { $0 != copied ?? name }.contains { member in
            let unit: ResourceName = configuration.unit(of: member, on: node)
            guard let cell: ResourceCell = cells[unit] else { return false }
            if case .stopping = cell.phase { return true }
            return cell.restartsDependents && cell.isWanted && cell.isDown && !isHandsOff(unit, cell)
        }
    }

    /// Stops the topmost of what runs on top of a unit; it starts again when the unit runs, if it still should.
    ///
    /// - Returns: Whether something of it is left, so that the unit has to wait.
    mutating func stopDependents(
        of cell: ResourceCell,
        now: Instant,
        into effects: inout [ExecutorEffect]
    ) -> Bool {
        guard !isStopUrgent(cell) else { return false }
        for other in dependents(of: cell) {
            guard var dependent = cells[other], !dependent.isDown, !dependent.isFound,
                !isHandsOff(other, dependent), dependent.phase != .unprobed || !hasFormerSelf(other, dependent)
            else { continue }
            if dependent.awaitsInstanceStop { continue }
            if dependent.phase == .running { dependent.phase = .stopping(.restart) }
            if let operation = dependent.operation {
                if operation.kind == .monitor || operation.kind == .start { dependent.cancelOperation(into: &effects) }
            } else if dependent.phase == .stopping(.restart) {
                stopIfPermitted(&dependent, now: now, into: &effects)
            }
            cells[other] = dependent
            return true
        }
        return false
    }

    /// Stops the instance after a failed demotion, as Pacemaker does; returns whether the role waits for that.
    mutating func delegatesStop(_ role: inout ResourceCell, _ pass: inout Pass) -> Bool {
        guard role.awaitsInstanceStop else { return false }
        if isHandsOff(role.resource.name, role) { return true }
        let name: ResourceName = instanceName(of: role.resource.name)
        var instance: ResourceCell? = cells[name].flatMap { isHandsOff(name, $0) || hasFormerSelf(name, $0) ? nil : $0 }
        let before: ResourceCell.Phase? = instance?.phase
        role.delegateStop(to: &instance, now: pass.now)
        if let instance { cells[name] = instance }
        // This pass may have passed the instance, which can also end without an operation.
        let hasChanged: Bool = instance?.phase != before || role.isDown
        if hasChanged { pass.runAgain() } else { _ = pass.isDue(pass.now + CoreTimes.reportInterval) }
        return role.awaitsInstanceStop
    }

    func isOtherStopDue(_ cell: ResourceCell) -> Bool {
        otherParts(of: cell).contains { cells[$0].map(isStopDue) == true }
    }

    /// The other units of the same promotable instance.
    private func otherParts(of cell: ResourceCell) -> [ResourceName] {
        guard let copy: ResourceCopy = cell.resource.copy, copy.promoted != nil else { return [] }
        return ([instanceName(of: cell.resource.name)] + roles(of: copy)).filter { $0 != cell.resource.name }
    }

    /// Whether the agent of a unit is at work on another part of it: a copy and its promoted role are one thing to it.
    mutating func isAgentBusy(_ cell: ResourceCell, into effects: inout [ExecutorEffect]) -> Bool {
        guard let part = otherParts(of: cell).first(where: { cells[$0]?.operation != nil }),
            let operation = cells[part]?.operation
        else { return false }
        if operation.kind.yieldsToStop, isStopDue(cell) { cells[part]?.cancelOperation(into: &effects) }
        return true
    }
}
