public import Primitives

/// A test that every node runs, and whose result decides which nodes some resources prefer.
///
/// Exactly one of `command`, `tcp`, `http` and `ping` is set.
public struct NodeCheck: Hashable, Codable, Sendable {
    /// What makes a run of `command` fail, besides a timeout.
    public enum Criterion: String, Hashable, Codable, Sendable, CaseIterable {
        /// An exit code other than 0.
        case exitCode = "exit-code"
        /// An attempt to stop keepalived.
        case keepalivedStop = "keepalived-stop"
        /// Either of them.
        case either
    }

    /// The default `interval`.
    public static let defaultInterval: Milliseconds = 2000
    /// The default of `rise` and `fall`.
    public static let defaultRuns: Int = 2

    /// Its unique name.
    public var name: String
    /// The resources, groups and clones that depend on it.
    public var resources: [ResourceName]
    /// A program and its arguments.
    public var command: [String]?
    /// A port that must accept a connection.
    public var tcp: Endpoint?
    /// A URL that must respond with a status below 400.
    public var http: String?
    /// An address that must answer an ICMP echo request.
    public var ping: IPAddress?
    /// The time between the starts of two runs.
    public var interval: Milliseconds?
    /// The limit of one run.
    public var timeout: Milliseconds?
    /// The consecutive passed runs that end a failure.
    public var rise: Int?
    /// The consecutive failed runs that make a failure.
    public var fall: Int?
    /// A node on which the check fails loses the magnitude of this score; nil is a veto.
    public var weight: Int?
    /// Whether passed and failed runs are swapped.
    public var reverse: Bool?
    /// Nil for the exit code.
    public var failOn: Criterion?
    /// The account that runs `command`.
    public var user: String?
    /// Whether the certificate of an HTTPS server is verified; nil for yes.
    public var verify: Bool?

    /// Makes a check without options.
    public init(name: String, resources: [ResourceName]) {
        self.name = name
        self.resources = resources
    }

    /// `interval` or its default.
    public var effectiveInterval: Milliseconds { interval ?? Self.defaultInterval }

    /// `timeout` or its default.
    public var effectiveTimeout: Milliseconds { timeout ?? effectiveInterval }

    /// Only what placement reads.
    public var essence: NodeCheck {
        var result: NodeCheck = NodeCheck(name: name, resources: resources)
        result.weight = weight
        return result
    }
}

/// The result of a node check on one node.
public enum NodeCheckState: Hashable, Sendable {
    /// The check passes.
    case passing
    /// There is no result yet, or the result is changing and `rise` or `fall` is not reached.
    case uncertain
    /// The check fails; the reason contains neither output nor parameters. A script resigns by stopping keepalived.
    case failed(String, hasResigned: Bool = false)
}

extension ClusterConfiguration {
    /// The checks of a primitive resource, including those of its group and its clone.
    ///
    /// The weighted checks of a group belong to its first member only, because the scores of members add up.
    public func nodeChecks(of resource: ResourceName) -> [NodeCheck] {
        guard let checks else { return [] }
        return checks.filter { check in
            check.resources.contains { target in
                check.weight == nil ? members(of: target).contains(resource) : firstMember(of: target) == resource
            }
        }
    }
}
