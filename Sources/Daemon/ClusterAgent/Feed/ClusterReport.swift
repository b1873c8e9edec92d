import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState

/// The cluster as one node reports it at one moment; the input of the feed's documents.
struct ClusterReport {
    /// What `haven status` shows on this node.
    let status: StatusView
    /// What `haven why` shows; empty without a leader.
    let placements: [PlacementView]
    /// What `haven status --check` says, with parameters masked.
    let health: ClusterHealth
    /// The wall clock, in milliseconds since 1970.
    let time: Int64
    let load: AgentLoad

    /// This node's name.
    var node: NodeName { status.agent?.node ?? status.answeredBy }

    /// Whether the states of resources and fence devices on other nodes are known.
    var knowsOtherNodes: Bool { status.quorum.isQuorate && health.level != .unknown }

    /// Completes the leader's summary, or without one this node's own status, with what only this node knows.
    init(summary: LeaderSummary?, own: StatusView, local: LocalStatus, mask: ParameterMask, time: Int64) {
        var status: StatusView = summary?.status ?? own
        status.listeners = own.listeners
        status.quorum.arbiter = own.quorum.arbiter
        if case .status(let completed) = local.added(to: .status(status)) { status = completed }

        if summary == nil, own.quorum.isQuorate {
            health = ClusterHealth(unknown: "no status from the leader\(own.quorum.leader.map { " \($0)" } ?? "")")
        } else {
            health = ClusterHealth(status) { mask($0) }
        }
        for (index, node) in status.nodes.enumerated() {
            status.nodes[index].lastHeard = own.nodes.first { $0.id == node.id }?.lastHeard
        }
        self.status = status
        placements = summary?.placements ?? []
        self.time = time
        load = local.load
    }
}
