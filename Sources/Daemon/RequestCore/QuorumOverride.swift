public import AdminAPI
import ClusterModel
public import Consensus
public import NodeCore
public import Primitives
import Recovery
import ReplicatedState

/// Decides on the commands with which an operator restores a lost quorum.
public enum QuorumOverride {
    /// The decision on an unblock.
    public enum Verdict: Equatable {
        /// This node may continue without these voters.
        case allowed([Voter])
        case refused(AdminFailure)
    }

    /// Checks `haven quorum unblock` before anything is changed.
    public static func unblock(dead names: [NodeName], core: NodeCore) -> Verdict {
        var dead: [Voter] = []
        for name in names {
            guard let node = core.otherNode(named: name) else { return .refused(.noOtherNode(name, core)) }
            dead.append(Voter(node: node, incarnation: core.newestIncarnation(of: node)))
        }
        // The query changes nothing, but reading a log entry is a mutating call.
        var reader: NodeCore = core
        if reader.leavesGoingOnToOthers() {
            let text: String = "this node is being removed from the cluster: its newest configuration does not list it"
            return .refused(AdminFailure(.refused, text, remedy: "run haven quorum unblock on another node"))
        }
        if let objection = core.consensus.objectionToActingAlone(confirmed: NodeSet(dead.map(\.node))) {
            return .refused(failure(for: objection, name: core.nodeName))
        }
        return .allowed(dead)
    }

    /// The node that `haven stonith confirm` names, if this half of the voters needs it fenced to regain quorum.
    public static func fenceTarget(named name: NodeName, core: NodeCore) -> NodeID? {
        guard let node = core.state.configuration.node(named: name)?.id, !core.isHeard(node),
            core.wantedDead.contains(where: { $0.node == node })
        else { return nil }
        return node
    }

    /// The nodes for which the status suggests `haven stonith confirm` or `haven quorum unblock`.
    public static func confirmable(core: NodeCore) -> [NodeName] {
        var nodes: [NodeID] = core.notices.compactMap { notice in
            switch notice {
            case .fenceFailing(let node, _), .noFenceDevice(let node), .blocked(_, .needsConfirmation(let node)),
                .blocked(_, .needsFenceDevice(let node)), .blocked(_, .mayBeKept(let node)),
                .blocked(_, .mayBeStale(let node)), .blocked(_, .leftRunning(let node)):
                node
            default: nil
            }
        }
        if !core.consensus.isQuorate { nodes = core.otherNodes.filter { !core.isHeard($0) } }
        return Set(nodes).sorted().map(core.nodeName)
    }

    /// A note for each node that must still be fenced before there is quorum.
    public static func remainingTargets(core: NodeCore) -> [String] {
        core.wantedDead.map { "there is no quorum until \(core.nodeName($0.node)) is off too" }
    }

    private static func failure(for objection: ActingAloneObjection, name: (NodeID) -> NodeName) -> AdminFailure {
        switch objection {
        case .quorate: AdminFailure(.refused, "the cluster has quorum; nothing is blocked")
        case .led(let node):
            AdminFailure(.refused, "\(name(node)) is the leader, without quorum", remedy: "run this command there")
        case .meeting:
            AdminFailure(.refused, "a node with a diverged log is reachable; one branch is discarded automatically")
        case .unfit:
            AdminFailure(.refused, "this node has no log to continue from; run this command on a node that has one")
        case .alone:
            AdminFailure(
                .refused,
                "this node is the only voter; it becomes the leader in a moment",
                remedy: "see haven quorum status"
            )
        case .unconfirmed(let node):
            AdminFailure(
                .refused,
                "\(name(node)) is a voter and is unreachable",
                remedy: "if it is off and stays off, name it too: haven quorum unblock … \(name(node)) --yes"
            )
        case .heard(let node): AdminFailure(.refused, "\(name(node)) is reachable, so it is not dead")
        case .knowsMore(let node):
            AdminFailure(.refused, "\(name(node)) has a newer log", remedy: "run this command there")
        }
    }
}
