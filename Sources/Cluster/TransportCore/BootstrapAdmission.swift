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
        /// Start the survivor's branch, as for an operator's change; the node asks again.
        case continueAlone
        /// Only answer.
        case answer(BootstrapAnswer)
    }

    /// The cluster's name.
    public var cluster: String
    /// The configured nodes.
    public var nodes: [Node]
    /// Whether the member has quorum and has applied the log, so that it knows of every removal.
    public var isCurrent: Bool = false
    /// Whether it has lost the other node of a pair, and would continue alone for a change (rule 4.2-e).
    public var isLastOfPair: Bool = false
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
            return decideWithoutQuorum(for: query.volume == BootstrapQuery.volumeOfMember ? nil : node)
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

    /// The other voter of a pair never returns with its vote if its own address answers without an identity.
    private func decideWithoutQuorum(for empty: Node?) -> Decision {
        guard let empty, empty.role.votes, nodes.count(where: \.role.votes) == 2, !running.contains(empty.id) else {
            return .answer(.wait("it is a member, but has no quorum; run haven quorum status there"))
        }
        if isLastOfPair { return .continueAlone }
        return .answer(
            .wait(
                "it has no quorum without \(empty.name); if no device fences it, make sure that its former host is off "
                    + "or runs none of the cluster's resources, and run there: "
                    + "haven stonith confirm \(empty.name) --yes"
            )
        )
    }
}
