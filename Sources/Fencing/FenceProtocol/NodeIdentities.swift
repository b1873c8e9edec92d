public import Primitives

/// The DMI UUIDs of the nodes, which show whose BMC a fence device reaches.
public struct NodeIdentities: Hashable, Sendable {
    /// What the UUIDs from a BMC prove about the node that it is to fence.
    public enum Verdict: Hashable, Sendable {
        /// It is that node's BMC.
        case matches
        /// It is the BMC of this other node.
        case belongsTo(NodeName)
        /// Nothing.
        case unproven
    }

    private let reported: Set<NodeName>
    private let uuids: [NodeName: SystemUUID]

    /// Takes what each node has reported; text that is no UUID means that the node has none.
    public init(_ reports: [NodeName: String] = [:]) {
        reported = Set(reports.keys)
        uuids = reports.compactMapValues(SystemUUID.init).filter { !$0.value.isPlaceholder }
    }

    /// Whether asking the node's BMC can prove anything.
    ///
    /// A node that has not reported yet may turn out to share its UUID with another one.
    public func canJudge(_ node: NodeName) -> Bool { reported.contains(node) && !uuids.isEmpty }

    /// Compares what a BMC reports; only a match with exactly one node is proof.
    public func verdict(on seen: [SystemUUID], for node: NodeName) -> Verdict {
        let owners: [NodeName] = Array(uuids.filter { seen.contains(where: $0.value.isSame) }.keys)
        guard canJudge(node), owners.count == 1 else { return .unproven }
        return owners[0] == node ? .matches : .belongsTo(owners[0])
    }
}
