public import ClusterModel
public import ConfigurationSchema
public import Primitives

/// The problems that the checks of a new configuration have found.
public struct CheckReport: Hashable, Codable, Sendable {
    /// What prevents the change.
    public var errors: [ConfigurationProblem] = []
    /// What does not.
    public var warnings: [ConfigurationProblem] = []
    /// Nil from an older agent, which does not check the ports of single writers.
    public private(set) var coversPorts: Bool? = true

    /// A report without problems.
    public init() {}

    /// The response to an edit that has errors; nil if it may be committed.
    public var refusal: AdminFailure? {
        var lines: [String] = []
        for (index, error) in errors.enumerated() {
            let isFirst: Bool = index == 0 || errors[index - 1].place.label != error.place.label
            lines.append(isFirst ? "\(error.place): \(error.text)" : error.text)
            if errors.dropFirst(index + 1).first?.remedy != error.remedy { lines.append(error.remedy) }
        }
        return lines.isEmpty ? nil : AdminFailure(.refused, lines.joined(separator: "\n"))
    }

    /// The response to the commit, with the warnings among its notes.
    public func annotating(_ response: AdminResponse) -> AdminResponse {
        guard case .done(let version, let notes) = response else { return response }
        return .done(version: version, notes: warnings.map { "Warning: \($0.text)" } + notes)
    }
}

/// Checks everything that a new configuration adds or changes against one node; `--force` skips this.
///
/// The caller sends `nextQuery` to a node and passes the response to `take`, until there is no query left.
public struct ChangeChecks: Sendable {
    private enum Subject {
        case resource(Resource)
        case promotion(of: ResourceName, OCFSpecification)
        case fenceDevice(FenceDevice)
    }

    private var open: ArraySlice<(subject: Subject, place: ConfigurationPlace)> = []
    private var found: CheckReport = CheckReport()
    private let repeatedRecipients: [ConfigurationProblem]
    private let sharedWriter: SharedWriter
    /// Whether a shared port or an agent that cannot promote is an error; single edits of fa9ad1b4 accept both.
    private var isStrict: Bool = true

    /// The checks of an edit.
    public init(_ edit: ConfigurationEdit, of current: ClusterConfiguration) throws(EditError) {
        let wanted: ClusterConfiguration = edit.needsChecks ? try current.applying(edit) : current
        let owners: [String] = SecretInventory(current).changes(to: SecretInventory(wanted)).map(\.owner)
        self.init(from: current, to: wanted, newSecrets: Set(owners))
        isStrict = if case .replaceAll = edit { true } else { false }
    }

    /// `newSecrets` names the owners of changed secrets, which a masked configuration does not show.
    public init(from current: ClusterConfiguration, to wanted: ClusterConfiguration, newSecrets: Set<String>) {
        repeatedRecipients = Self.repeatedRecipients(from: current, to: wanted)
        sharedWriter = SharedWriter(from: current, to: wanted)
        let known: [ResourceName: ResourceKind] = Dictionary(current.resources.map { ($0.name, $0.kind) }) { $1 }
        for (index, resource) in wanted.resources.enumerated() where known[resource.name] != resource.kind {
            open.append((.resource(resource), .init(.resources, index: index, label: "resource \"\(resource.name)\"")))
        }
        for (index, clone) in (wanted.clones ?? []).enumerated() where clone.promoted != nil {
            guard case .ocf(let agent)? = wanted.resources.first(where: { $0.name == clone.resource })?.kind,
                current.clone(of: clone.resource)?.promoted == nil
                    || known[clone.resource]?.agentName != ResourceKind.ocf(agent).agentName
            else { continue }
            let place: ConfigurationPlace = .init(.clones, index: index, label: "clone \"\(clone.name)\"")
            open.append((.promotion(of: clone.resource, agent), place))
        }
        for (index, device) in wanted.fenceDevices.enumerated() {
            let before: FenceDevice? = current.fenceDevices.first { $0.name == device.name }
            let hasNewSecret: Bool = newSecrets.contains(ForecastEffects.ChangedSecret.owner(fenceDevice: device.name))
            guard hasNewSecret || before.map(Self.definition) != Self.definition(of: device) else { continue }
            let label: String = "fence device \"\(device.name)\""
            let place: ConfigurationPlace = .init(.fenceDevices, index: index, label: label)
            open.append((.fenceDevice(device), place))
            if let objection: FenceObjection = device.agentObjection {
                found.warnings.append(ConfigurationProblem(place.at("agent"), objection.description))
            }
        }
    }

    /// Checks the ports of new single writers, if any; `listening` finds the node's listening sockets at some addresses.
    public mutating func checkPorts(listening: (Set<IPAddress>) throws -> Set<Endpoint>) rethrows {
        if sharedWriter.binds.isEmpty { return }
        let taken: Set<Endpoint> = try listening(Set(sharedWriter.binds.map(\.endpoint.address)))
        for problem in sharedWriter.objections(listening: taken) { refuseOrWarn(problem) }
    }

    /// The query for the next check; nil when `report` is complete.
    public var nextQuery: AdminRequest? {
        switch open.first?.subject {
        case .resource(let resource): .resourceAgents(.validate(resource))
        case .promotion(_, let agent): .resourceAgents(.agent(agent))
        case .fenceDevice(let device): .fencing(.validate(device))
        case nil: nil
        }
    }

    /// The problems found so far.
    public var report: CheckReport {
        var result: CheckReport = found
        result.errors += repeatedRecipients
        return result
    }

    /// Takes the response to `nextQuery`; false if it is a failure that ends the checks, or has another type.
    public mutating func take(_ response: AdminResponse) -> Bool {
        guard let (subject, place) = open.popFirst() else { return false }
        switch subject {
        case .resource(let resource):
            guard let result = AdminQuery<ValidationReport>.validateResource(resource).reply(response) else {
                return false
            }
            if !result.errors.isEmpty {
                open.removeAll { if case .promotion(resource.name, _) = $0.subject { true } else { false } }
            }
            let name: String = resource.kind.agentName
            add(result, see: "resource describe \(name)\(name.hasSuffix(":IPaddr2") ? " --ocf" : "")", at: place) {
                about in
                switch resource.kind {
                case .virtualIP: "ip"
                case .process: "command"
                case .ocf(let agent): agent.parameters.keys.first { about == .parameter($0) }
                case .systemd: nil
                }
            }
        case .promotion(_, let agent):
            if case .resourceAgents(.agent(let description)) = response {
                if description.actions.contains("promote") { return true }
                let problem: ConfigurationProblem = ConfigurationProblem(
                    place.at("agent"),
                    "its resource agent has no promote action",
                    remedy: Self.remedy(see: "resource describe \(agent.type)")
                )
                refuseOrWarn(problem)
            } else if case .failed(let failure) = response, failure.kind == .refused {
                refuseOrWarn(ConfigurationProblem(place, failure.message, remedy: "install it, or use --force"))
            } else {
                return false
            }
        case .fenceDevice(let device):
            guard let result = AdminQuery<ValidationReport>.validateFenceDevice(device).reply(response) else {
                return false
            }
            add(result, see: "stonith describe \(device.agent)", at: place) { about in
                if case .parameter(let name) = about, device.secrets[name] != nil { return "secrets" }
                return about == .agent ? nil : "parameters"
            }
        }
        return true
    }

    private mutating func refuseOrWarn(_ problem: ConfigurationProblem) {
        if isStrict { found.errors.append(problem) } else { found.warnings.append(problem) }
    }

    private static func repeatedRecipients(
        from current: ClusterConfiguration,
        to wanted: ClusterConfiguration
    ) -> [ConfigurationProblem] {
        var errors: [ConfigurationProblem] = []
        for (index, alert) in (wanted.alerts ?? []).enumerated() {
            let before: [AlertRecipient] = current.alerts?.first { $0.name == alert.name }?.recipients ?? []
            // As if the new and changed recipients were added one by one to the others.
            var accepted: Alert = alert
            accepted.recipients.removeAll { new in !before.contains { $0.name == new.name && $0.value == new.value } }
            for (position, recipient) in alert.recipients.enumerated() {
                if let text: String = repetition(of: recipient, in: accepted) {
                    let label: String = "recipient \"\(recipient.name)\""
                    let place: ConfigurationPlace = .init(.alerts, index: index, server: position, label: label)
                    errors.append(ConfigurationProblem(place, text, remedy: "use --force to repeat it"))
                } else {
                    accepted.recipients.append(recipient)
                }
            }
        }
        return errors
    }

    /// The error for a new or changed recipient whose value the alert already has; nil if there is none.
    private static func repetition(of recipient: AlertRecipient, in alert: Alert) -> String? {
        guard let value: String = recipient.value else { return nil }
        let same: [AlertRecipient] = alert.recipients.filter { $0.value == value }
        if same.isEmpty || same.contains(where: { $0.name == recipient.name }) { return nil }
        return "alert \"\(alert.name)\" already has the recipient \(value)"
    }

    private static func remedy(see command: String) -> String { "see haven \(command), or use --force" }

    /// `field` finds the key that a message is about; by default it is about the agent.
    private mutating func add(
        _ check: ValidationReport,
        see command: String,
        at place: ConfigurationPlace,
        field: (AgentObjection.Subject) -> String?
    ) {
        let remedy: String = Self.remedy(see: command)
        found.errors += check.errors.map {
            ConfigurationProblem(place.at(field($0.subject) ?? "agent"), $0.text, remedy: remedy)
        }
        found.warnings += check.warnings.map { ConfigurationProblem(place.at(field(.agent) ?? "agent"), $0) }
    }

    /// A device without its state and the values of its secrets.
    private static func definition(of device: FenceDevice) -> FenceDevice {
        var result: FenceDevice = device
        result.secrets = device.secrets.mapValues { _ in .masked }
        result.disabled = nil
        return result
    }
}
