import ClusterModel
import ConfigurationSchema
import Primitives
import XML

/// Writes out Pacemaker's defaults where Haven's differ, so that the imported cluster behaves as before.
extension CIBImport {
    /// The timeout of an operation that has none, whatever the resource class.
    var defaultTimeout: Milliseconds {
        (operationDefaults["timeout"] ?? properties["default-action-timeout"]).flatMap { Milliseconds(pacemaker: $0) }
            ?? 20_000
    }

    /// Sets the properties that the CIB leaves at a different default, once all resources are read.
    mutating func writeDefaults() {
        var written: [String] = UnfencedDefaults.write(into: &draft.configuration)
        let defaults: [(name: String, value: String, stated: String?)] = [
            ("resource-stickiness", "0", statedStickiness),
            ("migration-threshold", "INFINITY", resourceDefaults["migration-threshold"]),
            ("failure-timeout", "0", resourceDefaults["failure-timeout"]),
            ("start-failure-is-fatal", "true", properties["start-failure-is-fatal"]),
            ("no-quorum-policy", "stop", properties["no-quorum-policy"]),
        ]
        for (name, value, stated) in defaults where stated == nil {
            guard let property: ClusterProperty = try? ClusterProperty(name: name, value: value) else { continue }
            draft.configuration.set(property)
            written.append("\(name)=\(value)")
        }
        for index in draft.configuration.resources.indices { writeDefaults(ofResource: index) }
        if draft.configuration.resources.isEmpty { return }
        let listed: String = written.isEmpty ? "" : " (\(written.joined(separator: ", ")))"
        findings.note(
            draft.line(.properties, nil),
            "Pacemaker's defaults",
            "they are written out where Haven's differ\(listed)",
            "docs/guide/import.md says which to remove for faster recovery"
        )
    }

    /// Settles the defaults that depend on a resource's clone, and drops `requires=fencing` where it is implied.
    private mutating func writeDefaults(ofResource index: Int) {
        let resource: Resource = draft.configuration.resources[index]
        let clone: ResourceClone? = draft.configuration.clone(of: resource.name)
        if clone?.notify == true, resource.operations.notifyTimeout == nil,
            resource.operations.startTimeout != defaultTimeout
        {
            draft.configuration.resources[index].operations.notifyTimeout = defaultTimeout
        }
        guard resource.requires == .fencing else { return }
        guard let clone, clone.unique != true, clone.promoted == nil else {
            if resource.kind.defaultRequirement == .fencing { draft.configuration.resources[index].requires = nil }
            return
        }
        // An anonymous instance keeps running without a lease unless it has requires, which clone-max excludes.
        let isFencing: Bool = draft.configuration.properties.stonithEnabled
        if !isFencing || clone.maximum != nil { draft.configuration.resources[index].requires = nil }
        guard isFencing, let maximum: Int = clone.maximum, maximum < draft.configuration.nodes.count else { return }
        findings.warning(
            draft.line(.resources, index),
            "clone-max=\(maximum) of \"\(resource.name)\"",
            "an instance that replaces a lost one starts before that node is fenced",
            "if more must never run at once, use an ordinary resource or globally-unique=true"
        )
    }

    /// Lists the differences in behaviour that can affect this cluster.
    mutating func listDifferences() {
        let line: Int = draft.line(.properties, nil)
        for difference in KnownDifference.allCases where difference.applies(to: draft.configuration) {
            findings.note(line, difference.rawValue, difference.reason)
        }
        let hasDevice: Bool = fates.values.contains { if case .fenceDevice = $0 { true } else { false } }
        if draft.configuration.properties.stonithEnabled, !hasDevice, !draft.configuration.resources.isEmpty {
            let reason: String =
                "without a fence device Pacemaker starts nothing; Haven starts resources, but cannot recover them"
            findings.note(line, "stonith-enabled=true", reason, "add a device: haven stonith create")
        }
    }

    private var statedStickiness: String? {
        resourceDefaults["resource-stickiness"] ?? properties["default-resource-stickiness"]
    }

    /// Gives clone instances Pacemaker's default stickiness of 1.
    mutating func writeDefaults(ofInstances members: [ResourceName]) {
        guard statedStickiness == nil else { return }
        for index in draft.configuration.resources.indices.suffix(members.count)
        where draft.configuration.resources[index].stickiness == nil {
            draft.configuration.resources[index].stickiness = Score(1)
        }
    }

    /// Gives the resources that were just read the priority of their group or clone.
    ///
    /// Pacemaker places a group or clone by its own priority, and Haven by the highest of its members. A member's own
    /// priority is kept only where `priority-fencing-delay` uses it.
    mutating func inheritPriority(_ options: Options, _ members: [ResourceName]) {
        let stated: Score? = options.over(resourceDefaults)["priority"].flatMap { Score(pacemaker: $0) }
        let priority: Score? = stated == Score(0) ? nil : stated
        for index in draft.configuration.resources.indices.suffix(members.count)
        where draft.configuration.resources[index].priority != priority {
            let what: String = "priority of \"\(draft.configuration.resources[index].name)\""
            let line: Int = draft.line(.resources, index)
            if draft.configuration.properties.priorityFencingDelay == nil {
                draft.configuration.resources[index].priority = priority
                findings.note(line, what, "the priority of its group or clone applies, as in Pacemaker")
            } else {
                findings.note(line, what, "it also counts when its group or clone is placed")
            }
        }
    }

    /// Applies `on-fail` of op_defaults to the other operations; the property of that name covers only monitors.
    func writeDefaultFailurePolicies(into settings: inout OperationSettings) {
        guard let policy: OnFail = operationDefaults["on-fail"].flatMap({ OnFail(rawValue: $0.lowercased()) }) else {
            return
        }
        for operation in ["start", "stop"] + (hasRoles ? ["promote", "demote"] : [])
        where ActionFailurePolicies.choices(for: operation).contains(policy) {
            settings.setFailurePolicy(policy, of: operation)
        }
    }
}
