public import ClusterModel
import LoadBalancerModel
public import Primitives
import RuleLanguage

/// One load balancer from the haproxy.cfg files of several nodes.
///
/// The nodes may differ in binds, in log targets, and in TLS paths that contain their names. In everything else the
/// first node counts.
public struct NodeVariants: Sendable {
    /// Something else in which a node differs from the first.
    public struct Difference: Hashable, Sendable {
        /// The node.
        public let node: NodeName
        /// The name of a listener or pool, or a description of another part.
        public let subject: String
    }

    /// The first node's configuration with the binds, log targets and TLS paths of all.
    public private(set) var configuration: ClusterConfiguration
    /// The addresses of binds and log targets that only one node has.
    public private(set) var ownAddresses: [NodeName: Set<IPAddress>] = [:]
    /// What the result lacks.
    public private(set) var differences: [Difference] = []

    /// Merges the variants, of which there must be at least one.
    public init(_ variants: [(node: NodeName, configuration: ClusterConfiguration)]) {
        let paths: [Set<String>] = variants.map { Set($0.configuration.listeners.flatMap(\.tlsPaths)) }
        let commonPaths: Set<String> = paths.reduce(paths[0]) { $0.intersection($1) }
        let listeners: [[Listener]] = variants.map { node, configuration in
            configuration.listeners.map { listener in
                listener.mappingTLSPaths { commonPaths.contains($0) ? $0 : TLSPath.generalize($0, node: node) }
            }
        }
        configuration = variants[0].configuration
        configuration.listeners = listeners[0]
        for index in variants.indices.dropFirst() {
            var subjects: [String] = add(listeners[index])
            let other: ClusterConfiguration = variants[index].configuration
            if other.ruleFiles != configuration.ruleFiles { subjects.append("a map, list or error page") }
            if other.userLists != configuration.userLists { subjects.append("a user list") }
            differences += subjects.map { Difference(node: variants[index].node, subject: $0) }
            for path in other.properties.statsSockets ?? []
            where configuration.properties.statsSockets?.contains(path) != true {
                configuration.properties.statsSockets = (configuration.properties.statsSockets ?? []) + [path]
            }
        }
        mergeLogTargets(variants)
        let addresses: [Set<IPAddress>] = variants.map { Set($0.configuration.listeners.flatMap(\.specificAddresses)) }
        for (index, variant) in variants.enumerated() where variants.count > 1 {
            ownAddresses[variant.node] = addresses[index].filter { own in addresses.count { $0.contains(own) } == 1 }
        }
    }

    /// Adds another node's binds, and returns the listeners that differ in more than those and the log targets.
    private mutating func add(_ others: [Listener]) -> [String] {
        let names: Set<String> = Set(others.map(\.name))
        var differing: [String] = configuration.listeners.map(\.name).filter { !names.contains($0) }
        for var listener in others {
            guard let index: Int = configuration.listeners.firstIndex(where: { $0.name == listener.name }) else {
                differing.append(listener.name)
                continue
            }
            var merged: Listener = configuration.listeners[index]
            for bind in listener.binds where !merged.binds.contains(bind) {
                merged.append(bind, settings: listener.settings(at: .network(bind)))
            }
            configuration.listeners[index] = merged
            let hasSameBinds: Bool = listener.places.allSatisfy { listener.settings(at: $0) == merged.settings(at: $0) }
            (listener.binds, listener.bindSettings) = (merged.binds, merged.bindSettings)
            listener.logTargets = merged.logTargets
            if listener != merged || !hasSameBinds { differing.append(listener.name) }
        }
        return differing
    }

    private mutating func mergeLogTargets(_ variants: [(node: NodeName, configuration: ClusterConfiguration)]) {
        for (index, listener) in configuration.listeners.enumerated() {
            let lists: [(node: NodeName, targets: [LogTarget])] = variants.map {
                ($0.node, ($0.configuration.listener(named: listener.name) ?? listener).logTargets)
            }
            let common: [LogTarget] = listener.logTargets.filter { one in lists.allSatisfy { $0.targets.contains(one) }
            }
            let own: [LogTarget] = lists.flatMap { node, targets in
                targets.filter { !common.contains($0) }.map { $0.limited(to: node) }
            }
            if !own.isEmpty { configuration.listeners[index].setSorted(logTargets: common + own) }
        }
    }
}
