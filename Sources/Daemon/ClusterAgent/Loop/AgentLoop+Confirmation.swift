import AdminAPI
import ClusterModel
import Consensus
import Cryptography
import LinuxIO
import Logging
import NodeCore
import Primitives
import ReplicatedState

/// `haven stonith confirm` where half of the voters lacks a quorum because its fence of the other half fails.
extension AgentLoop {
    /// How long the node that holds this half may take to answer.
    private static let confirmationTimeout: Duration = .seconds(5)

    /// Takes the confirmation here, or at the node that fences for this half; otherwise it waits for a leader as usual.
    func confirmWithoutQuorum(_ name: NodeName, uid: UInt32, _ reply: @escaping @Sendable (AdminResponse) -> Void) {
        if let id = try? SystemRandom.random128(),
            let response = confirmForQuorum(name, id: id, uid: uid, from: core.id)
        {
            return reply(response)
        }
        guard let holder = core.consensus.announcedHolder else { return take(.confirmOff(node: name), uid: uid, reply) }
        let failure: AdminFailure = AdminFailure(
            .failed,
            "there is no quorum, and \(self.name(of: holder)) did not take the confirmation",
            remedy: "see haven quorum status"
        )
        ask([holder], .confirmOff(node: name), uid: uid, Self.confirmationTimeout, reply) { round in
            reply(round.answers[holder] ?? .failed(failure))
        }
    }

    /// - Returns: Nil unless this node needs that one fenced to regain quorum.
    func confirmForQuorum(_ name: NodeName, id: Random128, uid: UInt32, from origin: NodeID) -> AdminResponse? {
        guard let node = core.state.configuration.node(named: name)?.id, !core.isHeard(node),
            core.wantedDead.contains(where: { $0.node == node })
        else { return nil }
        log.warning("an operator confirms that \(name) is off")
        feed(.confirmedOff(node, RequestOrigin(id: id, node: origin, uid: uid)))
        let notes: [String] = core.wantedDead.map { "there is no quorum until \(self.name(of: $0.node)) is off too" }
        return .done(version: core.state.version, notes: notes)
    }
}
