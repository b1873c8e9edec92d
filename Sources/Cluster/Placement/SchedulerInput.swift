public import ClusterModel

/// All that the scheduler looks at, with nodes and resources named by their positions.
///
/// Equal inputs give equal schedules on every machine. Among equals, what stands first is served first, and the first
/// node is taken.
public struct SchedulerInput: Hashable, Sendable {
    /// The machines.
    public var nodes: [SchedulerNode] = []
    /// Primitives, groups and clones.
    public var resources: [SchedulerResource] = []
    /// Preferences for nodes.
    public var locations: [SchedulerLocation] = []
    /// What runs together or apart.
    public var colocations: [SchedulerColocation] = []
    /// What starts after what.
    public var orders: [SchedulerOrder] = []
    /// Pacemaker's symmetric-cluster: whether a resource may run on a node that no location constraint names.
    public var isSymmetric = true
    /// Whether nodes must have room for what they run, and how resources are spread.
    public var strategy = PlacementStrategy.default
    /// The kinds of room that nodes have and resources need, such as memory.
    public var roomNames: [String] = []
    /// For each resource, which of those that follow or are followed by the same one speaks first, the lowest first;
    /// empty for the order in which they stand.
    public var ranks: [Int] = []

    /// An empty cluster.
    public init() {}
}

/// A machine.
public struct SchedulerNode: Hashable, Sendable {
    /// What it can take.
    public var availability = NodeAvailability.available
    /// Whether it runs nothing for now.
    public var isStandby = false
    /// Whether nothing on it is started or stopped for now.
    public var isInMaintenance = false
    /// What rules look at.
    public var attributes: [String: String] = [:]
    /// How much room it has, by position in `roomNames`; empty for none.
    public var room: [Int] = []
    /// What it is worth to every resource by its health.
    public var health = Score(0)

    /// A machine that can take anything.
    public init() {}
}

/// A primitive, a group or a clone.
public struct SchedulerResource: Hashable, Sendable {
    /// What it consists of.
    public var shape = Shape.primitive
    /// What has more is placed first.
    public var priority = Score(0)
    /// How much a running instance prefers to stay.
    public var stickiness = Score(0)
    /// The highest role that it may have; nil for no limit.
    public var targetRole: ResourceRole?
    /// Whether it may be started and stopped.
    public var isManaged = true
    /// Whether it has a say in where that runs which it follows.
    public var isCritical = true
    /// How many failures ban a node; nil for no limit.
    public var migrationThreshold: Int?
    /// Where it runs, or ran when its node was last heard.
    public var places: [Place] = []
    /// What speaks against nodes after failures.
    public var failures: [NodeFailures] = []
    /// Where an operator ordered it.
    public var orderedTo: Int?
    /// The node that wins a tie at INFINITY, because this resource or a colocated one is being moved there.
    public var destination: Int?
    /// How much its agent wants to be promoted, by node.
    public var promotionScores: [PromotionScore] = []
    /// The nodes on which a mandatory dependent of its promoted role is obstructed or not ready.
    var obstructedPromotions: Set<Int> = []
    /// How much room it needs on its node, by position in `roomNames`; empty for none.
    public var room: [Int] = []
    /// Whether it may run on nodes however ill they are.
    public var allowsUnhealthyNodes = false

    /// A primitive with default settings.
    public init() {}

    /// What a resource consists of.
    public enum Shape: Hashable, Sendable {
        /// Itself.
        case primitive
        /// Members that start one after the other and run together.
        case group([Int])
        /// Copies of another resource.
        case clone(of: Int, CloneSettings)
    }

    /// One running instance.
    public struct Place: Hashable, Sendable {
        /// The node.
        public var node: Int
        /// What it does there.
        public var role: ResourceRole
        /// Which copy it is, where copies differ (globally-unique).
        public var instance: Int?
        /// Whether it failed there and is left as it is until a cleanup (on-fail=block).
        public var isBlocked: Bool

        /// States all four.
        public init(node: Int, role: ResourceRole = .started, instance: Int? = nil, isBlocked: Bool = false) {
            self.node = node
            self.role = role
            self.instance = instance
            self.isBlocked = isBlocked
        }
    }

    /// Failures on one node.
    public struct NodeFailures: Hashable, Sendable {
        /// The node; nil for all.
        public var node: Int?
        /// How many count.
        public var count: Int
        /// Whether the node is out of the question whatever the number.
        public var reason: Obstacle?
        /// Which copy failed, where copies differ.
        public var instance: Int?

        /// States all four.
        public init(node: Int?, count: Int, reason: Obstacle? = nil, instance: Int? = nil) {
            self.node = node
            self.count = count
            self.reason = reason
            self.instance = instance
        }
    }

    /// Why a resource cannot run on a node whatever the scores are.
    public enum Obstacle: Hashable, Sendable {
        /// A stop failed there, so its state there is not known.
        case stopFailed
        /// It failed, and its operation says that it then stays stopped (on-fail=stop).
        case staysStopped
        /// A start failed there, and one is enough (start-failure-is-fatal).
        case startFailed
        /// It failed there, and the node is to be powered off for it (on-fail=fence).
        case mustBeFenced
    }

    /// How much an agent wants to be promoted on a node.
    public struct PromotionScore: Hashable, Sendable {
        /// The node.
        public var node: Int
        /// How much.
        public var score: Score

        /// States both.
        public init(node: Int, score: Score) {
            self.node = node
            self.score = score
        }
    }
}

/// How a resource is copied.
public struct CloneSettings: Hashable, Sendable {
    /// How many copies there are; nil for one per node.
    public var maximum: Int?
    /// How many one node runs.
    public var maximumPerNode = 1
    /// How many must run before what starts after the clone may start.
    public var minimum = 0
    /// Whether an instance waits only for the one on its own node of another clone.
    public var isInterleaved = false
    /// Whether copies differ from each other.
    public var isUnique = false
    /// How many are promoted; nil for a clone that knows no such role.
    public var promoted: Int?

    /// One copy per node.
    public init() {}
}
