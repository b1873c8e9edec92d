import AdminAPI
import ClusterModel
import LoadBalancerModel
import Primitives
import Recovery
import ReplicatedState

/// Finds the pools whose last healthy servers are affected by a standby or the loss of nodes.
struct PoolForecast {
    private enum Fate: Equatable {
        case serves
        /// It keeps running on a standby node.
        case standsBy
        /// It serves once this resource has started.
        case awaits(ResourceName)
        case ends(reason: String)
        /// It serves neither now nor afterwards.
        case idle
    }

    let before: ClusterState
    let after: ClusterState
    let resources: ResourceForecast
    let lost: Set<NodeID>

    /// `down` names the servers of each listener that are out of rotation; all others are assumed to pass their checks.
    func entries(down: [String: Set<String>]) -> [ForecastEffects.Pool] {
        guard !lost.isEmpty || after.configuration.nodes.contains(where: entersStandby) else { return [] }
        return after.configuration.listeners.compactMap { entry(for: $0, down: down[$0.name] ?? []) }
    }

    private func entersStandby(_ node: Node) -> Bool {
        node.standby && before.configuration.node(node.id)?.standby == false
    }

    private func entry(for listener: Listener, down: Set<String>) -> ForecastEffects.Pool? {
        var kept: [String] = []
        var ending: [String] = []
        var reasons: Set<String> = []
        var awaited: ResourceName?
        var isNewlyKept: Bool = false
        for server in listener.servers where server.state == .ready && server.weight > 0 {
            let node: Node? = server.clusterNode(in: after)
            let isUp: Bool = !down.contains(server.name)
            switch fate(of: server, on: node, isUp: isUp) {
            case .serves: return nil
            case .idle: break
            case .standsBy:
                kept.append(server.name)
                if let node, entersStandby(node) { isNewlyKept = true }
            case .awaits(let resource):
                awaited = resource
                if isUp { ending.append(server.name) }
            case .ends(let reason):
                ending.append(server.name)
                reasons.insert(reason)
            }
        }
        guard isNewlyKept || !ending.isEmpty else { return nil }
        if !kept.isEmpty {
            return .init(.kept, listener: listener.name, servers: kept, reason: "no other server is up")
        }
        if let awaited {
            return .init(.interrupted, listener: listener.name, servers: ending, reason: "\(awaited) must start again")
        }
        return .init(
            .emptied,
            listener: listener.name,
            servers: ending,
            reason: reasons.sorted().joined(separator: ", ")
        )
    }

    private func fate(of server: Server, on node: Node?, isUp: Bool) -> Fate {
        if let node, lost.contains(node.id) { return isUp ? .ends(reason: "\(node.name) is lost") : .idle }
        let undisturbed: Fate = !isUp ? .idle : node?.standby == true ? .standsBy : .serves
        guard let resource: ResourceName = server.resource else { return undisturbed }
        func isHere(_ place: NodeID?) -> Bool { place != nil && (node == nil || place == node?.id) }
        let units: [ResourceName] = after.configuration.unitNames(of: resource).filter { !UnitName.isPromotion($0) }
        let running: [ResourceName] = units.filter { isHere(before.assignments[$0]?.node) }
        let continues: Bool = running.contains { unit in
            resources.places[unit] == before.assignments[unit]?.node && resources.transition.restarts[unit] == nil
        }
        if continues { return undisturbed }
        if units.contains(where: { isHere(resources.places[$0]) }) { return .awaits(resource) }
        if running.isEmpty { return after.configuration.isManaged(resource, on: node?.id) ? .idle : undisturbed }
        return isUp ? .ends(reason: "\(resource) is stopped") : .idle
    }
}
