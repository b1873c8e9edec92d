public import ClusterModel
public import ConfigurationSchema
import Primitives

/// `op NAME name=value …`, with `OperationSettings.options`.
extension ResourceWords {
    /// Applies the settings of one operation.
    ///
    /// A monitor's `role` selects which monitor the others change.
    static func set(
        operation: String,
        _ settings: [Setting],
        of resource: inout Resource,
        _ bare: BareTime
    ) throws(WordProblem) {
        let known: [String] = OperationSettings.operationNames
        guard known.contains(operation) else {
            let remedy: String = NearestName.remedy(operation, among: known, what: "operations")
            throw WordProblem(operation, "operation \"\(operation)\" is not supported", remedy: remedy)
        }
        let isMonitor: Bool = operation == "monitor"
        let prefix: String = isMonitor ? try monitorName(settings) : operation
        for setting in settings {
            // pcs writes interval=0s for every operation that does not recur.
            let isImplied: Bool = setting.name == "interval" && ["0", "0s"].contains(setting.value)
            if isMonitor ? setting.name == "role" : isImplied { continue }
            let option: Setting = Setting(name: "\(prefix) \(setting.name)", value: setting.value)
            guard OperationSettings.options[option.name] != nil else {
                let names: [String] = OperationSettings.options.names.compactMap { suffix(of: $0, after: prefix) }
                let remedy: String = NearestName.remedy(setting.name, among: names, what: "options")
                throw WordProblem(setting.name, "unknown \(prefix) option \"\(setting.name)\"", remedy: remedy)
            }
            try OperationSettings.options.apply(option, to: &resource.operations, bare: bare)
        }
    }

    /// What stands for the operation in the option names of the monitor whose `role` is among the settings.
    static func monitorName(_ settings: [Setting]) throws(WordProblem) -> String {
        guard let role: Setting = settings.last(where: { $0.name == "role" }) else { return "monitor" }
        switch role.value.lowercased() {
        case "promoted", "master": return OperationSettings.promotedMonitorName
        case "stopped": return OperationSettings.stoppedMonitorName
        case "unpromoted", "slave", "started", "": return "monitor"
        default: throw role.refused(expected: "Promoted, Unpromoted, Started or Stopped")
        }
    }

    /// The settings of each operation.
    ///
    /// A monitor of another role follows the ordinary one and begins with `role`.
    public static func operations(_ resource: Resource) -> [(name: String, settings: [Setting])] {
        let all: [Setting] = OperationSettings.options.settings(of: resource.operations)
        let roles: [String: String] = [
            OperationSettings.promotedMonitorName: "Promoted", OperationSettings.stoppedMonitorName: "Stopped",
        ]
        return (OperationSettings.operationNames + roles.keys.sorted()).compactMap { prefix in
            let settings: [Setting] = all.compactMap { setting in
                suffix(of: setting.name, after: prefix).map { Setting(name: $0, value: setting.value) }
            }
            if settings.isEmpty { return nil }
            guard let role: String = roles[prefix] else { return (prefix, settings) }
            return ("monitor", [Setting(name: "role", value: role)] + settings)
        }
    }

    /// `timeout` of `start timeout`; nil for an option of another operation.
    private static func suffix(of name: String, after operation: String) -> String? {
        name.hasPrefix("\(operation) ") ? String(name.dropFirst(operation.count + 1)) : nil
    }
}
