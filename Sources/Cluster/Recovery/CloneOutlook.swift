import ClusterModel
import Primitives

/// The actions on a clone with `ClonePhases` that follow from the plan and from failures, after a round's decisions.
struct CloneOutlook {
    /// The actions that are still to come.
    var expected: Set<CloneTalk.Step> = []
    /// The actions that a node is carrying out, or will without another decision.
    var inProgress: Set<CloneTalk.Step> = []
    /// The actions that nodes ask for, and that the leader has no reason to delay.
    var requested: Set<CloneTalk.Step> = []
    /// The resources that constraints connect with the clone.
    var related: Set<ResourceName> = []
    /// Whether something is in progress that an expected action may be waiting for.
    var isBusy: Bool = false
    /// Whether `isBusy` takes the notifications of related clones into account.
    var isFinal: Bool = false
    /// How long an expected action is waited for.
    let timeout: Duration
}
