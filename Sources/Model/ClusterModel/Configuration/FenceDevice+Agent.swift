/// The protocol between a fence agent and a BMC.
public enum BMCProtocol: Hashable, Sendable {
    /// IPMI over LAN.
    case ipmi
    /// Redfish.
    case redfish
}

/// What is known of well-known fence agents without their metadata, which validation and imports cannot read.
extension FenceDevice {
    /// The agents for a single BMC, by the beginning of their names.
    private static let singleHostAgents: [String] = [
        "fence_alom", "fence_amt", "fence_haven_ipmi", "fence_haven_redfish", "fence_idrac", "fence_ilo", "fence_imm",
        "fence_ipmilan", "fence_rcd_serial", "fence_redfish", "fence_rsa", "fence_rsb",
    ]

    /// Nil for an agent that uses another protocol, or is unknown.
    public var bmcProtocol: BMCProtocol? {
        switch agent {
        case "fence_haven_ipmi", "fence_ipmilan", "fence_ipmilanplus", "fence_idrac", "fence_ilo3", "fence_ilo4",
            "fence_ilo5", "fence_imm":
            .ipmi
        case "fence_haven_redfish", "fence_redfish": .redfish
        default: nil
        }
    }

    /// Whether it powers off the same host whichever node is named.
    public var controlsOneHost: Bool { fixedPlug != nil || hasSingleHostAgent }

    /// The plug that its parameters set for every node.
    public var fixedPlug: String? { parameters["plug"] ?? parameters["port"] }

    var hasSingleHostAgent: Bool {
        agent == "fence_drac" || agent != "fence_ilo_moonshot" && Self.singleHostAgents.contains(where: agent.hasPrefix)
    }
}
