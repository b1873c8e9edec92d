public import AdminAPI
import ClusterModel
import Consensus
public import NodeCore
import Placement
public import Primitives
import ReplicatedState

/// What a planned failover would move, and what speaks against doing it now.
public struct FailoverCheck {
    private let core: NodeCore
    private let now: Instant

    /// Checks the state of a leader at that time.
    public init(core: NodeCore, now: Instant) { (self.core, self.now) = (core, now) }

    /// The answer for a node to empty; nil takes the one with most resources.
    public func answer(_ name: NodeName?) -> AdminResponse {
        if core.isInSafeMode { return .failed(.safeMode) }
        let configuration = core.state.configuration
        if let name, configuration.node(named: name) == nil { return .failed(.noNode(name, core)) }
        guard let node = name.flatMap(configuration.node(named:)) ?? busiest(configuration) else {
            let text = "no resource is running, so there is nothing to fail over"
            return .failed(AdminFailure(.refused, text, remedy: "create one first: haven resource create"))
        }
        let outlook: FailoverOutlook = FailoverOutlook(
            ForecastAnswer(core: core).failoverInput(without: [node.id]),
            node: node.id,
            recorded: core.state.recorded ?? RecordedAttributes()
        )
        let moves: [FailoverView.Move] = outlook.moves.map { resource, target in
            var move: FailoverView.Move = FailoverView.Move(resource: resource, to: target.map(core.nodeName))
            move.address = configuration.resource(named: resource)?.virtualAddress
            move.shortfall = target.flatMap { ForecastAnswer(core: core).objection(toMoving: resource, to: $0) }
            return move
        }
        return .failover(FailoverView(node: node.name, moves: moves, objections: objections(moves, node)))
    }

    private func busiest(_ configuration: ClusterConfiguration) -> Node? {
        var counts: [NodeID: Int] = [:]
        for assignment in core.state.assignments.values { counts[assignment.node, default: 0] += 1 }
        return configuration.nodes.filter { counts[$0.id] != nil }
            .max { (counts[$0.id] ?? 0, $1.id) < (counts[$1.id] ?? 0, $0.id) }
    }

    private func objections(_ moves: [FailoverView.Move], _ node: Node) -> [String] {
        var objections: [String] = []
        if !core.isQuorate(at: now) { objections.append("there is no quorum") }
        for node in core.state.configuration.nodes where !core.isOnline(node.id) {
            objections.append(
                "\(node.name) is not online: while it is missing, a fault during the test could stop the service"
            )
        }
        if node.standby { objections.append("\(node.name) is already in standby") }
        let configuration: ClusterConfiguration = core.state.configuration
        for resource in core.state.assignments.filter({ $0.value.node == node.id }).keys.sorted() {
            let isInstance: Bool = configuration.resource(named: resource)?.copy?.node != nil
            if isInstance || configuration.isManaged(resource, on: node.id) { continue }
            objections.append("\(resource) is unmanaged or in maintenance")
        }
        objections += moves.compactMap(\.shortfall)
        for move in moves where move.to == nil { objections.append("no other node could run \(move.resource)") }
        for (resource, nodes) in core.state.failures.sorted(by: { $0.key < $1.key }) where !nodes.isEmpty {
            objections.append(
                "\(resource) has failed recently (clear the failure with haven resource cleanup \(resource))"
            )
        }
        return objections
    }
}
