public import Primitives

/// What a node reports about its own health; protocol level 4.
public struct HealthReport: Hashable, Codable, Sendable {
    /// The most findings of one node.
    public static let mostFindings: Int = 32

    /// The faults that only this node can see.
    public var findings: [Finding] = []
    /// The addresses of listeners that it has but does not list as its own, such as those on `lo`.
    public var boundAddresses: [IPAddress] = []
    /// What it could serve.
    public var readiness: NodeReadiness = NodeReadiness()
    /// Nil if nothing is in doubt, and below protocol level 6.
    public var takeover: TakeoverChecks?
    /// Why parts of `readiness` are uncertain or recovering; nil for none, and below protocol level 6.
    public var holds: [Hold]?

    /// Nothing is known yet.
    public init() {}
}

/// Whether a node could serve the listeners of each virtual IP, and whether it passes the node checks.
public struct NodeReadiness: Hashable, Codable, Sendable {
    /// The listeners, pools or checks that are not known to work.
    public struct Faults: Hashable, Codable, Sendable {
        /// Those that have failed for so long that the other nodes would have noticed a shared fault.
        public var failed: Set<String> = []
        /// Those that failed recently, so that nothing returns to the node without need.
        public var recovering: Set<String> = []
        /// Those that have not been checked yet, have begun to fail, or have only just recovered.
        public var uncertain: Set<String> = []
        /// Why the first one failed; it has no parameter, and no output of a server or command.
        public var reason: String?

        /// All three sets together.
        public var all: Set<String> { failed.union(recovering).union(uncertain) }

        /// By default everything works.
        public init(failed: Set<String> = [], recovering: Set<String> = [], uncertain: Set<String> = []) {
            (self.failed, self.recovering, self.uncertain) = (failed, recovering, uncertain)
        }

        /// The part that is about some names, without a reason.
        public func limited(to names: [String]) -> Faults {
            Faults(
                failed: failed.intersection(names),
                recovering: recovering.intersection(names),
                uncertain: uncertain.intersection(names)
            )
        }
    }

    /// The protocol level from which nodes report `isStalled`.
    public static let stallLevel: UInt8 = 5
    /// The `version` of a node whose proxy is down: any configuration that another node serves is better.
    public static let proxyDown: ConfigurationVersion = 0

    /// The configuration that `listeners` is about; nil until the proxy has reported.
    public var version: ConfigurationVersion?
    /// By virtual IP; one without faults is left out.
    public var listeners: [ResourceName: Faults] = [:]
    /// True while a vital thread of the agent is blocked; otherwise nil, as below protocol level 5.
    public var isStalled: Bool?
    /// The node checks.
    public var checks: Faults = Faults()
    /// Nil for none, and below protocol level 5.
    public var localPools: LocalPools?
    /// The virtual IPs whose network would not reach the node; nil for none, and below protocol level 5.
    public var networks: Faults?

    /// Whether anything can count against the node.
    public var isImpaired: Bool { isStalled == true || !listeners.isEmpty || checks != Faults() || networks != nil }

    /// Nothing is known yet.
    public init() {}
}
