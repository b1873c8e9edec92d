public import ClusterModel
import Primitives

extension ResourceWords {
    /// Words cut at `op` and `meta`.
    struct Sections {
        var parameters: [Setting] = []
        var operations: [(name: String, settings: [Setting])] = []
        var meta: [Setting] = []

        /// What follows a word that is no `name=value`.
        private enum Part {
            case parameters
            case operations
            case meta
        }

        init(_ words: [String], _ gathering: inout Gathering) {
            var part = Part.parameters
            for word in words {
                switch word {
                case "op": part = .operations
                case "meta": part = .meta
                case "params": part = .parameters
                case "clone", "promotable", "group", "--group":
                    let remedy = "afterwards: haven resource \(word.hasSuffix("group") ? "group add" : word)"
                    gathering.add(word, "a resource's own words have no \"\(word)\"", remedy: remedy)
                case "master", "bundle", "ms":
                    gathering.add(
                        word,
                        "this version has no \"\(word)\" resources",
                        remedy: "see docs/guide/resources.md"
                    )
                default: add(word, part, &gathering)
                }
            }
        }

        private mutating func add(_ word: String, _ part: Part, _ gathering: inout Gathering) {
            if let setting = Setting(word) {
                switch part {
                case .parameters: parameters.append(setting)
                case .meta: meta.append(setting)
                case .operations where operations.isEmpty:
                    gathering.add(word, "\"\(word)\" follows no operation", remedy: "give op monitor \(word)")
                case .operations: operations[operations.count - 1].settings.append(setting)
                }
            } else if part == .operations {
                operations.append((word, []))
            } else {
                gathering.add(word, "\"\(word)\" is no parameter", remedy: "give NAME=VALUE")
            }
        }
    }

    /// No interval, no monitor: 0 needs no unit.
    static func time(_ what: String, _ setting: Setting, _ bare: BareTime) throws(WordProblem) -> Milliseconds {
        try Values.time(what, setting.value == "0" ? "0s" : setting.value, bare)
    }

    /// The attributes that this version understands.
    static let knownMeta = [
        "allow-unhealthy-nodes", "critical", "failure-timeout", "is-managed", "migration-threshold", "multiple-active",
        "priority", "resource-stickiness", "requires", "target-role",
    ]

    static func set(
        meta setting: Setting,
        of resource: inout Resource,
        _ bare: BareTime = .seconds
    ) throws(WordProblem) {
        let (name, value) = (setting.name, setting.value)
        switch name {
        case "allow-unhealthy-nodes":
            resource.allowsUnhealthyNodes = try Values.boolean(name, value) ? true : nil
        case "critical": resource.critical = try Values.boolean(name, value) ? nil : false
        case "failure-timeout": resource.failureTimeout = try time(name, setting, bare)
        case "migration-threshold":
            guard let threshold = Int(failures: value) else {
                let remedy = "give a number of failures, or 0 for no number"
                throw WordProblem(name, "migration-threshold cannot be \"\(value)\"", remedy: remedy)
            }
            resource.migrationThreshold = threshold
        case "is-managed": resource.managed = try Values.boolean(name, value)
        case "multiple-active":
            guard let policy = MultipleActive(rawValue: value) else {
                let known = MultipleActive.allCases.map(\.rawValue).joined(separator: ", ")
                throw WordProblem(name, "multiple-active cannot be \"\(value)\"", remedy: "give one of \(known)")
            }
            resource.multipleActive = policy
        case "priority": resource.priority = try Values.score(name, value)
        case "resource-stickiness": resource.stickiness = try Values.score(name, value)
        case "requires":
            guard let requirement = Requirement(rawValue: value) else {
                let remedy =
                    "give nothing, lease or fencing" + (value == "quorum" ? "; lease is nearest to quorum" : "")
                throw WordProblem(name, "requires cannot be \"\(value)\"", remedy: remedy)
            }
            resource.requires = requirement
        case "target-role":
            let role = value.lowercased()
            guard ["started", "promoted", "master", "stopped", "unpromoted", "slave"].contains(role) else {
                let remedy = "give Started, Stopped, or Unpromoted of a promotable clone"
                throw WordProblem(name, "target-role cannot be \"\(value)\"", remedy: remedy)
            }
            resource.enabled = role != "stopped"
            resource.staysUnpromoted = ["unpromoted", "slave"].contains(role) ? true : nil
        default:
            let remedy = NearestName.remedy(name, among: knownMeta, what: "attributes")
            throw WordProblem(name, "this version has no attribute \"\(name)\"", remedy: remedy)
        }
    }

    /// The parameters as `parse` reads them back.
    public static func parameters(_ kind: ResourceKind) -> [Setting] {
        switch kind {
        case .virtualIP(let specification): VirtualIPWords.settings(specification)
        case .process(let specification):
            [Setting(name: "command", value: CommandWords.join(specification.command))]
                + (specification.directory.map { [Setting(name: "directory", value: $0)] } ?? [])
                + (specification.user.map { [Setting(name: "user", value: $0)] } ?? [])
                + sorted(specification.environment).map { Setting(name: "env." + $0.name, value: $0.value) }
        case .ocf(let specification) where VirtualIPWords.isDistributionAgent(specification):
            sorted(specification.parameters) + [Setting(name: VirtualIPWords.native, value: "false")]
        case .ocf(let specification): sorted(specification.parameters)
        case .systemd: []
        }
    }

    /// The attributes that differ from the defaults.
    public static func meta(_ resource: Resource) -> [Setting] {
        var settings: [Setting] = []
        if resource.allowsUnhealthyNodes == true {
            settings.append(Setting(name: "allow-unhealthy-nodes", value: "true"))
        }
        if resource.critical == false { settings.append(Setting(name: "critical", value: "false")) }
        if let timeout = resource.failureTimeout {
            settings.append(Setting(name: "failure-timeout", value: "\(timeout)"))
        }
        if !resource.managed { settings.append(Setting(name: "is-managed", value: "false")) }
        if let threshold = resource.migrationThreshold {
            settings.append(Setting(name: "migration-threshold", value: "\(threshold)"))
        }
        if let policy = resource.multipleActive {
            settings.append(Setting(name: "multiple-active", value: policy.rawValue))
        }
        if let priority = resource.priority { settings.append(Setting(name: "priority", value: "\(priority)")) }
        if let stickiness = resource.stickiness {
            settings.append(Setting(name: "resource-stickiness", value: "\(stickiness)"))
        }
        if let requires = resource.requires { settings.append(Setting(name: "requires", value: requires.rawValue)) }
        if !resource.enabled || resource.staysUnpromoted == true {
            settings.append(Setting(name: "target-role", value: resource.enabled ? "Unpromoted" : "Stopped"))
        }
        return settings
    }

    static func sorted(_ values: [String: String]) -> [Setting] {
        values.sorted { $0.key < $1.key }.map { Setting(name: $0.key, value: $0.value) }
    }
}
