import ClusterModel
public import Placement
public import Primitives
public import ReplicatedState

/// What recovery and the executors would do to get from the current state to a placement plan.
public struct Transition: Sendable {
    /// Why a unit is stopped and started again on the same node.
    public enum Cause: Hashable, Sendable {
        /// Its agent or parameters change.
        case redefined
        /// It follows this unit in a group, or is its promoted role.
        case stacked(on: ResourceName)
        /// What it is ordered after is not running for a while.
        case ordered(after: String, constraint: String)
        /// Its colocation primary is stopped by an order constraint.
        case colocated(with: ResourceName)
    }

    /// Where each unit would run in the end.
    public private(set) var places: [ResourceName: NodeID] = [:]
    /// The units that would be restarted on their node.
    public private(set) var restarts: [ResourceName: Cause] = [:]
    /// The units that would take new parameters while they run.
    public private(set) var reloads: Set<ResourceName> = []
    /// The unmanaged units that would keep running with their former definition.
    public private(set) var postponed: Set<ResourceName> = []

    private let configuration: ClusterConfiguration
    private let units: [ResourceName: Resource]
    private let graph: ColocationGraph
    private let sequence: StartSequence?
    /// The units that run now and would end up on the same node.
    private var staying: [ResourceName: NodeID] = [:]
    /// The units that would start on a node.
    private var arriving: [ResourceName] = []

    /// Compares a state with a plan.
    ///
    /// - Parameters:
    ///   - state: The current state.
    ///   - plan: The final placement for the new configuration.
    ///   - lost: The nodes that are assumed to fail.
    ///   - reloadable: The resources whose agents can reload the changed parameters.
    public init(from state: ClusterState, to plan: PlacementPlan, lost: Set<NodeID>, reloadable: Set<ResourceName>) {
        configuration = plan.input.configuration
        units = Dictionary(configuration.units.map { ($0.name, $0) }) { $1 }
        graph = ColocationGraph(configuration)
        sequence = StartSequence(configuration)
        for name in Set(units.keys).union(state.assignments.keys) {
            let current: NodeID? = state.assignments[name].flatMap { lost.contains($0.node) ? nil : $0.node }
            let target: NodeID? = plan.node(of: name)
            places[name] = configuration.isManaged(name, on: current ?? target) ? target : current
            if current == places[name] { staying[name] = current }
            if state.abandons(name, for: configuration) { places[name] = current }
            if places[name] != nil, places[name] != current, !UnitName.isPromotion(name) { arriving.append(name) }
        }
        let redefined: [Resource] = classifyRedefinitions(since: state.configuration, reloadable: reloadable)
        // Instances that take turns never interrupt a dependent that needs any one of them.
        let takesTurns: (Resource) -> Bool = { [configuration] unit in
            unit.copy != nil && state.protocolLevel >= 3 && configuration.leaderRestarts(unit)
        }
        let atOnce: [Resource] = redefined.filter { !takesTurns($0) }
        let turns: [NodeID?: [Resource]] = Dictionary(grouping: redefined.filter(takesTurns)) { staying[$0.name] }
        restarts = consequences(ofRestarting: atOnce)
        for node in configuration.nodes {
            guard let turn: [Resource] = turns[node.id] else { continue }
            restarts.merge(consequences(ofRestarting: atOnce + turn)) { known, new in new == .redefined ? new : known }
        }
        reloads.subtract(restarts.keys)
    }

    /// Fills `reloads` and `postponed`, and returns the units that need a restart.
    private mutating func classifyRedefinitions(
        since former: ClusterConfiguration,
        reloadable: Set<ResourceName>
    ) -> [Resource] {
        let kinds: [ResourceName: ResourceKind] = Dictionary(former.resources.map { ($0.name, $0.kind) }) { $1 }
        var result: [Resource] = []
        for (name, node) in staying.sorted(by: { $0.key < $1.key }) where !UnitName.isPromotion(name) {
            guard let unit: Resource = units[name] else { continue }
            let resource: ResourceName = unit.copy?.resource ?? name
            guard let old: ResourceKind = kinds[resource], old != unit.kind else { continue }
            if !configuration.isManaged(name, on: node) {
                postponed.insert(name)
            } else if old.changedParameters(to: unit.kind) != nil, reloadable.contains(resource) {
                reloads.insert(name)
            } else {
                result.append(unit)
            }
        }
        return result
    }

    /// These units, and all that are restarted because of them or because of what starts, stops or moves.
    private func consequences(ofRestarting redefined: [Resource]) -> [ResourceName: Cause] {
        var causes: [ResourceName: Cause] = Dictionary(redefined.map { ($0.name, .redefined) }) { $1 }
        for name in redefined.map(\.name) + arriving.sorted() { addStacked(on: name, to: &causes) }
        guard let sequence else { return causes }
        var paused: Set<ResourceName> = []
        for name in sequence.names {
            guard let node: NodeID = staying[name], configuration.isManaged(name, on: node) else { continue }
            let primaries: [ResourceName] = graph.mandatoryPrimaries(of: name, on: node) { staying[$0] == node }
            let order: UnitOrder? = sequence.orders(before: name).first { order in
                order.stopsDependent { staying[$0] != nil && causes[$0] == nil }
            }
            guard
                let cause: Cause = order.map({ .ordered(after: $0.first, constraint: $0.id) })
                    ?? primaries.first(where: paused.contains).map({ .colocated(with: $0) })
            else { continue }
            paused.insert(name)
            causes[name] = causes[name] ?? cause
            addStacked(on: name, to: &causes)
        }
        return causes
    }

    private func addStacked(on name: ResourceName, to causes: inout [ResourceName: Cause]) {
        guard let unit: Resource = units[name], let node: NodeID = places[name] else { return }
        let roles: [ResourceName] = unit.copy.map { UnitName.promotions(of: $0.resource, $0.promoted) } ?? []
        for other in configuration.unitsStopped(before: unit, on: node, promotedRoles: roles)
        where staying[other] == node && causes[other] == nil && configuration.isManaged(other, on: node) {
            causes[other] = .stacked(on: name)
        }
    }
}
