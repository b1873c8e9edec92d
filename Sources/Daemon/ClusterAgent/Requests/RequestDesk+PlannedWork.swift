import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import Recovery
import ReplicatedState

/// Restarts, and stops without a drain.
extension RequestDesk {
    /// What `--now` applies to; nil for unknown names, which the main request refuses.
    ///
    /// The core keeps one target and skips the drains of all that stops with it, so several names stand for `.all`.
    static func target(of scope: DrainScope, _ configuration: ClusterConfiguration) -> DrainTarget? {
        let targets: [DrainTarget] =
            switch scope {
            case .cluster: [.all]
            case .nodes(let names): configuration.nodes.filter { names.contains($0.name) }.map { .node($0.id) }
            case .resources(let names):
                names.filter { configuration.resource(named: configuration.firstMember(of: $0)) != nil }
                    .map { .resource($0) }
            }
        return targets.count > 1 ? .all : targets.first
    }

    /// Restarts a resource, or a group by its first member, which the others follow.
    func restart(_ name: ResourceName, on nodeName: NodeName?, _ state: ClusterState) -> Result<Beginning, Refusal> {
        let configuration: ClusterConfiguration = state.configuration
        let resource: ResourceName = configuration.firstMember(of: name)
        guard configuration.resources.contains(where: { $0.name == resource }) else {
            return .failure(Self.unknown(name, state))
        }
        guard state.protocolLevel >= RequestDeclaration.drainLevel else {
            let text: String = "a restart requires protocol level \(RequestDeclaration.drainLevel)"
            return .failure(Refusal(text, remedy: "upgrade every node, or disable and enable \(name)"))
        }
        var target: NodeID?
        switch nodeName.map({ node($0, state) }) {
        case .success(let id): target = id
        case .failure(let refusal): return .failure(refusal)
        case nil: break
        }
        let running: [(unit: ResourceName, node: NodeID)] = configuration.unitNames(of: resource).compactMap { unit in
            state.assignments[unit].flatMap { target == nil || $0.node == target ? (unit, $0.node) : nil }
        }
        guard !running.isEmpty, configuration.resource(named: resource)?.enabled == true else {
            let place: String = nodeName.map { " on \($0)" } ?? ""
            return .failure(Refusal("\(name) is not running\(place)", remedy: "see haven status"))
        }
        guard running.allSatisfy({ configuration.isManaged($0.unit, on: $0.node) }) else {
            let remedy: String = "end the maintenance, or run haven resource manage \(name)"
            return .failure(Refusal("\(name) is unmanaged or in maintenance", remedy: remedy))
        }
        return .success(.changes([.restart(resource: resource, node: target)]))
    }
}
