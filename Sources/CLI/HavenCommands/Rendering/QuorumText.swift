import AdminAPI
import ClusterModel
import Primitives

/// Votes and leader as text.
enum QuorumText {
    static func text(_ view: QuorumView) -> String {
        let heard = view.voters.filter(\.isHeard).count
        var lines = [
            "Quorate: \(view.isQuorate ? "yes" : "NO")",
            "Leader: \(view.leader ?? "none") (term \(view.term))",
            "Votes: \(heard) of \(view.voters.count) heard, \(view.needed) needed",
        ]
        lines += view.voters.map { voter in
            let incarnation = voter.incarnation.map { ", incarnation \($0)" } ?? ""
            let last =
                voter.isHeard
                ? "heard"
                : voter.lastHeard.map { "MISSING, last heard \(TimeText.duration($0)) ago" } ?? "MISSING, never heard"
            // A restarted node is listed with its former incarnation until a leader registers the new one.
            let dead = voter.isProvenDead != true ? "" : voter.isHeard ? ", restarted since" : ", proven dead"
            let forgetful = voter.isForgetful == true ? ", lost its disk: its vote does not count yet" : ""
            return "  \(voter.node): \(last)\(incarnation)\(dead)\(forgetful)"
        }
        lines += (view.nonVoters ?? []).map { "  \($0.name): \(nonVoter($0))" }
        if let arbiter = view.arbiter { lines += Self.lines(arbiter) }
        let own: NodeName = view.node ?? "this node"
        for (peer, fault) in view.distinctFaults {
            lines += ["Cause: \(fault.cause(on: own, peer: peer))", "  -> \(fault.remedy(on: own, peer: peer))"]
        }
        if view.isPeerServing == true { lines.append("Waiting: \(QuorumView.peerServingText).") }
        if view.isLastOfPair == true {
            lines.append("This node serves alone (last-node-serves); with the next change it becomes the only voter.")
        } else if !view.isQuorate {
            lines += coldStart(view) ?? why(view)
        }
        if let nodes: [NodeName] = view.confirmable, !view.suspectsRunningPeer {
            lines.append(confirmation(of: nodes, view))
        }
        return TerminalText.joined(lines)
    }

    private static func confirmation(of nodes: [NodeName], _ view: QuorumView) -> String {
        if view.isQuorate {
            return
                "The cluster waits for \(nodes.joined(separator: ", ")); see haven status. If they are off, and you accept "
                + "the loss of what only they have: \(QuorumView.confirmation(of: nodes))"
        }
        let haveRejoined: Bool = nodes.allSatisfy { name in view.voters.contains { $0.node == name && $0.isHeard } }
        return "If \(haveRejoined ? "no host runs from their former disks" : "they are off"): "
            + QuorumView.confirmation(of: nodes)
    }

    /// The state of a node that has no vote, and whether it will get one.
    private static func nonVoter(_ node: NodeView) -> String {
        let state: String =
            switch node.state {
            case .online: "heard"
            case .suspect: "missing heartbeats"
            case .pending: "not joined"
            case .fenced: "OFFLINE, fenced"
            case .fencing: node.isOffline ? "OFFLINE, being fenced" : "being fenced"
            case .lost: "OFFLINE" + (StatusText.cause(node).map { ", \($0)" } ?? "")
            }
        let heard: String =
            node.isOffline ? node.lastHeard.map { ", last heard \(TimeText.duration($0)) ago" } ?? "" : ""
        if let role = node.role, !role.votes { return "\(state)\(heard), no vote (role \(role.rawValue))" }
        return "\(state)\(heard), no vote \(node.state == .online ? "yet" : "until it joins")"
    }

    /// The wait of a cluster whose voter set shrank before its nodes went down; nil if it has another cause.
    private static func coldStart(_ view: QuorumView) -> [String]? {
        guard let absent: [NodeName] = view.bypassing ?? view.mayHaveContinued else { return nil }
        let names: String = absent.joined(separator: ", ")
        let cause: String =
            view.bypassing == nil
            ? "This node has booted, and others may have continued without it. It waits until it hears them, or their "
                + "BMCs read off: \(names)"
            : "The nodes that stopped last are missing. Unless they return, this majority fences them and continues: "
                + names
        let failure: [String] = view.fencingFailure.map { ["They cannot be fenced: \($0)"] } ?? []
        return [cause] + failure + advice(view, lost: absent.joined(separator: " "))
    }

    /// Why there is no quorum, and what would restore it.
    private static func why(_ view: QuorumView) -> [String] {
        let heard = view.voters.filter { $0.isHeard && $0.isForgetful != true }.count
        let missing = view.voters.filter { !$0.isHeard }
        var lines: [String] = []
        if let claimed: [ResourceName] = view.claimed {
            lines.append(
                "This node serves \(claimed.joined(separator: ", ")) without a quorum; nothing else is started or moved."
            )
        } else if view.isHalf != true, view.holdsLease == true {
            lines.append(
                "No quorum can take this node's resources: they keep running, but nothing is started or moved."
            )
        } else if view.isHalf == true, view.holdsLease == false {
            lines += [
                "Only half of the voters are reachable and this node's lease has expired: its virtual IPs are "
                    + "down until quorum returns.",
                "Nothing is started or moved; other resources on this node follow no-quorum-policy.",
            ]
        } else if view.isHalf == true {
            lines.append(
                "Only half of the voters are reachable: resources keep running, but nothing is started or moved."
            )
        }
        if view.meetsOtherHistory == true {
            lines.append("A reachable node has a diverged log; one of the two branches is discarded automatically.")
        }
        let more = view.needed - heard
        if more > 0 {
            let names = missing.map { voter in
                voter.node + (voter.lastHeard.map { " (last heard \(TimeText.duration($0)) ago)" } ?? " (never heard)")
            }
            let forgetful = view.voters.filter { $0.isForgetful == true }.map(\.node).joined(separator: ", ")
            if !forgetful.isEmpty {
                lines.append("\(forgetful) lost its votes and log with its disk: the other voters decide without it.")
            }
            if names.isEmpty {
                let remedy: String = view.confirmable == nil ? "; run: haven quorum unblock" : "."
                lines.append("All voters are reachable, but too many have lost their disks\(remedy)")
            } else {
                lines.append("\(more) more of these must be reachable for quorum: \(names.joined(separator: ", "))")
                lines += advice(view, lost: "NODE …")
            }
        } else {
            lines += withoutLeader(view)
        }
        if let arbiter = view.arbiter, arbiter.isVetoing { lines.append(veto(arbiter)) }
        if heard * 2 == view.voters.count {
            let alive = missing.filter { $0.isProvenDead != true }.map(\.node)
            if view.isListed == false {
                lines.append(
                    "This node has restarted and its new incarnation is not registered yet, so half of the "
                        + "voters are not enough for it."
                )
            } else if !alive.isEmpty {
                lines.append(
                    "Or these must be proven dead, by fencing or a clean shutdown: \(alive.joined(separator: ", "))"
                )
            }
        }
        if let wanted = view.wantedDead, !wanted.isEmpty {
            lines.append(
                view.fencingFailure.map { "They cannot be powered off: \($0)" }
                    ?? "\(wanted.joined(separator: ", ")): being fenced, unless heard again within fence-grace"
            )
        }
        return lines
    }

    /// What to check first; an agent that names no nodes to confirm needs `unblock`.
    private static func advice(_ view: QuorumView, lost nodes: String) -> [String] {
        if view.distinctFaults.contains(where: { $0.fault != .portClosed }) { return [] }
        if view.isPeerServing == true {
            return ["Check the heartbeat network, and that firewalls allow UDP port \(PeerFault.port)."]
        }
        return ["First \(PeerFault.checklist(for: "them"))."]
            + (view.confirmable == nil ? ["If they are permanently lost: haven quorum unblock \(nodes)"] : [])
    }

    /// A majority of this node's voter set is reachable, but the set may have shrunk while the node was down.
    private static func withoutLeader(_ view: QuorumView) -> [String] {
        let absent: [NodeName] =
            view.voters.filter { !$0.isHeard }.map(\.node)
            + (view.nonVoters ?? []).filter { $0.state != .online && $0.role?.votes != false }.map(\.name)
        let electing: String = "Enough voters are reachable; they have not elected a leader yet."
        guard !absent.isEmpty else { return [electing] }
        let cause: String? = view.newerLogOn.map {
            "\($0) has a newer log, so this list of voters may be outdated; see haven quorum status on \($0)."
        }
        let unblock: String =
            "If they are permanently lost\(view.newerLogOn.map { ", on \($0)" } ?? ""): haven quorum unblock "
            + absent.joined(separator: " ")
        return [
            cause ?? electing,
            "If this lasts, the cluster needs the node that stopped last. Start: \(absent.joined(separator: ", "))",
        ] + (view.confirmable == nil ? [unblock] : [])
    }

    /// Each address of the arbiter, and why it has no say where it has none.
    private static func lines(_ arbiter: ArbiterView) -> [String] {
        let lines = arbiter.addresses.map { "Arbiter \($0.address): \(state($0))" }
        return lines + (arbiter.idleness.map { ["The arbiter has no effect: \($0)."] } ?? [])
    }

    private static func state(_ address: ArbiterView.Address) -> String {
        let time = address.since.map(TimeText.duration) ?? "0s"
        let reason = address.failure.map { " (\($0))" } ?? ""
        switch address.state {
        case .idle: return "not pinged by this node"
        case .asked: return "pinged, no answer yet\(reason)"
        case .answers: return "answers"
        case .silent:
            return address.hasAnswered ? "SILENT for \(time)\(reason)" : "SILENT, no answer in \(time)\(reason)"
        }
    }

    /// Why a node that would go on alone does not, and what ends that.
    private static func veto(_ arbiter: ArbiterView) -> String {
        if arbiter.addresses.contains(where: { $0.state == .answers }) {
            return
                "This node does not continue alone yet: the arbiter was silent and must first answer for a few "
                + "seconds."
        }
        return "This node does not continue alone: no arbiter answers, so it may be the isolated one. Quorum "
            + "returns when the other node or the arbiter answers."
    }
}
