public import ClusterModel
public import Primitives

/// What a member knows, and from that whether it admits a node that has the bootstrap secret (rule 4.1-d).
public struct BootstrapAdmission: Sendable {
    /// What to do with a query.
    public enum Decision: Hashable, Sendable {
        /// Issue a token for the identity of a founding node, which votes at once.
        case founder(NodeID)
        /// Issue a token for a learner.
        case learner(NodeID)
        /// Only answer.
        case answer(BootstrapAnswer)
    }

    /// The cluster's name.
    public var cluster: String
    /// The configured nodes.
    public var nodes: [Node]
    /// Whether the member has quorum and has applied the log, so that it knows of every removal.
    public var isCurrent: Bool = false
    /// Whether its log is the one that the cluster began with.
    public var isOriginalBranch: Bool = true
    /// The nodes whose agents it hears, and itself.
    public var running: Set<NodeID> = []
    /// Above which number the incarnations of a node must begin, if it has run before.
    public var floors: [NodeID: Incarnation] = [:]

    /// A member without quorum that has heard no other node.
    public init(cluster: String, nodes: [Node]) { (self.cluster, self.nodes) = (cluster, nodes) }

    /// Decides on an authenticated query from an address.
    public func decide(_ query: BootstrapQuery, from: IPAddress, foundingVolumes: [NodeName: Random128]) -> Decision {
        guard query.cluster == cluster else { return .answer(.refused("it belongs to the cluster \"\(cluster)\"")) }
        let node: Node? = nodes.first { $0.name == query.node && $0.addresses.contains(from) }
        // A volume that has never had an identity has forgotten no vote.
        if let node, isOriginalBranch, foundingVolumes[node.name] == query.volume, floors[node.id] == nil {
            return .founder(node.id)
        }
        guard isCurrent else {
            return .answer(.wait("it is a member, but has no quorum; run haven quorum status there"))
        }
        if query.volume == BootstrapQuery.volumeOfMember {
            return .answer(.isConfigured(nodes.contains { $0.name == query.node }))
        }
        guard let node else {
            let command: String = nodes.contains { $0.name == query.node } ? "replace" : "add"
            let remedy: String = "to admit it, run on a member: haven node \(command) \(query.node)=\(from) --token"
            return .answer(.refused("the cluster has no node \(query.node) at \(from), or has removed it; \(remedy)"))
        }
        guard !running.contains(node.id) else { return .answer(.wait("it still hears an agent of \(node.name)")) }
        return .learner(node.id)
    }
}
