public import Primitives

/// The way out that the status gives when nodes are missing.
extension QuorumView {
    /// The command that confirms these nodes as off.
    public static func confirmation(of nodes: [NodeName]) -> String {
        "haven stonith confirm \(nodes.joined(separator: " ")) --yes"
    }

    /// Whether there is evidence that a missing node runs, so that a confirmation would split the cluster.
    public var suspectsRunningPeer: Bool {
        isPeerServing == true || distinctFaults.contains { $0.fault != .portClosed }
    }

    /// The remedy for a lost quorum; nil while a fence may still restore it, or against evidence.
    var wayOut: String? {
        let awaitsFence: Bool = fencingFailure == nil && (bypassing != nil || wantedDead?.isEmpty == false)
        guard let confirmable, !awaitsFence, !suspectsRunningPeer else { return nil }
        return Self.advice(toConfirm: confirmable)
    }

    static func advice(toConfirm nodes: [NodeName]) -> String {
        let verbs: String = nodes.count == 1 ? "is off and has" : "are off and have"
        return "make sure that \(nodes.joined(separator: ", ")) \(verbs) no newer data that you need, then run "
            + confirmation(of: nodes)
    }
}
