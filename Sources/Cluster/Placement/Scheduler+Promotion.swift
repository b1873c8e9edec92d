import ClusterModel

extension Scheduler {
    /// Lets copies go where their agents want to be promoted.
    mutating func hearPromotionScores(of clone: Int) {
        for copy in items[clone].members {
            items[copy].promotion = input.resources[items[clone].resource].priority
            for node in input.nodes.indices where isUsable[node] {
                guard let score = promotionScore(of: copy, on: node, in: clone), score.value > 0 else { continue }
                rows.add(score, copy, node, .promotion)
                items[copy].promotion = max(items[copy].promotion, score)
            }
        }
    }

    /// What the agents of a copy's primitives say in sum; nil if they say nothing.
    private func promotionScore(of copy: Int, on node: Int, in clone: Int) -> Score? {
        var sum: Score?
        for part in primitives(of: copy) {
            guard rows.score(part, node).value >= 0, isAsked(part, on: node, in: clone) else { continue }
            for wish in input.resources[items[part].resource].promotionScores
            where wish.node == node {
                sum = (sum ?? Score(0)) + wish.score
            }
        }
        return sum
    }

    /// Copies that do not differ share an agent's wish: it is that of the one that is there, and where none is, of all.
    private func isAsked(_ part: Int, on node: Int, in clone: Int) -> Bool {
        // What was placed is the one that is there.
        if items[part].node == node { return true }
        let others = items[clone].members.lazy.flatMap { self.primitives(of: $0) }
            .filter { self.items[$0].resource == self.items[part].resource }
        let there = others.first { other in self.items[other].places.contains { $0.node == node } }
        if there == nil || there == part { return true }
        // Of the idle copies the first one stands for the nodes that run none, and is asked about those only.
        return items[part].places.isEmpty && (others.first { items[$0].places.isEmpty } != part || !hasFreeNode(others))
    }

    private func hasFreeNode(_ copies: some Sequence<Int>) -> Bool {
        let taken = Set(copies.flatMap { items[$0].places.map(\.node) })
        return input.nodes.indices.contains { node in
            if case .unavailable = input.nodes[node].availability { return false }
            return !taken.contains(node)
        }
    }

    /// Promotes those copies that are wanted most.
    mutating func promote(_ clone: Int, _ settings: CloneSettings, _ copies: [Int]) {
        for copy in copies { if let node = items[copy].node { judge(copy, on: node, in: clone) } }
        for copy in copies { items[copy].wish = items[copy].promotion }
        weighPromotions(of: clone, copies)
        let ranked = sorted(copies, in: clone) { copy in
            let parts: [SchedulerItem] = primitives(of: copy).map { items[$0] }
            let isAnchored: Bool = anchors.contains {
                $0.clone == clone && $0.isPromoted && $0.node == items[copy].node
            }
            return [isAnchored ? 0 : 1] + items[copy].promotionRank(parts: parts, input.resources)
        }
        items[clone].members = ranked
        var promoted = 0
        for copy in ranked {
            guard let node: Int = items[copy].node else { continue }
            let mayLead =
                (promoted < settings.promoted ?? 1 || !input.resources[items[clone].resource].isManaged)
                && withdrawnPromotions[HeldInstance(clone: clone, node: node)] == nil
            // Of a copied group, all members are promoted or none.
            if mayLead, items[copy].promotion.value >= 0,
                primitives(of: copy).allSatisfy({ canLead($0) })
            {
                setRole(copy, .promoted)
                promoted += 1
            } else {
                setRole(copy, .unpromoted)
            }
        }
    }

    private func canLead(_ part: Int) -> Bool {
        guard let node = items[part].node else { return false }
        if !items[part].isManaged { return items[part].presentRole == .promoted }
        return isUsable[node]
    }

    private mutating func setRole(_ item: Int, _ role: ResourceRole) {
        items[item].role = role
        for member in items[item].members where items[member].node != nil { setRole(member, role) }
    }

    /// Finds out how much a copy is wanted to be promoted where it is.
    private mutating func judge(_ copy: Int, on node: Int, in clone: Int) {
        let parts = primitives(of: copy)
        if parts.contains(where: { !items[$0].isManaged && items[$0].presentRole == .promoted }) {
            items[copy].promotion = .infinity
            return
        }
        let isHeldBack = parts.contains { input.resources[items[$0].resource].targetRole != nil }
        // Without any wish nobody is promoted, but a constraint is a wish.
        let wish = isHeldBack ? .minusInfinity : promotionScore(of: copy, on: node, in: clone) ?? Score(-1)
        items[copy].promotion = wish + preference(for: clone, node)
        for edge in primaries[copy] { weighRole(edge, edges[edge].primary, of: copy, on: node) }
    }

    /// What constraints say about being promoted on a node.
    private func preference(for clone: Int, _ node: Int) -> Score {
        var sum = Score(0)
        for constraint in promotedLocations[clone] ?? [] {
            for (other, score) in scores(of: constraint) where other == node { sum = sum + score }
        }
        return sum
    }

    /// Adds to the wish to be promoted what a colocation of that role says.
    private mutating func weighRole(_ edge: Int, _ primary: Int, of copy: Int, on node: Int) {
        let colocation = edges[edge]
        guard let role = colocation.followerRole, role > .started else { return }
        switch items[primary].kind {
        case .group:
            let members = items[primary].members
            if let member = colocation.score == .infinity ? members.last : members.first {
                weighRole(edge, member, of: copy, on: node)
            }
        case .clone:
            let there = items[primary].members.first { other in
                items[other].node == node && !isStuck(other)
                    && (colocation.primaryRole.map { $0 == items[other].role } ?? true)
            }
            if let there {
                let isLeading = colocation.primaryRole != nil && role == .promoted
                if isLeading {
                    addPromotion(colocation.score, to: copy)
                } else {
                    weighRole(edge, there, of: copy, on: node)
                }
            } else if colocation.score == .infinity, role == .promoted {
                items[copy].promotion = .minusInfinity
            }
        case .primitive:
            guard let other = items[primary].node else { return }
            if other != node {
                if colocation.score == .infinity, role == .promoted { items[copy].promotion = .minusInfinity }
            } else if colocation.primaryRole.map({ $0 == items[primary].role }) ?? true {
                addPromotion(role == .promoted ? colocation.score : Score(-Int(colocation.score.value)), to: copy)
            }
        }
    }

    private mutating func addPromotion(_ score: Score, to copy: Int) {
        items[copy].promotion = items[copy].promotion + score
    }

    /// Adds what the nodes are worth to the clone, and to those that its promoted copies follow or that follow them.
    private mutating func weighPromotions(of clone: Int, _ copies: [Int]) {
        var row = rows.row(clone).map(\.value)
        for copy in copies where items[copy].promotion.value >= 0 {
            if let node = items[copy].node { row[node] = (Score(Int(row[node])) + items[copy].promotion).value }
        }
        var voices = Self.mostVoices
        isSpeaking[clone] = true
        for edge in primaries[clone] where edges[edge].followerRole == .promoted {
            let question = Question(isAdvice: edges[edge].score != .infinity)
            ask(edges[edge].primary, share(edge), &row, question, &voices)
        }
        for edge in followers[clone] where edges[edge].primaryRole == .promoted && isHeard(edge, by: clone) {
            ask(edges[edge].follower, share(edge), &row, Question(isGentle: true), &voices)
        }
        isSpeaking[clone] = false
        for copy in copies where items[copy].promotion.value >= 0 && items[copy].promotion != .infinity {
            if let node = items[copy].node { items[copy].promotion = Score(Int(row[node])) }
        }
    }
}

extension SchedulerItem {
    /// The sort key of a clone instance for its promotion; the lowest is promoted first.
    fileprivate func promotionRank(parts: [SchedulerItem], _ resources: [SchedulerResource]) -> [Int] {
        let present: ResourceRole = parts.map(\.presentRole).max() ?? .stopped
        // Dependents lower a score to no less than 1, which is also what a MySQL replica has.
        let obstructed: [Int] = parts.flatMap { resources[$0.resource].obstructedPromotions }
        let yields: Bool = promotion.value == 1 && node.map(obstructed.contains) == true
        // Where a constraint makes all of them worth INFINITY, their agents still differ.
        return [-Int(promotion.value), yields ? 1 : 0, -present.rawValue, -Int(wish.value)]
    }
}
