import ClusterModel
import ConfigurationSchema
import PacemakerCIB

/// Reads settings of cluster properties and defaults, including those that only Pacemaker has.
struct PcsProperties {
    private(set) var properties: [ClusterProperty] = []
    private(set) var notes: [String] = []

    /// Haven's name for a property that Pacemaker has renamed.
    static func ownName(_ name: String) -> String {
        name == "default-resource-stickiness" ? "resource-stickiness" : PacemakerProperties.ownName(name)
    }

    /// Why Haven has no such property; nil for one that it has, or that Pacemaker does not have either.
    static func absence(of name: String) -> String? {
        if ClusterProperty.names.contains(name) { return nil }
        if PacemakerProperties.state.contains(name) { return "it is Pacemaker's internal state" }
        if name == "cluster-name" { return "haven cluster config shows the name" }
        if name == "cluster-recheck-interval" { return "rules and failure timeouts take effect when they are due" }
        if name == "startup-fencing" {
            return "it has no counterpart; see docs/guide/fencing.md for when nodes are fenced"
        }
        if PacemakerProperties.tuning.contains(name) { return "it tunes Pacemaker's daemons" }
        return PacemakerProperties.verdicts[name]?.reason
    }

    /// Adds a setting of `property set`; an empty value restores the default.
    mutating func add(property setting: Setting) throws(CommandFailure) {
        let name: String = Self.ownName(setting.name)
        let value: String = setting.value.lowercased()
        if name == "cluster-name" {
            throw CommandFailure(.usage, "the cluster is named by haven cluster setup, and cannot be renamed")
        }
        if let verdict: PacemakerProperties.Verdict = PacemakerProperties.verdicts[name],
            !ClusterProperty.names.contains(name)
        {
            guard !value.isEmpty, !verdict.usual.contains(value) else {
                return notes.append("\(name) is not stored, because that is Haven's only behaviour")
            }
            let advice: String = [verdict.reason, verdict.remedy].filter { !$0.isEmpty }.joined(separator: "; ")
            throw CommandFailure(.usage, "\(name)=\(setting.value) is not supported: \(advice)")
        }
        if let reason: String = Self.absence(of: name) { return notes.append("\(name) is ignored: \(reason)") }
        switch (name, value) {
        case ("is-managed-default", _): try add(resourceDefault: Setting(name: "is-managed", value: setting.value))
        case ("no-quorum-policy", "ignore"):
            throw CommandFailure(
                .usage,
                "no-quorum-policy cannot be \"ignore\": two partitions that ignore each other run everything twice. "
                    + "Two nodes do not need it: one continues alone once it has fenced the other, or with "
                    + "stonith-enabled=false. With last-node-serves=true, virtual IPs need no quorum. "
                    + "The policies are demote, stop, freeze and fence"
            )
        case ("stonith-action", "poweroff"): try store(name, "off")
        case ("stonith-watchdog-timeout", "0"), ("stonith-watchdog-timeout", "0s"):
            try store(name, "")
            notes.append("the default timeout is restored; the property self-fence turns the watchdog on and off")
        default: try store(name, setting.value)
        }
    }

    /// Adds a setting of `resource defaults`.
    mutating func add(resourceDefault setting: Setting) throws(CommandFailure) {
        let name: String = Self.ownName(setting.name)
        if ClusterProperty.resourceDefaults.contains(name) { return try store(name, setting.value) }
        guard Resource.metaAttributes[name] != nil || ResourceClone.options[name] != nil else {
            throw CommandFailure(
                .usage,
                "\(EditError.unknown(.property, name, known: ClusterProperty.resourceDefaults))"
            )
        }
        let usual: [String: String] = [
            "is-managed": "true", "target-role": "started", "priority": "0", "multiple-active": "stop_start",
            "critical": "true", "allow-unhealthy-nodes": "false", "interleave": "true",
        ]
        if setting.value.isEmpty || usual[name] == setting.value.lowercased() {
            notes.append("\(name) is not stored, because that is the default")
        } else if name == "requires", setting.value == "fencing" {
            notes.append(
                "requires=fencing is not stored: it is the default, except for virtual IPs and clone instances, for "
                    + "which haven resource meta sets it"
            )
        } else {
            let remedy: String =
                name == "is-managed"
                ? "use haven property set maintenance-mode=true, or haven resource unmanage RESOURCE"
                : "set it on each resource: haven resource meta RESOURCE \(name)=\(setting.value)"
            throw CommandFailure(.usage, "\(name) has no cluster-wide default; \(remedy)")
        }
    }

    /// Adds a setting of `resource op defaults`.
    mutating func add(operationDefault setting: Setting) throws(CommandFailure) {
        switch setting.name {
        case "timeout": try store("default-action-timeout", setting.value)
        case "on-fail":
            try store("on-fail", setting.value)
            notes.append("the default for on-fail applies to monitors only")
        case "record-pending": notes.append("record-pending is ignored: haven status always shows pending operations")
        default:
            let remedy: String = "set others on each resource: haven resource op RESOURCE OPERATION NAME=VALUE"
            throw CommandFailure(.usage, "only timeout and on-fail have defaults, not \"\(setting.name)\"; \(remedy)")
        }
    }

    /// Sets the properties, which are all read by now so that a mistake in one sets none.
    func commit(_ session: Session) throws(CommandFailure) {
        let ordered: [ClusterProperty] =
            properties.count > 1 ? try validOrder(from: try session.configuration().0) : properties
        for property in ordered { try session.edit(.setProperty(property)) }
        session.note(notes)
    }

    /// The properties in an order in which each step is valid, since some require others.
    private func validOrder(from start: ClusterConfiguration) throws(CommandFailure) -> [ClusterProperty] {
        var configuration: ClusterConfiguration = start
        var (pending, ordered): ([ClusterProperty], [ClusterProperty]) = (properties, [])
        while !pending.isEmpty {
            let index: Int = pending.firstIndex { (try? configuration.applying(.setProperty($0))) != nil } ?? 0
            let next: ClusterProperty = pending.remove(at: index)
            do throws(EditError) {
                configuration = try configuration.applying(.setProperty(next))
            } catch {
                throw CommandFailure(.failed, error.description)
            }
            ordered.append(next)
        }
        return ordered
    }

    private mutating func store(_ name: String, _ value: String) throws(CommandFailure) {
        do throws(EditError) {
            properties.append(try ClusterProperty(name: name, value: value))
        } catch {
            throw CommandFailure(.usage, "\(error)")
        }
    }
}
