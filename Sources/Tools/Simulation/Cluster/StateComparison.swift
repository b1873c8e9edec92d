import ReplicatedState

/// Compares a node's state with the decided one after each entry, with the same result as `==`.
///
/// The kept versions are most of a state, and each side has built its own. A pair that was equal last time is not read
/// again: each side's entry shares its storage with what that side had then, which makes comparing those cheap.
struct StateComparison {
    private var lastOwn: [KeptVersions.Entry] = []
    private var lastDecided: [KeptVersions.Entry] = []

    mutating func areEqual(_ own: ClusterState, _ decided: ClusterState) -> Bool {
        var (own, decided): (ClusterState, ClusterState) = (own, decided)
        guard let ownKept: KeptVersions = own.keptVersions, let decidedKept: KeptVersions = decided.keptVersions else {
            return own == decided
        }
        (own.keptVersions, decided.keptVersions) = (nil, nil)
        return own == decided && areEqual(ownKept.entries, decidedKept.entries)
    }

    private mutating func areEqual(_ own: [KeptVersions.Entry], _ decided: [KeptVersions.Entry]) -> Bool {
        if own == lastOwn, decided == lastDecided { return true }
        guard own.count == decided.count else { return false }
        var last: Int = 0
        for index in own.indices {
            while last < lastOwn.count, lastOwn[last].version < own[index].version { last += 1 }
            if last < lastOwn.count, own[index] == lastOwn[last], decided[index] == lastDecided[last] { continue }
            guard own[index] == decided[index] else { return false }
        }
        (lastOwn, lastDecided) = (own, decided)
        return true
    }
}
