import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// One more monitor before a clone instance is restarted for a monitor timeout, if its permit was long in coming.
///
/// The notification of a hung service often returns only when the service has resumed. The monitor follows that
/// notification and checks the present role, so an instance that the notification has made read-only fails it.
enum RecoveryRecheck {
    /// Takes the end of an operation; `before` is its unit while it ran.
    static func record(
        _ outcome: OperationOutcome,
        of before: ResourceCell,
        instance: ResourceName,
        in cells: inout [ResourceName: ResourceCell],
        now: Instant
    ) {
        let name: ResourceName = before.resource.name
        guard let cell: ResourceCell = cells[name], let operation: ResourceCell.RunningOperation = before.operation,
            operation.kind != .notify, cell.resource.copy.map(ClonePhases.apply) == true
        else { return }
        cells[instance]?.recheckFrom = nil
        let units: [ResourceName] = [name, instance]
        guard operation.kind == .monitor, units.allSatisfy({ cells[$0]?.awaitsRestart == true }) else { return }
        if operation.isRecheck, outcome == .succeeded {
            for unit in units { cells[unit]?.callOffRestart(now: now) }
        } else if cell.failures > before.failures, cell.cause == FailureCause(.monitor, .timedOut) {
            cells[instance]?.recheckFrom = now + CoreTimes.recheckTime
        }
    }
}

extension ResourceCell {
    /// Whether it is to be stopped only in order to start again, and no stop has failed.
    var awaitsRestart: Bool { phase == .stopping(.restart) && isWanted && failedStops == 0 }

    /// The failure stays counted.
    fileprivate mutating func callOffRestart(now: Instant) {
        (phase, runningSince, nextMonitorAt) = (.running, runningSince ?? now, nil)
    }
}
