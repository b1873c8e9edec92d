import ClusterModel
import Primitives
import XML

extension CIBImport {
    /// What agents can do that the cluster never asks of a resource on one node.
    private static let unasked: Set = [
        "demote", "meta-data", "methods", "migrate_from", "migrate_to", "promote", "status", "validate-all",
    ]
    /// What takes as long as a start here, at most.
    private static let likeStarts: Set = ["reload", "reload-agent"]

    /// The times of a resource's operations: its own, those of all, those of its kind.
    mutating func readOperations(of element: XMLElement, _ kind: ResourceKind, _ label: String) -> OperationSettings {
        var settings = kind.defaultOperations
        let usual: Milliseconds = defaultTimeout
        (settings.startTimeout, settings.stopTimeout, settings.monitorTimeout) = (usual, usual, usual)
        writeDefaultFailurePolicies(into: &settings)
        var unasked: [(name: String, line: Int)] = []
        var monitors: [XMLElement] = []
        var untimed: [(name: String, line: Int)] = []
        for part in element.children("operations") {
            findings.rest(of: part, attributes: [], children: ["op"])
            for operation in part.children("op") {
                let name = operation.attributes["name"] ?? ""
                let what = "operation \(name) of \(label)"
                switch name {
                case "start", "stop":
                    judge(operation, what)
                    readFailurePolicy(of: operation, name, &settings)
                    guard let time = timeout(of: operation, what) else { continue }
                    if name == "start" { settings.startTimeout = time } else { settings.stopTimeout = time }
                case "promote" where hasRoles, "demote" where hasRoles:
                    judge(operation, what)
                    readFailurePolicy(of: operation, name, &settings)
                    let time = timeout(of: operation, what)
                    if name == "promote" { settings.promoteTimeout = time } else { settings.demoteTimeout = time }
                case "notify": settings.notifyTimeout = timeout(of: operation, what)
                case _ where Self.likeStarts.contains(name): untimed.append((name, operation.line))
                case "monitor": monitors.append(operation)
                case _ where Self.unasked.contains(name): unasked.append((name, operation.line))
                default: findings.missing(operation.line, what, "this operation is not supported")
                }
            }
        }
        if hasRoles {
            // Here they would be those of start and stop.
            if settings.startTimeout != usual { settings.promoteTimeout = settings.promoteTimeout ?? usual }
            if settings.stopTimeout != usual { settings.demoteTimeout = settings.demoteTimeout ?? usual }
        }
        findings.note(about: untimed, "\(label) uses its start timeout for it")
        findings.note(about: unasked, "the cluster never runs this operation on \(label)")
        if !monitors.isEmpty {
            readMonitors(monitors, &settings, label)
        } else {
            let reason = "it had no monitor, and is now monitored every \(settings.monitorInterval)"
            findings.note(element.line, label, reason)
        }
        if !monitors.isEmpty, settings.monitorInterval > 0 { settings.latePatience = LatePatience("1") }
        return settings
    }

    private static func onFail(of operation: XMLElement) -> OnFail? {
        let inside: String? = Options(operation.children("meta_attributes"))["on-fail"]
        return (operation.attributes["on-fail"] ?? inside).flatMap { OnFail(rawValue: $0.lowercased()) }
    }

    private func readFailurePolicy(of operation: XMLElement, _ name: String, _ settings: inout OperationSettings) {
        guard let policy: OnFail = Self.onFail(of: operation),
            ActionFailurePolicies.choices(for: name).contains(policy)
        else { return }
        settings.setFailurePolicy(policy, of: name)
    }

    private mutating func readMonitors(
        _ monitors: [XMLElement],
        _ settings: inout OperationSettings,
        _ label: String
    ) {
        let what = "operation monitor of \(label)"
        var (ordinary, promoted): (RoleMonitor?, RoleMonitor?) = (nil, nil)
        var probes: [(name: String, line: Int)] = []
        for monitor in monitors {
            let interval = Milliseconds(pacemaker: monitor.attributes["interval"] ?? "0")
            let isOff = monitor.attributes["enabled"].map { !Options.isTrue($0) } ?? false
            let role: String? = monitor.attributes["role"]?.lowercased()
            let isPromoted: Bool = hasRoles && (role == "promoted" || role == "master")
            let isOrdinary: Bool =
                SubjectResolver.isPlain(role) || hasRoles && (role == "unpromoted" || role == "slave")
            if interval == 0 || isOff {
                probes.append(("monitor", monitor.line))
            } else if role == "stopped", settings.stoppedMonitor == nil {
                var stopped: RoleMonitor = readMonitor(monitor, interval: interval, what)
                if stopped.onFail != nil || stopped.checkLevel != nil {
                    findings.note(monitor.line, what, "the role Stopped has only an interval and a timeout")
                }
                (stopped.onFail, stopped.checkLevel) = (nil, nil)
                settings.stoppedMonitor = stopped
            } else if isPromoted, promoted == nil {
                promoted = readMonitor(monitor, interval: interval, what)
            } else if isOrdinary, ordinary == nil {
                ordinary = readMonitor(monitor, interval: interval, what)
            } else if hasRoles, isPromoted || isOrdinary {
                // pcs gives Galera and Redis both a monitor without a role and one for Unpromoted.
                findings.note(monitor.line, what, "each role has one monitor, and the first one for it applies")
            } else {
                findings.missing(monitor.line, what, "a resource has only one monitor for each role")
            }
        }
        guard ordinary != nil || promoted != nil else {
            // Somebody did not want it to be looked at again and again.
            settings.monitorInterval = 0
            return
        }
        findings.note(about: probes, "probes of \(label) use the settings of its regular monitor")
        take(ordinary, promoted, into: &settings)
        if ordinary == nil, let line: Int = monitors.first?.line {
            findings.note(line, what, "unpromoted instances are monitored too, every \(settings.monitorInterval)")
        } else if hasRoles, promoted == nil, let line: Int = monitors.first?.line {
            findings.note(line, what, "promoted instances are monitored too, every \(settings.monitorInterval)")
        }
    }

    /// In Pacemaker the monitors of two roles inherit nothing from each other, so every difference is stated.
    private func take(_ ordinary: RoleMonitor?, _ promoted: RoleMonitor?, into settings: inout OperationSettings) {
        let defaults: OperationSettings = settings
        let usual: OnFail = operationDefaults["on-fail"].flatMap { OnFail(rawValue: $0.lowercased()) } ?? .restart
        settings.monitorInterval = ordinary?.interval ?? defaults.monitorInterval
        settings.monitorTimeout = ordinary?.timeout ?? defaults.monitorTimeout
        settings.checkLevel = ordinary?.checkLevel
        let isImplied: Bool = ordinary?.onFail == .restart && operationDefaults["on-fail"] == nil
        settings.onFail = isImplied || ordinary?.onFail == .demote && !hasRoles ? nil : ordinary?.onFail
        guard let promoted else { return }
        func differing<Value: Equatable>(_ own: Value, from other: Value) -> Value? { own == other ? nil : own }
        var monitor: RoleMonitor = RoleMonitor()
        monitor.interval = differing(promoted.interval ?? defaults.monitorInterval, from: settings.monitorInterval)
        monitor.timeout = differing(promoted.timeout ?? defaults.monitorTimeout, from: settings.monitorTimeout)
        monitor.checkLevel = differing(promoted.checkLevel ?? 0, from: settings.checkLevel ?? 0)
        monitor.onFail = differing(promoted.onFail ?? usual, from: settings.onFail ?? usual)
        settings.promotedMonitor = monitor == RoleMonitor() ? nil : monitor
    }

    private mutating func readMonitor(_ element: XMLElement, interval: Milliseconds?, _ what: String) -> RoleMonitor {
        judge(element, what)
        var monitor: RoleMonitor = RoleMonitor()
        if let text = Options(element.children("instance_attributes"), areNodes: true)[Self.depth] {
            if let level = Int(text), (0...100).contains(level) {
                monitor.checkLevel = level == 0 ? nil : level
            } else {
                findings.missing(element.line, "\(Self.depth)=\(text) of \(what)", "it is not a number from 0 to 100")
            }
        }
        if interval == nil { findings.missing(element.line, what, "its interval is not a valid time") }
        (monitor.interval, monitor.timeout) = (interval, timeout(of: element, what))
        monitor.onFail = Self.onFail(of: element)
        return monitor
    }

    private mutating func timeout(of operation: XMLElement, _ what: String) -> Milliseconds? {
        let inside = Options(operation.children("meta_attributes"))["timeout"]
        guard let text = operation.attributes["timeout"] ?? inside else { return nil }
        if let time = Milliseconds(pacemaker: text), time > 0 { return time }
        findings.missing(operation.line, what, "its timeout is not a valid time")
        return nil
    }

    /// How thoroughly a monitor looks: the one parameter that an operation can have.
    private static let depth = "OCF_CHECK_LEVEL"

    /// Tells what is said of one operation beside its times.
    private mutating func judge(_ operation: XMLElement, _ what: String) {
        findings.rest(
            of: operation,
            attributes: ["name", "interval", "timeout", "role", "enabled", "on-fail", "start-delay", "record-pending"],
            children: ["instance_attributes", "meta_attributes"]
        )
        let name = operation.attributes["name"] ?? ""
        for attribute in ["on-fail", "start-delay"] {
            guard let value = operation.attributes[attribute] else { continue }
            judge(operation: Pair(name: attribute, value: value, line: operation.line), of: what, name)
        }
        for pair in findings.settings(operation.children("meta_attributes"), of: what).pairs {
            judge(operation: pair, of: what, name)
        }
        let parameters = findings.settings(operation.children("instance_attributes"), of: what, areNamedFreely: true)
            .pairs
        for pair in parameters where name != "monitor" || pair.name != Self.depth {
            findings.missing(pair.line, "\(pair.name) of \(what)", "operations cannot have parameters")
        }
    }

    /// Tells what a setting of an operation, or of all, says that is not carried over.
    mutating func judge(operation pair: Pair, of owner: String, _ operation: String? = nil) {
        let value = pair.value.lowercased()
        let what = "\(pair.shown) of \(owner)"
        switch pair.name {
        case "timeout":
            if Milliseconds(pacemaker: value) == nil { findings.missing(pair.line, what, "it is not a valid time") }
        case "start-delay" where Milliseconds(pacemaker: value) == 0, "record-pending": break
        case "on-fail":
            switch operation {
            case let name? where name != "monitor":
                let choices: [String] = ActionFailurePolicies.choices(for: name).map(\.rawValue)
                if choices.contains(value) { break }
                findings.missing(
                    pair.line,
                    what,
                    "on-fail of \(name) must be one of \(choices.joined(separator: ", "))"
                )
            default:
                if value == "demote", !hasRoles {
                    let remedy = "set it only on promotable clones"
                    findings.missing(pair.line, what, "only a promoted instance can be demoted", remedy)
                    break
                }
                if OnFail(rawValue: value) != nil { break }
                findings.missing(pair.line, what, "this on-fail value is not supported")
            }
        default: findings.missing(pair.line, what, "this operation option is not supported")
        }
    }
}
