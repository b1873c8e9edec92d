import ReplicatedState

/// Diverged branches of the log that yielded to this node's branch and are not recorded in the log yet.
///
/// Nothing commits while the other branch is heard, and the leader may change meanwhile, so every node keeps this list.
struct YieldedBranches: Sendable {
    private var branches: [UInt64] = []

    var isEmpty: Bool { branches.isEmpty }

    /// Adds a branch, and drops the oldest beyond the number that the replicated state keeps.
    mutating func insert(_ branch: UInt64) {
        if !branches.contains(branch) { branches = (branches + [branch]).suffix(ClusterState.historiesGoneKept) }
    }

    /// Drops the branches that the log has recorded, and returns the rest.
    mutating func prune(recorded: [UInt64]) -> [UInt64] {
        branches.removeAll(where: recorded.contains)
        return branches
    }
}
