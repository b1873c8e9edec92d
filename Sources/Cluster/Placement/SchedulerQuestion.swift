import ClusterModel
import Primitives
import ReplicatedState

/// A situation of a cluster in the scheduler's words, and what its positions mean.
struct SchedulerQuestion: Sendable {
    private(set) var input = SchedulerInput()
    /// The nodes, by number.
    let nodes: [Node]
    let graph: ColocationGraph
    /// For each of the scheduler's resources, where it stands in the configuration; clones stand last.
    ///
    /// What runs and prefers to stay is placed first, so that new resources spread around what is there. What has no
    /// stickiness has the same turn whether it runs or not: else its start could change where it belongs, and its stop again.
    private(set) var order: [Int]
    /// For each resource of the configuration, which of the scheduler's it is.
    let places: [Int]
    /// The names of the scheduler's location constraints, those with rules last; what stands behind them there are bans by
    /// operators.
    private(set) var locations: [String] = []
    private var rules: [LocationRule] = []
    /// Those of them that forbid a node because a constraint has the resource looked for elsewhere alone.
    private(set) var exclusions = 0..<0
    /// The reasons of the location constraints that stand for obstacles, node checks and moves, by position.
    private(set) var obstacles: [Int: PlacementReason] = [:]
    /// The scheduler's colocations.
    private(set) var colocations: [ColocationGraph.Edge] = []
    /// The ids of those that have several resources apart, in no order.
    private(set) var spreads: Set<String> = []
    /// The scheduler's orders: the mandatory ones, for others say when something happens and nothing about the result.
    private(set) var orders: [OrderConstraint] = []
    /// Where promoted roles are, by number of node.
    private var promotedAt: [ResourceName: Int] = [:]

    /// `ignored` are the IDs of colocations to leave out.
    init(
        _ situation: PlacementInput,
        _ graph: ColocationGraph,
        _ sequence: StartSequence?,
        ignoring ignored: Set<String> = []
    ) {
        let configuration = situation.configuration
        let resources = configuration.resources
        nodes = configuration.nodes.sorted { $0.id < $1.id }
        self.graph = graph
        var (present, absent): ([Int], [Int]) = ([], [])
        for (position, resource) in resources.enumerated() {
            let isAbsent =
                situation.current[resource.name] == nil
                && (configuration.clones == nil
                    || configuration.unitNames(of: resource.name).allSatisfy { situation.current[$0] == nil })
            let isLoose = (resource.stickiness ?? configuration.properties.resourceStickiness) <= Score(0)
            if isAbsent || isLoose { absent.append(position) } else { present.append(position) }
        }
        order = present + absent
        var places = Array(repeating: 0, count: order.count)
        for (place, position) in order.enumerated() { places[position] = place }
        self.places = places
        input.nodes = nodes.map { node in
            var result = SchedulerNode()
            result.availability = situation.nodes[node.id] ?? .unavailable(.unknown)
            result.isStandby = node.standby || situation.failures.standbyCause(of: node.id) != nil
            result.isInMaintenance = node.maintenance && result.availability == .keepsOnly
            result.attributes = situation.attributes[node.id] ?? [:]
            if let policy = configuration.properties.nodeHealth { result.health = policy.score(of: result.attributes) }
            return result
        }
        let numbers = Dictionary(
            nodes.enumerated().map { ($0.element.id, $0.offset) },
            uniquingKeysWith: { old, _ in old }
        )
        input.resources = order.map { Self.resource(resources[$0], situation, numbers) }
        // Who speaks first must not depend on what runs.
        input.ranks = order
        addRoom(configuration)
        addClones(situation, numbers)
        addLocations(configuration)
        addExclusions(situation)
        addLocationRules(configuration, situation.dates)
        addOperatorOrders(situation.standingOrders, numbers)
        addDestinations(situation, numbers)
        addObstacles(situation, numbers)
        addMembers(configuration)
        addCheckWeights(situation, numbers)
        spreads = Set((configuration.colocationSets ?? []).filter(\.isSpread).map(\.id))
        for edge in graph.primaries.joined() where !edge.isImplied && !ignored.contains(edge.id) {
            colocations.append(edge)
            var constraint = graph.constraint(edge, places)
            constraint.isMutual = spreads.contains(edge.id)
            input.colocations.append(constraint)
            // A move for balance would stop the primary, and this dependent would then draw it back.
            let hasInfluence: Bool = constraint.influence ?? input.resources[constraint.resource].isCritical
            if !hasInfluence, input.resources[constraint.with].stickiness == Score(0) {
                input.resources[constraint.with].stickiness = Score(1)
            }
        }
        if let sequence { addOrders(sequence, configuration) }
    }

    /// Says how much room nodes have and resources need, by kind.
    private mutating func addRoom(_ configuration: ClusterConfiguration) {
        input.strategy = configuration.properties.placementStrategy ?? .default
        guard input.strategy != .default else { return }
        let known = configuration.nodes.map(\.utilization) + configuration.resources.map(\.utilization)
        let names = Set(known.flatMap { ($0 ?? [:]).keys }).sorted()
        input.roomNames = names
        for (index, node) in nodes.enumerated() {
            input.nodes[index].room = names.map { node.utilization?[$0] ?? 0 }
        }
        for (position, resource) in configuration.resources.enumerated() {
            guard let needed = resource.utilization else { continue }
            input.resources[places[position]].room = names.map { needed[$0] ?? 0 }
        }
    }

    private mutating func addOrders(_ sequence: StartSequence, _ configuration: ClusterConfiguration) {
        for order in sequence.constraints where order.kind == .mandatory {
            guard let then = graph.positions[order.then] else { continue }
            // To the scheduler an order is about a clone as a whole; members of a cloned group have their own.
            if let clone = configuration.clone(of: order.first), clone == configuration.clone(of: order.then) {
                continue
            }
            orders.append(order)
            let firsts = order.firsts.compactMap { graph.positions[$0] }.map { places[$0] }
            // A move for balance alone would restart what comes after, and where that starts may undo the balance, for ever.
            for first in firsts where order.symmetrical && input.resources[first].stickiness == Score(0) {
                input.resources[first].stickiness = Score(1)
            }
            let isAboutCopies = order.alternatives.isEmpty && order.firstRole == nil && order.thenRole == nil
            input.orders.append(
                SchedulerOrder(
                    first: firsts,
                    minimum: isAboutCopies && order.requireAll != false ? nil : 1,
                    order.firstRole == nil ? .start : .promote,
                    then: places[then],
                    order.thenRole == nil ? .start : .promote,
                    isSymmetrical: order.symmetrical
                )
            )
        }
    }

    /// A move wins the tie with a preference of INFINITY, but not with a resource that must be left where it is.
    private mutating func addDestinations(_ situation: PlacementInput, _ numbers: [NodeID: Int]) {
        for (unit, target) in situation.moves.sorted(by: { $0.key < $1.key }) {
            let moving: Set<ResourceName> = Precedence.reached(
                from: graph.names.filter { graph.groups.areColocated($0, unit) }
            ) { graph.mandatoryFollowers(of: $0) }
            let isPinned: Bool = moving.contains { name in
                guard let node: NodeID = situation.current[name]?.node else { return false }
                return !situation.configuration.isManaged(name, on: node)
                    || situation.failures[name]?[node]?.response == .blocked
            }
            for (name, place) in zip(graph.names, places) where !isPinned && moving.contains(name) {
                input.resources[place].destination = numbers[target]
            }
        }
    }

    /// Adds bans and the preferences that moves have left, behind the location constraints, which have names.
    private mutating func addOperatorOrders(_ orders: [StandingOrder], _ numbers: [NodeID: Int]) {
        for order in orders where order.kind == .ban || order.score != nil {
            guard let position = graph.positions[order.resource], let node = numbers[order.node] else { continue }
            // What is said of a promoted role is said of its resource in that role.
            let copied = graph.promoted[position]
            if order.score != nil { obstacles[input.locations.count] = .ordered }
            let score: Score = order.score ?? .minusInfinity
            addLocation(copied ?? position, as: copied == nil ? nil : .promoted, .node(node), score)
        }
    }

    private mutating func addObstacles(_ situation: PlacementInput, _ numbers: [NodeID: Int]) {
        for (resource, reasons) in (situation.obstacles ?? [:]).sorted(by: { $0.key < $1.key }) {
            let promoted: [Int] = graph.promotedPrimaries(of: resource, in: situation.configuration)
            for (id, reason) in reasons.sorted(by: { $0.key < $1.key }) {
                guard let position = graph.positions[resource], let node = numbers[id] else { continue }
                obstacles[input.locations.count] = .obstructed(reason)
                addLocation(position, .node(node), .minusInfinity)
                for primary in promoted { input.resources[places[primary]].obstructedPromotions.insert(node) }
            }
        }
    }

    private mutating func addCheckWeights(_ situation: PlacementInput, _ numbers: [NodeID: Int]) {
        for term in ReadinessRanking(situation)?.weights() ?? [] {
            guard let position: Int = graph.positions[term.resource], let node: Int = numbers[term.node] else {
                continue
            }
            obstacles[input.locations.count] = .nodeCheck(term.check, term.score)
            addLocation(position, as: term.role, .node(node), term.score)
        }
    }

    /// Where nodes must be named, lets the members of a group go where a constraint lets the first one.
    private mutating func addMembers(_ configuration: ClusterConfiguration) {
        input.isSymmetric = configuration.properties.symmetricCluster ?? true
        guard !input.isSymmetric else { return }
        for group in configuration.groups ?? [] {
            let members = configuration.chain(of: group).compactMap { graph.positions[$0] }.map { places[$0] }
            for constraint in input.locations where constraint.resource == members.first {
                var nodes = constraint.nodes
                if case .scored(let rule, _) = nodes { nodes = .matching(rule) }
                input.locations += members.dropFirst().map {
                    SchedulerLocation(resource: $0, nodes: nodes, score: Score(0))
                }
            }
        }
    }

    /// Makes cloned resources known as such, with the places and the failures of their copies.
    private mutating func addClones(_ situation: PlacementInput, _ numbers: [NodeID: Int]) {
        guard let clones = situation.configuration.clones else { return }
        var copies: [ResourceName: [Resource]] = [:]
        for unit in situation.configuration.units {
            if let copy = unit.copy { copies[copy.resource, default: []].append(unit) }
        }
        for clone in clones {
            // What is copied in several ways, which no operator can have said, counts once.
            let members = situation.configuration.copiedResources(of: clone).filter { member in
                copies[member] != nil && situation.configuration.clone(of: member)?.name == clone.name
            }
            let positions = members.compactMap { graph.positions[$0] }
            guard let first = positions.first, let last = positions.last else { continue }
            for (member, position) in zip(members, positions) {
                addCopies(copies[member] ?? [], of: clone, places[position], situation, numbers)
            }
            let parts = positions.map { places[$0] }
            var whole = SchedulerResource()
            whole.priority = parts.map { input.resources[$0].priority }.max() ?? Score(0)
            // Without the first member none runs.
            whole.targetRole = input.resources[places[first]].targetRole
            whole.isManaged = parts.contains { input.resources[$0].isManaged }
            whole.allowsUnhealthyNodes = parts.allSatisfy { input.resources[$0].allowsUnhealthyNodes }
            var copied = places[first]
            if members != [clone.resource] {
                whole.shape = .group(parts)
                copied = add(whole, at: last)
            }
            var settings = CloneSettings()
            settings.maximum = clone.maximum
            settings.isInterleaved = clone.interleave != false
            settings.promoted = clone.promoted
            settings.minimum = clone.minimum ?? 0
            settings.isUnique = clone.unique == true
            settings.maximumPerNode = clone.copiesPerNode ?? 1
            whole.shape = .clone(of: copied, settings)
            _ = add(whole, at: last)
        }
    }

    /// Adds a clone, or the group in one, which stands where its last member does in the configuration: that is what others
    /// follow.
    private mutating func add(_ whole: SchedulerResource, at position: Int) -> Int {
        input.resources.append(whole)
        input.ranks.append(position)
        order.append(position)
        return input.resources.count - 1
    }

    /// Says where the copies of a resource are, and what they failed.
    private mutating func addCopies(
        _ units: [Resource],
        of clone: ResourceClone,
        _ place: Int,
        _ situation: PlacementInput,
        _ numbers: [NodeID: Int]
    ) {
        var failing: [Int] = []
        for unit in units where unit.copy?.isPromotion == false {
            var part = Self.resource(unit, situation, numbers)
            if unit.copy?.perNode != nil {
                let number = unit.copy?.number
                for index in part.places.indices { part.places[index].instance = number }
                for index in part.failures.indices { part.failures[index].instance = number }
            }
            input.resources[place].places += part.places
            failing += part.failures.filter { $0.count >= part.migrationThreshold ?? .max }.compactMap(\.node)
            // What runs in spite of its failures stays where no other node could have a copy more.
            let stays = clone.maximum == nil && part.places.contains { $0.role != .stopped }
            input.resources[place].failures += stays ? part.failures.filter { $0.reason != nil } : part.failures
        }
        let roles = units.filter { $0.copy?.isPromotion == true }
        if !roles.isEmpty { addPromotions(roles, of: clone, place, situation, numbers) }
        // An instance at its migration threshold yields the promoted role to any other candidate.
        let resource: SchedulerResource = input.resources[place]
        let healthy: [Int] = resource.places.filter { $0.role != .stopped && !failing.contains($0.node) }.map(\.node)
        guard resource.promotionScores.contains(where: { healthy.contains($0.node) && $0.score > Score(0) }) else {
            return
        }
        input.resources[place].promotionScores = resource.promotionScores.map {
            failing.contains($0.node) ? .init(node: $0.node, score: .minusInfinity) : $0
        }
    }

    /// Says where a clone's promoted roles are, and where they are wanted.
    private mutating func addPromotions(
        _ roles: [Resource],
        of clone: ResourceClone,
        _ place: Int,
        _ situation: PlacementInput,
        _ numbers: [NodeID: Int]
    ) {
        let parts = roles.map { Self.resource($0, situation, numbers) }
        let present = parts.compactMap { part in part.places.first { $0.role != .stopped }?.node }
        for (role, part) in zip(roles, parts) { promotedAt[role.name] = part.places.first?.node }
        for index in input.resources[place].places.indices
        where present.contains(input.resources[place].places[index].node) {
            input.resources[place].places[index].role = .promoted
        }
        var scores: [Int: Score] = [:]
        for (node, score) in situation.promotionScores[clone.resource] ?? [:] {
            if let node = numbers[node] { scores[node] = score }
        }
        for node in parts.compactMap(\.orderedTo) where scores[node] != .minusInfinity { scores[node] = .infinity }
        for part in parts {
            for failures in part.failures {
                let isBanned = failures.reason != nil || failures.count >= part.migrationThreshold ?? .max
                if isBanned, let node = failures.node { scores[node] = .minusInfinity }
            }
        }
        input.resources[place].promotionScores = scores.sorted { $0.key < $1.key }.map { .init(node: $0, score: $1) }
    }

    /// Which of the schedule's instances each unit is; nil for a copy that its clone has no instance for, since there are
    /// as many as there may be elsewhere.
    func instances(of units: [Resource], in schedule: Schedule) -> [Int?] {
        if units.count == places.count, order.count == places.count { return places }
        var instances: [Int: [Int]] = [:]
        for (index, instance) in schedule.instances.enumerated() {
            instances[instance.resource, default: []].append(index)
        }
        let promotions = promotions(of: units, instances, schedule)
        return units.map { unit in
            let resource = unit.copy?.resource ?? unit.name
            let own = graph.positions[resource].flatMap { instances[places[$0]] } ?? []
            guard let copy = unit.copy else { return own.first }
            if copy.isPromotion { return promotions[unit.name] }
            if copy.perNode != nil { return own.first { schedule.instances[$0].copy == copy.number } }
            let there = own.first { index in
                schedule.instances[index].choice.map { nodes[$0.node].id == copy.node } ?? false
            }
            return there ?? own.first { schedule.instances[$0].choice == nil }
        }
    }

    /// Which of the promoted copies each promoted role belongs to: its own if that stays promoted, or one that has none.
    private func promotions(
        of units: [Resource],
        _ instances: [Int: [Int]],
        _ schedule: Schedule
    ) -> [ResourceName: Int] {
        let roles = units.filter { $0.copy?.isPromotion == true }
        var result: [ResourceName: Int] = [:]
        for (resource, roles) in Dictionary(grouping: roles, by: { $0.copy?.resource ?? "" }) {
            let own = graph.positions[resource].flatMap { instances[places[$0]] } ?? []
            var free = own.filter { schedule.instances[$0].choice?.role == .promoted }
            for role in roles {
                guard let node = promotedAt[role.name],
                    let index = free.firstIndex(where: { schedule.instances[$0].choice?.node == node })
                else { continue }
                result[role.name] = free.remove(at: index)
            }
            for role in roles where result[role.name] == nil && !free.isEmpty { result[role.name] = free.removeFirst() }
        }
        return result
    }

    /// Adds location constraints; what they name and does not exist is passed over.
    private mutating func addLocations(_ configuration: ClusterConfiguration) {
        guard !configuration.locations.isEmpty else { return }
        let byName = Dictionary(
            nodes.enumerated().map { ($0.element.name, $0.offset) },
            uniquingKeysWith: { old, _ in old }
        )
        for constraint in configuration.locations {
            guard let resource = graph.positions[constraint.resource], let node = byName[constraint.node] else {
                continue
            }
            locations.append(constraint.id)
            addLocation(resource, .node(node), constraint.score)
        }
    }

    /// Forbids nodes that are not asked whether they run a resource.
    private mutating func addExclusions(_ situation: PlacementInput) {
        let configuration = situation.configuration
        let first = locations.count
        let others = configuration.nodesWithoutRule { constraint, node in
            constraint.rule.settled(by: situation.dates).matches(situation.attributes[node] ?? [:])
        }
        let excluded =
            others.map { ($0.constraint.id, $0.constraint.resource, Optional($0.node)) }
            + configuration.nodesWithoutDiscovery.map { constraint, name in
                (constraint.id, constraint.resource, configuration.node(named: name)?.id)
            }
        for (constraint, name, id) in excluded {
            guard let resource = graph.positions[name], let node = nodes.firstIndex(where: { $0.id == id }) else {
                continue
            }
            locations.append(constraint)
            addLocation(resource, .node(node), .minusInfinity)
        }
        exclusions = first..<locations.count
    }

    private mutating func addLocationRules(_ configuration: ClusterConfiguration, _ dates: Set<DateRule>) {
        for constraint in configuration.locationRules ?? [] {
            guard let resource = graph.positions[constraint.resource] else { continue }
            locations.append(constraint.id)
            rules.append(constraint)
            let rule = constraint.rule.settled(by: dates)
            let nodes: SchedulerLocation.Nodes =
                constraint.scoreAttribute.map { .scored(rule, attribute: $0) } ?? .matching(rule)
            addLocation(resource, as: constraint.role.map { _ in .promoted }, nodes, constraint.score)
        }
    }

    private mutating func addLocation(
        _ position: Int,
        as role: ResourceRole? = nil,
        _ nodes: SchedulerLocation.Nodes,
        _ score: Score
    ) {
        input.locations.append(SchedulerLocation(resource: places[position], role: role, nodes: nodes, score: score))
    }

    /// The rule behind one of the scheduler's location constraints; nil for one that names its node.
    func rule(at position: Int) -> LocationRule? {
        let first = locations.count - rules.count
        return position < first ? nil : rules[position - first]
    }
}
