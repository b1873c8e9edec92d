public import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// Combines the changes that were staged in a file with those made to the cluster meanwhile.
///
/// The unit of change is what a command changes: a resource, a constraint, a server, a property, one setting of a node.
public struct ThreeWayMerge: Sendable {
    /// The current configuration with the staged changes; meaningless if there are conflicts.
    public let configuration: ClusterConfiguration
    /// One sentence for each object that both sides changed in different ways.
    public let conflicts: [String]

    /// In the order in which conflicts are reported.
    private static let sections: [ConfigurationSection] = ConfigurationSection.ordered(last: [
        .locations, .colocations, .orders, .locationRules, .orderSets, .colocationSets, .fenceDevices, .fencingLevels,
        .listeners, .ruleFiles, .userLists, .alerts,
    ])

    /// Merges two configurations that both started as `base`.
    public init(base: ClusterConfiguration, staged: ClusterConfiguration, current: ClusterConfiguration) {
        let sides: MergeSides<ClusterConfiguration> = MergeSides(base: base, staged: staged, current: current)
        var merger: Merger = Merger()
        var result: ClusterConfiguration = current
        let written: MergeSides<ClusterConfiguration> = sides.map(\.asWritten)
        for section in Self.sections {
            if section.id == .resources { result.properties = merger.properties(sides.map(\.properties)) }
            merger.merge(section, written, into: &result)
        }
        Self.passOnMeta(to: &result, sides)
        result.resolveMembers()
        result.fencingLevels?.sort { ($0.node, $0.number) < ($1.node, $1.number) }
        if merger.conflicts.isEmpty { merger.conflicts = Self.incompatibilities(result, sides) }
        (configuration, conflicts) = (result, merger.conflicts)
    }

    /// A member that one side has added follows what the other side has done to the attributes of its group.
    private static func passOnMeta(to merged: inout ClusterConfiguration, _ sides: MergeSides<ClusterConfiguration>) {
        for group in merged.groups ?? [] {
            let known: [ResourceName] = sides.base.group(named: group.name)?.resources ?? []
            for side in [sides.staged, sides.current] {
                guard let own: ResourceGroup = side.group(named: group.name), own.meta != group.meta else { continue }
                let added: [Resource] = own.resources.filter { !known.contains($0) }.compactMap(side.resource(named:))
                for name in Set((own.meta ?? [:]).keys).union((group.meta ?? [:]).keys)
                where own.meta?[name] != group.meta?[name] {
                    for member in added where member[meta: name] == nil || own.passesOn(name, to: member) {
                        merged.inheritMeta(name, for: member.name)
                    }
                }
            }
        }
    }

    /// Changes to different objects can conflict too, as a new constraint does with the deletion of its resource.
    private static func incompatibilities(
        _ merged: ClusterConfiguration,
        _ sides: MergeSides<ClusterConfiguration>
    ) -> [String] {
        let problems: [String] = merged.validate().map(\.description)
        if problems.isEmpty { return [] }
        let known: Set<String> = Set((sides.staged.validate() + sides.current.validate()).map(\.description))
        return problems.filter { !known.contains($0) }.map { "with the changes made meanwhile, \($0)" }
    }
}

extension Merger {
    /// A section needs a case only if its objects have secrets, parts that merge separately, or another identity.
    fileprivate mutating func merge(
        _ section: ConfigurationSection,
        _ sides: MergeSides<ClusterConfiguration>,
        into result: inout ClusterConfiguration
    ) {
        switch section.id {
        case .nodes: result.nodes = nodes(sides.map(\.nodes))
        case .groups: result.groups.orEmpty = groups(sides.map(\.groups.orEmpty))
        case .clones: result.clones.orEmpty = list(sides.map(\.clones.orEmpty)) { "the clone of \($0.resource)" }
        case .locations:
            result.locations = constraints(sides.map(\.locations)) { "the location of \($0.resource) on \($0.node)" }
        case .colocations:
            result.colocations = constraints(sides.map(\.colocations)) {
                "the colocation of \($0.followerText) with \($0.primaryText)"
            }
        case .orders:
            result.orders.orEmpty = constraints(sides.map(\.orders.orEmpty)) {
                "the order \($0.steps.joined(separator: " then "))"
            }
        case .fenceDevices:
            result.fenceDevices = list(sides.map(\.fenceDevices), visible: \.masked) { "fence device \($0.name)" }
        case .listeners: result.listeners = listeners(sides.map(\.listeners)).poolsLast
        case .userLists: result.userLists.orEmpty = userLists(sides.map(\.userLists.orEmpty))
        case .alerts: result.alerts.orEmpty = alerts(sides.map(\.alerts.orEmpty))
        default: section.store(list(sides.map(section.objects), label: \.label), &result)
        }
    }

    private mutating func groups(_ sides: MergeSides<[ResourceGroup]>) -> [ResourceGroup] {
        let name: (ResourceGroup) -> String = { "group \($0.name)" }
        return list(sides, label: name) { merger, group in
            let label: String = name(group.current)
            var result: ResourceGroup = group.current
            result.resources = merger.value(group.map(\.resources), label)
            result.ordered = merger.value(group.map(\.ordered), "ordered of \(label)")
            result.meta = merger.dictionary(group.map(\.meta)) { "\($0) of \(label)" }
            result.ownMeta = merger.dictionary(group.map(\.ownMeta)) { "the meta attributes of \($0)" }
            return result
        }
    }

    /// Nodes join and leave only in the cluster.
    private mutating func nodes(_ sides: MergeSides<[Node]>) -> [Node] {
        let name: (Node) -> String = { "node \($0.name)" }
        return list(sides, label: name) { merger, node in
            let label: String = "of node \(node.current.name)"
            var result: Node = node.current
            result.standby = merger.value(node.map(\.standby), "the standby \(label)")
            result.maintenance = merger.value(node.map(\.maintenance), "the maintenance mode \(label)")
            result.role = merger.value(node.map(\.role), "the role \(label)")
            result.addresses = merger.value(node.map(\.addresses), "the address \(label)")
            result.attributes = merger.dictionary(node.map(\.attributes)) { "attribute \($0) \(label)" }
            result.utilization = merger.dictionary(node.map(\.utilization)) { "utilization \($0) \(label)" }
            return result
        }
    }

    fileprivate mutating func properties(_ sides: MergeSides<ClusterProperties>) -> ClusterProperties {
        if sides.current == sides.base { return sides.staged }
        let table: OptionTable<ClusterProperties> = ClusterProperties.options
        let settings: MergeSides<[Setting]> = sides.map(table.settings)
        var result: ClusterProperties = sides.current
        for name in table.names {
            let values: MergeSides<[String]> = settings.map { $0.filter { $0.name == name }.map(\.value) }
            let merged: [String] = value(values, "property \(name)")
            guard merged != values.current else { continue }
            do throws(WordProblem) {
                try table.unset(name, in: &result)
                for text in merged { try table.apply(Setting(name: name, value: text), to: &result, bare: .seconds) }
            } catch {
                conflicts.append("property \(name): \(error)")
            }
        }
        return result
    }

    /// A generated id contains the score, so two constraints about the same pair are matched by that pair.
    private mutating func constraints<Element: ResourceConstraint>(
        _ sides: MergeSides<[Element]>,
        subject: (Element) -> String
    ) -> [Element] {
        let isUnique: Bool = sides.all.allSatisfy { Set($0.map(subject)).count == $0.count }
        return list(sides) { isUnique ? subject($0) : "constraint \($0.id)" }
    }

    private mutating func listeners(_ sides: MergeSides<[Listener]>) -> [Listener] {
        list(sides, visible: \.visible, label: \.label) { merger, listener in
            let label: String = listener.current.label
            var result: Listener = merger.value(listener.map(\.withoutServers), label, visible: \.visible)
            result.servers = merger.list(listener.map(\.servers), visible: \.visible) {
                "server \($0.name) of \(label)"
            }
            return result
        }
    }

    private mutating func userLists(_ sides: MergeSides<[UserList]>) -> [UserList] {
        let label: (UserList) -> String = { "user list \($0.name)" }
        return list(sides, visible: \.masked, label: label) { merger, list in
            let name: String = list.current.name
            let users: [UserList.User] = merger.list(list.map(\.users), visible: \.masked) { "user \(name)/\($0.name)" }
            return UserList(name: name, users: users)
        }
    }

    private mutating func alerts(_ sides: MergeSides<[Alert]>) -> [Alert] {
        let name: (Alert) -> String = { "alert \($0.name)" }
        return list(sides, visible: \.masked, label: name) { merger, alert in
            let label: String = "alert \(alert.current.name)"
            var result: Alert = merger.value(alert.map(\.withoutRecipients), label, visible: \.masked)
            result.recipients = merger.list(alert.map(\.recipients), visible: \.masked) {
                "recipient \($0.name) of \(label)"
            }
            return result
        }
    }
}
