import Consensus
public import Primitives
public import ReplicatedState

/// The current session of each peer, and the latest report of each node; only a leader gets those of its peers.
@usableFromInline
struct PeerRegistry: Sendable {
    struct Session: Hashable, Sendable {
        let incarnation: Incarnation
        let id: SessionID
        /// The protocol level that both sides use.
        let level: UInt8
    }

    /// What storing a report did.
    enum Update: Hashable {
        /// A later report of the same session is stored already.
        case stale
        case unchanged
        case changed
    }

    /// This node's own report included.
    @usableFromInline private(set) var reports: [NodeID: NodeReport] = [:]
    private var sessions: [NodeID: Session] = [:]

    func session(of peer: NodeID) -> Session? { sessions[peer] }

    /// Replaces a peer's session, and drops a report from an earlier one.
    mutating func establish(_ session: Session, with peer: NodeID) {
        sessions[peer] = session
        if reports[peer]?.session != session.id { reports[peer] = nil }
    }

    /// Peers report to each new leader; what they sent in an earlier term may be long outdated.
    mutating func forgetReports(except own: NodeID) { reports = reports.filter { $0.key == own } }

    /// Whether a report is about its sender and belongs to the sender's current session.
    func accepts(_ report: NodeReport, from peer: NodeID) -> Bool {
        report.node == peer && report.session == sessions[peer]?.id
    }

    mutating func store(_ report: NodeReport) -> Update {
        let known: NodeReport? = reports[report.node]
        if let known, known.session == report.session, known.sequence > report.sequence { return .stale }
        reports[report.node] = report
        return known == report ? .unchanged : .changed
    }

    /// Whether a node has reported the results of its probes.
    func hasProbed(_ node: NodeID) -> Bool { reports[node]?.probed ?? false }

    /// Whether a node has reported a resource that is neither stopped nor failed.
    func hasActiveResources(_ node: NodeID) -> Bool { reports[node]?.resources.contains { !$0.state.isDown } ?? false }

    /// The nodes whose fence devices passed their last check from another node that is heard (rule 4.2-d).
    ///
    /// A node's check of its own device does not count, because another node will have to use the device.
    func fenceableNodes(isHeard: (NodeID) -> Bool) -> NodeSet {
        var nodes: NodeSet = NodeSet()
        for (node, report) in reports where isHeard(node) {
            for target in report.devices?.fenceable ?? [] where target != node { nodes.insert(target) }
        }
        return nodes
    }

    /// Whether a node can never report on resources of its earlier incarnation.
    ///
    /// That is so when it lacks the current configuration and cannot write its log to get it.
    func cannotProbe(_ node: NodeID, version: ConfigurationVersion, assignments: [ResourceName: Assignment]) -> Bool {
        guard let report: NodeReport = reports[node], report.storageFault != nil, report.version < version else {
            return false
        }
        return assignments.values.contains { $0.node == node && $0.incarnation < report.incarnation }
    }
}
