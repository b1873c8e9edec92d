public import ClusterModel
public import Primitives
import Timing

extension NodeExecutor {
    /// The state of a resource for notify scripts; nil while it is unknown, changing or unmanaged.
    public func notifyState(of name: ResourceName, now: Instant) -> NotifyState? {
        guard let cell: ResourceCell = cells[name], !isHandsOff(name, cell) else { return nil }
        // A script may need the address, which a probe finds once the claim has added it.
        if claims.addresses.contains(name) { return cell.isFound || cell.phase == .running ? .master : nil }
        switch cell.phase {
        case .stopped where probeRequests.leavesRunning && cell.epoch > 0: return nil
        case .running where cell.isSuspended && claims.taken.contains(name): return .backup
        // The kernel drops the routes of an address with it, so the master's commands must run again.
        case .stopping(.restart, _) where cell.resource.isAddress: return .backup
        case .running where cell.isSuspended:
            return lease.endedAt.flatMap { now >= $0 + CoreTimes.toleratedSuspension ? .fault : nil }
        case .running: return cell.isRunning ? .master : .fault
        case .stopped: return circumstances.obstacles[name] == nil ? .backup : .fault
        case .failed, .pausing, .unknown: return .fault
        case .unprobed, .found, .starting, .stopping, .killing: return nil
        }
    }
}
