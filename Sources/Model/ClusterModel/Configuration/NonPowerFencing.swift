/// Fence agents that cannot prove that a node is off.
///
/// Recovery takes a verified `off` as proof that the node is dead, so a fencing level needs another agent to count.
public enum NonPowerFencing: Hashable, Sendable {
    /// Revokes the node's access to shared storage.
    case storage
    /// Closes a port of a switch, or changes the rules of a virtual network.
    case network
    /// Relies on the node's watchdog and on a daemon of its own.
    case watchdog
    /// Only waits for an event, tests a condition or notifies another service.
    case helper
    /// Writes a message to a shared disk, and reads that message back as "off".
    case poisonPill
    /// Takes a file, a missing ping reply or an answer at a terminal for the power state.
    case assumption
    /// Resets the node, and has no `status` action.
    case reset

    /// Classifies a fence agent by its file name; nil for one that is taken to switch power.
    public init?(agent: String) {
        switch agent {
        case "fence_scsi", "fence_mpath", "fence_nvme", "fence_gnbd": self = .storage
        case "fence_brocade", "fence_cisco_mds", "fence_ifmib", "fence_sanbox2", "fence_mcdata", "fence_vixel",
            "fence_aws_vpc_net":
            self = .network
        case "fence_watchdog", "fence_sanlock": self = .watchdog
        case "fence_kdump", "fence_heuristics_ping", "fence_compute", "fence_evacuate": self = .helper
        case "fence_sbd": self = .poisonPill
        case "fence_dummy", "fence_crosslink", "fence_ack_manual": self = .assumption
        case "fence_ovh", "fence_rcd_serial": self = .reset
        default: return nil
        }
    }

    /// Whether a new device is refused; the others only get a warning, because releases have accepted them.
    public var isRefused: Bool {
        switch self {
        case .storage, .network, .watchdog, .helper: true
        case .poisonPill, .assumption, .reset: false
        }
    }

    /// What the agent does instead of powering the node off.
    public var effect: String {
        switch self {
        case .storage: "only cuts the node off from shared storage"
        case .network: "only cuts the node off from a network"
        case .watchdog: "relies on a watchdog daemon of its own"
        case .helper: "does not power the node off"
        case .poisonPill: "only leaves a message for the sbd daemon, which does not run with Haven"
        case .assumption: "neither switches nor reads the power"
        case .reset: "only resets the node and cannot read its power"
        }
    }

    /// What to use instead.
    public var remedy: String {
        let watchdog: String = "haven property set self-fence=watchdog"
        return self == .watchdog
            ? "use the built-in watchdog fencing: \(watchdog)"
            : "use a power fence agent such as fence_haven_ipmi, or a watchdog: \(watchdog)"
    }
}

/// Why a fence device cannot prove a fence, although it may answer.
public struct FenceObjection: Hashable, Sendable, CustomStringConvertible {
    /// A clause about the device.
    public let reason: String
    /// What an operator can do.
    public let remedy: String

    /// Creates an objection.
    public init(reason: String, remedy: String) { (self.reason, self.remedy) = (reason, remedy) }

    /// The reason and the remedy.
    public var description: String { "\(reason); \(remedy)" }
}

extension FenceDevice {
    /// Whether its agent is taken to switch and read the power.
    public var switchesPower: Bool { NonPowerFencing(agent: agent) == nil }

    /// Nil if it `switchesPower`.
    public var agentObjection: FenceObjection? {
        NonPowerFencing(agent: agent).map {
            FenceObjection(reason: "\(agent) \($0.effect), so it never proves a fence", remedy: $0.remedy)
        }
    }
}
