import Consensus
import Primitives
import ReplicatedState
import Timing

/// Operators' confirmations that nodes are off, taken while nothing can be logged.
struct Confirmations: Sendable {
    /// The nodes that count as off, so that an operator can name them one by one.
    private(set) var nodes: NodeSet = NodeSet()
    /// Whether an operator has begun this node's branch, and the log does not say so yet.
    var haveForcedBranch: Bool = false
    private var expiry: [NodeID: Instant] = [:]
    /// Kept until a leader logs them in the place of a fence.
    private var records: [NodeID: (incarnation: Incarnation, origin: RequestOrigin?)] = [:]

    /// Restores the confirmations that began a branch, because the agent restarts before they can be logged.
    init(_ durable: DurableState) {
        guard durable.entriesOnBranch == 0 else { return }
        haveForcedBranch = true
        for fact in durable.deaths.list where fact.proof == .poweredOff { records[fact.node] = (fact.incarnation, nil) }
    }

    /// The incarnation that was confirmed for a node that counts as off.
    subscript(node: NodeID) -> Voter? {
        records[node].flatMap { nodes.contains(node) ? Voter(node: node, incarnation: $0.incarnation) : nil }
    }

    mutating func insert(_ voter: Voter, by origin: RequestOrigin?, now: Instant) {
        nodes.insert(voter.node)
        records[voter.node] = (voter.incarnation, origin)
        expiry[voter.node] = now + CoreTimes.bootWait
    }

    /// Withdraws those that have had no effect and no longer hold: the node is back, or could have booted by now.
    mutating func prune(now: Instant, isBack: (NodeID) -> Bool, hasEffect: (Voter) -> Bool) {
        for voter in nodes.nodes.compactMap({ self[$0] }) where now >= expiry[voter.node] ?? now || isBack(voter.node) {
            nodes.remove(voter.node)
            if !hasEffect(voter) { records[voter.node] = nil }
        }
    }

    /// Turns the request for a fence into the operator's confirmation that has made it unnecessary, if there is one.
    func substituted(in command: Command) -> Command {
        guard case .fenceOrdered(let node, let incarnation, _) = command.change,
            let confirmed: (incarnation: Incarnation, origin: RequestOrigin?) = records[node],
            confirmed.incarnation >= incarnation
        else { return command }
        let change: Change = .fenceConfirmed(node: node, incarnation: incarnation)
        return Command(change: change, request: confirmed.origin, proposedAt: command.proposedAt)
    }
}
