public import Primitives

/// What the leader has still to do; `SettlementWatch` decides from it whether the cluster has settled.
public struct SettlementView: Hashable, Codable, Sendable {
    /// The configuration's version on the node that answered.
    public var version: ConfigurationVersion
    /// Whether that node leads a quorum; otherwise the rest is empty.
    public var isLeading: Bool
    /// Whether the plan is for `version`, and everything that was proposed for it is committed.
    public var isPlanned: Bool = true
    /// The reachable nodes.
    public var online: [NodeName] = []
    /// Those that have no lease yet, or have not confirmed `version` and their actions.
    public var lagging: [NodeName] = []
    /// The nodes that are to be fenced.
    public var fences: [Fence] = []
    /// The servers, as `LISTENER/SERVER`, whose drain ends by itself and has not ended.
    public var drains: [String] = []
    /// Resources, clone instances and promoted roles, including deleted ones that are not stopped yet.
    public var units: [Unit] = []
    /// Those that are unmanaged or in maintenance, and so not in `units`; nil from an older agent.
    public var unmanaged: [Unit]?

    /// Starts a view of a cluster with nothing to do.
    public init(version: ConfigurationVersion, isLeading: Bool) {
        self.version = version
        self.isLeading = isLeading
    }

    /// A node that is to be fenced.
    public struct Fence: Hashable, Codable, Sendable {
        /// The node.
        public var node: NodeName
        /// Why that has not succeeded so far; nil while the first attempt runs.
        public var failure: String?

        /// States both.
        public init(node: NodeName, failure: String? = nil) {
            self.node = node
            self.failure = failure
        }
    }

    /// A resource, a clone instance or a promoted role.
    public struct Unit: Hashable, Codable, Sendable {
        /// How a unit stands to the plan.
        public enum Activity: String, Codable, Sendable {
            /// It runs where the plan wants it.
            case running
            /// It runs nowhere, and the plan has no node for it.
            case idle
            /// It is being started, stopped or moved, or waits for something that ends by itself.
            case changing
            /// It waits for another resource.
            case waiting
            /// It waits for the operator.
            case blocked
        }

        /// Its name.
        public var name: ResourceName
        /// The configured resource that it belongs to.
        public var resource: ResourceName
        /// Whether it is a promoted role.
        public var isPromotion: Bool = false
        /// Whether the operator wants it to run, and some node is in service.
        public var isWanted: Bool = true
        /// How it stands to the plan.
        public var activity: Activity
        /// The online node where it is or may be active; nil for none, and from an older agent.
        public var node: NodeName?
        /// What it does or waits for, or why it runs nowhere.
        public var reason: String
        /// The failures that count against nodes.
        public var failures: [ResourceView.Failure] = []

        /// Describes a unit without failures.
        public init(name: ResourceName, resource: ResourceName, activity: Activity, reason: String = "") {
            self.name = name
            self.resource = resource
            self.activity = activity
            self.reason = reason
        }
    }
}

/// What one node has still to do that its report to the leader does not show.
public struct NodeProgress: Hashable, Codable, Sendable {
    /// The configuration that its proxy serves; nil while the proxy has not taken the newest plan.
    public var version: ConfigurationVersion?
    /// Whether its proxy runs.
    public var proxyRuns: Bool = true
    /// What of that plan the proxy cannot do.
    public var proxyFaults: [String] = []
    /// The resources that wait for an operation, or are in one other than a monitor.
    public var busy: [ResourceName] = []
    /// How far it has followed the log; nil from a node below protocol level 4.
    public var log: Log?

    /// Two indexes of the replicated log.
    public struct Log: Hashable, Codable, Sendable {
        /// The last entry that the agent has applied.
        public var applied: UInt64
        /// The last entry that its proxy acts on too, if one runs.
        public var inForce: UInt64

        /// States both.
        public init(applied: UInt64, inForce: UInt64) { (self.applied, self.inForce) = (applied, inForce) }
    }

    /// Describes a node with nothing to do.
    public init(version: ConfigurationVersion?) { self.version = version }
}
