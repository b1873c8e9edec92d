import ClusterModel
import Primitives
import ReplicatedState

extension HealthFindings {
    /// Judges each resource, the instances of each cloned resource together, and its promoted roles together.
    mutating func addResources(_ status: StatusView) {
        var order: [String] = []
        var units: [String: [ResourceView]] = [:]
        for resource in status.resources {
            let key: String = resource.copy.map { "\($0.resource) \($0.isRole)" } ?? resource.name
            if units[key] == nil { order.append(key) }
            units[key, default: []].append(resource)
        }
        for key in order { addResource(units[key] ?? [], status) }
    }

    private mutating func addResource(_ units: [ResourceView], _ status: StatusView) {
        guard let first: ResourceView = units.first else { return }
        let name: ResourceName = first.copy?.resource ?? first.name
        let isRole: Bool = first.copy?.isRole == true
        let title: String = "\(first.address == nil ? "resource" : "virtual IP") \(name)"
        let isExpected: Bool = first.enabled && units.allSatisfy(\.managed)
        let isActive: Bool = units.contains { [.started, .starting, .stopping].contains($0.state) && !$0.keepsFailing }

        if isExpected, !isActive {
            let doubt: NodeName? = units.first { $0.isUnconfirmed == true }?.node
            let outage: String =
                "\(title) is \(isRole ? "promoted" : "running") nowhere"
                + (doubt.map { ", unless still on \($0)" } ?? "")
            if let needed: ResourceName = first.disabledDependency {
                return add(.resourceDown, .warning, name, "\(outage) because \(needed) is disabled")
            }
            let culprit: ResourceView = units.first(where: \.keepsFailing) ?? first
            return add(
                .resourceDown,
                first.isOptional == true ? .warning : .critical,
                name,
                outage,
                cause: Self.cause(of: culprit),
                remedy: Self.remedy(for: culprit, status),
                sharing: doubt.map(SharedCause.unfencedNode) ?? first.group.map(SharedCause.group)
            )
        }
        if !isExpected, !isRole { notes.append("\(name) \(first.enabled ? "unmanaged" : "disabled")") }
        // Maintenance excuses a stopped service, but not an address that clients have lost.
        if first.address != nil, first.enabled, !first.managed, [.stopped, .failed].contains(first.state) {
            return add(
                .resourceDown,
                .critical,
                name,
                "\(title) is running nowhere",
                cause: "it is unmanaged or in maintenance, so nothing starts it",
                remedy: Self.managing(name, status)
            )
        }
        for unit in units {
            guard let (code, trouble): (Finding.Code, String) = Self.trouble(of: unit) else { continue }
            add(
                code,
                .warning,
                name,
                "\(unit.copy == nil ? title : "resource \(unit.name)") \(trouble)",
                cause: Self.cause(of: unit),
                remedy: Self.remedy(for: unit, status)
            )
        }
    }

    private static func cause(of unit: ResourceView) -> String? {
        if let failure: ResourceView.Failure = unit.repeatedFailure {
            return "it keeps failing on \(failure.node): \(failure.reason)"
        }
        return unit.reason.isEmpty ? unit.failures.last?.reason : unit.reason
    }

    /// Nil where the remedy of the finding's code fits.
    private static func remedy(for unit: ResourceView, _ status: StatusView) -> String? {
        let name: ResourceName = unit.copy?.resource ?? unit.name
        if let failure: ResourceView.Failure = unit.repeatedFailure {
            return "find the cause in its log on \(failure.node), then run haven resource cleanup \(name)"
        }
        guard unit.enabled, !unit.managed, unit.state == .failed else { return nil }
        return "remove the cause; to restart it: \(managing(name, status))"
    }

    /// How to put an unmanaged resource back under the cluster's control.
    private static func managing(_ name: ResourceName, _ status: StatusView) -> String {
        let nodes: [NodeName] = status.nodes.filter(\.maintenance).map(\.name)
        return UnmanagedCause(name, maintenanceMode: status.maintenanceMode == true, nodes: nodes).remedy
    }

    private static func trouble(of unit: ResourceView) -> (Finding.Code, String)? {
        let place: String = unit.node.map { " on \($0)" } ?? ""
        switch unit.state {
        case .failed: return (.resourceFailed, "FAILED\(place)")
        // Its node is reported as offline.
        case .blocked where unit.isUnconfirmed == true: return nil
        case .blocked: return (.resourceBlocked, "is blocked\(place)")
        case .starting where unit.keepsFailing: return (.resourceFailed, "is not running\(place)")
        case .starting: return (.resourceChanging, "is starting\(place)")
        case .stopping where unit.enabled: return (.resourceChanging, "is stopping\(place)")
        // Constraints and clone-max keep instances off nodes, but each instance of a unique clone has its own work.
        case .stopped where unit.copy?.number != nil && unit.enabled && unit.managed:
            return (.resourceDown, "is running nowhere")
        case .started, .stopping, .stopped:
            let nodes: [NodeName] = unit.failures.filter { $0.response != .ignored }.map(\.node)
            return nodes.isEmpty || !unit.enabled
                ? nil : (.resourceFailed, "has failed on \(nodes.joined(separator: ", "))")
        }
    }
}

extension ResourceView {
    /// The failures on the node where it is starting, if there are too many to expect that start to last.
    fileprivate var repeatedFailure: Failure? {
        failures.first {
            enabled && state == .starting && $0.node == node && $0.response != .ignored
                && ResourceCondition(failCount: $0.count - ($0.ignored ?? 0)).keepsFailing
        }
    }

    fileprivate var keepsFailing: Bool { repeatedFailure != nil }
}
