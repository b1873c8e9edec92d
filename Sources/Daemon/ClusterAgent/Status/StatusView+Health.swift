import ClusterModel
import NodeCore
import ReplicatedState

extension StatusBuilder {
    /// Nodes whose health speaks against them.
    var unhealthyNodes: [Finding] {
        guard let policy = core.state.configuration.properties.nodeHealth else { return [] }
        return core.state.configuration.nodes.compactMap { node in
            let attributes = core.state.attributes(of: node.id)
            let complaints = policy.complaints(in: attributes).map { "\($0.name)=\($0.value)" }
            if complaints.isEmpty { return nil }
            let score = policy.score(of: attributes)
            let text: String =
                "\(node.name) is unhealthy (\(complaints.joined(separator: ", "))): its node health score is \(score)"
            return Finding(.nodeUnhealthy, node: node.name, text)
        }
    }
}
