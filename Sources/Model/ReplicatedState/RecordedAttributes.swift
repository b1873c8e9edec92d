public import ClusterModel
import ConfigurationSchema
public import Primitives

/// What resource agents have written down: Pacemaker's transient attributes of nodes, the permanent ones that no operator
/// set, and options of the cluster that agents made up.
///
/// It is no part of the configuration: a file that is applied must not take from a database what it knows of its copies.
public struct RecordedAttributes: Hashable, Codable, Sendable {
    /// Those of nodes that last until the machine starts again.
    public var transient: [NodeID: [String: String]] = [:]
    /// Those of nodes that last for ever.
    public var lasting: [NodeID: [String: String]] = [:]
    /// Those of the cluster, which last for ever.
    public var cluster: [String: String] = [:]
    /// How much room agents have found on nodes, as numbers; nil for none.
    public var utilization: [NodeID: [String: String]]?
    /// The newest batch of each node's own agents; absent while only others have said something of it.
    public var batches: [NodeID: AttributeBatch] = [:]
    /// The attributes that still have their value from `AgentState`; nil for none.
    var imported: [ImportedAttribute]?

    /// Nothing.
    public init() {}

    /// The attribute that holds a resource's promotion score.
    public static func scoreName(of resource: ResourceName) -> String { "master-\(resource)" }

    /// The attributes of one owner.
    public subscript(owner: AttributeOwner) -> [String: String] {
        get {
            switch owner {
            case .node(let node, .reboot): transient[node] ?? [:]
            case .node(let node, .forever): lasting[node] ?? [:]
            case .utilization(let node): utilization?[node] ?? [:]
            case .cluster: cluster
            }
        }
        set {
            let kept = newValue.isEmpty ? nil : newValue
            switch owner {
            case .node(let node, .reboot): transient[node] = kept
            case .node(let node, .forever): lasting[node] = kept
            case .utilization(let node):
                var rooms = utilization ?? [:]
                rooms[node] = kept
                utilization = rooms.isEmpty ? nil : rooms
            case .cluster: cluster = newValue
            }
        }
    }

    /// Makes a change.
    public mutating func make(_ change: AttributeChange) {
        self[change.owner][change.name] = change.value
        imported.orEmpty.removeAll { $0.owner == change.owner && $0.name == change.name }
    }

    /// Why a change cannot be made; nil when it can.
    public func objection(to change: AttributeChange) -> String? {
        let name = change.name
        if let violation = AttributeRule.violation(name: name) { return violation }
        guard let value = change.value else { return nil }
        let present = self[change.owner]
        if present[name] == nil, present.count >= AttributeRule.mostPerOwner {
            return "\(name) would exceed the limit of \(AttributeRule.mostPerOwner) attributes"
        }
        if case .utilization = change.owner,
            Int(value).map({ $0 >= 0 && $0 <= ConfigurationLimits.room.upperBound }) != true
        {
            return
                "utilization \(name) cannot be \"\(value.prefix(AttributeRule.longestName))\": it must be an "
                + "integer from 0 to \(ConfigurationLimits.room.upperBound)"
        }
        return AttributeRule.violation(name, value: value)
    }
}

/// What an attribute belongs to, and how long it lasts.
public enum AttributeOwner: Hashable, Codable, Sendable {
    /// A node.
    case node(NodeID, AttributeLifetime)
    /// A node, as how much room it has for resources; that lasts for ever.
    case utilization(NodeID)
    /// The cluster; such attributes last for ever.
    case cluster

    fileprivate var node: NodeID? {
        switch self {
        case .node(let node, _), .utilization(let node): node
        case .cluster: nil
        }
    }
}

/// How long an attribute of a node lasts, in Pacemaker's words.
public enum AttributeLifetime: String, Codable, Sendable {
    /// Until the machine starts again, leaves the cluster or is powered off.
    case reboot
    /// For ever.
    case forever
}

/// One attribute that a resource agent sets or forgets.
public struct AttributeChange: Hashable, Codable, Sendable {
    /// What it belongs to.
    public var owner: AttributeOwner
    /// Its name.
    public var name: String
    /// Its value; nil for none any more.
    public var value: String?

    /// States all three.
    public init(_ owner: AttributeOwner, _ name: String, _ value: String?) {
        self.owner = owner
        self.name = name
        self.value = value
    }
}

/// Where changes of attributes come from, so that none counts once a later one is known.
public struct AttributeBatch: Hashable, Codable, Sendable {
    /// The node whose agents said it.
    public var node: NodeID
    /// The life of that machine, drawn by the first start of havend after its own: what was noted in an earlier one holds no
    /// more.
    public var life: Random128
    /// Higher than that of every earlier batch of this life.
    public var number: UInt64
    /// The promoted roles that the node had when its agents made the changes; nil for none.
    public var roles: [ResourceName]?

    /// The agent that sent it, from the upper half of `number`.
    var incarnation: Incarnation { number >> 32 }

    /// States all three.
    public init(node: NodeID, life: Random128, number: UInt64) {
        self.node = node
        self.life = life
        self.number = number
    }
}

extension ClusterState {
    /// What rules see of a node, the newest word about each attribute, with Pacemaker's built-in ones.
    ///
    /// - Parameters:
    ///   - node: The node.
    ///   - leader: The node that decides, for `#is_dc`.
    /// - Returns: Names and values; empty for a node that is not configured.
    public func attributes(of node: NodeID, leader: NodeID? = nil) -> [String: String] {
        guard let known = configuration.node(node) else { return [:] }
        var result = known.attributes ?? [:]
        for newer in [recorded?.lasting[node], recorded?.transient[node]] {
            if let newer { result.merge(newer) { _, new in new } }
        }
        result["#uname"] = known.name
        result["#id"] = String(node.rawValue)
        result["#kind"] = "cluster"
        result["#is_dc"] = node == leader ? "true" : "false"
        result["#cluster-name"] = configuration.name
        result["#site-name"] = result["site-name"] ?? configuration.name
        return result
    }

    /// How much room a node has, by kind: what agents have found there, and for other kinds what operators have set.
    public func utilization(of node: Node) -> [String: Int]? {
        guard let found = recorded?.utilization?[node.id] else { return node.utilization }
        return (node.utilization ?? [:]).merging(found.compactMapValues { Int($0) }) { _, found in found }
    }

    /// The attributes of all nodes that rules look at, and those about health where that counts: placement need not be
    /// decided anew for others.
    ///
    /// - Parameter leader: The node that decides.
    /// - Returns: By node, names and values; empty where nobody looks at any.
    public func attributesForRules(leader: NodeID?) -> [NodeID: [String: String]] {
        let rules = configuration.locationRules ?? []
        let mindsHealth = configuration.properties.nodeHealth?.isUsed ?? false
        if rules.isEmpty, !mindsHealth { return [:] }
        let names = rules.reduce(into: Set(rules.compactMap(\.scoreAttribute))) { $1.rule.addNames(to: &$0) }
        var result: [NodeID: [String: String]] = [:]
        for node in configuration.nodes {
            result[node.id] = attributes(of: node.id, leader: leader).filter { name, _ in
                names.contains(name) || mindsHealth && name.hasPrefix(NodeHealthPolicy.prefix)
            }
        }
        return result
    }

    /// How much a resource's agent wants to be promoted on a node: Pacemaker's `master-RESOURCE`, as `crm_master` and
    /// `crm_attribute --promotion` write it.
    ///
    /// - Returns: Nil where the agent has not said, or has said something else than a score.
    public func promotionScore(of resource: ResourceName, on node: NodeID) -> Score? {
        if barsPromotion(of: resource, on: node) { return .minusInfinity }
        let name: String = RecordedAttributes.scoreName(of: resource)
        let text =
            recorded?.transient[node]?[name] ?? recorded?.lasting[node]?[name]
            ?? configuration.node(node)?.attributes?[name]
        return text.flatMap { Score($0) }
    }

    /// The same for all nodes of which the agent has said so.
    public func promotionScores(of resource: ResourceName) -> [NodeID: Score] {
        var scores: [NodeID: Score] = [:]
        for node in configuration.nodes { scores[node.id] = promotionScore(of: resource, on: node.id) }
        return scores
    }

    /// Makes all changes or, where one cannot be made, none.
    ///
    /// - Parameters:
    ///   - changes: What a node's resource agents have said, in order.
    ///   - batch: Where they come from; what was noted in an earlier life of that machine is forgotten first.
    /// - Returns: What became of them.
    mutating func record(_ changes: [AttributeChange], _ batch: AttributeBatch) -> RequestAnswer {
        let node = batch.node
        guard configuration.node(node) != nil else { return .refused("\(node) is not a node of this cluster") }
        var result = recorded ?? RecordedAttributes()
        if let known = result.batches[node] {
            if known.life == batch.life, known.number >= batch.number { return .applied(version) }
            if known.life != batch.life { result.transient[node] = nil }
        }
        result.batches[node] = AttributeBatch(node: node, life: batch.life, number: batch.number)
        // A primary that was cut off has marked its replicas as disconnected, and one of them has replaced it since.
        let isSuperseded: Bool = batch.roles?.allSatisfy { assignments[$0].map { $0.node != node } ?? false } ?? false
        for change in changes where !isSuperseded || change.owner.node == node {
            if let owner: NodeID = change.owner.node, configuration.node(owner) == nil {
                return .refused("\(owner) is not a node of this cluster")
            }
            if let objection = result.objection(to: change) { return .refused(objection) }
            result.make(change)
        }
        recorded = result
        return .applied(version)
    }

    /// The `roles` of a batch that a node's agents begin now.
    public func promotedRoles(on node: NodeID) -> [ResourceName]? {
        guard protocolLevel >= Self.dataAwareLevel, configuration.hasPromotableClone else { return nil }
        let roles: [ResourceName] = assignments.filter { $1.node == node && UnitName.isPromotion($0) }.keys.sorted()
        return roles.isEmpty ? nil : roles
    }

    /// Drops the score that an earlier agent of a node has recorded for an instance that now starts there.
    ///
    /// It describes a process that is gone, and the node's notice of its reboot may come after the leader has used it.
    mutating func dropOutdatedScore(for start: NewAssignment) {
        guard protocolLevel >= Self.dataAwareLevel, let last: AttributeBatch = recorded?.batches[start.node],
            last.incarnation < start.incarnation,
            let unit: Resource = configuration.resource(named: start.resource), unit.isPromotableInstance
        else { return }
        let name: String = RecordedAttributes.scoreName(of: UnitName.configured(unit.name))
        recorded?.make(AttributeChange(.node(start.node, .reboot), name, nil))
    }

    /// A node that is off, or has left, has nothing of what its agents noted, unless it has started anew since.
    mutating func forgetTransientAttributes(of node: NodeID, upTo incarnation: Incarnation) {
        guard recorded != nil, incarnations[node, default: 0] <= incarnation else { return }
        recorded?.transient[node] = nil
        recorded?.batches[node] = nil
    }

    /// Forgets attributes of machines that are no nodes any more.
    mutating func forgetAttributes(except nodes: Set<NodeID>) {
        guard var result = recorded else { return }
        result.transient = result.transient.filter { nodes.contains($0.key) }
        result.lasting = result.lasting.filter { nodes.contains($0.key) }
        result.utilization = result.utilization?.filter { nodes.contains($0.key) }
        result.batches = result.batches.filter { nodes.contains($0.key) }
        recorded = result
    }
}
