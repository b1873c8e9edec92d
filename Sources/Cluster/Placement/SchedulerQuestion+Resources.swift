import ClusterModel
import Primitives
import ReplicatedState

extension SchedulerQuestion {
    /// One resource or clone instance as the scheduler sees it; `numbers` are the positions of the nodes.
    static func resource(
        _ resource: Resource,
        _ situation: PlacementInput,
        _ numbers: [NodeID: Int]
    ) -> SchedulerResource {
        var result: SchedulerResource = SchedulerResource()
        result.priority = resource.priority ?? Score(0)
        result.stickiness = resource.stickiness ?? situation.configuration.properties.resourceStickiness
        result.targetRole = resource.enabled ? resource.staysUnpromoted == true ? .unpromoted : nil : .stopped
        result.allowsUnhealthyNodes = resource.allowsUnhealthyNodes ?? false
        result.isCritical = resource.critical ?? true
        result.migrationThreshold = situation.configuration.migrationThreshold(of: resource)
        if let current = situation.current[resource.name], let node = numbers[current.node] {
            result.places = [.init(node: node, role: current.active ? .started : .stopped)]
        }
        for (node, record) in situation.failures[resource.name] ?? [:] {
            guard let node = numbers[node] else { continue }
            var reason: SchedulerResource.Obstacle? = record.stopFailed ? .stopFailed : nil
            switch record.response {
            case .fatalStart: reason = reason ?? .startFailed
            case .fence: reason = reason ?? .mustBeFenced
            case .stopped: result.failures.append(.init(node: nil, count: 0, reason: .staysStopped))
            case .blocked:
                for place in result.places.indices where result.places[place].node == node {
                    result.places[place].isBlocked = true
                }
            // The whole node takes nothing.
            case .standby, .ignored, nil: break
            }
            result.failures.append(.init(node: node, count: record.countAgainstNode, reason: reason))
        }
        // A node that leaves or is lost gives up its unmanaged resources too, but nothing starts them elsewhere.
        if !resource.managed {
            result.isManaged = false
            if let current = situation.current[resource.name], case .unavailable? = situation.nodes[current.node] {
                result.places = []
            }
        }
        result.failures.sort { $0.node ?? 0 < $1.node ?? 0 }
        let standing: NodeID? = situation.standingOrders.first {
            $0.kind == .prefer && $0.score == nil && $0.resource == resource.name
        }?.node
        result.orderedTo = (situation.moves[resource.name] ?? standing).flatMap { numbers[$0] }
        return result
    }
}
