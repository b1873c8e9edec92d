public import ClusterModel
public import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// What a file takes from the running configuration: operator state, stored secrets, and with `merge: true` the rest.
extension ClusterDocument {
    /// The whole configuration that applying this file asks for.
    ///
    /// - Parameters:
    ///   - file: The configuration of this document, with its secrets.
    ///   - current: The running configuration.
    /// - Returns: The configuration for `ConfigurationEdit.replaceAll`.
    /// - Throws: The masked secrets that are not stored.
    public func completing(
        _ file: ClusterConfiguration,
        with current: ClusterConfiguration
    ) throws(Diagnostics) -> ClusterConfiguration {
        var result: ClusterConfiguration = file
        // A file for another cluster is refused as such, not for its secrets.
        if file.name.isEmpty || file.name == current.name { result = try fillingStoredSecrets(file, from: current) }
        if merges { result = merging(result, into: current) }
        func keepUnlessNamed<Value>(_ name: String, _ property: WritableKeyPath<ClusterProperties, Value>) {
            guard !propertySettings.contains(where: { $0.name == name }) else { return }
            result.properties[keyPath: property] = current.properties[keyPath: property]
        }
        // Setup sets these, so files that were written before the cluster do not name them.
        keepUnlessNamed("heartbeat-fallback", \.heartbeatFallback)
        keepUnlessNamed("last-node-serves", \.lastNodeServes)
        keepUnlessNamed("standby-cuts-sessions", \.standbyCutsSessions)
        keepUnlessNamed("refuse-unsafe-stop", \.refusesUnsafeStop)
        if format > 1 { result = OperatorState.keeping(of: current, in: result, except: namedState) }
        result = namedMeta.resolving(result, current: current).keepingGroupConstraints(of: current)
        return OperatorState.continuingDrains(of: current, in: result)
    }

    /// What `plan` and `apply` warn of: operator state that a file without `format: 2` undoes, and doubtful lists.
    public func warnings(applying completed: ClusterConfiguration, to current: ClusterConfiguration) -> [String] {
        let undone: [String] = OperatorState.undone(of: current, by: completed, named: namedState)
        let remedy: String = "add \"format: 2\" to the file to keep such state"
        return doubts.map { "line \($0.position.line): \($0.text); \($0.remedy)" }
            + undone.map { "\($0), because the file does not mention it; \(remedy)" }
    }

    private func merging(_ written: ClusterConfiguration, into current: ClusterConfiguration) -> ClusterConfiguration {
        var file: ClusterConfiguration = written
        var result: ClusterConfiguration = current
        if !file.name.isEmpty { result.name = file.name }
        result.nodes = file.nodes.isEmpty ? [] : overlay(nodes: file.nodes, on: current.nodes)
        for setting in propertySettings {
            // Reading the file has already applied this setting without an error.
            try? ClusterProperties.options.apply(setting, to: &result.properties, bare: .seconds)
        }
        file.resources = file.resources.map { following(result.properties, $0) }
        for section in ConfigurationSection.all where section.id != .nodes && section.noun != .constraint {
            result.overlay(section, of: file)
        }
        if !file.listeners.isEmpty { result.listeners = result.listeners.poolsLast }
        file.resolveMembersOfFile(in: result)
        result.resolveMembers()
        for new in file.locations where new.group != nil {
            let replaced: Int? = result.index(repeatedBy: new, in: result.locations) { [$0.resource, $0.node] }
            if let replaced { result.locations[replaced].group = new.group }
        }
        result.locations.overlay(file.locations) { [$0.group ?? $0.resource, $0.node] }
        for section in ConfigurationSection.constraints where section.id != .locations {
            result.overlay(section, of: file)
        }
        return result
    }

    /// The problems of a completed configuration, at their positions in this file.
    public func diagnostics(for problems: [ConfigurationProblem], of completed: ClusterConfiguration) -> Diagnostics {
        guard merges else { return diagnostics(for: problems) }
        return diagnostics(
            for: problems.map { problem in
                var moved: ConfigurationProblem = problem
                let names: [String] = completed.identifiers(in: problem.place.section)
                moved.place.index = problem.place.index.flatMap { index in
                    guard names.indices.contains(index) else { return nil }
                    return configuration.identifiers(in: problem.place.section).firstIndex(of: names[index])
                }
                return moved
            }
        )
    }

    /// A resource of the file with the default timeouts of the merged properties, which reading could not know.
    private func following(_ properties: ClusterProperties, _ resource: Resource) -> Resource {
        var result: Resource = resource
        result.operations = properties.defaultOperations(of: resource.kind)
        for (operation, settings) in operationSettings[resource.name] ?? [] {
            // Reading the file has already applied these settings without an error.
            try? ResourceWords.set(operation: operation, settings, of: &result, .seconds)
        }
        return result
    }

    private func overlay(nodes: [Node], on current: [Node]) -> [Node] {
        var result: [Node] = current
        result.overlay(nodes, by: \.name)
        for (index, old) in current.enumerated() {
            if format == 1 {
                result[index].standby = result[index].standby || old.standby
                result[index].maintenance = result[index].maintenance || old.maintenance
            }
            if result[index].role == .member { result[index].role = old.role }
            result[index].attributes =
                result[index].attributes?.merging(old.attributes ?? [:]) { new, _ in new } ?? old.attributes
            result[index].utilization =
                result[index].utilization?.merging(old.utilization ?? [:]) { new, _ in new } ?? old.utilization
        }
        return result
    }
}

extension ClusterConfiguration {
    /// What identifies each entry of a section.
    func identifiers(in section: ConfigurationPlace.Section) -> [String] {
        ConfigurationSection.all.first { $0.id == section }?.objects(self).map(\.name) ?? []
    }

    fileprivate mutating func overlay(_ section: ConfigurationSection, of file: ClusterConfiguration) {
        let entries: [ConfigurationObject] = section.objects(file)
        if entries.isEmpty { return }
        var objects: [ConfigurationObject] = section.objects(self)
        objects.overlay(entries, by: \.name)
        section.store(objects, &self)
    }
}

extension Array {
    /// Replaces the entries that have the same key, and appends the others.
    ///
    /// A key that `entries` has twice stays twice, so that validation reports it.
    fileprivate mutating func overlay<Key: Hashable>(_ entries: [Element], by key: (Element) -> Key) {
        var positions: [Key: Int] = Dictionary(zip(map(key), indices)) { first, _ in first }
        for entry in entries {
            if let position: Int = positions.removeValue(forKey: key(entry)) {
                self[position] = entry
            } else {
                append(entry)
            }
        }
    }
}
