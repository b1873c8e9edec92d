import ClusterModel
import Primitives
import Recovery
import ReplicatedState

/// What claims need to know about their node at one moment.
struct ClaimFacts {
    let node: NodeID
    var state: ClusterState
    var wallTime: WallTime
    var local: LocalPresence
    var circumstances: NodeCircumstances
    var isInSafeMode: Bool = false
    var isLeaving: Bool = false
    /// Whether it leads with a quorum, or has just heard a leader that claims one.
    var hearsQuorum: Bool = false
    var hearsMajority: Bool = false
    /// Whether consensus has a lease, whose end reaches the executor in a step of its own.
    var hasLease: Bool = false
    var hasHadLease: Bool = false
    var lacksGrants: Bool = true
    var isLearner: Bool = false
    var isVetoed: Bool = false
    /// Whether an address is in overtime by the rule `silence`.
    var isInOvertime: Bool = false
    /// Whether the configuration has addresses that are served without a quorum.
    var usesClaims: Bool = true
    /// Whether it hears a majority of the configured voters, on its own branch.
    var hasFullQuorum: Bool = false
    /// Whether a node that could serve addresses is unheard, on another branch, or without a lease.
    var hasDetachedNode: Bool = false
    /// The claimed addresses that the kernel has silenced.
    var lapsed: Set<ResourceName> = []
    /// The addresses with the rule `silence` that run here by an instruction.
    var instructed: Set<ResourceName> = []
    /// The addresses with the rule `silence` whose holder is not heard, with their epochs.
    var unattended: [ResourceName: Epoch] = [:]
    var faults: NodeFaults = NodeFaults()

    /// The nodes that run resources, in the order in which they take turns.
    var members: [NodeID] { state.configuration.nodes.filter(\.role.runsResources).map(\.id).sorted() }
    var rank: Int { members.firstIndex(of: node) ?? 0 }
}
