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
        let isPromoted: Bool = try namesPromotedRole(isMonitor ? settings : [])
        let prefix: String = isPromoted ? OperationSettings.promotedMonitorName : operation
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

    /// Whether a monitor's settings are those of the promoted role; every other role is the ordinary monitor.
    static func namesPromotedRole(_ settings: [Setting]) throws(WordProblem) -> Bool {
        guard let role: Setting = settings.last(where: { $0.name == "role" }) else { return false }
        switch role.value.lowercased() {
        case "promoted", "master": return true
        case "unpromoted", "slave", "started", "": return false
        default: throw role.refused(expected: "Promoted, Unpromoted or Started")
        }
    }

    /// The settings of each operation.
    ///
    /// A monitor of the promoted role follows the ordinary one and begins with `role`.
    public static func operations(_ resource: Resource) -> [(name: String, settings: [Setting])] {
        let all: [Setting] = OperationSettings.options.settings(of: resource.operations)
        return (OperationSettings.operationNames + [OperationSettings.promotedMonitorName]).compactMap { prefix in
            let settings: [Setting] = all.compactMap { setting in
                suffix(of: setting.name, after: prefix).map { Setting(name: $0, value: setting.value) }
            }
            if settings.isEmpty { return nil }
            guard prefix == OperationSettings.promotedMonitorName else { return (prefix, settings) }
            return ("monitor", [Setting(name: "role", value: "Promoted")] + settings)
        }
    }

    /// `timeout` of `start timeout`; nil for an option of another operation.
    private static func suffix(of name: String, after operation: String) -> String? {
        name.hasPrefix("\(operation) ") ? String(name.dropFirst(operation.count + 1)) : nil
    }
}
