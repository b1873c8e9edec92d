import ClusterModel
public import Primitives
import ReplicatedState

extension PlacementPlan {
    /// Places every resource.
    public init(for input: PlacementInput) {
        self.init(for: input, ColocationGraph(input.configuration), StartSequence(input.configuration))
    }

    /// Without holds and waivers.
    init(strictlyFor input: PlacementInput, _ graph: ColocationGraph, _ sequence: StartSequence?) {
        self.init(ignoringReadinessFor: input, graph, sequence)
        guard let ranking: ReadinessRanking = ReadinessRanking(input) else { return }
        self = ranking.improve(self) { PlacementPlan(ignoringReadinessFor: $0, graph, sequence) }
    }

    private init(ignoringReadinessFor input: PlacementInput, _ graph: ColocationGraph, _ sequence: StartSequence?) {
        self.init(for: input, asIf: input, graph, sequence)
        guard input.configuration.properties.placementStrategy ?? .default != .default, stopsSomething else { return }
        // Without stickiness, resources can displace each other for ever. They move for balance only if that ends it.
        if let sticky = input.sticky, !isFinal(graph, sequence) {
            self = PlacementPlan(for: input, asIf: sticky, graph, sequence)
        }
    }

    private init(
        for input: PlacementInput,
        asIf assumed: PlacementInput,
        _ graph: ColocationGraph,
        _ sequence: StartSequence?
    ) {
        self.init(for: input, SchedulerQuestion(assumed, graph, sequence))
        let ignored: Set<String> = restlessColocations(assumed, graph, sequence)
        if !ignored.isEmpty {
            self = PlacementPlan(for: input, SchedulerQuestion(assumed, graph, sequence, ignoring: ignored))
        }
        // With utilization, what runs takes its capacity first. A resource that has stopped in order to move has a
        // later turn, so the next plan could send it back, and the one after that move it again, for ever.
        guard input.configuration.properties.placementStrategy ?? .default != .default, stopsSomething else { return }
        var halfway: PlacementInput = assumed
        halfway.current = staying
        let next: PlacementPlan = PlacementPlan(
            for: input,
            SchedulerQuestion(halfway, graph, sequence, ignoring: ignored)
        )
        if !next.stopsSomething { self = next }
    }

    private var staying: [ResourceName: CurrentPlace] { input.current.filter { node(of: $0.key) == $0.value.node } }

    /// Where everything runs once this plan is carried out.
    var done: [ResourceName: CurrentPlace] {
        decisions.reduce(into: [:]) { places, decision in
            places[decision.resource] = decision.node.map { CurrentPlace(node: $0, active: true) }
        }
    }

    private var stopsSomething: Bool { input.current.contains { node(of: $0.key) != $0.value.node } }

    /// Whether the scheduler keeps to this plan once its stops are done, and again once its starts are.
    private func isFinal(_ graph: ColocationGraph, _ sequence: StartSequence?) -> Bool {
        [staying, done].allSatisfy { current in
            PlacementPlan(for: input, after: current, graph, sequence).decisions.map(\.node) == decisions.map(\.node)
        }
    }

    /// What the scheduler alone would decide once the resources run in these places.
    init(
        for input: PlacementInput,
        after current: [ResourceName: CurrentPlace],
        _ graph: ColocationGraph,
        _ sequence: StartSequence?
    ) {
        var later: PlacementInput = input
        later.current = current
        self.init(for: later, SchedulerQuestion(later, graph, sequence))
    }

    init(for input: PlacementInput, _ question: SchedulerQuestion) {
        let schedule = Schedule(for: question.input)
        let units = input.configuration.units
        let instances = question.instances(of: units, in: schedule)
        let positions =
            input.configuration.clones == nil
            ? question.graph.positions
            : Dictionary(units.enumerated().map { ($1.name, $0) }, uniquingKeysWith: { old, _ in old })
        let decisions = zip(units, instances).map { unit, instance in
            let verdict = instance.map { question.verdict(on: unit, $0, in: schedule, input.configuration) }
            return PlacementDecision(
                resource: unit.name,
                verdict: verdict ?? question.verdict(withoutInstance: unit, in: schedule)
            )
        }
        self.init(
            decisions: decisions,
            input: input,
            question: question,
            schedule: schedule,
            positions: positions,
            instances: instances
        )
    }

    /// How every node was weighed for a unit, by number of node; empty for one that is not configured.
    ///
    /// Of a copy the only node that it can run on; of a promoted role, which its agents decide about, what rules say of it.
    public func candidates(for resource: ResourceName) -> [Candidate] {
        let copy = input.configuration.resource(named: resource)?.copy
        if let copy, copy.isPromotion { return candidates(forPromotionOf: copy.resource, resource) }
        guard let position = positions[resource], let instance = instances[position] else { return [] }
        let home = copy?.node
        let scores = schedule.scores(ofInstance: instance)
        return zip(question.nodes, scores).filter { home == nil || $0.0.id == home }.map { node, score in
            var reasons: [PlacementReason] =
                unavailability(of: node, for: resource) + score.terms.compactMap { reason($0, for: resource) }
            if isFull(node.id, for: resource) { reasons.append(.enoughCopies) }
            if let text: String = input.fitness(of: node.id, for: resource).shortfall,
                !reasons.contains(.obstructed(text))
            {
                reasons.append(.unready(text))
            }
            return Candidate(node: node.id, score: score.score, reasons: reasons)
        }
    }

    private func candidates(forPromotionOf resource: ResourceName, _ role: ResourceName) -> [Candidate] {
        let rules = (input.configuration.locationRules ?? []).filter { $0.role != nil && $0.resource == resource }
        let colocations = input.configuration.statedColocations.filter { $0.role != nil && $0.resource == resource }
        if rules.isEmpty && colocations.isEmpty { return [] }
        return question.nodes.map { node in
            let attributes = input.attributes[node.id] ?? [:]
            var candidate = Candidate(node: node.id, score: Score(0), reasons: unavailability(of: node, for: role))
            for rule in rules where rule.rule.settled(by: input.dates).matches(attributes) {
                let score = rule.scoreAttribute.map { Score(attributes[$0] ?? "") ?? Score(0) } ?? rule.score
                candidate.score = candidate.score + score
                candidate.reasons.append(.rule(id: rule.id, rule.rule, score))
            }
            for constraint in colocations {
                guard let score = score(of: constraint, for: role, on: node.id) else { continue }
                candidate.score = candidate.score + score
                let primary = UnitName.text(constraint.with, as: constraint.withRole)
                candidate.reasons.append(.colocation(id: constraint.id, with: primary, score))
            }
            return candidate
        }
    }

    /// What a colocation says of a node, as what is followed was placed; nil for nothing.
    private func score(of constraint: ColocationConstraint, for role: ResourceName, on node: NodeID) -> Score? {
        let isMet = input.configuration.parts(of: constraint).filter { $0.follower == role }.allSatisfy { parts in
            let isThere = input.configuration.primaries(of: parts, on: node).contains { self.node(of: $0) == node }
            return isThere == (parts.score > Score(0))
        }
        if constraint.score == .infinity { return isMet ? .infinity : .minusInfinity }
        return isMet == (constraint.score > Score(0)) ? constraint.score : nil
    }

    /// Whether a node has as many copies that differ as it may have, without this one.
    private func isFull(_ node: NodeID, for unit: ResourceName) -> Bool {
        !input.configuration.copiesInTheWay(of: unit) { self.node(of: $0) == node }.isEmpty
    }

    /// Why a node can take a resource not at all, or only if it has it.
    func unavailability(of node: Node, for resource: ResourceName) -> [PlacementReason] {
        var standby: [PlacementReason] = node.standby ? [.standby] : []
        if let cause = input.failures.standbyCause(of: node.id) { standby.append(.standbyAfterFailure(cause)) }
        switch input.nodes[node.id] ?? .unavailable(.unknown) {
        case .available: return standby
        case .keepsOnly:
            if input.current[resource]?.node == node.id { return standby }
            if let why: NodeUnavailability = input.spared?[node.id] { return standby + [.unavailable(why)] }
            return standby + [input.configuration.isInMaintenance(node.id) ? .maintenance : .takesNothingNew]
        case .unavailable(let why): return standby + [.unavailable(why)]
        }
    }

    private func reason(_ term: Schedule.NodeScore.Term, for unit: ResourceName) -> PlacementReason? {
        switch term.cause {
        case .location(let position):
            if let reason = question.obstacles[position] { return reason }
            guard position < question.locations.count else { return .banned }
            if question.exclusions.contains(position) { return .excluded(id: question.locations[position]) }
            guard let rule = question.rule(at: position) else {
                return .location(id: question.locations[position], term.score)
            }
            return .rule(id: rule.id, rule.rule, term.score)
        case .stickiness: return .stickiness(term.score)
        case .unmanaged: return .unmanaged
        case .leftAfterFailure: return .leftAfterFailure
        case .ordered: return .ordered
        case .failures(let count, let limit): return .failures(count: count, limit: limit)
        case .obstacle(.startFailed): return .startFailed
        case .obstacle(.mustBeFenced): return .mustBeFenced
        case .obstacle(.staysStopped): return .staysStopped
        case .obstacle: return .stopFailed
        case .colocation(let position):
            guard let position else { return nil }
            let edge = question.colocations[position]
            if question.spreads.contains(edge.id) { return apart(unit, edge, term.score) }
            return .colocation(id: edge.id, with: question.graph.primary(of: edge), term.score)
        case .follower(let position):
            guard let position else { return nil }
            let edge = question.colocations[position]
            if question.spreads.contains(edge.id) { return apart(unit, edge, term.score) }
            return .follower(question.graph.names[edge.resource], term.score)
        case .room(let kind, let needed, let left):
            let name = question.input.roomNames[Int(kind)]
            return .room(Shortage(of: name, needed: Int(needed), left: Int(left)))
        case .notNamed: return .notNamed
        case .health: return .health(term.score)
        // What keeps a node from taking anything is known better (`unavailability`, `isFull`), and the verdict tells the others.
        case .copies, .promotion, .targetRole: return nil
        }
    }

    /// What one of two resources that are to be apart has to do with the other.
    private func apart(_ unit: ResourceName, _ edge: ColocationGraph.Edge, _ score: Score) -> PlacementReason {
        let names = [edge.resource, edge.with].map { question.graph.names[$0] }
        let isFirst = names[0] == UnitName.resource(ofCopy: unit) ?? unit
        return .apart(id: edge.id, from: names[isFirst ? 1 : 0], score)
    }
}

extension SchedulerQuestion {
    /// What a schedule says of a unit, in the words of the configuration.
    fileprivate func verdict(
        on unit: Resource,
        _ instance: Int,
        in schedule: Schedule,
        _ configuration: ClusterConfiguration
    ) -> PlacementVerdict {
        let (standstill, choice) = (schedule.standstill(ofInstance: instance), schedule.instances[instance].choice)
        switch standstill {
        // The copy runs, and is not promoted.
        case .obstacle(.order(let position))
        where orders[position].thenRole != nil && unit.copy?.isPromotion != true: break
        case .obstacle(.colocation(let position))
        where input.colocations[position].role == .promoted && unit.copy?.isPromotion != true: break
        case .obstacle(.order(let position)):
            // A copy may wait for the one on its own node alone, whatever runs elsewhere.
            let firsts = choice.map { configuration.firsts(of: orders[position], on: nodes[$0.node].id) } ?? []
            let first = firsts.count == 1 ? "\(firsts[0])" : orders[position].firstText
            return .withoutFirst(first, order: orders[position].id)
        case .obstacle(.colocation(let position)), .withoutPrimary(let position?):
            return .withoutPrimary(graph.primary(of: colocations[position]))
        case .obstacle(.group), .withoutPrimary(nil):
            if let member = configuration.member(before: unit.copy?.resource ?? unit.name) {
                return .withoutPrimary(member)
            }
        case .disabled: return .disabled
        case .unmanaged where choice == nil: return unit.enabled ? .unmanaged : .disabled
        default: break
        }
        guard let choice else {
            let home = unit.copy?.node.flatMap { node in nodes.firstIndex { $0.id == node } }
            let terms =
                home.map { schedule.scores(ofInstance: instance)[$0].terms.filter { $0.score < Score(0) } } ?? []
            return !terms.isEmpty && terms.allSatisfy { $0.cause == .copies } ? .enoughCopies : .noUsableNode
        }
        let reason: ChoiceReason =
            switch unit.copy?.perNode == nil ? unit.copy?.isPromotion : nil {
            case nil: standstill == .leftAfterFailure ? .leftAfterFailure : choice.reason
            case false?: .hasCopy
            case true?: .promoted
            }
        return .placed(nodes[choice.node].id, because: reason)
    }

    /// Why nothing in a schedule stands for a unit of a clone.
    fileprivate func verdict(withoutInstance unit: Resource, in schedule: Schedule) -> PlacementVerdict {
        guard unit.enabled else { return .disabled }
        guard unit.managed else { return .unmanaged }
        guard let copy = unit.copy, copy.isPromotion else { return .enoughCopies }
        if unit.staysUnpromoted == true { return .disabled }
        let place = graph.positions[copy.resource].map { places[$0] }
        switch place.flatMap(schedule.scheduler.withdrawalCause) {
        case .order(let position): return .promotionWouldStop(constraint: orders[position].id)
        case .colocation(let position): return .promotionWouldStop(constraint: colocations[position].id)
        case .group, nil: break
        }
        let isAnyLeft = schedule.instances.contains { instance in
            instance.resource == place && instance.choice.map { $0.role != .promoted } ?? false
        }
        return isAnyLeft ? .noPromotion : .noCopy
    }
}
