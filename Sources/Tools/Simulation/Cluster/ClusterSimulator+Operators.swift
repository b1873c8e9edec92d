import ClusterModel
import NodeCore
import Primitives
import ReplicatedState

/// What operators do, in the middle of everything.
extension ClusterSimulator {
    /// Carries an operator's wish out; nothing happens while nobody leads.
    mutating func operate(_ fault: Fault, _ node: NodeID, until: TrueTime) -> Bool {
        if fault.kind == .leave {
            guard let index = index(of: node), hosts[index].isRunning else { return false }
            leave(node)
            queue.insert(.start(index), at: until)
            return true
        }
        if options.sendsRequests, SimulatedRequests.operate(fault, on: node, &self) { return true }
        guard let leader, let name = resource(fault.amount)?.name else { return false }
        let before = requestCount
        switch fault.kind {
        case .configure where options.changesGrace && fault.amount % 5 == 4:
            let graces: [Milliseconds?] = [0, 1000, 8000, nil]
            configure { $0.properties.fenceGrace = graces[fault.amount / 5 % graces.count] }
        case .configure:
            let knowsGroups = state.protocolLevel >= 2
            let ordersClones = options.ordersClones
            configure { configuration in
                OperatorEdits.change(&configuration, fault.amount, knowsGroups: knowsGroups)
                if ordersClones { configuration.orderClones() }
            }
        case .restartResource:
            if (fault.amount / 8).isMultiple(of: 4) { skipDrain(.resource(name)) }
            change(.restart(resource: name, node: nil), on: leader)
        case .standby:
            configure { configuration in
                guard let index = configuration.nodes.firstIndex(where: { $0.id == node }) else { return }
                configuration.nodes[index].standby.toggle()
            }
        case .move: change(.move(resource: name, to: node), on: leader)
        case .disable:
            configure { configuration in
                guard let index = configuration.resources.firstIndex(where: { $0.name == name }) else { return }
                configuration.resources[index].enabled.toggle()
            }
        case .maintenance:
            // It lasts until the next operator comes by.
            configure { configuration in
                if OperatorEdits.isCareLeft(configuration) { return OperatorEdits.takeCare(&configuration) }
                OperatorEdits.leaveCare(&configuration, node, name, fault.amount)
            }
        default: change(.cleanup(resource: name, node: nil), on: leader)
        }
        return requestCount > before
    }

    /// Takes back what operators did that keeps resources from running, and completes what they began.
    ///
    /// - Parameter away: The nodes that stay away; while there are any, no node is removed, as its vote may be missed.
    /// - Returns: Whether nothing is left to take back.
    mutating func tidy(without away: Set<NodeID>) -> Bool {
        guard let leader, completeErrands(removes: away.isEmpty) else { return false }
        let configuration = state.configuration
        guard configuration.nodes.allSatisfy({ !$0.standby }), configuration.resources.allSatisfy(\.enabled),
            !OperatorEdits.isCareLeft(configuration)
        else {
            configure { configuration in
                for index in configuration.nodes.indices { configuration.nodes[index].standby = false }
                for index in configuration.resources.indices { configuration.resources[index].enabled = true }
                OperatorEdits.takeCare(&configuration)
            }
            return false
        }
        if let resource = state.failures.keys.min() {
            change(.cleanup(resource: resource, node: nil), on: leader)
            return false
        }
        return state.moves.keys.allSatisfy { followsClaim($0, outside: Set(machines).subtracting(away)) }
    }

    /// What operators have begun and the cluster has not ended.
    var begun: String {
        let moves = state.moves.sorted { $0.key < $1.key }.map { "\($0.key) to n\($0.value.rawValue)" }
        let strangers = hosts.filter { $0.isMember != (state.configuration.node($0.id) != nil) }.map(\.id.description)
        return (moves + strangers + state.failures.keys.sorted()).joined(separator: ", ")
    }
}
