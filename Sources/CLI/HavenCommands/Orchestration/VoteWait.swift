import AdminAPI
import ClusterModel
import Primitives

/// Waits until a node that has just started votes, so that the next one can be taken down without losing the quorum.
///
/// It only warns if the node does not, because scripts rely on the exit code 0 for a node that has joined.
struct VoteWait {
    /// Several elections with the slowest timing profile, and the transfer of a snapshot.
    static let defaultTimeout: Duration = .seconds(30)
    /// How long a restarted member waits to hear a majority, which may only boot after this command has returned.
    static let bootTimeout: Duration = .seconds(5)
    private static let interval: Duration = .milliseconds(100)
    private static let queryTimeout: Duration = .seconds(5)

    let node: Node
    var timeout: Duration = defaultTimeout
    /// Ends the wait earlier while too few voters are reachable.
    var minorityTimeout: Duration = defaultTimeout

    /// Asks the local agent, which may be that of another node.
    func run(_ session: Session) {
        guard node.role.votes else { return }
        var isInMinority: Bool = false
        func pending() -> [String] {
            do throws(CommandFailure) {
                let view: QuorumView = try session.bounded(by: Self.queryTimeout).query(.quorumStatus)
                isInMinority = view.leader == nil && view.voters.count(where: \.isHeard) < view.needed
                return obstacle(in: view).map { [$0] } ?? []
            } catch { return [error.message] }
        }
        let first: Duration = min(minorityTimeout, timeout)
        var reasons: [String] = Polling.remainder(after: first, every: Self.interval, pending)
        if !reasons.isEmpty, !isInMinority, first < timeout {
            reasons = Polling.remainder(after: timeout - first, every: Self.interval, pending)
        }
        for reason in reasons {
            session.printError("warning: \(node.name) does not vote yet: \(reason)")
            session.printError("keep the other nodes running until haven quorum status shows a quorum with its vote")
        }
    }

    /// Nil once the node's running incarnation is a committed voter, or its role has no vote.
    private func obstacle(in view: QuorumView) -> String? {
        guard view.isQuorate else { return Self.missingQuorum(view) }
        let unreachable: String = "it is unreachable; " + Self.remedy(for: [node.name], view)
        guard let voter: QuorumView.Voter = view.voters.first(where: { $0.node == node.name }) else {
            let learner: NodeView? = view.nonVoters?.first { $0.name == node.name }
            // The role may have changed while the node was down.
            if learner?.role?.votes == false { return nil }
            return view.node == node.name || learner?.state == .online
                ? "the leader has not added it to the voters; it must first receive the log" : unreachable
        }
        if !voter.isHeard { return unreachable }
        if voter.isForgetful == true { return "it has lost its state, and the leader must first remove its old vote" }
        // An older agent does not send `isPending`.
        let isUnlisted: Bool = voter.isProvenDead == true || (view.node == node.name && view.isListed == false)
        return voter.isPending == true || isUnlisted ? "the voters have not committed its new incarnation" : nil
    }

    private static func missingQuorum(_ view: QuorumView) -> String {
        let missing: [NodeName] = view.voters.filter { !$0.isHeard }.map(\.node)
        if missing.isEmpty { return "no quorum; haven quorum status shows the cause" }
        return "no quorum; unreachable: \(missing.joined(separator: ", ")); \(remedy(for: missing, view))"
    }

    private static func remedy(for peers: [NodeName], _ view: QuorumView) -> String {
        guard let (peer, fault) = view.distinctFaults.first(where: { peers.contains($0.peer) }) else {
            return PeerFault.checklist(for: peers.joined(separator: ", "))
        }
        let own: NodeName = view.node ?? "this node"
        return "\(fault.cause(on: own, peer: peer)); \(fault.remedy(on: own, peer: peer))"
    }
}
