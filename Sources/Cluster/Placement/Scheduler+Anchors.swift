import ClusterModel

/// A node on which a clone must have an instance.
struct CloneAnchor: Hashable {
    let clone: Int
    let node: Int
    /// Whether that instance is promoted first.
    let isPromoted: Bool
}

/// Places clone instances where their dependents have capacity.
///
/// A primitive reserves capacity for its dependents when it chooses its node. A clone cannot, because each dependent
/// needs only one of the instances. So the clone is placed without them, and only if that leaves a dependent without
/// capacity is everything placed again with an instance anchored to another node. Instances therefore move only if more
/// resources run afterwards.
extension Scheduler {
    /// The most repeated runs for one plan.
    private static let maximumRetries: Int = 32
    /// The most items that these runs place in all, which keeps a plan for a large cluster quick.
    private static let maximumRetriedItems: Int = 4000

    /// Replaces the result with one in which more resources run, as long as an anchor gives one.
    mutating func makeRoomForDependents() {
        guard items.indices.contains(where: { lacksCapacity($0) && !clones(neededBy: $0).isEmpty }) else { return }
        var retries: Int = min(Self.maximumRetries, max(2, Self.maximumRetriedItems / max(1, items.count)))
        var tried: Set<[CloneAnchor]> = [[]]
        // What earlier plans have achieved comes first: a search that missed it would move instances for ever.
        if let kept: Scheduler = improved(by: presentAnchors, &retries, &tried) { self = kept }
        while let better: Scheduler = improved(&retries, &tried) { self = better }
    }

    /// An anchor for each instance that runs on a usable node.
    private var presentAnchors: [CloneAnchor] {
        tops.filter { items[$0].kind == .clone }.flatMap { clone in
            items[clone].members.sorted().compactMap { copy in
                guard let node: Int = present(copy), isUsable[node] else { return nil }
                return CloneAnchor(clone: clone, node: node, isPromoted: items[copy].presentRole == .promoted)
            }
        }
    }

    private func improved(_ retries: inout Int, _ tried: inout Set<[CloneAnchor]>) -> Scheduler? {
        for item in items.indices where retries > 0 && lacksCapacity(item) {
            let clones: [(clone: Int, isPromoted: Bool)] = clones(neededBy: item)
            let unrelated: [CloneAnchor] = anchors.filter { anchor in !clones.contains { $0.clone == anchor.clone } }
            for node in clones.isEmpty ? [] : anchorNodes(for: item) {
                let wanted: [CloneAnchor] = clones.map {
                    CloneAnchor(clone: $0.clone, node: node, isPromoted: $0.isPromoted)
                }
                if wanted.allSatisfy(isMet) { continue }
                // The earlier anchors of these clones stay if instances are left for them, or else give way.
                for candidate in [wanted + anchors, wanted + unrelated] {
                    if let better: Scheduler = improved(by: candidate, &retries, &tried) { return better }
                }
            }
        }
        return nil
    }

    /// The result with these anchors, if more runs in it.
    private func improved(
        by candidate: [CloneAnchor],
        _ retries: inout Int,
        _ tried: inout Set<[CloneAnchor]>
    ) -> Scheduler? {
        guard retries > 0, tried.insert(candidate).inserted else { return nil }
        retries -= 1
        let other: Scheduler = repeated { $0.anchors = candidate }
        return other.runsMore(than: self) ? other : nil
    }

    /// Whether a primitive got no node, and capacity ruled one out.
    private func lacksCapacity(_ item: Int) -> Bool {
        guard items[item].kind == .primitive, items[item].node == nil else { return false }
        return rows.terms(of: item).contains { if case .room = $0.cause { true } else { false } }
    }

    /// The clone that an item is in, and those that it must run with, directly or not.
    private func clones(neededBy item: Int) -> [(clone: Int, isPromoted: Bool)] {
        var result: [(clone: Int, isPromoted: Bool)] = clone(around: item).map { [($0, false)] } ?? []
        var open: [Int] = [clone(around: item) ?? item]
        var seen: Set<Int> = Set(open)
        while let next: Int = open.popLast() {
            for edge in primaries[next] where edges[edge].score == .infinity {
                let primary: Int = edges[edge].primary
                // Without influence a dependent does not move a primary that runs.
                guard edges[edge].hasInfluence || !isRunning[primary] else { continue }
                if items[primary].kind == .clone { result.append((primary, edges[edge].primaryRole == .promoted)) }
                if seen.insert(primary).inserted { open.append(primary) }
            }
        }
        return result
    }

    /// The nodes that are large enough for an item and do not ban it, the most promising first.
    ///
    /// Its current node leads, so that the next plan has the same anchor.
    private func anchorNodes(for item: Int) -> [Int] {
        let needed: [Int] = room(of: item)
        var scores: [Score] = Array(repeating: Score(0), count: input.nodes.count)
        for term in rows.terms(of: item) {
            switch term.cause {
            case .colocation, .follower, .copies, .room: continue
            default: break
            }
            for node in scores.indices where (Int(term.node) == node) != term.isElsewhere {
                scores[node] = scores[node] + term.score
            }
        }
        func fits(_ capacity: [Int]) -> Bool { zip(needed, capacity).allSatisfy { $0 <= $1 } }
        func rank(_ node: Int) -> (Int, Int, Int32, Int) {
            (node == present(item) ? 0 : 1, fits(roomLeft[node]) ? 0 : 1, -scores[node].value, node)
        }
        return input.nodes.indices.filter { isUsable[$0] && scores[$0].value >= 0 && fits(input.nodes[$0].room) }
            .sorted { rank($0) < rank($1) }
    }

    private func isMet(_ anchor: CloneAnchor) -> Bool {
        items[anchor.clone].members.contains { copy in
            items[copy].node == anchor.node && (!anchor.isPromoted || items[copy].role == .promoted)
        }
    }

    /// Whether every resource has at least as many running and promoted instances as in another result, and one has more.
    func runsMore(than other: Scheduler) -> Bool {
        let (own, others): ([Int], [Int]) = (instanceCounts, other.instanceCounts)
        return own != others && zip(own, others).allSatisfy { $0 >= $1 }
    }

    /// For each resource the number of instances that run, followed by the number that are promoted.
    private var instanceCounts: [Int] {
        var counts: [Int] = Array(repeating: 0, count: 2 * input.resources.count)
        for (item, outcome) in zip(items, outcomes) where outcome.isUp {
            counts[2 * item.resource] += 1
            if outcome.role == .promoted { counts[2 * item.resource + 1] += 1 }
        }
        return counts
    }
}
