import AdminAPI
import ClusterModel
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

    /// Why a service would end; nil if none would.
    var reason: String? { lostQuorum ?? strandedResources }

    /// Asks on a terminal; a script gets a warning, or with `refuse-unsafe-stop` an error.
    func confirm(_ session: Session) throws(CommandFailure) {
        guard let reason: String = reason ?? forecast(session) else { return }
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

    private var lostQuorum: String? {
        let voters: [QuorumView.Voter] = status.quorum.voters
        let absent: [QuorumView.Voter] = voters.filter { !$0.isHeard || $0.isForgetful == true }
        guard status.quorum.isQuorate, !remaining.isEmpty else { return nil }
        // After clean stops alone, the remaining nodes keep what they run.
        if action == .stop, absent.allSatisfy({ hasLeftCleanly($0.node) }) { return nil }
        let halfSuffices: Bool = absent.allSatisfy { $0.isProvenDead == true }
        var (listed, present): (Int, Int) = (voters.count, voters.count - absent.count)
        for voter in voters where nodes.contains(voter.node) && !absent.contains(voter) {
            present -= 1
            guard present * 2 > listed || present * 2 == listed && halfSuffices else {
                let missing: String = absent.map(\.node).joined(separator: ", ")
                return "would cause a loss of quorum" + (absent.isEmpty ? "" : " (already down: \(missing))")
            }
            // Nodes leave one at a time, and an even set always shrinks.
            if listed.isMultiple(of: 2) { listed -= 1 }
        }
        return nil
    }

    private var strandedResources: String? {
        if isShutdown { return nil }
        let hasSuccessor: Bool = remaining.contains { $0.role != .witness && !$0.standby }
        let servesAlone: Bool = status.quorum.holdsLease == true || status.quorum.claimed != nil
        guard status.quorum.isQuorate ? !hasSuccessor : servesAlone else { return nil }
        let running: Set<NodeName?> = Set(
            status.nodes.filter { nodes.contains($0.name) && $0.state == .online }.map(\.name)
        )
        let stranded: [ResourceView] = status.resources.filter {
            // The instances of a clone on other nodes go on serving.
            $0.state == .started && running.contains($0.node) && ($0.copy?.home == nil || !hasSuccessor)
        }
        return Self.wouldStop(stranded.map(\.name))
    }

    /// Stopping the last node after all the others is a shutdown of the cluster.
    private var isShutdown: Bool { status.nodes.allSatisfy { nodes.contains($0.name) || hasLeftCleanly($0.name) } }

    /// What the leader's forecast has no fit node for, although the configuration gives it one.
    private func forecast(_ session: Session) -> String? {
        let serving: [ResourceView] = status.resources.filter {
            $0.state == .started && $0.managed && $0.node.map(nodes.contains) == true
        }
        guard status.quorum.isQuorate, !isShutdown else { return nil }
        var moves: [FailoverView.Move] = Set(serving.compactMap(\.node)).sorted().flatMap {
            (try? session.query(.failoverCheck(node: $0)))?.moves ?? []
        }
        let shortfall: String? = moves.filter { $0.to.map(nodes.contains) == false }.compactMap(\.shortfall).first
        // Each answer is about one node, and may rely on another one that goes too.
        if moves.contains(where: { $0.to.map(nodes.contains) == true }),
            let joint: Forecast = try? session.query(.forecast(Supposition(standby: nodes)))
        {
            moves.removeAll { move in !joint.moves.contains { $0.resource == move.resource && $0.to == nil } }
        } else {
            moves.removeAll { $0.to != nil }
        }
        return Self.wouldStop(moves.map(\.resource).filter(Set(serving.map(\.name)).contains))
            ?? shortfall.map { "would fail clients, because \($0)" }
    }

    private static func wouldStop(_ resources: [ResourceName]) -> String? {
        guard let first: ResourceName = resources.first else { return nil }
        let more: String = resources.count > 1 ? " and \(resources.count - 1) more" : ""
        return "would stop \(first)\(more), which no other node can take over now"
    }
}
