import Placement
import Primitives
import XML

/// What a resource does on a node, concluded from its last operations there, the oldest first.
struct ResourceHistory {
    private let options: Options
    private let operations: [XMLElement]
    private let defaults: Options
    private let isFencing: Bool
    private let isManaged: Bool
    private let canFenceNode: Bool
    private let now: Int64
    private let isInside: Bool
    /// What it does; nil while nothing is known.
    private(set) var role: ResourceRole?
    /// What has to be done about failures.
    var remedy: FailureRemedy?
    /// Why it cannot run there.
    private(set) var obstacle: SchedulerResource.Obstacle?
    /// Whether it can run nowhere.
    private(set) var isFatal = false
    /// Whether a failure is to be repaired by restarting the container that it is in.
    private(set) var hasFailedInside = false
    /// Whether a failure is to be ignored, and with it how often that happened.
    private(set) var isIgnored = false
    private var lastFailure: (name: String, interval: Int64)?

    init(reader: CIBReader, resource: Int, node: Int) {
        options = reader.details[resource].options
        operations = reader.details[resource].element.child("operations")?.children("op") ?? []
        defaults = reader.operationDefaults
        isFencing = reader.isFencing
        isManaged = reader.input.resources[resource].isManaged
        canFenceNode = reader.input.canFence
        now = reader.now
        isInside = options["container"].map { $0 != reader.resourceNames[resource] } ?? false
    }

    mutating func read(_ operation: PastOperation) {
        switch operation.status {
        case -1: readPending(operation)
        case 1: break
        default:
            if hasExpired(operation) { return }
            if hasSucceeded(operation) {
                succeed(operation, operation.result)
            } else {
                fail(operation)
            }
        }
    }

    private mutating func readPending(_ operation: PastOperation) {
        if operation.name == "start" { role = max(role ?? .stopped, .started) }
        if operation.name == "promote" { role = .promoted }
    }

    private func hasExpired(_ operation: PastOperation) -> Bool {
        guard operation.result != operation.expected, let changed = operation.changed,
            let limit = options["failure-timeout"].flatMap({ Milliseconds($0, bare: .seconds) }), limit.count > 0
        else { return false }
        return changed + limit.count / 1000 <= now && operation.name != "stop"
    }

    /// Whether an operation did what it should; a probe that finds something, or nothing, did.
    private func hasSucceeded(_ operation: PastOperation) -> Bool {
        if operation.status == 2 { return false }
        switch operation.result {
        case 0: return operation.isProbe || operation.expected == nil || operation.expected == 0
        case 7: return operation.isProbe || operation.expected == 7 || !isManaged
        case 8: return operation.isProbe || operation.expected == 8
        default: return operation.result == operation.expected
        }
    }

    private mutating func succeed(_ operation: PastOperation, _ result: Int) {
        var endsFailure = false
        if result == 7 {
            role = .stopped
            endsFailure = true
        } else if result == 8 {
            role = .promoted
            endsFailure = lastFailure.map { $0.name == operation.name && $0.interval == operation.interval } ?? false
        } else {
            switch operation.name {
            case "start", "migrate_from": (role, endsFailure) = (.started, true)
            case "stop": (role, endsFailure) = (.stopped, true)
            case "promote": (role, endsFailure) = (.promoted, true)
            case "demote": (role, endsFailure) = (.unpromoted, true)
            case "monitor":
                endsFailure = lastFailure.map { $0.name == "monitor" && $0.interval == operation.interval } ?? false
                if (role ?? .stopped) < .started { role = .started }
            default: if (role ?? .stopped) < .started { role = .started }
            }
        }
        if endsFailure, let remedy, remedy <= .block { self.remedy = nil }
    }

    private mutating func fail(_ operation: PastOperation) {
        let wanted = wantedRemedy(operation)
        guard let wanted else {
            hasFailedInside = isInside
            isIgnored = !isInside
            succeed(operation, operation.expected ?? 0)
            return
        }
        lastFailure = (operation.name, operation.interval)
        remedy = max(remedy ?? .demote, wanted)
        switch operation.name {
        case "stop": obstacle = .stopFailed
        case "promote": role = .promoted
        case "demote": role = wanted == .block ? .promoted : operation.result == 7 ? .stopped : .unpromoted
        default: break
        }
        if operation.isProbe, operation.result == 5 {
            role = .stopped
        } else if (role ?? .stopped) < .started, operation.name != "demote" {
            role = .started
        }
        if wanted == .stop { obstacle = .staysStopped }
        // Wrong parameters, no permission, not installed: not here. Not configured: nowhere.
        if [2, 4, 5].contains(operation.result) { obstacle = .unable }
        if operation.result == 6 { (obstacle, isFatal) = (.unable, true) }
    }

    /// What the configuration says about a failure of an operation; nil ignores it.
    private func wantedRemedy(_ operation: PastOperation) -> FailureRemedy? {
        let configured = operations.first { element in
            guard element.attributes["name"] == operation.name else { return false }
            let interval = Milliseconds(element.attributes["interval"] ?? "0", bare: .seconds)?.count ?? 0
            return interval == operation.interval
        }
        let own = configured.flatMap { element in
            element.attributes["on-fail"] ?? Options(element.children("meta_attributes"))["on-fail"]
        }
        let isStop = operation.name == "stop"
        switch (own ?? defaults["on-fail"])?.lowercased() {
        case "ignore", "nothing": return nil
        case "restart-container": return isInside ? nil : .restart
        case nil where isInside: return nil
        case "block": return .block
        case "fence": return isFencing ? .fence : .stop
        case "standby": return isStop ? (isFencing ? .fence : .block) : .standby
        case "stop": return .stop
        case "restart": return .restart
        case "demote": return isStop ? (isFencing ? .fence : .block) : .demote
        default: return isStop ? (isFencing ? .fence : .block) : .restart
        }
    }
}
