import ConfigurationSchema
import LoadBalancerModel

/// The protocol level that settings belong to (docs/guide/upgrades.md): a node below it would read a configuration
/// without them, and serve something else than its neighbours.
extension ClusterConfiguration {
    /// The lowest level of a cluster that may have this configuration.
    public var level: UInt8 {
        var level: UInt8 = ClusterProperties.options.level(of: properties, atLeast: needsSecondLevel ? 2 : 1)
        for section in ConfigurationSection.all { level = max(level, section.level(self)) }
        for alert in alerts ?? [] { level = max(level, alert.level) }
        for check in checks ?? [] { level = NodeCheck.options.level(of: check, atLeast: level) }
        if level < 3, hasThirdLevelOrders { level = 3 }
        for device in fenceDevices { level = max(level, device.level) }
        for resource in resources { level = resource.level(atLeast: level) }
        for clone in clones ?? [] { level = ResourceClone.options.level(of: clone, atLeast: level) }
        if !groupConstraintIDs.isEmpty || groups?.contains(where: { $0.ordered != nil }) == true {
            level = max(level, ResourceGroup.objectLevel)
        }
        if groups?.contains(where: \.hasMeta) == true { level = max(level, GroupMeta.protocolLevel) }
        if level < 6, !clonedAddresses.isEmpty { level = 6 }
        if sync != nil { level = max(level, SyncRecord.protocolLevel) }
        for listener in listeners { level = listener.level(atLeast: level) }
        return level
    }

    /// The parts that have no option table.
    private var needsSecondLevel: Bool {
        locations.contains { $0.discovery != nil } || colocations.contains { $0.influence != nil }
            || nodes.contains { $0.watchdogFailed != nil || $0.attributes != nil || $0.utilization != nil }
    }
}

extension Resource {
    fileprivate func level(atLeast floor: UInt8) -> UInt8 {
        let own: UInt8 =
            switch kind {
            case .virtualIP(let address) where address.options?.wholeLabel != nil: 6
            case .virtualIP(let address) where address.options != nil: 3
            case .systemd: 2
            default: utilization == nil ? 1 : 2
            }
        let level: UInt8 = Resource.metaAttributes.level(of: self, atLeast: max(own, floor))
        return OperationSettings.options.level(of: operations, atLeast: level)
    }
}

extension FenceDevice {
    fileprivate var level: UInt8 {
        if monitorTimeout != nil { return 5 }
        if isAskedForHosts { return 3 }
        return needsSecondLevel ? 2 : 1
    }

    private var needsSecondLevel: Bool {
        delay != nil || longestDelay != nil || fencedNodes != nil || disabled != nil || actionLimit != nil
    }
}
