import ClusterModel
import Primitives
import ReplicatedState

/// How the node's circumstances and planned work affect single resources.
extension NodeExecutor {
    /// - Returns: Whether anything changed.
    mutating func take(_ new: NodeCircumstances, now: Instant) -> Bool {
        guard new != circumstances else { return false }
        for name in circumstances.obstacles.keys where new.obstacles[name] == nil {
            cells[name]?.isCheckDue = true
            cells[name]?.endBackOff(now: now)
        }
        for name in names where isManagedElsewhere(name) && new.managers[UnitName.configured(name)] == nil {
            cells[name]?.isProbeDue = true
        }
        // Services often share the disk that has failed.
        for name in names where new.storageFault != nil && circumstances.storageFault == nil {
            cells[name]?.hastenMonitor(now: now)
        }
        circumstances = new
        return true
    }

    /// Whether a start has to wait for the node's circumstances.
    ///
    /// The leader knows them, and may choose another node.
    func isObstructed(_ name: ResourceName) -> Bool {
        circumstances.isUnderstood && circumstances.obstacles[name] != nil
    }

    /// Whether a restart for new parameters is left to the leader, which drains servers and keeps a clone's order.
    func defersRestart(of resource: Resource) -> Bool {
        circumstances.isUnderstood && configuration?.leaderRestarts(resource) == true
            || addressRules.inUse.contains(resource.name)
    }

    /// How long requests in flight may delay the requested stop of an address; nil for not at all.
    func drainTimeout(of cell: ResourceCell) -> Duration? {
        let name: ResourceName = cell.resource.name
        guard cell.resource.isAddress, !cell.isSuspended, let sheet, sheet.undrained?.contains(name) != true,
            circumstances.obstacles[name] == nil, let configuration, !configuration.listeners.isEmpty
        else { return nil }
        let timeout: Duration = configuration.properties.effectiveDrainTimeout.duration
        return timeout > .zero ? timeout : nil
    }

    /// A resource with the monitor settings of its present role.
    func monitored(_ cell: ResourceCell) -> Resource {
        guard cell.resource.operations.promotedMonitor != nil, let copy = cell.resource.copy, !copy.isPromotion,
            roles(of: copy).contains(where: { cells[$0]?.isRunning == true })
        else { return cell.resource }
        var resource: Resource = cell.resource
        resource.operations = resource.operations.whilePromoted
        return resource
    }
}
