public import ClusterModel
import ConfigurationSchema
import LoadBalancerModel

/// What operators set for a while during work on a cluster, as opposed to the cluster's definition.
///
/// A file with `format: 2` changes only the items that it names.
public enum OperatorState {
    /// One switch of the state.
    enum Item: Hashable {
        case maintenanceMode
        case standby(node: String)
        case maintenance(node: String)
        case targetRole(resource: String)
        case managed(resource: String)
        case fenceDevice(String)
        /// Ready, drain or maint.
        case server(listener: String, name: String)
        /// A weight that was set through the stats socket.
        case weight(listener: String, server: String)
        /// `check-paused` and `agent-paused`.
        case pausedChecks(listener: String, server: String)
    }

    /// An item that is set: how it reads while it lasts, and when it is undone.
    private struct Entry {
        var condition: String
        var ending: String
    }

    /// The meta attributes that are state, of a resource or a group.
    static let metaAttributes: [String] = [GroupMeta.targetRole, GroupMeta.isManaged]

    /// One line for each item that is set, such as "node ctl1 is in standby".
    public static func summary(of configuration: ClusterConfiguration) -> [String] {
        entries(of: configuration).map(\.condition)
    }

    /// `wanted` with the state of `current`, for everything that is in both.
    public static func keeping(
        of current: ClusterConfiguration,
        in wanted: ClusterConfiguration
    ) -> ClusterConfiguration {
        var result: ClusterConfiguration = keeping(of: current, in: wanted, except: [])
        for group in wanted.groups ?? [] {
            guard let old: ResourceGroup = current.group(named: group.name) else { continue }
            for name in metaAttributes where old.hasMeta || group.hasMeta {
                result.assignMeta(name, old.meta?[name], toGroup: group.name) { member in
                    guard let former: Resource = current.resource(named: member.name) else {
                        return member[meta: name] == nil || group.passesOn(name, to: member)
                    }
                    return old.resources.contains(former.name) && old.passesOn(name, to: former)
                }
            }
        }
        return result
    }

    static func keeping(
        of current: ClusterConfiguration,
        in wanted: ClusterConfiguration,
        except named: Set<Item>
    ) -> ClusterConfiguration {
        var result: ClusterConfiguration = wanted
        if !named.contains(.maintenanceMode) { result.properties.maintenanceMode = current.properties.maintenanceMode }
        pair(&result.nodes, current.nodes, by: \.name) { node, old in
            if !named.contains(.standby(node: node.name)) { node.standby = old.standby }
            if !named.contains(.maintenance(node: node.name)) { node.maintenance = old.maintenance }
        }
        pair(&result.resources, current.resources, by: \.name) { resource, old in
            if !named.contains(.managed(resource: resource.name)) { resource.managed = old.managed }
            if named.contains(.targetRole(resource: resource.name)) { return }
            resource.enabled = old.enabled
            let staysUnpromoted: Bool = old.staysUnpromoted == true && wanted.clone(of: old.name)?.promoted != nil
            resource.staysUnpromoted = staysUnpromoted ? true : nil
        }
        pair(&result.fenceDevices, current.fenceDevices, by: \.name) { device, old in
            if !named.contains(.fenceDevice(device.name)) { device.disabled = old.disabled }
        }
        pair(&result.listeners, current.listeners, by: \.name) { listener, oldListener in
            pair(&listener.servers, oldListener.servers, by: \.name) { server, old in
                if !named.contains(.server(listener: oldListener.name, name: old.name)) {
                    (server.state, server.drain) = (old.state, old.drain)
                }
                if !named.contains(.pausedChecks(listener: oldListener.name, server: old.name)) {
                    server.check?.isPaused = old.check?.isPaused
                    server.agent?.isPaused = old.agent?.isPaused
                }
                // A new configured weight takes effect at once.
                if !named.contains(.weight(listener: oldListener.name, server: old.name)) {
                    server.weight = server.initialWeight.take() ?? server.weight
                    if server.weight == old.initialWeight ?? old.weight {
                        (server.weight, server.initialWeight) = (old.weight, old.initialWeight)
                    }
                }
            }
        }
        return result
    }

    /// `wanted` with the timed drains that it repeats left as they are, whether they are running or over.
    static func continuingDrains(
        of current: ClusterConfiguration,
        in wanted: ClusterConfiguration
    ) -> ClusterConfiguration {
        var result: ClusterConfiguration = wanted
        pair(&result.listeners, current.listeners, by: \.name) { listener, oldListener in
            pair(&listener.servers, oldListener.servers, by: \.name) { server, old in
                guard let drain: ServerDrain = server.drain, drain.within == old.drain?.within,
                    drain.cuts == old.drain?.cuts, server.state == .drain || old.state == .maint
                else { return }
                (server.state, server.drain) = (old.state, old.drain)
            }
        }
        return result
    }

    /// What `wanted` undoes of the state of `current` without naming it.
    static func undone(of current: ClusterConfiguration, by wanted: ClusterConfiguration, named: Set<Item>) -> [String]
    {
        let remaining: Set<String> = Set(summary(of: wanted))
        return entries(of: keeping(of: current, in: wanted, except: named))
            .filter { !remaining.contains($0.condition) }.map(\.ending)
    }

    /// The configuration without any state.
    public static func removed(from configuration: ClusterConfiguration) -> ClusterConfiguration {
        var result: ClusterConfiguration = configuration
        result.properties.maintenanceMode = false
        for index in result.nodes.indices {
            (result.nodes[index].standby, result.nodes[index].maintenance) = (false, false)
        }
        for index in result.resources.indices {
            (result.resources[index].enabled, result.resources[index].managed) = (true, true)
            result.resources[index].staysUnpromoted = nil
        }
        for group in configuration.groups ?? [] where group.hasMeta {
            for name in metaAttributes { result.assignMeta(name, nil, toGroup: group.name) { _ in true } }
        }
        for index in result.fenceDevices.indices { result.fenceDevices[index].disabled = nil }
        for (index, listener) in configuration.listeners.enumerated() {
            // Any other state than the inherited one would have to be written.
            let startsDisabled: Bool = ServerDefaults(of: listener).settings.contains { $0.name == "disabled" }
            result.listeners[index].servers = listener.servers.map { original in
                var server: Server = original
                (server.state, server.drain) = (startsDisabled ? .maint : .ready, nil)
                (server.weight, server.initialWeight) = (original.initialWeight ?? original.weight, nil)
                server.check?.isPaused = nil
                server.agent?.isPaused = nil
                return server
            }
        }
        return result
    }

    private static func entries(of configuration: ClusterConfiguration) -> [Entry] {
        var entries: [Entry] = []
        func add(_ isSet: Bool, _ subject: String, _ condition: String, _ ending: String) {
            if isSet { entries.append(Entry(condition: "\(subject) \(condition)", ending: "\(subject) \(ending)")) }
        }
        add(
            configuration.properties.maintenanceMode,
            "the cluster",
            "is in maintenance mode",
            "leaves maintenance mode"
        )
        for node in configuration.nodes {
            add(node.standby, "node \(node.name)", "is in standby", "leaves standby")
            add(node.maintenance, "node \(node.name)", "is in maintenance", "leaves maintenance")
        }
        for resource in configuration.resources {
            let subject: String = "resource \(resource.name)"
            add(!resource.enabled, subject, "is disabled", "is enabled again")
            add(resource.staysUnpromoted == true, subject, "is kept unpromoted", "may be promoted again")
            add(!resource.managed, subject, "is unmanaged", "is managed again")
        }
        for device in configuration.fenceDevices {
            add(device.disabled != nil, "fence device \(device.name)", "is disabled", "is enabled again")
        }
        for listener in configuration.listeners {
            for server in listener.servers {
                let subject: String = "server \(listener.name)/\(server.name)"
                add(server.state == .drain, subject, "is draining", "stops draining")
                add(server.state == .maint, subject, "is in maintenance", "leaves maintenance")
                add(server.check?.isPaused == true, subject, "has its health checks paused", "resumes health checks")
                add(server.agent?.isPaused == true, subject, "has its agent checks paused", "resumes agent checks")
                guard let initial: Int = server.initialWeight else { continue }
                let weight: String = "weight \(server.weight) from the stats socket"
                add(initial != server.weight, subject, "has \(weight)", "loses \(weight)")
            }
        }
        return entries
    }

    /// Calls `body` for each element that has a namesake among `others`.
    private static func pair<Element>(
        _ elements: inout [Element],
        _ others: [Element],
        by name: (Element) -> String,
        _ body: (inout Element, Element) -> Void
    ) {
        let known: [String: Element] = Dictionary(zip(others.map(name), others)) { first, _ in first }
        for index in elements.indices {
            if let other: Element = known[name(elements[index])] { body(&elements[index], other) }
        }
    }
}
