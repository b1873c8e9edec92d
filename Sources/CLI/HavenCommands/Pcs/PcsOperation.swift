import ClusterModel
import ConfigurationSchema
import Primitives

/// One `op NAME OPTION=VALUE …` of a pcs command.
struct PcsOperation {
    /// The OCF actions that pcs lets one configure, and Haven does not.
    private static let withoutOptions: Set<String> = [
        "reload", "reload-agent", "migrate_to", "migrate_from", "methods", "meta-data", "validate-all", "recover",
        "status",
    ]

    let name: String
    var settings: [Setting] = []
    private var isIgnored: Bool = false
    /// Whether a monitor is enabled without an interval.
    private var resumes: Bool = false

    init(name: String) { self.name = name }

    /// The arguments for `ResourceWords`; none for an operation that is ignored.
    var words: [String] { isIgnored ? [] : [name] + settings.map { "\($0.name)=\($0.value)" } }

    /// Whether `role` selects the promoted monitor.
    var isForPromotedRole: Bool { ["promoted", "master"].contains(self["role"]?.lowercased() ?? "") }

    var isForStoppedRole: Bool { name == "monitor" && self["role"]?.lowercased() == "stopped" }

    subscript(option: String) -> String? { settings.last { $0.name == option }?.value }

    /// Rewrites the options that Haven spells differently, and removes those that it does not have.
    ///
    /// - Returns: The options that are meta attributes of the resource.
    mutating func translate(notes: inout [String]) throws(CommandFailure) -> [Setting] {
        if Self.withoutOptions.contains(name) {
            notes.append("op \(name) is ignored, because that operation has no options in Haven")
            isIgnored = true
        }
        if isIgnored { return [] }
        let (given, isStopped): ([Setting], Bool) = (settings, isForStoppedRole)
        settings = []
        for setting in given {
            switch setting.name {
            case "id", "name", "description", "record-pending", "requires", "enabled": break
            case "role" where name != "monitor": break
            case "start-delay", "interval-origin":
                if ["0", "0s"].contains(setting.value) { continue }
                notes.append("\(setting.name) of op \(name) is ignored: operations are not delayed")
            case let option where isStopped && !["role", "interval", "timeout"].contains(option):
                notes.append("\(option) of op monitor role=Stopped is ignored: multiple-active decides")
            case "depth" where name == "monitor":
                settings.append(Setting(name: "OCF_CHECK_LEVEL", value: setting.value))
            default: settings.append(setting)
            }
        }
        if let enabled: Setting = given.last(where: { $0.name == "enabled" }) {
            try setEnabled(try Words.boolean(enabled.name, enabled.value))
        }
        if isStopped, self["interval"] == nil { resumes = true }
        return given.filter { $0.name == "requires" }
    }

    /// A disabled monitor is one with the interval 0.
    private mutating func setEnabled(_ isEnabled: Bool) throws(CommandFailure) {
        guard name == "monitor" else {
            if isEnabled { return }
            throw CommandFailure(.usage, "only a monitor can be disabled; use haven resource unmanage instead")
        }
        if !isEnabled {
            settings = settings.filter { $0.name != "interval" } + [Setting(name: "interval", value: "0")]
        } else {
            resumes = self["interval"] == nil
        }
    }

    /// Gives a disabled monitor the default interval for `enabled=true`, as pcs does.
    func resume(in resource: inout Resource) {
        guard resumes else { return }
        let interval: Milliseconds = resource.kind.defaultOperations.monitorInterval
        if isForStoppedRole {
            var monitor: RoleMonitor = resource.operations.stoppedMonitor ?? RoleMonitor()
            if monitor.interval ?? 0 == 0 { monitor.interval = interval }
            resource.operations.stoppedMonitor = monitor
        } else if isForPromotedRole {
            if resource.operations.promotedMonitor?.interval == 0 {
                resource.operations.promotedMonitor?.interval = interval
            }
        } else if resource.operations.monitorInterval == 0 {
            resource.operations.monitorInterval = interval
        }
    }

    /// Pacemaker runs several monitors of one role, and Haven one.
    static func notes(onRepeatsIn operations: [PcsOperation]) -> [String] {
        let roles: [[Bool]] = operations.filter { $0.name == "monitor" }.map {
            [$0.isForPromotedRole, $0.isForStoppedRole]
        }
        return Set(roles).count < roles.count ? ["a resource has one monitor per role, so the last options apply"] : []
    }
}
