import LoadBalancerModel

/// The protocol level that settings belong to (docs/guide/upgrades.md): a node below it would read a configuration
/// without them, and serve something else than its neighbours.
extension ClusterConfiguration {
    /// The lowest level of a cluster that may have this configuration.
    public var level: UInt8 {
        if needsThirdLevel { return 3 }
        let needsSecondLevel =
            fencingLevels != nil || groups != nil || orders != nil || orderSets != nil || colocationSets != nil
            || clones != nil || locationRules != nil || locations.contains { $0.discovery != nil }
            || colocations.contains { $0.influence != nil }
            || properties.needsSecondLevel
            || resources.contains(where: \.needsSecondLevel)
            || fenceDevices.contains(where: \.needsSecondLevel) || listeners.contains(where: \.needsSecondLevel)
            || nodes.contains { $0.watchdogFailed != nil || $0.attributes != nil || $0.utilization != nil }
        return needsSecondLevel ? 2 : ProtocolLevel.first
    }

    private var needsThirdLevel: Bool {
        properties.drainTimeout != nil || resources.contains(where: \.needsThirdLevel)
            || listeners.contains { $0.servers.contains { $0.node != nil } }
    }
}

extension ClusterProperties {
    fileprivate var needsSecondLevel: Bool {
        fencedNodes != nil || fencingLoopLimit != nil || priorityFencingDelay != nil || migrationThreshold != nil
            || failureTimeout != nil || onFail != nil || startFailureIsFatal != nil || placementStrategy != nil
            || symmetricCluster != nil || nodeHealth != nil || withoutQuorum != nil
    }
}

extension Resource {
    fileprivate var needsThirdLevel: Bool {
        if case .virtualIP(let address) = kind, address.options != nil { return true }
        return operations.promotedMonitor != nil || operations.failurePolicies != nil
    }

    fileprivate var needsSecondLevel: Bool {
        if case .systemd = kind { return true }
        return priority != nil || migrationThreshold != nil || failureTimeout != nil || operations.onFail != nil
            || operations.latePatience != nil || operations.checkLevel != nil
            || operations.promoteTimeout != nil || operations.demoteTimeout != nil
            || utilization != nil || allowsUnhealthyNodes != nil
            || critical != nil || staysUnpromoted != nil
    }
}

extension FenceDevice {
    fileprivate var needsSecondLevel: Bool {
        delay != nil || longestDelay != nil || fencedNodes != nil || disabled != nil || actionLimit != nil
    }
}

extension Listener {
    fileprivate var needsSecondLevel: Bool {
        tls != nil || acceptsProxy != nil || stick != nil || redispatchInterval != nil || retryOn != nil
            || reuse != nil || persist != nil || timeouts.queue != nil || timeouts.httpKeepAlive != nil
            || headSize != nil || headFields != nil || fullConnections != nil
            || localBinds != nil
            || serviceCheck != nil || passiveCheckFactor != nil || cookie?.needsSecondLevel == true
            || httpCheck?.needsSecondLevel == true
            || servers.contains(where: \.needsSecondLevel)
    }
}

extension CookiePersistence {
    fileprivate var needsSecondLevel: Bool {
        self != CookiePersistence(name: name, indirect: indirect, noCache: noCache)
    }
}

extension HTTPCheck {
    fileprivate var needsSecondLevel: Bool {
        version != nil || headers != nil || body != nil || expect != nil || disableOn404 != nil
    }
}

extension Server {
    fileprivate var needsSecondLevel: Bool {
        let isPlain =
            agent == nil && observe == nil && onMarkedDown == nil && onMarkedUp == nil && track == nil && tls == nil
            && slowStart == nil && maxConnections == nil && maxQueue == nil && sendProxy == nil
            && minConnections == nil && host == nil && path == nil && drain == nil && resource == nil
        let hasPlainCheck =
            check?.fastInter == nil && check?.downInter == nil && check?.address == nil && check?.sendsProxy == nil
            && check?.tls == nil
        return !isPlain || !hasPlainCheck
    }
}
