import ClusterModel
import Primitives
import ReplicatedState

extension HealthFindings {
    /// Quorum and nodes.
    mutating func addMembership(_ status: StatusView) {
        if !status.quorum.knowsResources { problems.append(Self.noQuorum(status)) }
        for node in status.nodes {
            if let condition: String = Self.condition(of: node) {
                problems.append(Self.absence(of: node, "node \(node.name) \(condition)", in: status))
            } else if node.maintenance || node.standby {
                notes.append("\(node.name) in \(node.maintenance ? "maintenance" : "standby")")
            }
        }
        if status.maintenanceMode == true {
            // Ending it by hand would skip the takeover's checks.
            let takeover: Finding? = status.findings?.first { $0.code == .takeoverInterrupted }
            let remedy: String? = takeover.map { "the takeover ends it; \($0.remedy ?? "resume it")" }
            problems.append(
                Finding(.maintenanceMode, "maintenance-mode is on, so nothing is recovered", remedy: remedy)
            )
        }
    }

    private static func noQuorum(_ status: StatusView) -> Finding {
        let (quorum, own): (QuorumView, NodeName) = (status.quorum, status.answeredBy)
        let heard: Int = quorum.voters.count(where: \.isHeard)
        var causes: [String] = []
        var remedy: String?
        if let first = quorum.distinctFaults.first {
            causes.append(first.fault.cause(on: own, peer: first.peer))
            remedy = first.fault.remedy(on: own, peer: first.peer)
        } else if heard == 1, quorum.voters.contains(where: { !$0.isHeard && $0.isProvenDead != true }) {
            remedy = "check the network and firewall (UDP port \(PeerFault.port)) of \(own); see haven quorum status"
        }
        if let wayOut: String = quorum.wayOut {
            remedy = [remedy, wayOut].compactMap(\.self).joined(separator: "; or ")
        }
        if quorum.isPeerServing == true { causes.append(QuorumView.peerServingText) }
        if let others: [NodeName] = quorum.mayHaveContinued {
            causes.append("it has booted, and waits until it hears \(others.joined(separator: ", ")) or reads them off")
        }
        let message: String = "no quorum on \(own) (\(heard) of \(quorum.voters.count) voters reachable)"
        return Finding(.noQuorum, .critical, message, cause: causes.joined(separator: "; "), remedy: remedy)
    }

    private static func absence(of node: NodeView, _ message: String, in status: StatusView) -> Finding {
        var finding: Finding = Finding(
            node.state == .suspect ? .nodeSuspect : .nodeOffline,
            subject: node.name,
            message
        )
        guard node.state != .fencing else {
            finding.remedy = "see haven stonith history \(node.name)"
            return finding
        }
        if node.isKeptOff == true {
            finding.cause = "it was fenced repeatedly, and stays off because of stonith-loop-limit"
            finding.remedy = "find the cause with haven stonith history \(node.name), then power it on"
        } else if let fault: PeerFault = status.quorum.peerFaults?[node.name] {
            finding.cause = fault.cause(on: status.answeredBy, peer: node.name)
            finding.remedy = fault.remedy(on: status.answeredBy, peer: node.name)
        } else if status.quorum.isPeerServing == true {
            finding.cause = "it still answers for a virtual IP"
            finding.remedy = PeerFault.heardByOthers.remedy(on: status.answeredBy, peer: node.name)
        } else if node.state == .pending || node.state == .lost && node.isStopped != true {
            finding.remedy = PeerFault.checklist(for: node.name)
        }
        if status.quorum.isQuorate, status.quorum.confirmable?.contains(node.name) == true,
            status.quorum.peerFaults?[node.name] ?? .portClosed == .portClosed
        {
            finding.remedy = [finding.remedy, QuorumView.advice(toConfirm: [node.name])].compactMap(\.self)
                .joined(separator: "; or ")
        }
        return finding
    }

    /// Nil for a node that is online.
    private static func condition(of node: NodeView) -> String? {
        switch node.state {
        case .online: nil
        case .suspect: "is missing heartbeats"
        case .pending: "has not joined"
        case .fenced: node.isConfirmedOff == true ? "is OFFLINE (confirmed off)" : "is OFFLINE (fenced)"
        case .fencing: node.isOffline ? "is OFFLINE (being fenced)" : "is being fenced"
        case .lost: "is OFFLINE" + (node.isStopped == true ? " (stopped)" : node.isUnclean == true ? " (UNCLEAN)" : "")
        }
    }
}
