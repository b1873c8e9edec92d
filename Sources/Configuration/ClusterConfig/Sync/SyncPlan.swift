public import ClusterModel
import LoadBalancerModel
public import Primitives
import RuleLanguage

/// The configuration that results from `haven lb sync`.
public struct SyncPlan: Sendable {
    /// The whole new configuration; equal to the running one if there is nothing to commit.
    public private(set) var configuration: ClusterConfiguration
    /// Whether more changes than the binds and log targets of single nodes.
    public private(set) var changesSharedSettings: Bool = false
    /// The running listeners and pools that stay as they are, because their sections could not be converted.
    public let frozen: [String]

    private let source: SyncSource
    private let current: ClusterConfiguration
    private let previous: SyncRecord
    private var record: SyncRecord

    /// Plans a sync on the node `author`; `current` must have its secrets.
    public init(
        _ source: SyncSource,
        author: NodeName,
        current: ClusterConfiguration,
        version: ConfigurationVersion
    ) throws(EditError) {
        (self.source, self.current, configuration) = (source, current, current)
        previous = current.sync ?? SyncRecord()
        record = previous
        frozen = current.listeners.map(\.name).filter {
            source.unconverted.contains($0) && source.configuration.listener(named: $0) == nil
        }
        replaceListeners()
        configuration = OperatorState.keeping(of: current, in: configuration)
        followDisabledServers()
        replaceRuleData()
        record.properties = nil
        replaceProperty("hard-stop-after", \.hardStopAfter)
        replaceProperty("nbthread", \.proxyThreads)
        // A template may derive it from each node's processors, and every change replaces all proxies.
        if previous.author != author, previous.properties?.contains("nbthread") == true,
            let wanted: Int = configuration.properties.proxyThreads
        {
            configuration.properties.proxyThreads = max(wanted, current.properties.proxyThreads ?? 0)
        }
        recordAddresses()
        configuration = try current.merging(configuration)
        let shared: Set<IPAddress> = Set(record.sharedAddresses + previous.sharedAddresses)
        changesSharedSettings = configuration.limited(to: shared) != current.limited(to: shared)
        if changesSharedSettings || current.sync == nil {
            // The version keeps the serial rising after a rollback, and the old serial after a restore.
            (record.author, record.serial) = (author, max(version, previous.serial + 1))
        }
        // Addresses alone are not worth a version: each node's first sync would make one.
        var essentials: SyncRecord = record
        (essentials.ownAddresses, essentials.sharedAddresses) = (previous.ownAddresses, previous.sharedAddresses)
        if configuration != current || essentials != current.sync { configuration.sync = record }
    }

    private mutating func replaceListeners() {
        let others: OtherNodesSettings = OtherNodesSettings(source, current: current)
        let listeners: [Listener] = source.configuration.listeners.map { listener in
            guard let old: Listener = current.listener(named: listener.name) else { return listener }
            return others.complete(listener, from: old).keepingClusterOptions(of: old)
        }
        let all: [Listener] = Self.replace(current.listeners, with: listeners, \.name, &record.listeners, frozen)
        let isUnchanged: Bool = all.elementsEqual(current.listeners) { $0.name == $1.name && $0.isPool == $1.isPool }
        configuration.listeners = isUnchanged ? all : all.poolsLast
    }

    /// `disabled` takes effect when the files add or remove it; otherwise the operator's state stays.
    private mutating func followDisabledServers() {
        record.disabledServers = previous.disabledServers.filter { frozen.contains($0.key) }
        for listener in source.configuration.listeners {
            let disabled: [String] = listener.servers.filter { $0.state == .maint }.map(\.name)
            if !disabled.isEmpty { record.disabledServers[listener.name] = disabled }
            let changed: Set<String> = Set(disabled).symmetricDifference(previous.disabledServers[listener.name] ?? [])
            guard !changed.isEmpty, previous.listeners.contains(listener.name),
                let index: Int = configuration.listeners.firstIndex(where: { $0.name == listener.name })
            else { continue }
            for (position, server) in configuration.listeners[index].servers.enumerated()
            where changed.contains(server.name) && (disabled.contains(server.name) || server.state == .maint) {
                configuration.listeners[index].servers[position].state = listener.servers[position].state
                configuration.listeners[index].servers[position].drain = nil
            }
        }
    }

    /// A file or user list stays while a listener outside the files uses it.
    private mutating func replaceRuleData() {
        let wanted: ClusterConfiguration = source.configuration
        let outside: [Listener] = configuration.listeners.filter { wanted.listener(named: $0.name) == nil }
        let rules: [ParsedRules] = outside.compactMap(\.parsedRules)
        let (paths, names): ([String], [String]) = (
            rules.flatMap(\.references.files),
            rules.flatMap(\.references.userLists) + outside.compactMap(\.rules?.statsAuth)
        )
        configuration.ruleFiles.orEmpty =
            Self.replace(current.ruleFiles ?? [], with: wanted.ruleFiles ?? [], \.path, &record.ruleFiles, paths)
        configuration.userLists.orEmpty =
            Self.replace(current.userLists ?? [], with: wanted.userLists ?? [], \.name, &record.userLists, names)
        configuration.properties.statsSockets.orEmpty = Self.replace(
            current.properties.statsSockets ?? [],
            with: wanted.properties.statsSockets ?? [],
            \.self,
            &record.statsSockets,
            []
        )
    }

    /// A value that the operator has set stays unless the files have one.
    private mutating func replaceProperty<Value>(_ name: String, _ field: WritableKeyPath<ClusterProperties, Value?>) {
        let wanted: Value? = source.configuration.properties[keyPath: field]
        if wanted != nil { record.properties.orEmpty.append(name) }
        if wanted != nil || previous.properties?.contains(name) == true {
            configuration.properties[keyPath: field] = wanted
        }
    }

    private mutating func recordAddresses() {
        record.ownAddresses = previous.ownAddresses.filter { current.node(named: $0.key) != nil }
        for (node, addresses) in source.ownAddresses {
            record.ownAddresses[node] = addresses.isEmpty ? nil : addresses.sorted()
        }
        record.sharedAddresses = Set(source.configuration.listeners.flatMap(\.specificBindAddresses))
            .subtracting(source.ownAddresses.values.joined()).sorted()
    }

    /// Replaces elements in place, appends the new ones, and removes those that are `owned` and not `needed`.
    private static func replace<Element>(
        _ elements: [Element],
        with wanted: [Element],
        _ name: (Element) -> String,
        _ owned: inout [String],
        _ needed: [String]
    ) -> [Element] {
        let byName: [String: Element] = Dictionary(zip(wanted.map(name), wanted)) { first, _ in first }
        let obsolete: Set<String> = Set(owned).subtracting(needed).subtracting(byName.keys)
        let known: Set<String> = Set(elements.map(name))
        owned = Set(owned).subtracting(obsolete).union(byName.keys).sorted()
        return elements.filter { !obsolete.contains(name($0)) }.map { byName[name($0)] ?? $0 }
            + wanted.filter { !known.contains(name($0)) }
    }
}

extension Listener {
    /// The listener with the options of the running one that haproxy.cfg cannot express.
    fileprivate func keepingClusterOptions(of old: Listener) -> Listener {
        var result: Listener = self
        (result.passiveCheckFactor, result.isCritical) = (old.passiveCheckFactor, old.isCritical)
        (result.roleStatus, result.errorThreshold) = (old.roleStatus, old.errorThreshold)
        for (index, server) in servers.enumerated() {
            guard let before: Server = old.servers.first(where: { $0.name == server.name }),
                before.place == server.place, before.host == server.host
            else { continue }
            (result.servers[index].resource, result.servers[index].node) = (before.resource, before.node)
        }
        return result
    }
}

extension ClusterConfiguration {
    /// The configuration without the binds, log targets and thread counts of single nodes.
    fileprivate func limited(to shared: Set<IPAddress>) -> ClusterConfiguration {
        var result: ClusterConfiguration = self
        result.properties.proxyThreads = nil
        for (index, listener) in listeners.enumerated() {
            result.listeners[index].arrange(
                listener.binds.filter { shared.contains($0.address) || $0.address.isOnEveryNode }
            )
            result.listeners[index].logTargets = listener.logTargets.filter { $0.node == nil }
        }
        return result
    }
}
