public import ClusterModel
public import Primitives

/// What Haven knows of DRBD's resource agent and configuration.
public enum DRBD {
    /// The directory of the handlers in Haven's packages.
    public static let packagedHandlers: String = "/usr/lib/haven"
    /// Where the stock configuration includes files from.
    public static let includeDirectory: String = "/etc/drbd.d"

    /// How the ID begins of the constraint with which `crm-fence-peer.sh` bars a stale replica.
    public static let pacemakerBarPrefix: String = "drbd-fence-by-handler-"

    private static let pacemakerHandlers: [String] = ["crm-fence-peer", "crm-unfence-peer", "stonith_admin-fence-peer"]

    /// The lines of a `handlers` section that name Haven's handlers.
    public static func handlerLines(in directory: String) -> String {
        "fence-peer \"\(directory)/drbd-fence-peer\"; after-resync-target \"\(directory)/drbd-unfence-peer\";"
    }

    /// The first handler in a configuration file that needs Pacemaker, with its line from 1.
    public static func pacemakerHandler(in text: String) -> (name: String, line: Int)? {
        for (number, line) in zip(1..., text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)) {
            let words: [Substring] = line.prefix { $0 != "#" }.split { $0.isWhitespace || "/\";".contains($0) }
            if let name: Substring = words.first(where: { word in pacemakerHandlers.contains(where: word.hasPrefix) }) {
                return (String(name), number)
            }
        }
        return nil
    }
}

extension OCFSpecification {
    /// Whether it is DRBD's own agent.
    public var isDRBD: Bool { provider == "linbit" && type == "drbd" }

    /// The main configuration file that DRBD's agent uses.
    public var drbdConfiguration: String { parameters["drbdconf"] ?? "/etc/drbd.conf" }
}

extension ClusterConfiguration {
    /// The IDs of the imported constraints with which Pacemaker's handler has barred replicas of a resource.
    public func importedBars(of resource: ResourceName) -> [String] {
        (locationRules ?? []).filter { $0.resource == resource && $0.id.hasPrefix(DRBD.pacemakerBarPrefix) }.map(\.id)
    }

    /// The resources with DRBD's agent.
    public var drbdResources: [(resource: Resource, agent: OCFSpecification)] {
        resources.compactMap { if case .ocf(let agent) = $0.kind, agent.isDRBD { ($0, agent) } else { nil } }
    }
}
