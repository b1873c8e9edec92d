import ClusterModel
import NodeCore
import Recovery
import ReplicatedState

extension ObservedHistory {
    /// How long a node must have held its lease for the leader to count it in: longer than a sheet can be under way.
    private static let steadyTime: TrueTime = 3_000_000_000

    /// S6 for ordered clones: the leader never has two instances start, stop or change their role at the same time.
    ///
    /// What a node does by itself, such as a restart after a failure, is not ordered.
    mutating func checkCloneOrder(
        of operation: Operation,
        on host: SimulatedHost,
        _ hosts: [SimulatedHost],
        at time: TrueTime
    ) {
        guard operation.isRequested, let resource = operation.resource.copy?.resource,
            state.configuration.clone(of: resource)?.ordered == true, isSteady(host, at: time)
        else { return }
        for other in hosts where other !== host && other.history == host.history && isSteady(other, at: time) {
            let rival: Operation? = other.operations.values.first { rival in
                rival.isRequested && rival.resource.copy?.resource == resource
                    && state.configuration.isUnit(rival.resource.name)
                    && state.configuration.isManaged(rival.resource.name, on: other.id)
            }
            guard let rival else { continue }
            fail(
                "S6: \(operation.kind.rawValue) of \(operation.resource.name) on \(host.id) begins during the "
                    + "\(rival.kind.rawValue) of \(rival.resource.name) on \(other.id), though the clone is ordered"
            )
        }
    }

    private func isSteady(_ host: SimulatedHost, at time: TrueTime) -> Bool {
        host.isRunning && host.holdsLease(at: time) && time - host.leaseSince > Self.steadyTime
    }
}
