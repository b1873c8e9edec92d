import ClusterModel
import Primitives
import ReplicatedState

/// What the end of an operation means for the rest of a promotable instance, which is one resource to its agent.
///
/// As in Pacemaker, a failure in the promoted role restarts the instance, and an instance that the cluster has not
/// promoted is demoted only if its agent reports that role.
struct RoleRecovery {
    /// The unit while the operation ran.
    let before: ResourceCell
    let instance: ResourceName
    let roles: [ResourceName]
    /// Whether the agent answered "promoted" or "failed (promoted)".
    let isPromoted: Bool
    /// The `on-fail` of the unit's monitor.
    let onFail: OnFail

    func apply(to cells: inout [ResourceName: ResourceCell]) {
        let name: ResourceName = before.resource.name
        guard let cell: ResourceCell = cells[name] else { return }
        if name == instance { return applyToRoles(of: cell, &cells) }
        cells[name]?.failedProbe.skipsDemotion = false
        guard cell.isStopping, !before.isStopping else { return }
        if before.operation?.kind == .probe {
            // A probe cannot tell several roles apart, and one demotion ends them all.
            let isCovered: Bool = roles.contains { $0 != name && cells[$0]?.isStopping == true }
            cells[name]?.failedProbe.skipsDemotion = !cell.wasFound && (!isPromoted || isCovered)
            return
        }
        let policy: OnFail = before.phase == .starting ? cell.resource.onStartFailure ?? .restart : onFail
        guard cell.failures > before.failures || before.isReviewed && !cell.isReviewed, policy == .restart,
            cells[instance]?.phase == .running, cells[instance]?.response != .blocked
        else { return }
        cells[instance]?.phase = .stopping(.restart)
    }

    private func applyToRoles(of cell: ResourceCell, _ cells: inout [ResourceName: ResourceCell]) {
        let kind: OperationKind? = before.operation?.kind
        if kind == .monitor, isPromoted, cell.isStopping, let role: ResourceName = roles.first,
            roles.allSatisfy({ cells[$0]?.isDown == true })
        {
            cells[role]?.wasFound = false
            cells[role]?.phase = .stopping(.rest)
        }
        guard kind == .stop, cell.resource.copy.map(ClonePhases.apply) == true else { return }
        for name in roles {
            guard var role: ResourceCell = cells[name], role.operation == nil, role.isDown,
                let epoch: Epoch = role.wanted, epoch > role.epoch
            else { continue }
            // The promotion was announced before the instance failed, so the leader decides again.
            (role.epoch, role.failures) = (epoch, 0)
            role.close(.stopped)
            cells[name] = role
        }
    }
}

extension ResourceCell {
    /// Whether it is a promoted role that counts as active until its instance has stopped, and gets no demotion.
    var endsWithInstance: Bool { awaitsInstanceStop || failedProbe.skipsDemotion }

    /// Leaves a role whose probe has failed to the stop of its instance; false if it is demoted after all.
    mutating func skipDemotion(of instance: ResourceCell?, _ pass: inout Pass) -> Bool {
        if instance?.awaitsProbe == true, !isVoid { return true }
        failedProbe.skipsDemotion = false
        guard instance?.isStopping == true else { return false }
        phase = .killing(.rest, .instanceStop(isGone: false))
        // This pass may have passed the instance.
        pass.runAgain()
        return true
    }
}
