import Consensus
import Primitives

/// The steps of a graceful departure: stop all resources, then leave consensus, then exit or join another branch.
struct Departure: Sendable {
    private enum Phase: Sendable {
        case member
        case stoppingResources
        case leavingConsensus
    }

    private var phase: Phase = .member
    private var branchToJoin: BranchMark?
    /// Until when the guard feeds the watchdog; nil before the first lease, and once the guard is released.
    private var fedUntil: Instant?

    var hasBegun: Bool { phase != .member }

    /// What the agent does once consensus has left.
    var finalEffect: NodeEffect { branchToJoin.map { .rejoin($0) } ?? .left }

    /// Whether a node without a lease needs its guard no longer; a watchdog must not reset one that is writing its
    /// departure to a slow disk.
    func releasesGuard(as role: Role) -> Bool { phase == .leavingConsensus && branchToJoin == nil && role != .leader }

    mutating func leaseChanged(_ end: Instant?, now: Instant) { fedUntil = end ?? fedUntil.map { min($0, now) } }

    mutating func guardReleased() { fedUntil = nil }

    /// Returns whether a node that runs nothing must leave consensus now, because half of its watchdog's time is over.
    ///
    /// The guard can be released only then, and a commit or a successor may take longer than the other half.
    mutating func preemptReset(watchdog: Duration?, now: Instant) -> Bool {
        guard hasBegun, branchToJoin == nil, let watchdog, let fedUntil, now >= fedUntil + watchdog / 2 else {
            return false
        }
        phase = .leavingConsensus
        return true
    }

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
