/// The known ways in which a transition differs from Pacemaker's, by their names in docs/reference/transitions.md.
public enum TransitionDifference: String, CaseIterable, Sendable {
    case fenceKey = "Key of a fence"
    case clonedGroup = "Cloned groups"
    case repeatedStop = "Repeated stop"
    case stopBeforeFence = "Stop before a fence"
    case noQuorum = "No quorum"
    case independentInstances = "Clones without notifications"
    case orderedByNode = "Ordered clones"
    case surplusInstance = "Surplus instances"
    case failureLimit = "Instance at its failure limit"
    case renumbering = "Renumbered instances"
    case cloneDependent = "Dependents of a clone"
    case replanning = "Replanning"
    case refusedProbe = "Start after a refused probe"
    case pendingStart = "Pending start"
    case orphan = "Orphans"
    case groupGap = "Gap in a group"
}
