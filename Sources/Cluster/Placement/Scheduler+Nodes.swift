import ClusterModel

extension Scheduler {
    /// Says which nodes are powered off, and which can take something.
    mutating func judgeNodes() {
        var mustBeFenced = input.nodes.map(\.mustBeFenced)
        var isStandby = input.nodes.map { $0.isStandby || $0.isInMaintenance }
        for item in items where item.kind == .primitive {
            for place in item.places {
                if place.remedy == .fence { mustBeFenced[place.node] = true }
                if place.remedy == .standby { isStandby[place.node] = true }
            }
        }
        isInStandby = isStandby
        for (node, settings) in input.nodes.enumerated() {
            if input.withoutQuorum == .fence, settings.isMember { mustBeFenced[node] = true }
            let isAllowed =
                input.withoutQuorum == nil || input.withoutQuorum == .ignore || settings.isMember
            isFenced[node] = mustBeFenced[node] && input.canFence && isAllowed
            isUncertain[node] = mustBeFenced[node] && !isFenced[node]
            if case .unavailable = settings.availability { continue }
            isUsable[node] = !mustBeFenced[node] && !isStandby[node]
        }
    }

    /// Starts every item with what its nodes can take.
    mutating func prepareRows() {
        let row = input.nodes.indices.map { node in
            isUsable[node] && input.nodes[node].availability == .available ? Score(0) : .minusInfinity
        }
        for item in items.indices {
            rows.append(row)
            for place in items[item].places
            where isUsable[place.node] && input.nodes[place.node].availability == .keepsOnly {
                var keeper = item
                // What it is in stays there with it.
                while keeper >= 0 {
                    rows.reset(keeper, place.node, to: Score(0))
                    keeper = items[keeper].parent
                }
            }
        }
    }

    /// What keeps a node from taking a primitive whatever it is worth to that.
    func nodeObstacles(to item: Int, _ node: Int) -> [NodeObstacle] {
        var result: [NodeObstacle] = []
        switch input.nodes[node].availability {
        case .available: break
        case .keepsOnly: if !items[item].places.contains(where: { $0.node == node }) { result.append(.keepsOnly) }
        case .unavailable(let why): result.append(.unavailable(why))
        }
        if input.nodes[node].isInMaintenance {
            result.append(.maintenance)
        } else if isInStandby[node] {
            result.append(.standby)
        }
        if isFenced[node] || isUncertain[node] { result.append(.mustBeFenced) }
        return result
    }
}

/// What keeps a node from taking anything, or anything new.
public enum NodeObstacle: Hashable, Sendable {
    /// It can take nothing now.
    case unavailable(NodeUnavailability)
    /// It takes nothing new for now.
    case keepsOnly
    /// It is in standby, or since something failed there.
    case standby
    /// It is left to the operator.
    case maintenance
    /// It has to be powered off.
    case mustBeFenced
}
