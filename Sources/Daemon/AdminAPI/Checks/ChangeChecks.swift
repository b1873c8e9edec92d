public import ClusterModel
public import ConfigurationSchema
import Primitives

/// The problems that the checks of a new configuration have found.
public struct CheckReport: Hashable, Codable, Sendable {
    /// What prevents the change.
    public var errors: [ConfigurationProblem] = []
    /// What does not.
    public var warnings: [ConfigurationProblem] = []

    /// A report without problems.
    public init() {}
}

/// Runs the checks of the create and update commands on everything that a new configuration adds or changes.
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

    /// `newSecrets` names the owners of changed secrets, which a masked configuration does not show.
    public init(from current: ClusterConfiguration, to wanted: ClusterConfiguration, newSecrets: Set<String>) {
        repeatedRecipients = Self.repeatedRecipients(from: current, to: wanted)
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
            open.append((.fenceDevice(device), .init(.fenceDevices, index: index, label: label)))
        }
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
            add(DefinitionCheck(resource, result), at: place) { message in
                switch resource.kind {
                case .virtualIP: "ip"
                case .process: "command"
                case .ocf(let agent): Self.parameter(in: message).flatMap { agent.parameters[$0] == nil ? nil : $0 }
                case .systemd: nil
                }
            }
        case .promotion(_, let agent):
            if case .resourceAgents(.agent(let description)) = response {
                add(DefinitionCheck(promoting: agent, description), at: place) { _ in nil }
            } else if case .failed(let failure) = response, failure.kind == .refused {
                found.errors.append(ConfigurationProblem(place, failure.message, remedy: "install it, or use --force"))
            } else {
                return false
            }
        case .fenceDevice(let device):
            guard let result = AdminQuery<ValidationReport>.validateFenceDevice(device).reply(response) else {
                return false
            }
            add(DefinitionCheck(device, result), at: place) { message in
                Self.parameter(in: message).map { device.secrets[$0] == nil ? "parameters" : "secrets" }
            }
        }
        return true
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
                if let text: String = DefinitionCheck.repetition(of: recipient, in: accepted) {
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

    /// `field` finds the key that a message is about; by default it is about the agent.
    private mutating func add(_ check: DefinitionCheck, at place: ConfigurationPlace, field: (String) -> String?) {
        let remedy: String = "see haven \(check.help), or use --force"
        found.errors += check.errors.map { ConfigurationProblem(place.at(field($0) ?? "agent"), $0, remedy: remedy) }
        found.warnings += check.warnings.map { ConfigurationProblem(place.at(field($0) ?? "agent"), $0) }
    }

    /// An agent's message quotes the parameter that it is about first.
    private static func parameter(in message: String) -> String? {
        let parts: [Substring] = message.split(separator: "\"", omittingEmptySubsequences: false)
        return parts.count > 2 ? String(parts[1]) : nil
    }

    /// A device without its state and the values of its secrets.
    private static func definition(of device: FenceDevice) -> FenceDevice {
        var result: FenceDevice = device
        result.secrets = device.secrets.mapValues { _ in .masked }
        result.disabled = nil
        return result
    }
}
