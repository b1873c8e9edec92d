import ClusterModel
public import Primitives
public import ReplicatedState

/// The nodes that have not been heard since this node started, or last came to hear half or a majority of the voters.
///
/// They get `startup-fence-grace`. An ordinary election does not count: the survivors hear a majority throughout.
public struct Absences: Sendable {
    /// When this node last stopped hearing each other node.
    private(set) var lostAt: [NodeID: Instant] = [:]
    private var since: Instant?
    private var heard: Set<NodeID> = []
    /// The nodes of the last update: a share that grew because the voter set shrank is no regained quorum.
    private var last: Set<NodeID> = []
    /// -1 for a minority of the voters, 0 for half and 1 for a majority.
    private var share: Int = -1

    /// Counts no node as absent until the first update.
    public init() {}

    /// Takes the nodes that are heard now, this one included.
    public mutating func update(heard now: Set<NodeID>, voters: [NodeID], at time: Instant) {
        let current: Int = (voters.count(where: now.contains) * 2 - voters.count).signum()
        if since == nil || current > share && !now.isSubset(of: last) { (since, heard) = (time, []) }
        heard.formUnion(now)
        for node in last.subtracting(now) { lostAt[node] = time }
        (share, last) = (current, now)
    }

    /// When the wait for an absent node began; nil if it has been heard since.
    func since(_ node: NodeID) -> Instant? { heard.contains(node) ? nil : since }

    /// How much of its grace a lost node had before this leader's branch began.
    func graceSpent(by node: NodeID, electedAt: Instant, in state: ClusterState) -> Duration {
        let grace: Duration = state.graceTimes.branchGrace(in: state.configuration)
        return lostAt[node].map { $0 + grace <= electedAt } == true && !last.contains(node) ? grace : .zero
    }

    /// The end of a node's `startup-fence-grace`; in the past if it has none.
    public func graceEnd(of node: NodeID, in state: ClusterState) -> Instant {
        since(node).map { $0 + state.configuration.properties.effectiveStartupFenceGrace.duration } ?? .zero
    }
}
