public import Primitives
public import ReplicatedState

/// What resource agents ask about the cluster, as one node knows it by itself: no leader is needed for the answer.
public struct ClusterFacts: Hashable, Codable, Sendable {
    /// The node that answers.
    public var node: NodeName
    /// Whether it is part of a quorum.
    public var isQuorate: Bool
    /// All machines, in the order of their numbers.
    public var nodes: [Node]
    /// Options of the cluster that resource agents made up.
    public var options: [String: String] = [:]
    /// The cluster's properties, by the names that operators use.
    public var properties: [String: String] = [:]
    /// The nodes on which a resource must not be promoted; nil for none.
    public var promotionBars: [PromotionBar]?

    /// A machine.
    public struct Node: Hashable, Codable, Sendable {
        /// Its name.
        public var name: NodeName
        /// Its number.
        public var id: NodeID
        /// Whether it is heard now.
        public var isHeard: Bool
        /// Attributes that operators have set.
        public var configured: [String: String] = [:]
        /// Attributes that resource agents have noted for ever.
        public var lasting: [String: String] = [:]
        /// Attributes that resource agents have noted until the machine starts again.
        public var transient: [String: String] = [:]
        /// How much room for resources it has, as operators have set it.
        public var utilization: [String: Int] = [:]
        /// How much room resource agents have found there, as numbers; that counts before what operators have set.
        public var foundUtilization: [String: String] = [:]
        /// All attributes; of two with the same name the more fleeting one counts.
        public var attributes: [String: String] { configured.merging(lasting) { $1 }.merging(transient) { $1 } }

        /// Describes a machine without attributes.
        public init(name: NodeName, id: NodeID, isHeard: Bool) {
            self.name = name
            self.id = id
            self.isHeard = isHeard
        }
    }

    /// States what is known of machines; the rest is filled in afterwards.
    public init(node: NodeName, isQuorate: Bool, nodes: [Node]) {
        self.node = node
        self.isQuorate = isQuorate
        self.nodes = nodes
    }
}
