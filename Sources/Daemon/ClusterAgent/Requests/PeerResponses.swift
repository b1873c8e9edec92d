import AdminAPI
import LoadBalancerModel
import Primitives

/// The responses of all peers to one query, and how each kind is merged with this node's own.
struct PeerResponses {
    private let peers: [(id: NodeID, name: NodeName, response: AdminResponse?)]

    init(_ responses: [NodeID: AdminResponse], from nodes: [NodeID], name: (NodeID) -> NodeName) {
        peers = nodes.map { ($0, name($0), responses[$0]) }
    }

    private var responses: [AdminResponse] { peers.compactMap(\.response) }
    private var silent: [NodeName] { peers.filter { $0.response == nil }.sorted { $0.id < $1.id }.map(\.name) }

    /// The proxies of all nodes.
    ///
    /// A peer that responded with a failure counts as silent.
    func merged(into own: LoadBalancerReport) -> AdminResponse {
        var report: LoadBalancerReport = own
        for peer in peers {
            if case .loadBalancer(let part)? = peer.response {
                report.nodes += part.nodes
            } else {
                report.silent.append(peer.name)
            }
        }
        return .loadBalancer(report)
    }

    /// The alert tests of all nodes.
    ///
    /// A node that does not have the alerts yet counts as silent.
    func merged(into own: AlertTestReport) -> AdminResponse {
        var report: AlertTestReport = own
        for peer in peers {
            if case .alertTest(let part)? = peer.response, !part.deliveries.isEmpty {
                report.deliveries += part.deliveries
            } else {
                report.silent.append(peer.name)
            }
        }
        return .alertTest(report)
    }

    /// The sessions of these nodes together; a failure if one of them has not reported its own.
    func summedSessions(of nodes: [NodeID]) -> AdminResponse {
        var sum: [TrackedServer: Int64] = [:]
        for peer in peers where nodes.contains(peer.id) {
            guard case .serverSessions(let part)? = peer.response else {
                return .failed(AdminFailure(.timeout, "\(peer.name) did not report its sessions"))
            }
            sum.merge(part, uniquingKeysWith: &+)
        }
        return .serverSessions(sum)
    }

    /// The decisions of all nodes.
    func mergedHistory(own: AdminResponse) -> AdminResponse {
        var entries: [HistoryEntry] = []
        for case .history(let part) in [own] + responses { entries += part.entries }
        var view: HistoryView = HistoryView(entries)
        view.silent = silent
        return .history(view)
    }

    /// The decision from the first peer that has it; otherwise this node's failure, naming the silent peers.
    func firstDecision(own: AdminResponse) -> AdminResponse {
        for case .decision(let found) in responses { return .decision(found) }
        guard case .failed(var failure) = own, !silent.isEmpty else { return own }
        failure.message += ", and \(silent.joined(separator: ", ")) did not answer"
        return .failed(failure)
    }
}
