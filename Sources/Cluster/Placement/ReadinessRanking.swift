import ClusterModel
public import Primitives
import ReplicatedState

/// Steers resources to the nodes that pass their checks and serve most of their listeners.
///
/// Readiness is relative: a fault counts against a node only as far as another node is known to be free of it, and no
/// resource is stopped for it. See docs/internals/scheduler.md.
public struct ReadinessRanking {
    private typealias Faults = NodeReadiness.Faults

    /// The score that a node check adds to a node.
    struct Weight {
        let resource: ResourceName
        let role: ResourceRole?
        let node: NodeID
        let check: String
        let score: Score
    }

    /// Among a node's uncertain checks, it stands for all: the node has not read the configuration yet.
    ///
    /// It is no valid name, so a leader of an older release ignores it.
    public static let everyCheck: String = "*"

    /// How many further plans one decision may cost.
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
        self.input = input
        nodes = readiness.mapValues { reported in
            var node: NodeReadiness = reported
            if node.checks.uncertain.remove(Self.everyCheck) != nil {
                node.checks.uncertain.formUnion((input.configuration.checks ?? []).map(\.name))
            }
            return node
        }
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
        let checks: [NodeCheck] = input.configuration.nodeChecks(of: UnitName.configured(unit))
        let failed: Set<String> = nodes[node]?.checks.only(checks).failed ?? []
        let isOutweighed: Bool = nodes[target].map { !failed.isSubset(of: $0.checks.all) } ?? false
        guard input.moves[unit] == nil, isOutweighed || prefers(target, to: node, for: unit) else { return nil }
        return shortfall(of: node, for: unit)
    }

    /// What counts against a node, for `haven why`; nil for nothing.
    public func shortfall(of node: NodeID, for unit: ResourceName) -> String? {
        guard let readiness: NodeReadiness = nodes[node] else { return nil }
        let configured: [NodeCheck] = input.configuration.nodeChecks(of: UnitName.configured(unit))
        let checks: Faults = readiness.checks.only(configured)
        let listeners: Faults = readiness.listeners[unit] ?? Faults()
        var parts: [String] = readiness.isStalled == true ? ["a thread of its agent is blocked"] : []
        if readiness.network(of: unit).failed.contains(unit) { parts.append("is cut off from the address's network") }
        if !checks.failed.isEmpty { parts.append("node check \(checks.failed.sorted().listed()) fails") }
        if !listeners.failed.isEmpty {
            parts.append(
                "cannot serve \(listeners.failed.sorted().listed())" + (listeners.reason.map { " (\($0))" } ?? "")
            )
        }
        // A recent failure decides between nodes that otherwise lack the same.
        if let text: String = recentFault(of: readiness, for: unit, configured) { parts.append(text) }
        return parts.isEmpty ? nil : parts.joined(separator: "; ")
    }

    private func recentFault(of readiness: NodeReadiness, for unit: ResourceName, _ configured: [NodeCheck]) -> String?
    {
        let (checks, listeners): (Faults, Faults) = (
            readiness.checks.only(configured), readiness.listeners[unit] ?? Faults()
        )
        if readiness.networks?.recovering.contains(unit) == true { return "was cut off from the network recently" }
        if let held: NodeCheck = configured.first(where: { $0.failOn != nil && checks.recovering.contains($0.name) }) {
            return "\(held.name) failed there earlier (haven resource move fails back)"
        }
        let recent: Set<String> = checks.recovering.union(listeners.recovering)
        return recent.isEmpty ? nil : "\(recent.sorted().listed()) failed there recently"
    }

    /// Rewards the nodes that pass a check which another has not passed; a negative score would ban a node.
    func weights() -> [Weight] {
        let failing: Set<String> = nodes.values.reduce(into: []) { $0.formUnion($1.checks.all) }
        if failing.isEmpty { return [] }
        var result: [Weight] = []
        for resource in input.configuration.resources.map(\.name) {
            for check in input.configuration.nodeChecks(of: resource) where failing.contains(check.name) {
                guard let weight: Int = check.weight else { continue }
                let isPromotable: Bool = input.configuration.clone(of: resource)?.promoted != nil
                let holders: [NodeID] = input.configuration.unitNames(of: resource)
                    .filter { UnitName.isPromotion($0) == isPromotable }.compactMap { input.current[$0]?.node }
                for (node, readiness) in nodes.sorted(by: { $0.key < $1.key }) {
                    let against: Set<String> = holders.contains(node) ? readiness.checks.failed : readiness.checks.all
                    if against.contains(check.name) || !isAllowed(resource, on: node) { continue }
                    result.append(
                        Weight(
                            resource: resource,
                            role: isPromotable ? .promoted : nil,
                            node: node,
                            check: check.name,
                            score: Score(abs(weight))
                        )
                    )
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
    func improve(_ first: PlacementPlan, schedule: (PlacementInput) -> PlacementPlan) -> PlacementPlan {
        let units: [ResourceName] = first.decisions.map(\.resource).filter { unit in
            let isMovable: Bool = UnitName.isMovable(unit)
            return isMovable
                && (addresses.contains(unit)
                    || nodes.values.contains { $0.listeners[unit] != nil || $0.isStalled == true }
                    || !vetoes(of: unit).isEmpty || nodes.values.contains { $0.network(of: unit) != Faults() })
        }
        var plan: PlacementPlan = first
        var batches: [[ResourceName]] = [units]
        var attempts: Int = 0
        while attempts < Self.mostAttempts, let next: [ResourceName] = batches.popLast() {
            var barred: PlacementInput = plan.input
            let batch: [ResourceName] = next.filter { restrict($0, placedBy: plan, in: &barred) }
            if batch.isEmpty { continue }
            attempts += 1
            let candidate: PlacementPlan = schedule(barred)
            if isBetter(candidate, than: plan, for: units) {
                plan = candidate
                batches.append(batch)
            } else if batch.count > 1 {
                // One pinned resource must not hold back the others.
                batches += [Array(batch[(batch.count / 2)...]), Array(batch[..<(batch.count / 2)])]
            }
        }
        plan.input = input
        plan.leavingUnready = Set(
            units.filter { unit in
                guard let from: NodeID = input.current[unit]?.node, let to: NodeID = plan.node(of: unit) else {
                    return false
                }
                return prefers(to, to: from, for: unit)
            }
        )
        // What moves along must not delay them with its own drain.
        func route(_ unit: ResourceName) -> [NodeID?] { [input.current[unit]?.node, plan.node(of: unit)] }
        let routes: Set<[NodeID?]> = Set(plan.leavingUnready.map(route))
        if !routes.isEmpty { plan.leavingUnready = Set(input.current.keys.filter { routes.contains(route($0)) }) }
        return plan
    }

    /// Bars a unit from all nodes but those that are better than its planned one; false if there is none.
    private func restrict(_ unit: ResourceName, placedBy plan: PlacementPlan, in barred: inout PlacementInput) -> Bool {
        guard let planned: NodeID = plan.node(of: unit), input.configuration.isManaged(unit, on: planned) else {
            return false
        }
        let usable: [NodeID] = input.configuration.nodes.filter { plan.unavailability(of: $0, for: unit).isEmpty }.map(
            \.id
        )
        let worse: [NodeID] = usable.filter { !prefers($0, to: planned, for: unit) }
        guard worse.count < usable.count else { return false }
        var obstacles: [ResourceName: [NodeID: String]] = barred.obstacles ?? [:]
        for node in worse where obstacles[unit]?[node] == nil {
            if UnitName.isPromotion(unit) { barred.promotionScores[UnitName.configured(unit)]?[node] = .minusInfinity }
            obstacles[unit, default: [:]][node] = shortfall(of: node, for: unit) ?? "is not known to be ready"
        }
        barred.obstacles = obstacles
        return true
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

    private func vetoes(of unit: ResourceName) -> [NodeCheck] {
        input.configuration.nodeChecks(of: UnitName.configured(unit)).filter { $0.weight == nil }
    }

    /// Among nodes that serve the same, a stalled one gets nothing new.
    ///
    /// It keeps what it has, because it might not be able to complete the stops of a move.
    private func gain(of unit: ResourceName, from: NodeID, to: NodeID) -> Int {
        func stall(_ node: NodeID) -> Int {
            nodes[node]?.isStalled == true && input.current[unit]?.node != node ? 1 : 0
        }
        let served: Int = serviceGain(of: unit, from: from, to: to)
        return served != 0 ? served : stall(from) - stall(to)
    }

    /// How much more is served on one node than on another; doubt favours the node that has the unit.
    private func serviceGain(of unit: ResourceName, from: NodeID, to: NodeID) -> Int {
        let holder: NodeID? = input.current[unit]?.node
        guard from != to, let source: NodeReadiness = nodes[from],
            let target: NodeReadiness = nodes[to] ?? (to == holder ? NodeReadiness() : nil)
        else { return 0 }
        let isTrusted: Bool =
            from == holder || input.moves.contains { $1 == from && groups?.areColocated($0, unit) ?? ($0 == unit) }
        func gain(_ old: Faults, _ new: Faults) -> Int {
            let risks: Set<String> = to == holder ? new.failed : new.failed.union(new.uncertain)
            let doubts: Set<String> =
                isTrusted ? [] : to == holder ? old.recovering.union(old.uncertain) : old.recovering
            return old.failed.subtracting(risks).count + doubts.subtracting(new.all).count
                - risks.subtracting(old.all).count
        }
        let byNetwork: Int = gain(source.network(of: unit), target.network(of: unit))
        // Mere doubt about a network must not keep an address on a node that fails otherwise.
        let isCutOff: Bool = [source, target].contains { $0.networks?.failed.contains(unit) == true }
        if isCutOff, byNetwork != 0 { return byNetwork * Self.networkWorth }
        let checks: [NodeCheck] = vetoes(of: unit)
        let (old, new): (Faults, Faults) = (source.checks.only(checks), target.checks.only(checks))
        // A node gets nothing before its checks have passed, unless the alternative is a new node that is no better.
        let unproven: Set<String> = isTrusted ? [] : to == holder ? old.uncertain : old.uncertain.subtracting(new.all)
        let byChecks: Int = (gain(old, new) + unproven.count) * Self.vetoWorth
        // An address does not leave a working proxy for one that is still starting.
        if to == holder, !isTrusted, source.version == nil, target.version != nil, addresses.contains(unit) {
            return byChecks + 1
        }
        // A node that has not tried the holder's configuration yet may be about to fail in the same way.
        let isKnown: Bool = to == holder || target.version.map { from != holder || $0 >= source.version ?? 0 } == true
        let byListeners: Int = gain(source.listeners[unit] ?? Faults(), target.listeners[unit] ?? Faults())
        let total: Int = byChecks + (isKnown ? byListeners : min(0, byListeners))
        return total == 0 ? byNetwork : total
    }
}

extension NodeReadiness.Faults {
    fileprivate func only(_ checks: [NodeCheck]) -> Self { limited(to: checks.map(\.name)) }
}

extension NodeReadiness {
    fileprivate func network(of unit: ResourceName) -> Faults { networks?.limited(to: [unit]) ?? Faults() }
}
