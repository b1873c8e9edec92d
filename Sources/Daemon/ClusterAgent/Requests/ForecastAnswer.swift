import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Placement
import Primitives
import Recovery
import ReplicatedState

/// What would run where if something were otherwise.
struct ForecastAnswer {
    let core: NodeCore

    private var state: ClusterState { core.state }

    func answer(_ supposition: Supposition) -> AdminResponse {
        var wanted = state.configuration
        do throws(EditError) {
            if let file = supposition.configuration { wanted = try wanted.merging(file) }
            if !supposition.standby.isEmpty {
                wanted = try wanted.applying(.setStandby(nodes: supposition.standby, standby: true))
            }
        } catch {
            return .failed(AdminFailure(.refused, "\(error)"))
        }
        let addresses = AddressCheck(core)
        if let refusal = addresses.objection(toNodesOf: wanted) { return .failed(refusal.failure) }
        var lost: Set<NodeID> = []
        for name in supposition.lost {
            guard let node = wanted.node(named: name) else {
                let error = EditError.unknown(.node, name, known: wanted.nodes.map(\.name))
                return .failed(AdminFailure(.refused, "\(error)"))
            }
            lost.insert(node.id)
        }
        var result = forecast(wanted, lost: lost)
        // Only a note: before a migration, the former cluster manager still holds the address.
        if let refusal = addresses.objection(toVirtualIPsOf: wanted) {
            result.notes.append("apply would currently be refused: \(refusal.failure.message)")
        }
        return .forecast(result)
    }

    private func forecast(_ wanted: ClusterConfiguration, lost: Set<NodeID>) -> Forecast {
        let looks = looks(at: wanted, without: lost)
        let requirements = wanted.requirements()
        var names = wanted.units.map(\.name)
        let configured = Set(names)
        names += state.assignments.keys.filter { !configured.contains($0) }.sorted()
        var moves: [Forecast.Move] = []
        for name in names {
            let from = state.assignments[name]?.node
            var (to, reason) = (looks.last?.node(of: name), "it was removed from the configuration")
            // The first that sends it there says why; for those after it, it is there.
            let decision = looks.first { $0.node(of: name) == to }?.decision(for: name)
            if let verdict = decision?.verdict { reason = verdict.text }
            if let from, lost.contains(from), requirements[name] == .fencing, state.lacksFencing(from) {
                (to, reason) = (nil, "\(self.name(from)) could not be fenced: it has no fence device")
            }
            if from != to {
                moves.append(.init(resource: name, from: from.map(self.name), to: to.map(self.name), reason: reason))
            }
        }
        let held = looks.last.map { heldBack(moves, by: $0) } ?? []
        return Forecast(moves: moves, notes: held + notes(wanted, lost: lost))
    }

    /// Which stops would wait for a start that the plan does not bring; what is on a lost node waits for nothing.
    private func heldBack(_ moves: [Forecast.Move], by plan: PlacementPlan) -> [String] {
        guard let steps = StartSequence(plan.input.configuration)?.steps else { return [] }
        return moves.compactMap { move in
            guard let node = state.assignments[move.resource]?.node, plan.input.nodes[node] == .available else {
                return nil
            }
            let unmet = steps.before(stopping: move.resource).first { order in
                order.isMandatory && !order.awaitsStop && order.firsts.allSatisfy { plan.node(of: $0) == nil }
            }
            return unmet.map { order in
                "but \(move.resource) would stay on \(name(node)), with its colocated resources, until "
                    + "\(order.first) runs (order \(order.id))"
            }
        }
    }

    /// Whether those that are left would decide.
    private func notes(_ wanted: ClusterConfiguration, lost: Set<NodeID>) -> [String] {
        let voters = wanted.voters.map(\.id)
        let left = voters.filter { !lost.contains($0) && core.isHeard($0) }
        if left.count * 2 > voters.count { return [] }
        let gone = voters.filter { !left.contains($0) }
        if left.count * 2 == voters.count, gone.allSatisfy({ !wanted.fencingPlan(for: name($0)).isEmpty }) {
            return ["half of the voters would remain: they regain quorum once the other nodes are fenced"]
        }
        return ["quorum would be lost: nothing is started or moved until more nodes are back"]
    }

    /// A copy is promoted once it runs, and what follows the promoted one comes after that.
    private static let mostLooks = 4

    /// Looks until everything is where it would be in the end; the last one says where.
    private func looks(at wanted: ClusterConfiguration, without gone: Set<NodeID>) -> [PlacementPlan] {
        var looks = [plan(wanted, without: gone)]
        guard wanted.clones?.contains(where: { $0.promoted != nil }) == true else { return looks }
        while looks.count < Self.mostLooks, let last = looks.last {
            let places = last.decisions.compactMap { decision in decision.node.map { (decision.resource, $0) } }
            let running = Dictionary(places.map { ($0, CurrentPlace(node: $1, active: true)) }) { $1 }
            let next = plan(wanted, without: gone, running: running)
            if next.decisions.map(\.node) == last.decisions.map(\.node) { break }
            looks.append(next)
        }
        return looks
    }

    /// Where everything would run.
    ///
    /// - Parameters:
    ///   - wanted: The configuration.
    ///   - gone: Nodes that could take nothing; neither could those that are not heard now.
    ///   - orders: What operators ordered for a while; nil for what holds now.
    ///   - running: What runs where; nil for what does now.
    /// - Returns: The decisions.
    func plan(
        _ wanted: ClusterConfiguration,
        without gone: Set<NodeID>,
        orders: [StandingOrder]? = nil,
        running: [ResourceName: CurrentPlace]? = nil
    ) -> PlacementPlan {
        var nodes: [NodeID: NodeAvailability] = [:]
        for node in wanted.nodes {
            if !core.isHeard(node.id) || gone.contains(node.id) {
                nodes[node.id] = .unavailable(.lost)
            } else {
                nodes[node.id] = node.role.runsResources ? .available : .unavailable(.witness)
            }
        }
        var supposed = state
        supposed.configuration = wanted
        var input = PlacementInput(
            of: supposed,
            nodes: nodes,
            current: running
                ?? state.assignments.mapValues { CurrentPlace(node: $0.node, active: !gone.contains($0.node)) },
            leader: core.consensus.leader,
            at: core.wallTime
        )
        input.obstacles = core.plan?.input.obstacles
        if let orders { input.standingOrders = orders }
        for clone in input.promotableClones {
            let scores = input.promotionScores[clone.resource]?.filter { !gone.contains($0.key) } ?? [:]
            // Of a copy that does not run yet, or has not said anything, nobody knows what it will say.
            input.promotionScores[clone.resource] =
                scores.isEmpty ? nodes.filter { $0.value == .available }.mapValues { _ in Score(1) } : scores
        }
        return PlacementPlan(for: input)
    }

    private func name(_ node: NodeID) -> NodeName { state.configuration.node(node)?.name ?? "\(node)" }
}
