import ClusterModel
import Primitives
import ReplicatedState

/// How the resource agent of a database remembers which instance has the newest rows.
enum DatabaseAgent: Sendable {
    /// A cluster attribute names the last primary, as with redis and `wait_last_known_master`.
    case lastPrimary
    /// The primary marks each replica in a permanent node attribute, as with pgsql and synchronous replication.
    case replicaStatus
    /// All nodes publish their position in a transient attribute, and the highest starts, as with galera.
    case positions
    /// Every instance that has data is offered, as with redis by default.
    case anyReplica

    /// The agents that offer no stale instance.
    static let careful: [DatabaseAgent] = [.lastPrimary, .replicaStatus, .positions]

    /// What one call of the agent can see.
    struct Call: Sendable {
        let node: NodeID
        /// The nodes that can have an instance, with their names.
        let nodes: [(id: NodeID, name: NodeName)]
        let attributes: RecordedAttributes
        /// Whether the status shows a primary.
        let seesPrimary: Bool
        /// Whether this instance replicates from a primary.
        let isFollowing: Bool
        /// The replicas that are connected to this instance.
        let followers: Set<NodeID>
        /// Its newest row; nil for an empty data directory.
        let position: Int?
        /// How many monitors have run since the start.
        let monitors: Int

        fileprivate var name: NodeName? { nodes.first { $0.id == node }?.name }
    }

    static let score: String = RecordedAttributes.scoreName(of: SiteService.database.name)
    private static let lastPrimaryKey: String = "db_REPL_INFO"
    private static let statusKey: String = "db-data-status"
    private static let positionKey: String = "db-position"
    private static let streaming: String = "STREAMING"
    private static let disconnected: String = "DISCONNECT"
    /// The monitors for which pgsql lets the other candidates publish their positions.
    private static let electionMonitors: Int = 3

    /// The start or a monitor of an unpromoted instance.
    func monitor(_ call: Call) -> [AttributeChange] {
        let own: AttributeOwner = .node(call.node, .reboot)
        func offer(_ score: Int?) -> AttributeChange { AttributeChange(own, Self.score, score.map { "\($0)" }) }
        let publish: AttributeChange = AttributeChange(own, Self.positionKey, "\(call.position ?? -1)")
        let withdraw: AttributeChange = AttributeChange(own, Self.positionKey, nil)
        let published: [Int] = call.nodes.compactMap {
            call.attributes[.node($0.id, .reboot)][Self.positionKey].flatMap { Int($0) }
        }
        let isNewest: Bool = call.position.map { own in published.allSatisfy { $0 <= own } } ?? false
        switch self {
        case .lastPrimary:
            // Like the real agent, it never revises a score.
            guard call.attributes[own][Self.score] == nil, call.position != nil else { return [] }
            if call.seesPrimary { return call.isFollowing ? [offer(1)] : [] }
            return call.attributes[.cluster][Self.lastPrimaryKey].map { $0 == call.name ? [offer(1000)] : [] }
                ?? [offer(1)]
        case .anyReplica: return call.position == nil ? [] : [offer(1)]
        case .replicaStatus:
            if call.seesPrimary { return [withdraw] }
            guard call.attributes[.node(call.node, .forever)][Self.statusKey] != Self.disconnected else {
                return [offer(nil), withdraw]
            }
            return [publish] + (call.monitors >= Self.electionMonitors && isNewest ? [offer(1000)] : [])
        case .positions:
            if call.seesPrimary { return [withdraw] + (call.isFollowing ? [offer(100)] : []) }
            return [publish] + (published.count == call.nodes.count && isNewest ? [offer(100)] : [])
        }
    }

    /// The promotion or a monitor of the primary.
    func lead(_ call: Call) -> [AttributeChange] {
        let own: AttributeOwner = .node(call.node, .reboot)
        switch self {
        case .lastPrimary: return [AttributeChange(.cluster, Self.lastPrimaryKey, call.name)]
        case .positions: return [AttributeChange(own, Self.positionKey, nil)]
        case .anyReplica: return [AttributeChange(own, Self.score, "1000")]
        case .replicaStatus:
            let marks: [AttributeChange] = call.nodes.flatMap { node, _ in
                let (status, score): (String, String?) =
                    node == call.node
                    ? ("LATEST", "1000")
                    : call.followers.contains(node) ? (Self.streaming, "100") : (Self.disconnected, nil)
                return [
                    AttributeChange(.node(node, .forever), Self.statusKey, status),
                    AttributeChange(.node(node, .reboot), Self.score, score),
                ]
            }
            return marks + [AttributeChange(own, Self.positionKey, nil)]
        }
    }

    func stop(on node: NodeID) -> [AttributeChange] {
        [Self.score, Self.positionKey].map { AttributeChange(.node(node, .reboot), $0, nil) }
    }

    /// The replicas that must have a row before the primary acknowledges it.
    func synchronousReplicas(_ recorded: RecordedAttributes?) -> [NodeID] {
        guard self == .replicaStatus else { return [] }
        return (recorded?.lasting ?? [:]).filter { $0.value[Self.statusKey] == Self.streaming }.map(\.key)
    }
}
