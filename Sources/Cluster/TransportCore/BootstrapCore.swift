internal import Bytes
public import ClusterModel
public import Primitives

/// Decides how a node without an identity becomes a member (rule 4.1-d).
///
/// It joins if any node is a member. Only the first node of the list founds a cluster, and only after all others have
/// been empty, with the same volumes, in two consecutive rounds: then all were empty at one moment.
public struct BootstrapCore: Sendable {
    /// What follows from a round of queries.
    public enum Step: Hashable, Sendable {
        /// Ask again; the reasons are for the operator.
        case wait([String])
        /// Join with this token.
        case join(String)
        /// Found the cluster with these volumes.
        case found([NodeName: Random128])
        /// Waiting cannot help.
        case fail(String)
    }

    /// What this node asks.
    public let query: BootstrapQuery
    /// The nodes that it asks.
    public let peers: [Node]
    private let founder: NodeName?
    /// The volumes of the last round, if all nodes were empty in it.
    private var lastRound: [NodeName: Random128]?

    /// Begins for one node of a list.
    public init(cluster: String, nodes: [Node], own: NodeName, lastNodeServes: Bool, volume: Random128) {
        let plan: [String] =
            ["\(lastNodeServes)"]
            + nodes.flatMap { node in
                [node.name, node.role.rawValue] + node.addresses.map(\.description)
            }
        let checksum: UInt32 = CRC32C.checksum(Array(plan.joined(separator: " ").utf8))
        query = BootstrapQuery(cluster: cluster, node: own, volume: volume, plan: checksum)
        (peers, founder) = (nodes.filter { $0.name != own }, nodes.first?.name)
    }

    /// The answer to another node that has no identity.
    public func answer(_ other: BootstrapQuery) -> BootstrapAnswer {
        guard (other.cluster, other.plan) != (query.cluster, query.plan) else {
            return .empty(query.node, volume: query.volume)
        }
        return .refused("it has another cluster name, list of nodes or options; run the same command on every node")
    }

    /// Takes the answers to one round, whose queries were all sent after the previous round had ended.
    public mutating func conclude(_ answers: [NodeName: BootstrapAnswer]) -> Step {
        var volumes: [NodeName: Random128] = [query.node: query.volume]
        var (reasons, errors): ([String], [String]) = ([], [])
        let previous: [NodeName: Random128]? = lastRound.take()
        for name in peers.map(\.name) {
            switch answers[name] {
            case .token(let token)?: return .join(token)
            case .empty(name, let volume)?: volumes[name] = volume
            case .empty(let other, _)?: errors.append("\(other) answers at the address of \(name); correct the list")
            case .wait(let reason)?: reasons.append("\(name): \(reason)")
            case .refused(let reason)?: errors.append("\(name) refuses \(query.node): \(reason)")
            case .otherSecret?: reasons.append("\(name) has another secret")
            case nil, .isConfigured?: reasons.append("\(name) does not answer")
            }
        }
        if let error: String = errors.first ?? wrongSecret(answers) { return .fail(error) }
        guard reasons.isEmpty else { return .wait(reasons) }
        guard founder == query.node else { return .wait(["\(founder ?? "") has not founded the cluster yet"]) }
        if previous == volumes { return .found(volumes) }
        lastRound = volumes
        return .wait([])
    }

    /// Whether the answers to a member show that it was removed; one node may not have applied its addition yet.
    public static func isRemoved(_ answers: [NodeName: BootstrapAnswer]) -> Bool {
        answers.values.contains(.isConfigured(false)) && !answers.values.contains(.isConfigured(true))
    }

    /// This node's secret is the wrong one if no node shares it, and a member or all others have another.
    private func wrongSecret(_ answers: [NodeName: BootstrapAnswer]) -> String? {
        let others: [NodeName] = answers.filter { if case .otherSecret = $1 { true } else { false } }.keys.sorted()
        guard !others.isEmpty, others.count == answers.count,
            others.count == peers.count || answers.values.contains(.otherSecret(isMember: true))
        else { return nil }
        return "the secret is not that of \(others.joined(separator: ", ")); copy the same file to every node"
    }
}
