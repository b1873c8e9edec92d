public import Primitives

/// One reason why a cluster is not healthy.
///
/// The property names are sent between agents and printed by `haven status --check --json`.
public struct Finding: Hashable, Codable, Sendable {
    /// The states of a Nagios check.
    public enum Level: String, Codable, Sendable, CaseIterable {
        /// Everything that should run does.
        case ok
        /// Degraded, but serving.
        case warning
        /// A service is down, or nothing can be recovered.
        case critical
        /// The state could not be read.
        case unknown

        /// The Nagios exit code.
        public var code: Int32 {
            switch self {
            case .ok: 0
            case .warning: 1
            case .critical: 2
            case .unknown: 3
            }
        }
    }

    /// What a finding is about.
    public enum Kind: String, Codable, Sendable, CaseIterable {
        case quorum, node, link, resource, fencing, listener, maintenance
        /// A fault of an agent or of its helper programs.
        case agent
    }

    /// What is wrong, in a form that does not change between releases.
    public let code: Code
    /// Its severity.
    public let level: Level
    /// What it is about.
    public let kind: Kind
    /// The node, resource, fence device, listener or pool; nil for the cluster.
    public let subject: String?
    /// The node that has the fault; nil if it is not that of one node.
    public var node: NodeName?
    /// A short clause.
    ///
    /// Unless the kind is `agent`, it has no parameter and no output of a resource agent, BMC or server.
    public var message: String
    /// Why, if the message does not say; it may quote a resource agent, BMC or server.
    public var cause: String?
    /// What an operator can do.
    public var remedy: String?
    /// The findings with one cause that this one stands for; nil if it is a single one.
    public var parts: [Finding]?
    /// Whether another entry of the same list has this one among its `parts`; nil for no.
    public var isPart: Bool?

    /// Equal for as long as the same problem lasts.
    public var id: String { "\(code.rawValue)/\(subject ?? "")/\(node ?? "")" }

    /// Creates a finding, by default with the usual remedy of its code.
    public init(
        _ code: Code,
        _ level: Level,
        subject: String? = nil,
        node: NodeName? = nil,
        _ message: String,
        cause: String? = nil,
        remedy: String? = nil
    ) {
        let entry: Code.Entry? = Code.catalog[code]
        (self.code, self.level, self.subject, self.node) = (code, level, subject, node)
        kind = entry?.kind ?? .agent
        self.message = message
        self.cause = cause?.isEmpty == true ? nil : cause
        self.remedy = remedy ?? entry?.remedy.replacing("NAME", with: subject ?? "NAME")
    }

    /// Creates a warning.
    public init(
        _ code: Code,
        subject: String? = nil,
        node: NodeName? = nil,
        _ message: String,
        cause: String? = nil,
        remedy: String? = nil
    ) {
        self.init(code, .warning, subject: subject, node: node, message, cause: cause, remedy: remedy)
    }

    /// The reverse of `attributed(to:)`.
    public var unattributed: Finding {
        var result: Finding = self
        if let name: NodeName = result.node.take() { result.message.trimPrefix("\(name): ") }
        return result
    }

    /// The finding as a fault of one node, for operators on any node.
    public func attributed(to name: NodeName) -> Finding {
        var result: Finding = self
        (result.node, result.message) = (name, "\(name): \(message)")
        return result
    }
}
