import Consensus

/// The steps of a graceful departure: stop all resources, then leave consensus, then exit or join another branch.
struct Departure: Sendable {
    private enum Phase: Sendable {
        case member
        case stoppingResources
        case leavingConsensus
    }

    private var phase: Phase = .member
    private var branchToJoin: BranchMark?

    var hasBegun: Bool { phase != .member }

    /// Whether the node waits for its resources to stop or move.
    var isStoppingResources: Bool { phase == .stoppingResources }

    /// What the agent does once consensus has left.
    var finalEffect: NodeEffect { branchToJoin.map { .rejoin($0) } ?? .left }

    /// Whether a node without a lease needs its guard no longer; a watchdog must not reset one that is writing its
    /// departure to a slow disk.
    func releasesGuard(as role: Role) -> Bool { phase == .leavingConsensus && branchToJoin == nil && role != .leader }

    mutating func begin() {
        if phase == .member { phase = .stoppingResources }
    }

    /// Makes the node rejoin on another branch after its departure, instead of exiting.
    mutating func rejoin(on branch: BranchMark) { branchToJoin = branch }

    /// Returns true once, when the node may leave consensus.
    ///
    /// That is when its departure is committed, or when it runs nothing and there is no leader to commit it.
    mutating func advance(isCommitted: Bool, hasLeader: Bool, isIdle: Bool) -> Bool {
        guard phase == .stoppingResources, isCommitted || !hasLeader && isIdle else { return false }
        phase = .leavingConsensus
        return true
    }
}
