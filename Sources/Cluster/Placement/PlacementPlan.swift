public import ClusterModel
public import Primitives

/// Where every resource should be, and why.
public struct PlacementPlan: Sendable {
    /// One for every unit, in the order of the configuration.
    public let decisions: [PlacementDecision]
    /// What it was made from.
    @Indirect public internal(set) var input: PlacementInput
    @Indirect private(set) var question: SchedulerQuestion
    @Indirect private(set) var schedule: Schedule
    /// Where in `decisions` each unit is.
    let positions: [ResourceName: Int]
    /// For each decision the schedule's instance that it is about; nil for none.
    let instances: [Int?]
    /// The resources that leave their node because another one serves more, and those that move with them.
    public internal(set) var leavingUnready: Set<ResourceName> = []
    /// The flapping nodes that it keeps resources away from.
    public internal(set) var avoided: [NodeID] = []

    /// The decision for a unit; nil when it is not configured, or cloned.
    public func decision(for resource: ResourceName) -> PlacementDecision? {
        positions[resource].map { decisions[$0] }
    }

    /// The node that a resource should run on; nil when it should run nowhere or is not configured.
    public func node(of resource: ResourceName) -> NodeID? { decision(for: resource)?.node }
}

/// Where one resource should be, and why.
public struct PlacementDecision: Hashable, Sendable {
    /// The resource.
    public var resource: ResourceName
    /// What was decided.
    public var verdict: PlacementVerdict

    /// The node it should run on.
    ///
    /// Never inlined: the optimiser of Swift 6.3 fails on what becomes of it in other functions.
    @inline(never)
    public var node: NodeID? {
        if case .placed(let node, _) = verdict { return node }
        return nil
    }
}

/// What was decided for a resource.
public enum PlacementVerdict: Hashable, Sendable {
    /// It should run there.
    case placed(NodeID, because: ChoiceReason)
    /// It is disabled (`target-role=Stopped`).
    case disabled
    /// It does not run, and the cluster does not start it (`is-managed=false`).
    case unmanaged
    /// What it must run with runs nowhere.
    case withoutPrimary(ResourceName)
    /// What must run before it starts runs nowhere, by the order of that id: a resource, or several of which one would do.
    case withoutFirst(String, order: String)
    /// Every node has a negative score; the candidates say why.
    case noUsableNode
    /// Of its clone there are as many copies as may be (`clone-max`), on other nodes.
    case enoughCopies
    /// No copy of its clone is to be promoted: their agents do not want that, or have not said so yet.
    case noPromotion
    /// A promotion would evict a resource that the instance needs by the constraint of that id.
    case promotionWouldStop(constraint: String)
    /// No copy of its clone runs that could be promoted and is not.
    case noCopy
}

/// How one node was weighed for a resource.
public struct Candidate: Hashable, Sendable {
    /// The node.
    public var node: NodeID
    /// The sum of all scores; negative means "not here".
    public var score: Score
    /// What made it up, in the order in which it was added.
    public var reasons: [PlacementReason]
}

/// One contribution to a node's score.
public enum PlacementReason: Hashable, Sendable {
    /// The node can take nothing now: -INFINITY.
    case unavailable(NodeUnavailability)
    /// The node takes nothing new for now: -INFINITY.
    case takesNothingNew
    /// The node is in maintenance, and takes nothing new: -INFINITY.
    case maintenance
    /// The node is in standby: -INFINITY.
    case standby
    /// No location constraint names the node, and the cluster is opt-in: -INFINITY.
    case notNamed
    /// What the node's health is worth (node-health-strategy).
    case health(Score)
    /// A location constraint.
    case location(id: String, Score)
    /// A location constraint has it looked for, and run, on other nodes alone: -INFINITY.
    case excluded(id: String)
    /// A location constraint for nodes whose attributes match a rule.
    case rule(id: String, NodeRule, Score)
    /// It is there, and prefers to stay.
    case stickiness(Score)
    /// An operator moved it there: INFINITY, or the score that the move has left.
    case ordered
    /// An operator banned it there for a while: -INFINITY.
    case banned
    /// The node cannot run it at present, for this reason: -INFINITY.
    case obstructed(String)
    /// The node cannot serve all of its listeners, or fails a veto check; this counts only if another node does better.
    case unready(String)
    /// A node check with a weight passes there, and fails on another node.
    case nodeCheck(String, Score)
    /// It is left to the operator where it runs: INFINITY.
    case unmanaged
    /// It failed there, and is left as it is until an operator has cleaned up (on-fail=block): INFINITY.
    case leftAfterFailure
    /// It failed there too often: -INFINITY.
    case failures(count: Int, limit: Int)
    /// A stop failed there, so its state there is not known: -INFINITY.
    case stopFailed
    /// A start failed there, and one is enough: -INFINITY.
    case startFailed
    /// It failed there, and the node is to be powered off for it: -INFINITY.
    case mustBeFenced
    /// It failed, and stays stopped until an operator has cleaned up: -INFINITY.
    case staysStopped
    /// The node takes nothing since that resource failed there, until an operator has cleaned up: -INFINITY.
    case standbyAfterFailure(ResourceName)
    /// The resource it is colocated with is there, or is elsewhere.
    case colocation(id: String, with: ResourceName, Score)
    /// One of the resources that it is to be apart from is there, or would rather be there.
    case apart(id: String, from: ResourceName, Score)
    /// What a resource that follows this one prefers, weighed by their colocation.
    case follower(ResourceName, Score)
    /// The node has as many copies of its clone as it may have (`clone-node-max`): -INFINITY.
    case enoughCopies
    /// The node has too little room for it, or for it and what must run with it: -INFINITY.
    case room(Shortage)
}
