public import AdminAPI
import ClusterModel
public import Consensus
public import NodeCore
public import Primitives
import Recovery
import ReplicatedState

/// Decides on the two commands with which an operator says that nodes are off.
///
/// `haven stonith confirm` and `haven quorum unblock` both do what the situation needs. They differ only for a majority
/// that lacks the last node: it holds promotions after a confirmation, and not after an unblock.
public enum QuorumOverride {
    /// The protocol level from which a node without a quorum does more with a confirmation than replace a fence.
    fileprivate static let confirmationLevel: UInt8 = 7

    /// The decision on an unblock.
    public enum Verdict: Equatable {
        /// This node may continue without these voters.
        case allowed([Voter])
        /// No branch is needed, or not here: confirm this node, and then unblock the rest if there are any.
        case confirm(NodeName, rest: [NodeName])
        case refused(AdminFailure)
    }

    /// Checks `haven quorum unblock` before anything is changed.
    public static func unblock(dead names: [NodeName], core: NodeCore) -> Verdict {
        let stored: [Node] = core.storedNodes
        var named: [NodeID] = []
        for name in names {
            guard let node: NodeID = core.peer(named: name, in: stored) else {
                return .refused(.noOtherNode(name, core))
            }
            named.append(node)
        }
        if let failure: AdminFailure = removal(core) { return .refused(failure) }
        let dead: NodeSet = NodeSet(
            (named + core.confirmedNodes).filter { !core.hasLostItsLog($0) } + core.removedNodes(of: stored)
        )
        let objection: ActingAloneObjection? = core.consensus.objectionToActingAlone(confirmed: dead)
        if let first: NodeName = names.first, isConfirmation(of: named, despite: objection, stored, core) {
            return .confirm(first, rest: Array(names.dropFirst()))
        }
        if let objection { return .refused(failure(for: objection) { storedName(of: $0, stored, core) }) }
        return .allowed(dead.nodes.map { Voter(node: $0, incarnation: core.newestIncarnation(of: $0)) })
    }

    /// What both commands say when a node begins a branch.
    public static func branchNote(for node: String) -> String {
        "\(node) continues alone, without what only the missing nodes have; they rejoin it when they are reachable"
    }

    /// The nodes whose confirmation would bring resources back, as the status names them.
    public static func confirmable(core: NodeCore) -> [NodeName] {
        guard core.consensus.isQuorate else {
            return core.hasCurrentTaker ? core.unconfirmed(of: core.state.configuration.nodes).map(\.name) : []
        }
        let nodes: [NodeID] = core.notices.compactMap { notice in
            switch notice {
            case .fenceFailing(let node, _), .noFenceDevice(let node), .blocked(_, .needsConfirmation(let node)),
                .blocked(_, .needsFenceDevice(let node)), .blocked(_, .mayBeKept(let node)),
                .blocked(_, .mayBeStale(let node)), .blocked(_, .leftRunning(let node)):
                node
            case .blocked(_, .waitsForFence(let node)) where core.state.configuration.isInMaintenance(node): node
            default: nil
            }
        }
        return Set(nodes).sorted().map(core.nodeName)
    }

    /// Checks `haven stonith confirm` on the node that takes it without a quorum; returns the node, and what follows.
    static func confirm(_ name: NodeName, core: NodeCore) throws(Refusal) -> (node: NodeID, notes: [String]) {
        let stored: [Node] = core.storedNodes
        guard let node: NodeID = core.peer(named: name, in: stored) else { throw Refusal(.noOtherNode(name, core)) }
        if core.lacksAnyLog { throw Refusal(failure(for: .unfit, name: core.nodeName)) }
        if core.isHeard(node), !core.hasLostItsLog(node) { throw .isReachable(name) }
        if !core.isHeard(node), core.isHeardByPeer(node) { throw .isHeardElsewhere(name) }
        let rest: [NodeName] = core.unconfirmed(of: stored).filter { $0.id != node }.map(\.name)
        guard rest.isEmpty else {
            let line: String = QuorumView.confirmation(of: rest)
            return (node, ["there is no quorum until \(rest.joined(separator: ", ")) is off too: \(line)"])
        }
        guard core.needsBranch else { return (node, []) }
        if let failure: AdminFailure = removal(core) { throw Refusal(failure) }
        return (node, [branchNote(for: storedName(of: core.id, stored, core))])
    }

    /// Whether confirming these nodes does what an unblock would, without a restart or on the right node.
    private static func isConfirmation(
        of named: [NodeID],
        despite objection: ActingAloneObjection?,
        _ stored: [Node],
        _ core: NodeCore
    ) -> Bool {
        switch objection {
        case .quorate: return true
        case .led, .unfit, .knowsMore: return core.hasCurrentTaker
        case .meeting, .alone, .unconfirmed, .heard: return false
        case nil:
            if case .bypass? = core.coldStartWait { return false }
            return !core.needsBranch && core.confirmationTaker == core.id
                && core.unconfirmed(of: stored).allSatisfy { named.contains($0.id) }
        }
    }

    /// The refusal on a node whose branch would commit its own removal.
    private static func removal(_ core: NodeCore) -> AdminFailure? {
        // The query changes nothing, but reading a log entry is a mutating call.
        var reader: NodeCore = core
        guard reader.leavesGoingOnToOthers() else { return nil }
        let text: String = "this node is being removed from the cluster: its newest configuration does not list it"
        return AdminFailure(.refused, text, remedy: "run this command on another node")
    }

    private static func storedName(of node: NodeID, _ stored: [Node], _ core: NodeCore) -> NodeName {
        stored.first { $0.id == node }?.name ?? core.nodeName(node)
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

extension Refusal {
    static func isReachable(_ name: NodeName) -> Refusal {
        Refusal("\(name) is reachable, so it is not off", remedy: "stop it cleanly: haven cluster stop on \(name)")
    }

    static func isHeardElsewhere(_ name: NodeName) -> Refusal {
        let remedy: String = "its link to this node is down: haven link status"
        return Refusal("another node can reach \(name), so it is not off", remedy: remedy)
    }
}

extension NodeCore {
    /// Whether a confirmation would reach a node at `confirmationLevel`.
    fileprivate var hasCurrentTaker: Bool {
        confirmationTaker.map { $0 == id || level(with: $0) ?? 0 >= QuorumOverride.confirmationLevel } ?? true
    }

    fileprivate func peer(named name: NodeName, in stored: [Node]) -> NodeID? {
        stored.first { $0.name == name && $0.id != id }?.id
    }
}
