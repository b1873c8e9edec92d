import AdminAPI
import ClusterModel
import Consensus
import Primitives

/// Checks whether taking nodes away would cost the others their quorum, or leave resources without a node.
struct ServiceLoss {
    /// How the nodes go.
    enum Action: String {
        case stop = "stopping"
        case remove = "removing"
        case fence = "fencing"
    }

    static let forceHelp: String = "Continue even if quorum is lost, or no node is left for the resources."

    let action: Action
    let nodes: [NodeName]
    let status: StatusView

    /// Asks on a terminal; a script gets a warning, or with `refuse-unsafe-stop` an error.
    func confirm(_ session: Session) throws(CommandFailure) {
        guard let reason: String = lostQuorum ?? strandedResources(session) else { return }
        let text: String = "\(action.rawValue) \(nodes.joined(separator: ", ")) \(reason)"
        if let prompt: Prompt = session.prompt(false) {
            if prompt.confirm("warning: \(text). Continue?") { return }
        } else if !status.effectiveRefusesUnsafeStop {
            return session.printError("warning: \(text)")
        }
        let whole: String = action == .stop ? ", or --all to stop the cluster" : ""
        throw CommandFailure(.failed, "\(text); use --force to override\(whole)")
    }

    private var remaining: [NodeView] {
        status.nodes.filter { !nodes.contains($0.name) && ($0.state == .online || $0.state == .suspect) }
    }

    private func hasLeftCleanly(_ name: NodeName) -> Bool {
        status.nodes.contains { $0.name == name && $0.isStopped == true }
    }

    /// From the status, which an agent of any release gives, also without a leader.
    private var lostQuorum: String? {
        let voters: [QuorumView.Voter] = status.quorum.voters
        let absent: [QuorumView.Voter] = voters.filter { !$0.isHeard || $0.isForgetful == true }
        guard status.quorum.isQuorate, !remaining.isEmpty else { return nil }
        // After clean stops alone, the remaining nodes keep what they run.
        if action == .stop, absent.allSatisfy({ hasLeftCleanly($0.node) }) { return nil }
        func ids(where test: (QuorumView.Voter) -> Bool) -> [NodeID] {
            voters.indices.filter { test(voters[$0]) }.map { NodeID(UInt8($0 + 1)) }
        }
        let (leaving, dead): ([NodeID], [NodeID]) = (ids { nodes.contains($0.node) }, ids { $0.isProvenDead == true })
        let (all, present): ([NodeID], [NodeID]) = (ids { _ in true }, ids { !absent.contains($0) })
        if PartitionQuorum.outlasts(leaving, voters: all, present: present, dead: dead) { return nil }
        let missing: String = absent.map(\.node).joined(separator: ", ")
        return "would cause a loss of quorum" + (absent.isEmpty ? "" : " (already down: \(missing))")
    }

    /// What the leader's forecast has no fit node for; without a leader or another node, all that runs.
    private func strandedResources(_ session: Session) -> String? {
        // Stopping the last node after all the others is a shutdown of the cluster.
        if status.nodes.allSatisfy({ nodes.contains($0.name) || hasLeftCleanly($0.name) }) { return nil }
        let going: [NodeName?] = status.nodes.filter { nodes.contains($0.name) && $0.state == .online }.map(\.name)
        let serving: [ResourceView] = status.resources.filter { $0.state == .started && going.contains($0.node) }
        let hasSuccessor: Bool = remaining.contains { $0.role != .witness && !$0.standby }
        if status.quorum.isQuorate, hasSuccessor { return forecast(for: serving.filter(\.managed), session) }
        guard status.quorum.isQuorate || status.quorum.holdsLease == true || status.quorum.claimed != nil else {
            return nil
        }
        // The instances of a clone on other nodes go on serving.
        return Self.wouldStop(serving.filter { $0.copy?.home == nil || !hasSuccessor }.map(\.name))
    }

    private func forecast(for serving: [ResourceView], _ session: Session) -> String? {
        let moves: [FailoverView.Move] = Set(serving.compactMap(\.node)).sorted().flatMap {
            (try? session.query(.failoverCheck(node: $0)))?.moves ?? []
        }
        // Each answer is about one node, and may rely on another one that goes too.
        let joint: Forecast? = nodes.count > 1 ? try? session.query(.forecast(Supposition(standby: nodes))) : nil
        let placeless: [ResourceName]? = joint?.moves.filter { $0.to == nil }.map(\.resource)
        let stranded: [FailoverView.Move] = moves.filter { $0.to == nil || placeless?.contains($0.resource) == true }
        let shortfall: String? = moves.filter { $0.to.map(nodes.contains) == false }.compactMap(\.shortfall).first
        return Self.wouldStop(stranded.map(\.resource).filter(Set(serving.map(\.name)).contains))
            ?? shortfall.map { "would fail clients, because \($0)" }
    }

    private static func wouldStop(_ resources: [ResourceName]) -> String? {
        guard let first: ResourceName = resources.first else { return nil }
        let more: String = resources.count > 1 ? " and \(resources.count - 1) more" : ""
        return "would stop \(first)\(more), which no other node can take over now"
    }
}
