public import ClusterModel

/// The result of checking one definition against what is installed on this node; `--force` skips these checks.
public struct DefinitionCheck {
    /// One sentence for each problem that prevents its use.
    public private(set) var errors: [String] = []
    /// One sentence for each problem that does not.
    public private(set) var warnings: [String] = []
    /// The `haven` command that describes the agent.
    public let help: String

    /// Checks that a resource's agent, program or unit exists and accepts the parameters.
    public init(_ resource: Resource, _ report: ValidationReport) {
        (errors, warnings) = (report.errors, report.warnings)
        let agent: String = resource.kind.agentName
        help = "resource describe \(agent)\(agent.hasSuffix(":IPaddr2") ? " --ocf" : "")"
    }

    /// Checks that a fence device's agent exists and accepts the parameters.
    public init(_ device: FenceDevice, _ report: ValidationReport) {
        (errors, warnings) = (report.errors, report.warnings)
        help = "stonith describe \(device.agent)"
    }

    /// Checks that an agent can be used in a promotable clone.
    public init(promoting agent: OCFSpecification, _ description: AgentDescription) {
        if !description.actions.contains("promote") { errors = ["its resource agent has no promote action"] }
        help = "resource describe \(agent.type)"
    }

    /// The error for a new or changed recipient whose value the alert already has; nil if there is none.
    public static func repetition(of recipient: AlertRecipient, in alert: Alert) -> String? {
        guard let value: String = recipient.value else { return nil }
        let same: [AlertRecipient] = alert.recipients.filter { $0.value == value }
        if same.isEmpty || same.contains(where: { $0.name == recipient.name }) { return nil }
        return "alert \"\(alert.name)\" already has the recipient \(value)"
    }
}
