import ClusterModel
import Consensus
import Primitives
import ReplicatedState

/// What the dispatcher and the delegate need to know about their node at one moment.
struct FenceContext {
    let own: NodeID
    var incarnation: Incarnation
    var state: ClusterState
    var appliedIndex: LogIndex
    var term: Term
    var leader: NodeID?
    var holdsLease: Bool
    /// The incarnations of the peers that are heard and support delegation.
    var peers: [NodeID: Incarnation] = [:]
    /// The nodes that can begin a task now, with their device checks.
    var candidates: [NodeID: DeviceChecks] = [:]
    var now: Instant

    func name(of node: NodeID) -> String { state.configuration.node(node)?.name ?? node.description }
}

extension FenceContext {
    /// An initializer would otherwise take a copy of the whole core, and `borrowing` forbids copying its fields.
    init(_ core: __shared NodeCore, now: Instant) {
        self.init(
            own: core.id,
            incarnation: core.incarnation,
            state: core.state,
            appliedIndex: core.appliedIndex,
            term: core.consensus.term,
            leader: core.consensus.leader,
            holdsLease: core.consensus.holdsLease(at: now),
            now: now
        )
        candidates[own] = core.reports[own]?.devices ?? DeviceChecks()
        for node in state.configuration.nodes.map(\.id) where node != own && core.isHeard(node) {
            guard let session: PeerRegistry.Session = core.peers.session(of: node),
                session.level >= FenceMessage.protocolLevel
            else { continue }
            peers[node] = session.incarnation
            guard core.consensus.state(of: node) == .alive(holdsLease: true), state.fences[node]?.outcome != .ordered,
                let report: NodeReport = core.reports[node], report.storageFault == nil
            else { continue }
            candidates[node] = report.devices ?? DeviceChecks()
        }
    }
}
