import ClusterModel
public import Primitives
import ReplicatedState

/// Steers resources to the nodes that pass their checks and serve most of their listeners.
///
/// Readiness is relative: a fault counts against a node only as far as another node is known to be free of it, and no
/// resource loses its last instance for it. See docs/internals/scheduler.md.
public struct ReadinessRanking {
    private typealias Faults = NodeReadiness.Faults

    /// The score that a node check adds to a node.
    typealias Weight = (resource: ResourceName, role: ResourceRole?, node: NodeID, check: String, score: Score)

    /// How many batches one decision may try, each with one or two plans.
    private static let mostAttempts: Int = 16
    /// A veto outweighs any number of listeners.
    private static let vetoWorth: Int = 1 << 24
    /// A node that clients cannot reach serves nothing, whatever its checks report.
    private static let networkWorth: Int = 1 << 40

    private let input: PlacementInput
    private let nodes: [NodeID: NodeReadiness]
    /// The virtual IPs, while a proxy is starting.
    private let addresses: Set<ResourceName>
    /// What moves together; nil unless an operator moves something to a node with faults.
    private let groups: EffectiveGroups?

    /// Nil while nothing counts against any node.
    public init?(_ input: PlacementInput) {
        guard let readiness: [NodeID: NodeReadiness] = input.readiness else { return nil }
        (self.input, nodes) = (input, readiness)
        let isStarting: Bool = readiness.values.contains { $0.version == nil }
        addresses = isStarting ? Set(input.configuration.resources.filter(\.isAddress).map(\.name)) : []
        let overrulesFaults: Bool = input.moves.values.contains { readiness[$0]?.isImpaired == true }
        groups = overrulesFaults ? ColocationGraph(input.configuration).groups : nil
    }

    /// Whether a unit is better off on one node than on another.
    public func prefers(_ node: NodeID, to other: NodeID, for unit: ResourceName) -> Bool {
        gain(of: unit, from: other, to: node) > 0
    }

    /// What a node lacks, if a unit leaves it for one that is known to do better; nil for a move with another cause.
    public func fault(thatMoves unit: ResourceName, from node: NodeID, to target: NodeID) -> String? {
        let old: Fitness = input.fitness(of: node, for: unit)
        let isOutweighed: Bool =
            nodes[target] != nil && !old.checks.failed.isSubset(of: input.fitness(of: target, for: unit).checks.all)
        return input.moves[unit] == nil && (isOutweighed || prefers(target, to: node, for: unit)) ? old.shortfall : nil
    }

    /// Rewards the nodes that pass a check which another has not passed; a negative score would ban a node.
    func weights() -> [Weight] {
        let failing: Set<String> = nodes.values.reduce(into: []) { $0.formUnion($1.checks.all) }
        if failing.isEmpty { return [] }
        var result: [Weight] = []
        for resource in input.configuration.resources.map(\.name) {
            for check in input.configuration.nodeChecks(of: resource) {
                guard let weight: Int = check.weight, !failing.isDisjoint(with: [check.name, Fitness.everyCheck]) else {
                    continue
                }
                let isPromotable: Bool = input.configuration.clone(of: resource)?.promoted != nil
                let holders: [NodeID] = input.configuration.unitNames(of: resource)
                    .filter { UnitName.isPromotion($0) == isPromotable }.compactMap { input.current[$0]?.node }
                for node in nodes.keys.sorted() where isAllowed(resource, on: node) {
                    let checks: Faults = input.fitness(of: node, for: resource).checks
                    if (holders.contains(node) ? checks.failed : checks.all).contains(check.name) { continue }
                    result.append((resource, isPromotable ? .promoted : nil, node, check.name, Score(abs(weight))))
                }
            }
        }
        return result
    }

    /// In an opt-in cluster, any location score would allow a node.
    private func isAllowed(_ resource: ResourceName, on node: NodeID) -> Bool {
        let configuration: ClusterConfiguration = input.configuration
        if configuration.properties.symmetricCluster != false { return true }
        let names: [ResourceName?] = [resource, configuration.firstMember(beside: resource)]
        return configuration.locations.contains {
            names.contains($0.resource) && $0.node == configuration.node(node)?.name
        }
            || (configuration.locationRules ?? []).contains {
                names.contains($0.resource) && $0.rule.settled(by: input.dates).matches(input.attributes[node] ?? [:])
            }
    }

    /// The plan, changed for as long as that serves more and stops nothing.
    func improve(_ first: PlacementPlan, schedule: @escaping (PlacementInput) -> PlacementPlan) -> PlacementPlan {
        let units: [ResourceName] = first.decisions.map(\.resource).filter(UnitName.isMovable).filter { unit in
            addresses.contains(unit)
                || input.configuration.nodeChecks(of: UnitName.configured(unit)).contains { $0.weight == nil }
                || nodes.values.contains {
                    $0.listeners[unit] != nil || $0.isStalled == true || $0.networks?.all.contains(unit) == true
                }
        }
        let withdrawn: [(unit: ResourceName, node: NodeID)] = unfitInstances(in: first)
        var plan: PlacementPlan = first
        if !withdrawn.isEmpty {
            var barred: PlacementInput = first.input
            for (unit, node) in withdrawn { bar(UnitName.configured(unit), from: node, in: &barred) }
            plan = schedule(barred)
        }
        var batches: [[ResourceName]] = [units]
        let unfit: [NodeID] = nodes.filter { $1.isImpaired }.map(\.key)
        var attempts: Int = 0
        while attempts < Self.mostAttempts, let next: [ResourceName] = batches.popLast() {
            // A move for readiness must not set off others for balance.
            var barred: PlacementInput = plan.input.sticky ?? plan.input
            let batch: [ResourceName] = next.filter { restrict($0, placedBy: plan, in: &barred) }
            if batch.isEmpty { continue }
            attempts += 1
            // The scheduler would fill the vacated node with other units, so they lose only if a constraint needs that.
            var guarded: PlacementInput = barred
            for unit in Set(units).subtracting(batch) {
                guard let planned: NodeID = plan.node(of: unit) else { continue }
                for node in unfit where prefers(planned, to: node, for: unit) {
                    bar(unit, from: node, in: &guarded)
                }
            }
            let tries: [PlacementInput] = guarded.obstacles == barred.obstacles ? [barred] : [guarded, barred]
            if let candidate = tries.lazy.map(schedule).first(where: { isBetter($0, than: plan, for: units) }) {
                plan = candidate
                batches.append(batch)
            } else if batch.count > 1 {
                // One pinned resource must not hold back the others.
                batches += [Array(batch[(batch.count / 2)...]), Array(batch[..<(batch.count / 2)])]
            }
        }
        plan.input = input
        // What moves along must not delay them with its own drain.
        func route(_ unit: ResourceName) -> [NodeID?] { [input.current[unit]?.node, plan.node(of: unit)] }
        let escaping: [ResourceName] = units.filter { unit in
            guard let from: NodeID = input.current[unit]?.node else { return false }
            return prefers(plan.node(of: unit) ?? from, to: from, for: unit)
        }
        let routes: Set<[NodeID?]> = Set((escaping + withdrawn.map(\.unit)).map(route))
        if !routes.isEmpty { plan.leavingUnready = Set(input.current.keys.filter { routes.contains(route($0)) }) }
        return plan
    }

    /// The instances of cloned virtual IPs whose nodes serve less than that of a running instance that stays.
    private func unfitInstances(in plan: PlacementPlan) -> [(unit: ResourceName, node: NodeID)] {
        var unfit: [(unit: ResourceName, node: NodeID)] = []
        for address in input.configuration.clonedAddresses {
            let planned: [(unit: ResourceName, node: NodeID)] = input.configuration.unitNames(of: address)
                .compactMap { unit in plan.node(of: unit).map { (unit, $0) } }
            var serving: [NodeID] = planned.filter { input.current[$0.unit]?.active == true }.map(\.node)
            for (unit, node) in planned where input.configuration.isManaged(unit, on: node) {
                // As for a single address, doubt neither ends an instance nor admits one.
                let isAssigned: Bool = input.current[unit] != nil
                let isWorse: Bool = serving.contains {
                    serviceGain(of: unit, from: node, to: $0, holder: isAssigned ? node : $0) > 0
                }
                guard isWorse else { continue }
                serving.removeAll { $0 == node }
                unfit.append((unit, node))
            }
        }
        return unfit
    }

    /// Bars a unit from all nodes but those that are better than its planned one; false if there is none.
    private func restrict(_ unit: ResourceName, placedBy plan: PlacementPlan, in barred: inout PlacementInput) -> Bool {
        guard let planned: NodeID = plan.node(of: unit), input.configuration.isManaged(unit, on: planned) else {
            return false
        }
        let usable: [Node] = input.configuration.nodes.filter { plan.unavailability(of: $0, for: unit).isEmpty }
        let worse: [NodeID] = usable.map(\.id).filter { !prefers($0, to: planned, for: unit) }
        guard worse.count < usable.count else { return false }
        for node in worse { bar(unit, from: node, in: &barred) }
        return true
    }

    private func bar(_ unit: ResourceName, from node: NodeID, in barred: inout PlacementInput) {
        if UnitName.isPromotion(unit) { barred.promotionScores[UnitName.configured(unit)]?[node] = .minusInfinity }
        barred.bar(unit, from: node, input.fitness(of: node, for: unit).shortfall ?? "is not known to be ready")
    }

    /// The sum decides, so that colocated addresses with opposite preferences do not take turns.
    private func isBetter(_ candidate: PlacementPlan, than plan: PlacementPlan, for units: [ResourceName]) -> Bool {
        if plan.decisions.contains(where: { $0.node != nil && candidate.node(of: $0.resource) == nil }) { return false }
        let total: Int = units.reduce(0) { sum, unit in
            guard let from: NodeID = plan.node(of: unit), let to: NodeID = candidate.node(of: unit) else { return sum }
            return sum + gain(of: unit, from: from, to: to)
        }
        return total > 0
    }

    /// Among nodes that serve the same, a stalled one gets nothing new.
    ///
    /// It keeps what it has, because it might not be able to complete the stops of a move.
    private func gain(of unit: ResourceName, from: NodeID, to: NodeID) -> Int {
        func stall(_ node: NodeID) -> Int {
            nodes[node]?.isStalled == true && input.current[unit]?.node != node ? 1 : 0
        }
        let served: Int = serviceGain(of: unit, from: from, to: to, holder: input.current[unit]?.node)
        return served != 0 ? served : stall(from) - stall(to)
    }

    /// How much more is served on one node than on another; doubt favours the node that has the unit.
    private func serviceGain(of unit: ResourceName, from: NodeID, to: NodeID, holder: NodeID?) -> Int {
        guard from != to, nodes[from] != nil, nodes[to] != nil || to == holder else { return 0 }
        let (source, target): (Fitness, Fitness) = (
            input.fitness(of: from, for: unit), input.fitness(of: to, for: unit)
        )
        let isTrusted: Bool =
            from == holder || input.moves.contains { $1 == from && groups?.areColocated($0, unit) ?? ($0 == unit) }
        func gain(_ old: Faults, _ new: Faults) -> Int {
            let risks: Set<String> = to == holder ? new.failed : new.failed.union(new.uncertain)
            let doubts: Set<String> =
                isTrusted ? [] : to == holder ? old.recovering.union(old.uncertain) : old.recovering
            return old.failed.subtracting(risks).count + doubts.subtracting(new.all).count
                - risks.subtracting(old.all).count
        }
        let isHeld: Bool = [from, to].contains { input.holds?.contains(Hold(.demotion, on: $0, unit)) == true }
        let byNetwork: Int = isHeld ? 0 : gain(source.network, target.network)
        // Mere doubt about a network must not keep an address on a node that fails otherwise.
        if source.isCutOff || target.isCutOff, byNetwork != 0 { return byNetwork * Self.networkWorth }
        let (old, new): (Faults, Faults) = (source.vetoes, target.vetoes)
        // A node gets nothing before its checks have passed, unless the alternative is a new node that is no better.
        let unproven: Set<String> = isTrusted ? [] : to == holder ? old.uncertain : old.uncertain.subtracting(new.all)
        let byChecks: Int = (gain(old, new) + unproven.count) * Self.vetoWorth
        // An address does not leave a working proxy for one that is still starting.
        let isAddress: Bool = addresses.contains(UnitName.configured(unit))
        if to == holder, !isTrusted, source.isProxyStarting, !target.isProxyStarting, isAddress { return byChecks + 1 }
        // A node that has not tried the holder's configuration yet may be about to fail in the same way.
        let isKnown: Bool = to == holder || target.served.map { from != holder || $0 >= source.served ?? 0 } == true
        // Doubt about the servers must not keep an address on a node whose proxy is down.
        var listeners: Faults = target.listeners
        if source.isProxyDown { listeners.uncertain.formIntersection(listeners.recovering) }
        let byListeners: Int = gain(source.listeners, listeners)
        let total: Int = byChecks + (isKnown ? byListeners : min(0, byListeners))
        return total == 0 ? byNetwork : total
    }
}
