public import ClusterModel
public import Primitives

/// Which resource is placed, started and kept relative to which: the colocations of a configuration without what
/// they cannot mean (unknown names, a resource with itself) and without the ones that close a circle.
///
/// Where constraints form a circle, the advisory ones give way to the mandatory ones, and of those the one that closes
/// the circle is dropped, since the others force the same placement already. Which one that is depends only on the
/// order of creation, never on the situation: everyone who asks must see the same graph.
public struct ColocationGraph: Sendable {
    /// A colocation by positions in the configuration's list of resources.
    struct Edge: Hashable, Sendable {
        var id: String
        var resource: Int
        var with: Int
        var score: Score
        /// See `ColocationConstraint.influence`.
        var influence: Bool?
        /// Whether it is about copies that are not promoted.
        var isWithUnpromoted = false
        /// Whether it only spells out what another one says, or what promotion means.
        var isImplied = false
        /// Whether it leads to one of several promoted roles, of which any will do; there is an edge to each.
        var isOneOfSeveral = false
    }

    private struct Copy {
        /// The only node that it can run on; nil where copies differ.
        var node: NodeID?
        var name: ResourceName
    }

    /// The resources' names by position; behind them the promoted roles of those that have one.
    let names: [ResourceName]
    /// For each promoted role, the position of its resource.
    let promoted: [Int: Int]
    /// Positions by name, and by the names of copies.
    let positions: [ResourceName: Int]
    /// The copies of each cloned resource, by node.
    private let copies: [Int: [Copy]]
    /// For each resource, what it follows.
    private(set) var primaries: [[Edge]]
    /// For each resource, what follows it.
    private(set) var followers: [[Edge]]
    /// Every resource after all that it follows.
    private(set) var order: [Int] = []
    private var requirements: [Requirement] = []
    /// The units that are judged as a whole.
    public private(set) var groups: EffectiveGroups = EffectiveGroups()

    /// Reads a configuration.
    ///
    /// - Parameter configuration: The resources and colocations.
    public init(_ configuration: ClusterConfiguration) {
        var names = configuration.resources.map(\.name)
        var positions = Dictionary(
            names.enumerated().map { ($0.element, $0.offset) },
            uniquingKeysWith: { old, _ in old }
        )
        var copies: [Int: [Copy]] = [:]
        var promoted: [Int: Int] = [:]
        var own = configuration.resources.map { $0.requires ?? $0.kind.defaultRequirement }
        for unit in configuration.clones == nil ? [] : configuration.units {
            guard let copy = unit.copy, let position = positions[copy.resource] else { continue }
            let requirement = unit.requires ?? unit.kind.defaultRequirement
            if !copy.isPromotion {
                positions[unit.name] = position
                copies[position, default: []].append(Copy(node: copy.node, name: unit.name))
                own[position] = requirement
            } else {
                positions[unit.name] = names.count
                promoted[names.count] = position
                names.append(unit.name)
                own.append(requirement)
            }
        }
        (self.names, self.positions, self.copies, self.promoted) = (names, positions, copies, promoted)
        primaries = Array(repeating: [], count: names.count)
        followers = Array(repeating: [], count: names.count)
        for constraint in configuration.allColocations {
            let pairs = configuration.parts(of: constraint).flatMap { parts in parts.primaries.map { (parts, $0) } }
            for (index, (parts, primary)) in pairs.enumerated() {
                guard let resource = positions[parts.follower], let with = positions[primary], resource != with
                else { continue }
                var edge = Edge(id: constraint.id, resource: resource, with: with, score: parts.score)
                edge.influence = constraint.influence
                edge.isWithUnpromoted = constraint.withRole == .unpromoted
                edge.isImplied = index > 0
                edge.isOneOfSeveral = parts.primaries.count > 1
                primaries[resource].append(edge)
            }
        }
        for (role, resource) in promoted.sorted(by: { $0.key < $1.key }) {
            var edge = Edge(id: "promotion", resource: role, with: resource, score: .infinity, isImplied: true)
            primaries[role].append(edge)
            // Each on another node.
            edge.score = .minusInfinity
            for other in promoted.keys.sorted() where other < role && promoted[other] == resource {
                edge.with = other
                primaries[role].append(edge)
            }
        }
        openCircles()
        for edges in primaries {
            for edge in edges { followers[edge.with].append(edge) }
        }
        order = sorted(primaries) { _ in true }
        requirements = effectiveRequirements(own)
        groups = EffectiveGroups(configuration, self)
    }

    /// Whether an edge keeps two units on the same node, of which neither is a clone instance.
    func joinsSingleInstances(_ edge: Edge) -> Bool {
        edge.score == .infinity && !edge.isOneOfSeveral && copies[edge.resource] == nil && copies[edge.with] == nil
    }

    /// What a resource must run with and is started after, directly.
    public func mandatoryPrimaries(of resource: ResourceName) -> [ResourceName] {
        edges(primaries, of: resource) { $0.score == .infinity }.map { names[$0.with] }
    }

    /// The positions of the resources whose promoted role a resource must run with and influences, also indirectly.
    func promotedPrimaries(of resource: ResourceName, in configuration: ClusterConfiguration) -> [Int] {
        if promoted.isEmpty { return [] }
        let reached: Set<ResourceName> = Precedence.reached(from: [resource]) { name in
            guard let dependent: Resource = configuration.resource(named: name), dependent.enabled else { return [] }
            return edges(primaries, of: name) { $0.score == .infinity && $0.influence ?? dependent.critical ?? true }
                .map { names[$0.with] }
        }
        return reached.compactMap { name in positions[name].flatMap { promoted[$0] } }
    }

    /// What a unit must run with on a node and is started after, directly: of what is cloned, the copy there.
    ///
    /// - Parameters:
    ///   - unit: What follows.
    ///   - node: Where.
    ///   - isThere: Whether a promoted role is on that node; asked where any of several will do.
    /// - Returns: The units; of several promoted roles the one that is there, or else the first.
    public func mandatoryPrimaries(
        of unit: ResourceName,
        on node: NodeID,
        isThere: (ResourceName) -> Bool
    ) -> [ResourceName] {
        let all = edges(primaries, of: unit) { $0.score == .infinity }
        return all.filter { edge in
            guard edge.isOneOfSeveral else { return true }
            let roles = all.filter { promoted[$0.with] == promoted[edge.with] }
            return edge == (roles.first { isThere(names[$0.with]) } ?? roles[0])
        }.map { self.unit(at: $0.with, on: node) }
    }

    /// What must run with a unit on a node and is stopped before it, directly.
    public func mandatoryFollowers(of unit: ResourceName, on node: NodeID) -> [ResourceName] {
        edges(followers, of: unit) { $0.score == .infinity }.map { self.unit(at: $0.resource, on: node) }
    }

    /// What must run where a unit runs and may still be elsewhere.
    ///
    /// Nothing for a copy, or for one of several promoted roles: what follows elsewhere follows the one there.
    public func mandatoryFollowers(of unit: ResourceName) -> [ResourceName] {
        guard let position = positions[unit], copies[position] == nil else { return [] }
        return edges(followers, of: unit) { $0.score == .infinity && !$0.isOneOfSeveral }
            .flatMap { units(at: $0.resource) }
    }

    /// What must never run on a node where a unit runs.
    public func mandatoryOpponents(of unit: ResourceName, on node: NodeID) -> [ResourceName] {
        edges(primaries, of: unit) { $0.score == .minusInfinity }.map { self.unit(at: $0.with, on: node) }
            + edges(followers, of: unit) { $0.score == .minusInfinity }.map { self.unit(at: $0.resource, on: node) }
    }

    /// What reasons call that which a colocation follows.
    func primary(of edge: Edge) -> String {
        edge.isWithUnpromoted ? UnitName.text(names[edge.with], as: .unpromoted) : names[edge.with]
    }

    /// A colocation in the scheduler's words, to which a role is no resource of its own.
    ///
    /// - Parameters:
    ///   - edge: One that is not implied.
    ///   - places: For each resource of the configuration, which of the scheduler's it is.
    /// - Returns: The same between resources.
    func constraint(_ edge: Edge, _ places: [Int]) -> SchedulerColocation {
        let (follower, primary) = (promoted[edge.resource], promoted[edge.with])
        return SchedulerColocation(
            resource: places[follower ?? edge.resource],
            role: follower.map { _ in .promoted },
            with: places[primary ?? edge.with],
            withRole: edge.isWithUnpromoted ? .unpromoted : primary.map { _ in .promoted },
            score: edge.score,
            influence: edge.influence
        )
    }

    /// What stands for a resource on a node.
    private func unit(at position: Int, on node: NodeID) -> ResourceName {
        copies[position]?.first { $0.node == node }?.name ?? names[position]
    }

    private func units(at position: Int) -> [ResourceName] { copies[position]?.map(\.name) ?? [names[position]] }

    /// The strictest requirement of a unit and of all that it must run with, however indirectly (RULE F10): an
    /// address that must be where a database is cannot be ahead of that database's fence.
    ///
    /// Nil for what is no unit: a resource that was cloned may still run as it did before, under what it required then.
    public func effectiveRequirement(of unit: ResourceName) -> Requirement? {
        guard let position = positions[unit], copies[position] == nil || names[position] != unit else { return nil }
        // Other dependents do not inherit this: a node's guard and an older leader must agree on their requirement.
        return groups.waitingAddresses.contains(unit) ? .fencing : requirements[position]
    }

    /// All units, each after all that it follows.
    public var namesInOrder: [ResourceName] {
        copies.isEmpty ? order.map { names[$0] } : order.flatMap { units(at: $0) }
    }

    private func edges(_ table: [[Edge]], of resource: ResourceName, where wanted: (Edge) -> Bool) -> [Edge] {
        guard let position = positions[resource] else { return [] }
        return table[position].filter(wanted)
    }

    /// Every resource after what it follows by the wanted edges, as far as there is no circle.
    ///
    /// Depth first with a stack of its own: a chain of thousands must not exhaust the thread's.
    private func sorted(_ primaries: [[Edge]], along isWanted: (Edge) -> Bool) -> [Int] {
        var order: [Int] = []
        order.reserveCapacity(names.count)
        var seen = Array(repeating: false, count: names.count)
        var stack: [(position: Int, next: Int)] = []
        for root in names.indices where !seen[root] {
            seen[root] = true
            stack.append((root, 0))
            while let top = stack.last {
                if top.next == primaries[top.position].count {
                    order.append(top.position)
                    stack.removeLast()
                    continue
                }
                stack[stack.count - 1].next += 1
                let edge = primaries[top.position][top.next]
                if isWanted(edge), !seen[edge.with] {
                    seen[edge.with] = true
                    stack.append((edge.with, 0))
                }
            }
        }
        return order
    }

    private mutating func openCircles() {
        // A copy is placed before it is promoted: what that role follows comes before all copies.
        var merged = primaries
        var owners = Array(names.indices)
        for (role, resource) in promoted.sorted(by: { $0.key < $1.key })
        where primaries[role].contains(where: { !$0.isImplied }) {
            owners[role] = resource
            merged[resource] += primaries[role].filter { !$0.isImplied }
            merged[role].removeAll { !$0.isImplied }
        }
        let circular = circularPositions(merged)
        guard circular.contains(true) else { return }
        var ranks = Array(repeating: 0, count: names.count)
        let order = sorted(merged) { $0.score == .infinity || $0.score == .minusInfinity }
        for (rank, position) in order.enumerated() { ranks[position] = rank }
        for (position, owner) in owners.enumerated() where circular[owner] {
            primaries[position].removeAll { edge in
                circular[edge.with] && ranks[edge.with] > ranks[owner] && (promoted[edge.with] ?? edge.with) != owner
            }
        }
    }

    /// Which resources are on a circle or between two of them: what is left after taking away, again and again, those
    /// that follow nothing and those that nothing follows.
    private func circularPositions(_ primaries: [[Edge]]) -> [Bool] {
        var left = Array(repeating: true, count: names.count)
        var following = primaries.map(\.count)
        var followed = Array(repeating: 0, count: names.count)
        var followersOf: [[Int]] = Array(repeating: [], count: names.count)
        for edge in primaries.joined() {
            followed[edge.with] += 1
            followersOf[edge.with].append(edge.resource)
        }
        var pending = names.indices.filter { following[$0] == 0 || followed[$0] == 0 }
        while let position = pending.popLast() {
            guard left[position] else { continue }
            left[position] = false
            for edge in primaries[position] {
                followed[edge.with] -= 1
                if followed[edge.with] == 0 { pending.append(edge.with) }
            }
            for follower in followersOf[position] {
                following[follower] -= 1
                if following[follower] == 0 { pending.append(follower) }
            }
        }
        return left
    }

    private func effectiveRequirements(_ own: [Requirement]) -> [Requirement] {
        var result = own
        for position in order {
            for edge in primaries[position] where edge.score == .infinity {
                result[position] = max(result[position], result[edge.with])
            }
        }
        return result
    }
}
