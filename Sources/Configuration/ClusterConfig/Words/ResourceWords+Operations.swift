public import ClusterModel
import Primitives

/// `op NAME name=value …`.
extension ResourceWords {
    private static let operationNames: [String] = ["start", "stop", "promote", "demote", "monitor"]

    /// Applies the settings of one operation.
    ///
    /// A monitor's `role` selects which monitor the others change.
    static func set(
        operation: String,
        _ settings: [Setting],
        of resource: inout Resource,
        _ bare: BareTime
    ) throws(WordProblem) {
        guard operationNames.contains(operation) else {
            let remedy: String = NearestName.remedy(operation, among: operationNames, what: "operations")
            throw WordProblem(operation, "this version has no operation \"\(operation)\"", remedy: remedy)
        }
        guard operation == "monitor" else {
            for setting in settings { try set(setting, of: operation, in: &resource.operations, bare) }
            return
        }
        let isPromoted: Bool = try namesPromotedRole(settings)
        for setting in settings where setting.name != "role" {
            if isPromoted {
                try set(promotedMonitor: setting, in: &resource.operations, bare)
            } else {
                try set(monitor: setting, in: &resource.operations, bare)
            }
        }
    }

    /// Whether a monitor's settings are those of the promoted role; every other role is the ordinary monitor.
    static func namesPromotedRole(_ settings: [Setting]) throws(WordProblem) -> Bool {
        guard let role: String = settings.last(where: { $0.name == "role" })?.value else { return false }
        switch role.lowercased() {
        case "promoted", "master": return true
        case "unpromoted", "slave", "started", "": return false
        default:
            throw WordProblem("role", "role cannot be \"\(role)\"", remedy: "give Promoted, Unpromoted or Started")
        }
    }

    private static func set(
        _ setting: Setting,
        of operation: String,
        in operations: inout OperationSettings,
        _ bare: BareTime
    ) throws(WordProblem) {
        let what: String = "\(operation) \(setting.name)"
        switch (operation, setting.name) {
        case ("start", "timeout"): operations.startTimeout = try time(what, setting, bare)
        case ("stop", "timeout"): operations.stopTimeout = try time(what, setting, bare)
        case ("promote", "timeout"): operations.promoteTimeout = try time(what, setting, bare)
        case ("demote", "timeout"): operations.demoteTimeout = try time(what, setting, bare)
        case (_, "on-fail"): operations.setFailurePolicy(try onFail(setting, of: operation), of: operation)
        case (_, "interval") where ["0", "0s"].contains(setting.value): break
        default:
            throw WordProblem(setting.name, "this version has no \"\(what)\"", remedy: "there are timeout and on-fail")
        }
    }

    private static func set(
        monitor setting: Setting,
        in operations: inout OperationSettings,
        _ bare: BareTime
    ) throws(WordProblem) {
        let what: String = "monitor \(setting.name)"
        switch setting.name {
        case "timeout": operations.monitorTimeout = try time(what, setting, bare)
        case "interval": operations.monitorInterval = try time(what, setting, bare)
        case "on-fail": operations.onFail = try onFail(setting, of: "monitor")
        case "late":
            operations.latePatience = LatePatience(setting.value)
            if operations.latePatience == nil, !setting.value.isEmpty {
                let remedy: String = "give how many late monitors of how many fail it, such as 2/5, or 1"
                throw WordProblem(setting.name, "late cannot be \"\(setting.value)\"", remedy: remedy)
            }
        case "OCF_CHECK_LEVEL":
            let level: Int = try checkLevel(setting)
            operations.checkLevel = level == 0 ? nil : level
        default:
            let remedy: String = "there are timeout, interval, role, late, on-fail and OCF_CHECK_LEVEL"
            throw WordProblem(setting.name, "this version has no \"\(what)\"", remedy: remedy)
        }
    }

    /// An empty value falls back to the ordinary monitor's.
    private static func set(
        promotedMonitor setting: Setting,
        in operations: inout OperationSettings,
        _ bare: BareTime
    ) throws(WordProblem) {
        let what: String = "monitor \(setting.name)"
        let isReset: Bool = setting.value.isEmpty
        var monitor: RoleMonitor = operations.promotedMonitor ?? RoleMonitor()
        switch setting.name {
        case "timeout": monitor.timeout = isReset ? nil : try time(what, setting, bare)
        case "interval": monitor.interval = isReset ? nil : try time(what, setting, bare)
        case "on-fail": monitor.onFail = try onFail(setting, of: "monitor")
        case "OCF_CHECK_LEVEL": monitor.checkLevel = isReset ? nil : try checkLevel(setting)
        case "late": throw WordProblem("late", "late applies to both roles", remedy: "give it without role=Promoted")
        default:
            let remedy: String = "there are timeout, interval, on-fail and OCF_CHECK_LEVEL"
            throw WordProblem(setting.name, "this version has no \"\(what)\"", remedy: remedy)
        }
        operations.promotedMonitor = monitor == RoleMonitor() ? nil : monitor
    }

    private static func onFail(_ setting: Setting, of operation: String) throws(WordProblem) -> OnFail? {
        if setting.value.isEmpty { return nil }
        let choices: [OnFail] = ActionFailurePolicies.choices(for: operation)
        if let policy: OnFail = OnFail(rawValue: setting.value.lowercased()), choices.contains(policy) { return policy }
        let name: String = operation == "monitor" ? "on-fail" : "\(operation) on-fail"
        let remedy: String = "give one of \(choices.map(\.rawValue).joined(separator: ", "))"
        throw WordProblem(setting.name, "\(name) cannot be \"\(setting.value)\"", remedy: remedy)
    }

    private static func checkLevel(_ setting: Setting) throws(WordProblem) -> Int {
        if let level: Int = Int(setting.value), (0...100).contains(level) { return level }
        let text: String = "OCF_CHECK_LEVEL cannot be \"\(setting.value)\""
        throw WordProblem(setting.name, text, remedy: "give 0 to 100, as the agent knows it")
    }

    /// The settings of each operation.
    ///
    /// A monitor of the promoted role follows the ordinary one and begins with `role`.
    public static func operations(_ resource: Resource) -> [(name: String, settings: [Setting])] {
        let all: OperationSettings = resource.operations
        let timeouts: [Milliseconds?] = [all.startTimeout, all.stopTimeout, all.promoteTimeout, all.demoteTimeout]
        var result: [(name: String, settings: [Setting])] = zip(operationNames, timeouts).map { name, timeout in
            (name, present(["timeout": timeout?.description, "on-fail": all.failurePolicies?[name]?.rawValue]))
        }
        let monitor: [Setting] = present([
            "interval": all.monitorInterval.description, "timeout": all.monitorTimeout.description,
            "late": all.latePatience?.description, "on-fail": all.onFail?.rawValue,
            "OCF_CHECK_LEVEL": all.checkLevel?.description,
        ])
        result.append(("monitor", monitor))
        if let promoted: RoleMonitor = all.promotedMonitor {
            let settings: [Setting] = present([
                "role": "Promoted", "interval": promoted.interval?.description,
                "timeout": promoted.timeout?.description, "on-fail": promoted.onFail?.rawValue,
                "OCF_CHECK_LEVEL": promoted.checkLevel?.description,
            ])
            result.append(("monitor", settings))
        }
        return result.filter { !$0.settings.isEmpty }
    }

    private static func present(_ values: KeyValuePairs<String, String?>) -> [Setting] {
        values.compactMap { name, value in value.map { Setting(name: name, value: $0) } }
    }
}
