import ClusterModel
import Primitives

/// Units of one node that cannot be treated alone: what runs on top of another one, and what one agent looks after.
extension NodeExecutor {
    /// What runs on top of a unit, the topmost first: the members of its group behind it, and of a copy the promoted role.
    ///
    /// It is stopped before the unit also where that is only restarted: no file system can be unmounted under a database
    /// that runs. What merely must be on the same node, by a colocation, goes on meanwhile.
    private func dependents(of name: ResourceName, _ cell: ResourceCell) -> [ResourceName] {
        let copy = cell.resource.copy
        if copy?.isPromotion == true { return [] }
        let roles = copy.map { self.roles(of: $0) } ?? []
        let resource = copy?.resource ?? name
        guard let configuration, let members = configuration.group(with: resource)?.resources,
            let at = members.firstIndex(of: resource)
        else { return roles }
        let after = members[(at + 1)...].reversed()
        // For a while after a group was cloned, or after that was taken back, its members run under either name.
        guard copy != nil || configuration.clones != nil, let home = configuration.node(node)?.name else {
            return Array(after)
        }
        return after.flatMap { [$0, UnitName.copy(of: $0, on: home)] } + roles
    }

    /// Stops the topmost of what runs on top of a unit; it starts again when the unit runs, if it still should.
    ///
    /// - Returns: Whether something of it is left, so that the unit has to wait.
    mutating func stopDependents(
        of name: ResourceName,
        _ cell: ResourceCell,
        now: Instant,
        into effects: inout [ExecutorEffect]
    ) -> Bool {
        // Without a lease nothing waits for anything.
        guard !cell.isVoid else { return false }
        for other in dependents(of: name, cell) {
            guard var dependent = cells[other], !dependent.isDown, dependent.phase != .found,
                !isHandsOff(other, dependent), dependent.phase != .unprobed || !hasFormerSelf(other, dependent)
            else { continue }
            if dependent.phase == .running { dependent.phase = .stopping(.restart) }
            if let operation = dependent.operation {
                if operation.kind == .monitor || operation.kind == .start, !operation.isCancelled {
                    dependent.operation?.isCancelled = true
                    effects.append(.cancel(operation: operation.id))
                }
            } else if dependent.phase == .stopping(.restart) {
                run(.stop, &dependent, now, into: &effects)
            }
            cells[other] = dependent
            return true
        }
        return false
    }

    /// Whether the agent of a unit is at work on another part of it: a copy and its promoted role are one thing to it.
    mutating func isAgentBusy(_ cell: ResourceCell, into effects: inout [ExecutorEffect]) -> Bool {
        guard let copy = cell.resource.copy, copy.promoted != nil else { return false }
        let own = UnitName.copy(of: copy.resource, on: configuration?.node(node)?.name ?? "")
        let parts = [own] + roles(of: copy)
        guard let part = parts.first(where: { $0 != cell.resource.name && cells[$0]?.operation != nil }),
            let operation = cells[part]?.operation
        else { return false }
        if operation.kind.yieldsToStop, !operation.isCancelled, cell.isLeaving || cell.isStopping {
            cells[part]?.operation?.isCancelled = true
            effects.append(.cancel(operation: operation.id))
        }
        return true
    }
}
