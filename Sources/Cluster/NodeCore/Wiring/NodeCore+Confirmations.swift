public import ClusterModel
import Consensus
public import Primitives
import ReplicatedState

/// Turns "these nodes are off" into what a node without a quorum needs: a proof of death, the end of a cold start's wait,
/// or a branch.
extension NodeCore {
    /// The node that takes a confirmation while there is no quorum; nil while an election or a meeting decides anyway.
    public var confirmationTaker: NodeID? {
        if consensus.isQuorate || consensus.isMeeting { return nil }
        if let speaker: NodeID = consensus.leader ?? (consensus.isHolder ? id : consensus.announcedHolder) {
            return speaker
        }
        let nodes: Attendance = consensus.attendance
        return nodes.isQuorum && !nodes.hasNewerLog && !coldStart.holdsBack ? nil : nodes.longestLog ?? id
    }

    /// The nodes of the newest configuration in the stored log, which it decodes.
    ///
    /// After a boot, the applied configuration may predate the replacement of a node.
    public var storedNodes: [Node] {
        var reader: NodeCore = self
        return reader.newestNodes()
    }

    /// Those of these nodes that an operator must still confirm as off before there is a quorum.
    public func unconfirmed(of configured: [Node]) -> [Node] {
        let missing: NodeSet = missingNodes(of: configured)
        return configured.filter { missing.contains($0.id) && !confirmations.nodes.contains($0.id) }
    }

    /// The nodes that an operator has recently confirmed as off.
    public var confirmedNodes: [NodeID] { confirmations.nodes.nodes }

    /// Whether this node and all that it hears are learners, so that nothing but another node's return helps.
    public var lacksAnyLog: Bool { consensus.isNewcomer && consensus.attendance.withLog.isEmpty }

    /// Whether no proof of death could give the nodes around this one a quorum.
    public var needsBranch: Bool {
        let nodes: Attendance = consensus.attendance
        return !nodes.isQuorum && !nodes.isHalf && coldStart.wait == nil
    }

    /// Whether a peer that this node hears says that it hears that node.
    public func isHeardByPeer(_ node: NodeID) -> Bool {
        consensus.hears.nodes.contains { consensus.peer($0)?.hears.contains(node) == true }
    }

    /// Whether a node is heard with an empty disk, while the voters still count on its former one.
    public func hasLostItsLog(_ node: NodeID) -> Bool {
        isHeard(node) && consensus.peer(node).map { !$0.counts && $0.lastHeard != nil } == true
            && consensus.activeVoterSets.contains { $0.nodes.contains(node) }
    }

    /// The nodes that this one still counts on, although its stored log has removed them; they were proven dead first.
    public func removedNodes(of stored: [Node]) -> [NodeID] {
        let configured: NodeSet = NodeSet(stored.map(\.id))
        return otherLogReaders.filter { !configured.contains($0) && !isHeard($0) }
    }

    mutating func confirmOff(_ node: NodeID, _ origin: RequestOrigin, now: Instant, into effects: inout [NodeEffect]) {
        guard !consensus.isQuorate, !isHeard(node) || hasLostItsLog(node) else { return }
        let stored: [Node] = storedNodes
        for removed in removedNodes(of: stored) { confirmations.insert(lastStart(of: removed), by: nil, now: now) }
        confirmations.insert(lastStart(of: node), by: origin, now: now)
        reviewConfirmations(now: now, into: &effects)
        reviewColdStart(now: now, into: &effects)
        guard needsBranch, unconfirmed(of: stored).isEmpty, !leavesGoingOnToOthers() else { return }
        let silent: [Voter] = confirmations.nodes.nodes.filter { !isHeard($0) }.compactMap { confirmations[$0] }
        reviewStoredLog(now: now, into: &effects)
        step(.actAlone(silent, branchID: origin.id.high ^ origin.id.low), now: now, into: &effects)
    }

    /// Uses each confirmation in the place of a fence that is needed for a quorum.
    mutating func reviewConfirmations(now: Instant, into effects: inout [NodeEffect]) {
        let back: [NodeID] = confirmations.nodes.nodes.filter {
            consensus.isQuorate || (isHeard($0) ? !hasLostItsLog($0) : isHeardByPeer($0))
        }
        confirmations.prune(now: now, isBack: back.contains) { [consensus] in
            consensus.isProvenOff($0.node, $0.incarnation)
        }
        for voter in confirmations.nodes.nodes.compactMap({ confirmations[$0] })
        where quorumFencing.isTarget(voter.node) || coldStart.wait?.nodes.contains(voter.node) == true {
            fences.executor.abort(voter.node, upTo: voter.incarnation, into: &effects)
            proveDead(voter.node, voter.incarnation, now: now, into: &effects)
        }
    }

    /// Proposes the first entries of an operator's branch.
    mutating func logForcedBranch(now: Instant, into effects: inout [NodeEffect]) {
        confirmations.haveForcedBranch = false
        if state.configuration.hasPromotableClone { proposeOwn(.branchForced, now: now, into: &effects) }
        // No fence is requested for a node in maintenance, so its confirmation would not reach the log.
        for node in state.configuration.nodes.map(\.id)
        where state.configuration.isInMaintenance(node) && state.mayRun(node) {
            guard let incarnation: Incarnation = state.incarnations[node], consensus.isProvenOff(node, incarnation)
            else { continue }
            proposeOwn(.fenceConfirmed(node: node, incarnation: incarnation), now: now, into: &effects)
        }
    }

    private func missingNodes(of configured: [Node]) -> NodeSet {
        if consensus.isQuorate || lacksAnyLog { return NodeSet() }
        if let wait: ColdStartWait = coldStart.wait { return NodeSet(wait.nodes) }
        if !wantedDead.isEmpty { return NodeSet(wantedDead.map(\.node)) }
        let voters: [NodeID] = consensus.votingNodes.union(NodeSet(configured.filter(\.role.votes).map(\.id))).nodes
        let silent: [NodeID] = voters.filter { !isHeard($0) }
        return NodeSet(silent.isEmpty && needsBranch ? voters.filter(hasLostItsLog) : silent)
    }

    /// The incarnation that a confirmation ends; the one that runs with an empty disk is not meant.
    private func lastStart(of node: NodeID) -> Voter {
        let listed: Incarnation? = consensus.activeVoterSets.compactMap { $0.incarnation(of: node) }.max()
        let former: Incarnation = max(listed ?? 0, state.incarnations[node] ?? 0)
        return Voter(node: node, incarnation: hasLostItsLog(node) ? former : newestIncarnation(of: node))
    }
}
