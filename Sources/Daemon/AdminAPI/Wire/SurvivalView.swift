/// What the cluster would survive, as `haven failover check` prints it.
public struct SurvivalView: Hashable, Codable, Sendable {
    /// One supposed loss.
    public struct Scenario: Hashable, Codable, Sendable {
        /// What is lost.
        public enum Kind: String, Codable, Sendable {
            case node, network
            case nodeWithBMC = "node-with-bmc"
            case allButOne = "all-but-one"
        }

        /// What is lost.
        public let kind: Kind
        /// The lost node or network, or the remaining node.
        public let subject: String
        /// Whether every service that runs now would continue.
        public let continues: Bool
        /// What would end, by cause.
        public let gaps: [Gap]
        /// A condition or a risk of continuing.
        public let note: String?

        /// Describes the outcome of a loss.
        public init(_ kind: Kind, _ subject: String, gaps: [Gap], note: String? = nil) {
            (self.kind, self.subject, continues, self.gaps, self.note) = (kind, subject, gaps.isEmpty, gaps, note)
        }

        /// What is lost, in words.
        public var title: String {
            switch kind {
            case .node: subject
            case .nodeWithBMC: "\(subject) with its BMC"
            case .network: "network \(subject)"
            case .allButOne: "all nodes but \(subject)"
            }
        }
    }

    /// The services that would end for one reason.
    public struct Gap: Hashable, Codable, Sendable {
        /// The kind of reason.
        public enum Cause: String, Codable, Sendable {
            /// The service is not meant to fail over.
            case pinned, unmanaged
            /// A ban, a constraint or a lack of capacity excludes the other nodes.
            case constraint
            /// The other nodes are in standby or maintenance.
            case standby
            /// The other nodes have failures, are not ready, or cannot be promoted.
            case unready
            case quorum, fencing, servers, network
        }

        /// The most names in `services`.
        public static let mostServices: Int = 8

        /// The first resources, listeners and pools.
        public private(set) var services: [String] = []
        /// How many there are.
        public private(set) var count: Int = 0
        /// The kind of reason.
        public let cause: Cause
        /// The reason in words; it may quote a parameter.
        public var reason: String
        /// What would change the outcome.
        public let remedy: String?
        /// With the cause `servers`, a node in standby or maintenance that has one of the other servers.
        public var node: String?

        /// A reason without services yet.
        public init(_ cause: Cause, _ reason: String, remedy: String? = nil) {
            (self.cause, self.reason, self.remedy) = (cause, reason, remedy)
        }

        /// Counts a service.
        public mutating func add(_ service: String) {
            count += 1
            if count <= Self.mostServices { services.append(service) }
        }

        /// The services in words.
        public var summary: String {
            services.prefix(3).joined(separator: ", ") + (count > 3 ? " and \(count - 3) more" : "")
        }
    }

    /// What a node's checks have found about a resource or listener that it does not serve.
    public struct Check: Hashable, Codable, Sendable {
        /// The node that has checked.
        public let node: String
        /// The resource or listener.
        public let subject: String
        /// What is missing, or cannot be told.
        public let reason: String

        /// Describes a result.
        public init(node: String, subject: String, reason: String) {
            (self.node, self.subject, self.reason) = (node, subject, reason)
        }
    }

    /// Single nodes first.
    public let scenarios: [Scenario]
    /// The first enabled resources that run nowhere now, and pools without a server.
    public let notRunning: [String]
    /// The resources that a node would be given and could not start; nil for none.
    public var unprepared: [Check]?
    /// What no check could confirm; nil for nothing.
    public var notVerified: [Check]?

    /// Bundles the results.
    public init(scenarios: [Scenario], notRunning: [String] = []) {
        (self.scenarios, self.notRunning) = (scenarios, notRunning)
    }
}
