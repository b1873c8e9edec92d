public import ClusterModel
public import Primitives

/// What is done to copies of a resource, in the order in which Pacemaker does it.
public enum CloneOperation: String, Hashable, Codable, Sendable, CaseIterable, Comparable {
    /// A promoted copy becomes one of the others again.
    case demote
    /// A copy ends.
    case stop
    /// A copy begins to run.
    case start
    /// A copy leads the others from now on.
    case promote

    /// Whether one comes before the other in a transition.
    public static func < (one: Self, other: Self) -> Bool { allCases.prefix { $0 != other }.contains(one) }
}

/// What the agents of all copies of a resource are told about some of them (`notify=true`).
///
/// Its lists say how things were before the transition, whether that is still to be done or done: what is after it follows
/// from what it is done to. Agents of Pacemaker's count on that.
public struct CloneNotification: Hashable, Codable, Sendable {
    /// Whether something is about to be done, or was done.
    public enum Phase: String, Hashable, Codable, Sendable {
        /// It is about to be done, and waits until all copies have heard of it, for a while.
        case pre
        /// It was done.
        case post
    }

    /// A copy: its number and the node that it is on.
    public struct Member: Hashable, Codable, Sendable {
        /// Its number among the copies, from 0.
        public var number: Int
        /// Its node.
        public var node: NodeName

        /// Pairs both.
        public init(number: Int, node: NodeName) {
            self.number = number
            self.node = node
        }
    }

    /// Higher than that of every earlier notification, also of leaders before this one.
    public var number: UInt64
    /// The resource that is cloned.
    public var resource: ResourceName
    /// See `Phase`.
    public var phase: Phase
    /// What it is about.
    public var operation: CloneOperation
    /// Who has heard this knows of every copy that runs under an epoch up to this one.
    public var epoch: Epoch = 0
    /// The copies that are or were stopped.
    public var stopped: [Member] = []
    /// The copies that are or were started.
    public var started: [Member] = []
    /// The copies that are or were demoted.
    public var demoted: [Member] = []
    /// The copies that are or were promoted.
    public var promoted: [Member] = []
    /// The copies that ran before.
    public var active: [Member] = []
    /// Those of them that led the others.
    public var leading: [Member] = []
    /// The copies that did not run before.
    public var inactive: [Int] = []
    /// All nodes that run resources.
    public var nodes: [NodeName] = []

    /// Begins with empty lists.
    public init(number: UInt64, resource: ResourceName, phase: Phase, operation: CloneOperation) {
        self.number = number
        self.resource = resource
        self.phase = phase
        self.operation = operation
    }

    /// The copies that an operation is or was done to.
    public subscript(operation: CloneOperation) -> [Member] {
        get {
            switch operation {
            case .demote: demoted
            case .stop: stopped
            case .start: started
            case .promote: promoted
            }
        }
        set {
            switch operation {
            case .demote: demoted = newValue
            case .stop: stopped = newValue
            case .start: started = newValue
            case .promote: promoted = newValue
            }
        }
    }
}

extension CloneNotification {
    /// Fills in which copies there are.
    ///
    /// - Parameters:
    ///   - active: The nodes on which one runs.
    ///   - leading: Those on which it is promoted.
    ///   - configuration: The nodes and the clone.
    public mutating func setCopies(active: [NodeID], leading: [NodeID], in configuration: ClusterConfiguration) {
        self.active = configuration.copyMembers(on: active)
        self.leading = configuration.copyMembers(on: leading)
        let places = configuration.nodes.filter(\.role.runsResources)
        let count = configuration.clone(of: resource)?.maximum ?? places.count
        let others = places.indices.filter { number in !self.active.contains { $0.number == number } }
        inactive = Array(others.prefix(max(0, count - self.active.count)))
        nodes = places.map(\.name)
    }
}

extension ClusterConfiguration {
    /// The copies on some nodes, as agents know them.
    public func copyMembers(on nodes: [NodeID]) -> [CloneNotification.Member] {
        self.nodes.filter(\.role.runsResources).enumerated().filter { nodes.contains($1.id) }
            .map { .init(number: $0, node: $1.name) }
    }
}

/// What a node says of a copy whose agent is told about others.
public struct CopyReport: Hashable, Codable, Sendable {
    /// The operation that started it: another one says that it did not run in between.
    public var startedBy: UInt64
    /// The number of the newest notification that its agent was given; 0 for none.
    public var heard: UInt64
    /// The epoch of that notification, unless the copy was started anew since.
    public var epoch: Epoch
    /// What the agent said if it failed; nil if it did not.
    public var failure: String?
    /// The action that the node has decided on and not begun; `stop` for a promoted role that gets no demotion.
    public var due: CloneOperation?
    /// Whether that action waits for nothing but the leader's permit; nil for no.
    public var awaitsPermit: Bool?

    /// The protocol level of `due`, `awaitsPermit` and `OrderSheet.permits`.
    public static let permitLevel: UInt8 = 5

    /// States all four.
    public init(startedBy: UInt64, heard: UInt64 = 0, epoch: Epoch = 0, failure: String? = nil) {
        self.startedBy = startedBy
        self.heard = heard
        self.epoch = epoch
        self.failure = failure
    }
}
