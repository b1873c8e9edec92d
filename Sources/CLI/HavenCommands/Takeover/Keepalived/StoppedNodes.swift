import ClusterModel
import Primitives
import ReplicatedState

/// The nodes whose keepalived unit is stopped, as a node attribute and location rules that prefer the other nodes.
///
/// A ban or a standby would end the service when no other node can serve. A preference cannot, and it yields to the
/// readiness of the nodes. While no unit is stopped, the configuration has neither the attribute nor the rules.
struct StoppedNodes {
    enum UnitState {
        case running, stopped
        /// The package was removed.
        case removed
    }

    private static let attribute: String = "keepalived-unit"
    private static let stopped: String = "stopped"
    /// This node is still preferred, so that the addresses do not return to one that was vacated before.
    private static let stoppedLast: String = "stopped-last"
    private static let rulePrefix: String = "keepalived-stopped-"

    /// The configuration without the attribute and the rules.
    let plain: ClusterConfiguration
    private var marks: [NodeName: String] = [:]
    /// The addresses that have a rule.
    private let covered: Set<IPAddress>

    init(_ configuration: ClusterConfiguration) {
        var plain: ClusterConfiguration = configuration
        for (index, node) in configuration.nodes.enumerated() {
            guard let mark: String = plain.nodes[index].attributes?.removeValue(forKey: Self.attribute) else {
                continue
            }
            marks[node.name] = mark
            if plain.nodes[index].attributes?.isEmpty == true { plain.nodes[index].attributes = nil }
        }
        let rules: [LocationRule] = configuration.locationRules ?? []
        let others: [LocationRule] = rules.filter { !$0.id.hasPrefix(Self.rulePrefix) }
        if others.count < rules.count { plain.locationRules = others.isEmpty ? nil : others }
        let own: [LocationRule] = rules.filter { $0.id.hasPrefix(Self.rulePrefix) }
        covered = Set(own.compactMap { configuration.resource(named: $0.resource)?.virtualAddress })
        self.plain = plain
    }

    /// `peers` are the nodes on which keepalived ran.
    mutating func record(_ state: UnitState, on node: NodeName, peers: [NodeName]) {
        let isLast: Bool = peers.allSatisfy { $0 == node || marks[$0] != nil || plain.node(named: $0) == nil }
        switch state {
        case .running:
            marks = marks.filter { $0.key != node }.mapValues { _ in Self.stopped }
        case .stopped:
            let isFirstOfAll: Bool = isLast && !marks.values.contains(Self.stoppedLast) && peers.contains(node)
            marks[node] = marks[node] ?? (isFirstOfAll ? Self.stoppedLast : Self.stopped)
        case .removed:
            if isLast { marks = [:] }
        }
    }

    /// Adds the attribute and the rules to a configuration that has neither.
    ///
    /// `moved` is the highest score that `haven resource move` has left.
    func applied(
        to configuration: ClusterConfiguration,
        addresses: Set<IPAddress>,
        moved: Score
    ) throws -> ClusterConfiguration {
        var result: ClusterConfiguration = configuration
        for (index, node) in configuration.nodes.enumerated() {
            guard let mark: String = marks[node.name] else { continue }
            result.nodes[index].attributes = (node.attributes ?? [:]).merging([Self.attribute: mark]) { $1 }
        }
        guard marks.values.contains(Self.stopped) else { return result }
        let condition: NodeRule = try NodeRule(expression: "\(Self.attribute) ne \(Self.stopped)")
        for target in configuration.placementTargets(of: covered.union(addresses)) {
            let first: ResourceName = configuration.firstMember(of: target)
            let score: Score = Self.score(outweighing: target, moved: moved, in: configuration)
            var rule: LocationRule =
                LocationRule(id: Self.rulePrefix + target, resource: first, rule: condition, score: score)
            rule.group = first == target ? nil : target
            result.locationRules = (result.locationRules ?? []) + [rule]
        }
        return result
    }

    /// More than all that can keep the addresses on a node; INFINITY would also outweigh the priorities of the others.
    private static func score(outweighing target: ResourceName, moved: Score, in all: ClusterConfiguration) -> Score {
        let members: [ResourceName] = all.members(of: target)
        var parts: [Score] = [moved, Score(1)]
        for resource in all.resources where members.contains(resource.name) {
            parts.append(resource.stickiness ?? all.properties.resourceStickiness)
            parts.append(all.locations.filter { $0.resource == resource.name }.map(\.score).max() ?? Score(0))
            parts += (all.locationRules ?? []).filter { $0.resource == resource.name }.map(\.score)
            parts += all.nodeChecks(of: resource.name).map { Score(abs($0.weight ?? 0)) }
        }
        return parts.filter { $0 > Score(0) }.reduce(Score(0), +)
    }
}
