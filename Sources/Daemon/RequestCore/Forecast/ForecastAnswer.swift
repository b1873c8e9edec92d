public import AdminAPI
import ClusterModel
import Consensus
public import NodeCore
import Placement
import Primitives
import Recovery
import ReplicatedState

/// A dry run of a configuration change or a node failure.
public struct ForecastAnswer {
    private let core: NodeCore
    private let down: [String: Set<String>]
    /// Whether a clone without any promotion score counts as promotable.
    private var assumesScores: Bool = true

    /// `down` names the servers of each listener that this node's proxy has out of rotation.
    public init(core: NodeCore, down: [String: Set<String>] = [:]) { (self.core, self.down) = (core, down) }

    private var state: ClusterState { core.state }

    /// The response to `AdminRequest.forecast`.
    public func answer(_ supposition: Supposition) -> AdminResponse {
        do throws(Refusal) {
            return .forecast(try forecast(supposition))
        } catch {
            return .failed(error.failure)
        }
    }

    private func forecast(_ supposition: Supposition) throws(Refusal) -> Forecast {
        var supposed: ClusterState = state
        if let file: ClusterConfiguration = supposition.configuration {
            supposed = try applying(file, seeding: supposition.agentState)
        }
        let lost: Set<NodeID>
        do throws(EditError) {
            if !supposition.standby.isEmpty {
                let edit: ConfigurationEdit = .setStandby(nodes: supposition.standby, standby: true)
                supposed.configuration = try supposed.configuration.applying(edit)
            }
            lost = Set(try supposition.lost.map { name throws(EditError) in try node(named: name) })
        } catch {
            throw Refusal("\(error)")
        }
        // Not a refusal, because the rollback that ends safe mode asks for a forecast first.
        if core.isInSafeMode { return Forecast(moves: [], notes: [AdminFailure.safeMode.message]) }
        var situation: PlacementInput = input(for: supposed, without: lost, obstacles: supposition.obstacles ?? [:])
        // A new configuration may be the repair.
        if supposition.configuration == nil { StandbyEvidence(core, without: lost).addObstacles(to: &situation) }
        let rounds: [PlacementPlan] = situation.rounds
        let reloadable: Set<ResourceName> = Set(supposition.reloadable ?? [])
        let transition: Transition = Transition(
            from: state,
            to: rounds[rounds.count - 1],
            lost: lost,
            reloadable: reloadable
        )
        let outlook: PartitionOutlook = PartitionOutlook(core, state: supposed, loss: SupposedLoss(of: lost))
        var resources: ResourceForecast = ResourceForecast(state, transition, rounds: rounds)
        if !lost.isEmpty { resources.restrict(to: outlook) }
        var result: Forecast = Forecast(moves: resources.moves, notes: resources.notes)
        if supposition.configuration != nil { result.notes += resources.stillStopped }
        if let note: String = outlook.standing.note { result.notes.append(note) }
        var effects: ForecastEffects = resources.effects
        let connections: ConnectionForecast = ConnectionForecast(from: state, to: supposed, resources, lost: lost)
        (effects.addresses, effects.connections) = (connections.addressChanges, connections.entries)
        let pools: [ForecastEffects.Pool] = PoolForecast(
            before: state,
            after: supposed,
            resources: resources,
            lost: lost
        ).entries(down: down)
        effects.pools = pools.isEmpty ? nil : pools
        for pool in pools where pool.outcome == .kept {
            effects.connections.removeAll {
                $0.listener == pool.listener && $0.server.map(pool.servers.contains) == true
                    && $0.reason == ConnectionForecast.standbyReason
            }
        }
        effects.secrets = ForecastEffects.changedSecrets(from: state.configuration, to: supposed.configuration)
        effects.unfenced = ForecastEffects.fencingLosses(from: state, to: supposed)
        result.effects = effects
        if supposition.configuration != nil { addRefusal(of: supposed.configuration, to: &result) }
        return result
    }

    /// The scheduler's placement without some nodes, whatever becomes of quorum.
    func resources(without lost: Set<NodeID>) -> ResourceForecast {
        var strict: ForecastAnswer = self
        strict.assumesScores = false
        let rounds: [PlacementPlan] = strict.failoverInput(without: lost).rounds
        let transition: Transition = Transition(from: state, to: rounds[rounds.count - 1], lost: lost, reloadable: [])
        return ResourceForecast(state, transition, rounds: rounds)
    }

    /// The situation without some nodes, with what the others have found out about their own starts.
    func failoverInput(without lost: Set<NodeID>) -> PlacementInput {
        var situation: PlacementInput = input(for: state, without: lost)
        StandbyEvidence(core, without: lost).addObstacles(to: &situation)
        return situation
    }

    /// Takes a configuration through the steps of `apply`, on a copy of the state.
    private func applying(_ file: ClusterConfiguration, seeding seed: AgentState?) throws(Refusal) -> ClusterState {
        let planner: ChangePlanner = ChangePlanner(core: core) { Secret(String(repeating: "00", count: $0)) }
        let changed: ClusterConfiguration = try planner.configuration(after: .replaceAll(file))
        guard changed != state.configuration else { return state }
        let change: Change = .configure(expected: state.version, changed)
        if let reason: String = core.dryRun(change) { throw Refusal(reason) }
        var result: ClusterState = state
        if let seed, case .refused(let reason) = result.seed(seed, for: file.ocfResourceNames) { throw Refusal(reason) }
        let origin: RequestOrigin = RequestOrigin(id: Random128(high: 0, low: 0), node: core.id, uid: 0)
        if case .refused(let reason)? = result.apply(Command(change: change, request: origin, proposedAt: 0)) {
            throw Refusal(reason)
        }
        return result
    }

    /// Adds what stands in the way only for now, so that the forecast is still of use.
    private func addRefusal(of wanted: ClusterConfiguration, to forecast: inout Forecast) {
        let addresses: AddressCheck = AddressCheck(core)
        if !core.isLeading, !core.isLastOfPair {
            forecast.refusal = .noLeader
        } else if let refusal: Refusal = addresses.objection(toVirtualIPsOf: wanted) {
            forecast.refusal = refusal.failure
            forecast.awaitsHandover = addresses.seemsHeldByAnotherManager(wanted) ? true : nil
        }
        if let refusal: AdminFailure = forecast.refusal {
            forecast.notes.append("apply would currently be refused: \(refusal.message)")
        }
    }

    private func node(named name: NodeName) throws(EditError) -> NodeID {
        guard let node: Node = state.configuration.node(named: name) else {
            throw .unknown(.node, name, known: state.configuration.nodes.map(\.name))
        }
        return node.id
    }

    /// Where everything would run with another configuration, without some nodes, or with other bans and moves.
    func plan(
        _ wanted: ClusterConfiguration,
        without gone: Set<NodeID>,
        orders: [StandingOrder]? = nil
    ) -> PlacementPlan {
        var supposed: ClusterState = state
        supposed.configuration = wanted
        if let orders { supposed.standingOrders = orders }
        return PlacementPlan(for: input(for: supposed, without: gone))
    }

    /// Where the scheduler would put a resource that is banned from its present node; nil for nowhere.
    func destination(of resource: ResourceName) -> NodeID? {
        // A move replaces the earlier temporary move.
        var orders: [StandingOrder] = state.resolvedOrders.filter { $0.resource != resource || $0.kind == .ban }
        let current: NodeID? = state.assignments[resource]?.node
        if let current { orders.append(StandingOrder(resource: resource, node: current, kind: .ban, begun: 0)) }
        let target: NodeID? = plan(state.configuration, without: [], orders: orders).node(of: resource)
        return target == current ? nil : target
    }

    /// Why clients would be served worse after a move; nil if they would not.
    func objection(toMoving unit: ResourceName, to target: NodeID) -> String? {
        guard var input: PlacementInput = core.plan?.input, let holder: NodeID = input.current[unit]?.node else {
            return nil
        }
        input.moves[unit] = target
        guard ReadinessRanking(input)?.prefers(holder, to: target, for: unit) == true else { return nil }
        return input.fitness(of: target, for: unit).shortfall.map {
            "\(core.nodeName(target)) is not ready for \(unit): \($0)"
        }
    }

    /// What the scheduler would see; nodes that are not heard count as gone, too.
    func input(
        for supposed: ClusterState,
        without gone: Set<NodeID>,
        obstacles: [ResourceName: [NodeName: String]] = [:]
    ) -> PlacementInput {
        let wanted: ClusterConfiguration = supposed.configuration
        var nodes: [NodeID: NodeAvailability] = [:]
        for node in wanted.nodes {
            if !core.isHeard(node.id) || gone.contains(node.id) {
                nodes[node.id] = .unavailable(.lost)
            } else if !node.role.runsResources {
                nodes[node.id] = .unavailable(.witness)
            } else {
                nodes[node.id] = wanted.isInMaintenance(node.id) ? .keepsOnly : .available
            }
        }
        var input: PlacementInput = PlacementInput(
            of: supposed,
            nodes: nodes,
            current: state.assignments.mapValues { CurrentPlace(node: $0.node, active: !gone.contains($0.node)) },
            leader: core.consensus.leader,
            at: core.wallTime
        )
        input.obstacles = core.plan?.input.obstacles
        for (resource, reasons) in obstacles {
            input.obstacles?[resource] = nil
            for node in wanted.nodes { reasons[node.name].map { input.bar(resource, from: node.id, $0) } }
            // Its former address is removed in any case, so staying on an obstructed node would gain nothing.
            if let current: CurrentPlace = input.current[resource], input.obstacles?[resource]?[current.node] != nil {
                input.current[resource] = CurrentPlace(node: current.node, active: false)
            }
        }
        input.readiness = core.plan?.input.readiness
        // The other holds end before an operator could act.
        input.holds = core.plan?.input.holds?.filter { $0.cause == .flapping || $0.cause == .demotion }
        for clone in input.promotableClones {
            let scores: [NodeID: Score] =
                input.promotionScores[clone.resource]?.filter { !gone.contains($0.key) } ?? [:]
            // The promotion score of an instance that has not run yet is unknown.
            input.promotionScores[clone.resource] =
                scores.isEmpty && assumesScores
                ? nodes.filter { $0.value == .available }.mapValues { _ in Score(1) } : scores
        }
        return input
    }
}

extension PartitionOutlook.Standing {
    fileprivate var note: String? {
        switch self {
        case .quorate: nil
        case .afterFencing: "half of the voters would remain: they regain quorum once the other nodes are fenced"
        case .alone: "the remaining node would continue alone, without fencing the other"
        case .holding, .minority: "quorum would be lost: nothing is started or moved until more nodes are back"
        }
    }
}
