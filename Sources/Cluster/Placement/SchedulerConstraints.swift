public import ClusterModel

/// How much a resource wants, or must or must not have, certain nodes.
public struct SchedulerLocation: Hashable, Sendable {
    /// The resource.
    public var resource: Int
    /// The role that it is about; nil for running at all.
    public var role: ResourceRole?
    /// The nodes.
    public var nodes: Nodes
    /// How much.
    public var score: Score

    /// Which nodes a preference is about.
    public enum Nodes: Hashable, Sendable {
        /// One.
        case node(Int)
        /// All whose attributes match.
        case matching(NodeRule)
        /// All whose attributes match, each with the score that an attribute holds.
        case scored(NodeRule, attribute: String)
    }

    /// States a preference.
    public init(resource: Int, role: ResourceRole? = nil, nodes: Nodes, score: Score) {
        self.resource = resource
        self.role = role
        self.nodes = nodes
        self.score = score
    }
}

/// How much a resource wants to be where another one is, or is not.
public struct SchedulerColocation: Hashable, Sendable {
    /// The resource that follows.
    public var resource: Int
    /// The role that it is about; nil for any.
    public var role: ResourceRole?
    /// The resource that is placed first.
    public var with: Int
    /// Where that has this role; nil for any.
    public var withRole: ResourceRole?
    /// How much; ±INFINITY is mandatory.
    public var score: Score
    /// Whether the follower has a say in where the other one runs; nil takes what `isCritical` says.
    public var influence: Bool?
    /// Whether both follow each other, which only resources can that are to be apart, whatever their roles.
    ///
    /// What has less priority gives way then, or what does not run yet, and not always the first one.
    public var isMutual = false

    /// States a preference.
    public init(
        resource: Int,
        role: ResourceRole? = nil,
        with: Int,
        withRole: ResourceRole? = nil,
        score: Score,
        influence: Bool? = nil
    ) {
        self.resource = resource
        self.role = role
        self.with = with
        self.withRole = withRole
        self.score = score
        self.influence = influence
    }
}

/// What is done before what.
public struct SchedulerOrder: Hashable, Sendable {
    /// The resources that come first.
    public var first: [Int]
    /// How many of them it takes; nil for all.
    public var minimum: Int?
    /// What is done with them.
    public var firstAction: OrderAction
    /// The resource that comes after.
    public var then: Int
    /// What is done with it.
    public var thenAction: OrderAction
    /// Whether the reverse happens in reverse order.
    public var isSymmetrical: Bool

    /// States a mandatory order; others decide when things happen, never what is the result.
    public init(
        first: [Int],
        minimum: Int? = nil,
        _ firstAction: OrderAction = .start,
        then: Int,
        _ thenAction: OrderAction = .start,
        isSymmetrical: Bool = true
    ) {
        self.first = first
        self.minimum = minimum
        self.firstAction = firstAction
        self.then = then
        self.thenAction = thenAction
        self.isSymmetrical = isSymmetrical
    }
}
