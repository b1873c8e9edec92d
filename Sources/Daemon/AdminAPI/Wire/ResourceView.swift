public import ClusterModel
public import Primitives
public import ReplicatedState

/// A resource and how it is.
public struct ResourceView: Hashable, Codable, Sendable {
    /// How a resource is in the cluster.
    public enum State: String, Codable, Sendable {
        /// Runs nowhere, and need not.
        case stopped
        /// A start is under way on `node`.
        case starting
        /// Runs on `node`.
        case started
        /// A stop is under way on `node`.
        case stopping
        /// Should run, and cannot for now: `reason` says why.
        case blocked
        /// Failed on `node`, or everywhere: `reason` says how.
        case failed
    }

    /// Its name.
    public var name: ResourceName
    /// As Pacemaker shows it: `ocf::heartbeat:IPaddr2`.
    public var agentName: String
    /// Whether the operator wants it to run.
    public var enabled: Bool
    /// Whether the cluster looks after it where it is now.
    public var managed = true
    /// How it is.
    public var state: State
    /// Where; nil for nowhere.
    public var node: NodeName?
    /// Why it is blocked or failed, or what it waits for; empty otherwise.
    public var reason: String
    /// Whether a restart was requested and it has not been stopped for that yet; nil: no.
    public var restarting: Bool?
    /// The address, where it is a virtual IP.
    public var address: IPAddress?
    /// The group that it is in.
    public var group: ResourceName?
    /// What it is a copy of, or the promoted role of; nil for anything else.
    public var copy: Copy?
    /// Failures that count, by node.
    public var failures: [Failure]
    /// What operators ordered about its place for a while; nil for nothing.
    public var orders: [Order]?
    /// Whether it may run on `node` although the answering node cannot confirm that; nil for no.
    public var isUnconfirmed: Bool?
    /// Whether it may be stopped without an outage (`critical=false`); nil for no.
    public var isOptional: Bool?
    /// The disabled resource without which it cannot run; nil for none.
    public var disabledDependency: ResourceName?

    /// What an operator ordered about a node.
    public struct Order: Hashable, Codable, Sendable {
        /// The node.
        public var node: NodeName
        /// What was ordered.
        public var kind: StandingOrder.Kind
        /// How long it still holds; nil: until `awaited` is back, or until it is cleared.
        public var left: Milliseconds?
        /// The node that ends it by coming back.
        public var awaited: NodeName?
        /// The group that it is about; nil for the resource alone.
        public var group: ResourceName?
        /// The score of the preference that a move has left.
        public var score: Score?

        /// States an order.
        public init(node: NodeName, kind: StandingOrder.Kind, left: Milliseconds?) {
            self.node = node
            self.kind = kind
            self.left = left
        }
    }

    /// A copy of a cloned resource, or its promoted role.
    public struct Copy: Hashable, Codable, Sendable {
        /// The clone's name.
        public var clone: ResourceName
        /// The resource's name.
        public var resource: ResourceName
        /// The only node that the copy can run on; nil for the promoted role, and where copies differ.
        public var home: NodeName?
        /// Its number, where copies differ and may run on any node; nil where they do not.
        public var number: Int?

        /// Whether it is the promoted role and no copy of its own.
        public var isRole: Bool { home == nil && number == nil }

        /// States all but `number`.
        public init(clone: ResourceName, resource: ResourceName, home: NodeName?) {
            self.clone = clone
            self.resource = resource
            self.home = home
        }
    }

    /// Failures on one node.
    public struct Failure: Hashable, Codable, Sendable {
        /// The node.
        public var node: NodeName
        /// How many.
        public var count: Int
        /// What the newest said.
        public var reason: String
        /// What they led to besides being counted; nil for nothing that still holds.
        public var response: FailureResponse?
        /// How many of them were ignored; nil for none or all.
        public var ignored: Int?

        /// States failures.
        public init(node: NodeName, count: Int, reason: String, response: FailureResponse? = nil) {
            self.node = node
            self.count = count
            self.reason = reason
            self.response = response
        }
    }

    /// Describes a resource.
    public init(
        name: ResourceName,
        agentName: String,
        enabled: Bool,
        state: State,
        node: NodeName? = nil,
        reason: String = ""
    ) {
        self.name = name
        self.agentName = agentName
        self.enabled = enabled
        self.state = state
        self.node = node
        self.reason = reason
        address = nil
        failures = []
    }
}

/// A fence device and how it is.
public struct FenceDeviceView: Hashable, Codable, Sendable {
    /// Its name.
    public var name: String
    /// Its agent.
    public var agent: String
    /// The nodes that it can power off.
    public var targets: [NodeName]
    /// Why the last real check of it failed; nil when it passed or none was made.
    public var failure: String?
    /// Why it is not used; nil while it is.
    public var disabled: DisabledDevice?
    /// The last real check of it by each node that makes them; nil from an older agent.
    public var checks: [Check]?
    /// Whether `targets` is what the device itself has named; nil for a static host list.
    public var hostsQueried: Bool?
    /// Why the device has not named its nodes yet, or not when it was last asked; nil if it has.
    public var hostsFailure: String?
    /// What to do if `failure` says why the device proves no fence; nil if it is that of a check, or there is none.
    public var remedy: String?

    /// One node's last real check of a device: it was reached and logged in to, or not.
    public struct Check: Hashable, Codable, Sendable {
        /// The node that asked.
        public var node: NodeName
        /// How long ago, as far as the clocks of two nodes agree.
        public var ago: Milliseconds
        /// Why it failed; nil when it passed.
        public var failure: String?

        /// States a check.
        public init(node: NodeName, ago: Milliseconds, failure: String? = nil) {
            self.node = node
            self.ago = ago
            self.failure = failure
        }
    }

    /// Describes a device.
    public init(name: String, agent: String, targets: [NodeName], failure: String? = nil) {
        self.name = name
        self.agent = agent
        self.targets = targets
        self.failure = failure
    }
}

/// A fence.
public struct FenceView: Hashable, Codable, Sendable {
    /// The node.
    public var node: NodeName
    /// Which incarnation, how far it came, why and when.
    public var record: FenceRecord
    /// The node that powered it off; nil where none did, and from an older agent.
    public var executor: NodeName?
    /// Where the operator was who ordered it or said that the node is off; nil for none.
    public var requestedOn: NodeName?
    /// While a fence is being repeated, why the attempt before it failed.
    public var earlierFailure: String?

    /// Pairs both.
    public init(node: NodeName, record: FenceRecord) {
        self.node = node
        self.record = record
    }
}
