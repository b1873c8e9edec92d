import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import ReplicatedState

extension ClusterFacts {
    /// What resource agents may ask about the cluster.
    ///
    /// `joinedAs` names this node until the configuration does.
    init(_ status: StatusBuilder, attributes: RecordedAttributes, joinedAs: NodeName?) {
        let configuration: ClusterConfiguration = status.core.state.configuration
        let nodes: [ClusterFacts.Node] = configuration.nodes.map { node in
            var facts: ClusterFacts.Node = .init(name: node.name, id: node.id, isHeard: status.core.isHeard(node.id))
            facts.configured = node.attributes ?? [:]
            facts.lasting = attributes.lasting[node.id] ?? [:]
            facts.transient = attributes.transient[node.id] ?? [:]
            facts.utilization = node.utilization ?? [:]
            facts.foundUtilization = attributes.utilization?[node.id] ?? [:]
            return facts
        }
        let name: NodeName = configuration.node(status.core.id)?.name ?? joinedAs ?? ""
        self.init(node: name, isQuorate: status.isQuorate, nodes: nodes)
        options = attributes.cluster
        promotionBars = status.core.state.promotionBars
        for property in configuration.properties.listed { properties[property.name] = property.value }
    }
}
