public import ClusterModel
public import Primitives

/// What the log says of nodes that are powered off.
extension ClusterState {
    /// Whether the loss of a node calls for a fence; in a pair from keepalived, only if a resource waits for one.
    public func lossNeedsFence(of node: NodeID) -> Bool {
        configuration.pair?.kind == .lastNode
            ? configuration.units.contains { awaitsFence($0, on: node) } : configuration.properties.stonithEnabled
    }

    /// Whether a unit runs on a node and needs its fence for its own sake; its dependents there wait with it.
    public func awaitsFence(_ unit: Resource, on node: NodeID, isFencedAddress: Bool = false) -> Bool {
        let own: Requirement = isFencedAddress ? .fencing : unit.requires ?? unit.kind.defaultRequirement
        return assignments[unit.name]?.node == node
            && configuration.awaitsFence(unit, requiring: own, afterLossOf: node)
    }

    /// How many earlier fences are remembered.
    public static let fencesKept = 50

    mutating func orderFence(
        of node: NodeID,
        _ incarnation: Incarnation,
        reason: String,
        _ command: Command
    ) -> RequestAnswer {
        guard configuration.node(node) != nil else { return .refused("\(node) is not a node of this cluster") }
        if departures[node, default: 0] >= incarnation {
            return .refused("\(node) left cleanly in this incarnation")
        }
        if command.request != nil, let other: Node = pendingFence(leavingOnly: node) {
            return .refused("\(other.name) is being fenced, so no node would be left; wait until it is back")
        }
        if var known = fences[node], known.incarnation >= incarnation {
            guard known.incarnation == incarnation, known.outcome != .verified else {
                return .refused("\(node) was already fenced")
            }
            // One incarnation is fenced once: another attempt after a failure belongs to the fence that is open.
            known.outcome = .ordered
            known.endedAt = nil
            // An operator's fence is not cancelled when the node returns.
            if supportsGrace { known.request = known.request ?? command.request }
            fences[node] = known
            return .applied(version)
        }
        let reason = String(reason.prefix(Self.longestReason))
        var record = FenceRecord(incarnation: incarnation, reason: reason, orderedAt: command.proposedAt)
        record.request = command.request
        open(record, of: node)
        return .applied(version)
    }

    /// Whether every other voter is proven dead, so that none could fence this node.
    public func isLastVoter(_ node: NodeID) -> Bool {
        configuration.voters.allSatisfy { $0.id == node || !mayRun($0.id) }
    }

    /// A voter that is being fenced, if no other would be left beside `node`.
    private func pendingFence(leavingOnly node: NodeID) -> Node? {
        let others: [Node] = configuration.voters.filter { $0.id != node && mayRun($0.id) }
        guard protocolLevel >= Self.dataAwareLevel, others.allSatisfy({ currentFence(of: $0.id) == .ordered }) else {
            return nil
        }
        return others.first
    }

    mutating func confirmFence(of node: NodeID, _ incarnation: Incarnation, _ command: Command) -> RequestAnswer {
        guard let known = configuration.node(node) else { return .refused("\(node) is not a node of this cluster") }
        let hadResources: Bool =
            incarnations[node] == incarnation && probes?.leftRunning.removeValue(forKey: node) != nil
        if isProvenDead(node, incarnation), !hadResources {
            guard isDataAwaited(from: node) else { return .refused("\(known.name) is already known to be off") }
            writeOff(node)
            return .applied(version)
        }
        open(FenceRecord(confirming: incarnation, by: command), of: node)
        // The survivor of such a pair needs no confirmation for its quorum, so this one is about the data.
        if protocolLevel >= Self.dataAwareLevel, configuration.pair?.kind == .lastNode, isDataAwaited(from: node) {
            writeOff(node)
        }
        withdrawAll(from: node, upTo: incarnation)
        return .applied(version)
    }

    mutating func endFence(
        of node: NodeID,
        _ incarnation: Incarnation,
        failure: String?,
        means: FenceMeans?,
        at time: Int64
    ) {
        guard var record = fences[node], record.incarnation == incarnation, record.outcome != .verified else { return }
        record.endedAt = time
        if let failure {
            record.outcome = .failed(String(failure.prefix(Self.longestReason)))
            record.failures = min((record.failures ?? 0) + 1, Self.highestFailureCount)
        } else {
            record.outcome = .verified
            record.means = means
            record.incarnation = max(incarnation, means?.through ?? 0)
            if record.incarnation >= incarnations[node, default: 0] { probes?.leftRunning[node] = nil }
        }
        fences[node] = record
        if record.outcome == .verified { withdrawAll(from: node, upTo: record.incarnation) }
    }

    mutating func cancelFence(of node: NodeID, _ incarnation: Incarnation, reason: String, at time: Int64) {
        guard let record: FenceRecord = fences[node], record.incarnation == incarnation, mayCancel(record) else {
            return
        }
        if record.outcome == .ordered {
            fences[node]?.outcome = .failed(String(reason.prefix(Self.longestReason)))
            fences[node]?.endedAt = time
        }
        open(nil, of: node)
    }

    /// An operator's fence can be closed only after it has failed, and from protocol level 6.
    public func mayCancel(_ record: FenceRecord) -> Bool {
        record.outcome != .verified && (record.request == nil || record.isOver && protocolLevel >= 6)
    }

    /// How far the fence of a node's current incarnation has come.
    public func currentFence(of node: NodeID) -> FenceOutcome? {
        fences[node].flatMap { $0.incarnation >= incarnations[node] ?? 0 ? $0.outcome : nil }
    }

    /// A node's open record, or else its last fence if that has failed, and was not for a passing loss.
    public func lastFence(of node: NodeID) -> FenceRecord? {
        let closed: FenceRecord? = pastFences?.last { $0.node == node }?.record
        return fences[node]
            ?? closed.flatMap { $0.isForLoss || $0.failures == nil || $0.outcome == .verified ? nil : $0 }
    }

    /// Whether the cluster powers a node by itself off once it is lost, and has not begun to: then nobody has to say in the
    /// place of a device that it is off.
    ///
    /// It has to be said where nothing is done about the node, for lack of a device or in maintenance, and while a fence is
    /// under way or has failed.
    public func isLeftToDevices(_ node: NodeID) -> Bool {
        guard configuration.properties.stonithEnabled, stopped == nil, !lacksFencing(node),
            !configuration.isInMaintenance(node), probes?.leftRunning[node] == nil,
            bypassed?.contains(node) != true || mayRun(node)
        else { return false }
        return fences[node].map { $0.outcome == .verified } ?? true
    }

    /// The sum of the priorities of each node's resources, which `priority-fencing-delay` compares.
    public var fencingPriorities: [NodeID: Int] {
        assignments.reduce(into: [:]) { sums, entry in
            sums[entry.value.node, default: 0] += Int(configuration.resource(named: entry.key)?.priority?.value ?? 0)
        }
    }

    /// Puts a record in the place of the node's last one, which is kept among the earlier ones.
    private mutating func open(_ record: FenceRecord?, of node: NodeID) {
        if let last = fences[node] {
            let name = configuration.node(node)?.name ?? node.description
            let past = (pastFences ?? []) + [PastFence(node: node, name: name, record: last)]
            pastFences = past.suffix(Self.fencesKept)
        }
        fences[node] = record
    }

    /// By what a node is powered off now, and whether it stays off.
    ///
    /// - Parameters:
    ///   - node: The node.
    ///   - time: The present moment, in milliseconds since 1970 by a wall clock.
    /// - Returns: The plan; empty for a node that nothing can power off.
    public func fencingPlan(for node: NodeID, at time: Int64) -> FencingPlan {
        var plan: FencingPlan = usableLevels(for: node)
        if isInFencingLoop(node, at: time) { plan.fencedNodes = .off }
        // Somebody waits for what an operator ordered.
        if let record = fences[node], record.outcome == .ordered, record.request != nil { plan.delay = nil }
        return plan
    }

    /// The configured plan of a node, without the levels that read it as off while it ran.
    public func usableLevels(for node: NodeID) -> FencingPlan {
        guard let name: NodeName = configuration.node(node)?.name else { return FencingPlan(levels: []) }
        var plan: FencingPlan = fencingConfiguration.fencingPlan(for: name)
        plan.levels.removeAll { misreads($0, node) }
        return plan
    }

    /// Whether a node was powered off by the cluster so often of late that it is to stay off the next time
    /// (`stonith-loop-limit`).
    ///
    /// - Parameters:
    ///   - node: The node.
    ///   - time: The moment in question, in milliseconds since 1970 by the leader's wall clock.
    /// - Returns: Whether it stays off. Only fences count that were ordered before that moment, by no operator, and have
    ///   ended well.
    public func isInFencingLoop(_ node: NodeID, at time: Int64) -> Bool {
        let past = (pastFences ?? []).lazy.filter { $0.node == node }.map(\.record)
        let counted = (Array(past) + [fences[node]].compactMap(\.self)).count { record in
            record.outcome == .verified && record.request == nil && record.orderedAt < time
                && record.orderedAt > time - FencingLoop.window
        }
        return counted >= configuration.properties.fencingLoopLimit ?? ClusterProperties.defaultFencingLoopLimit
    }
}

extension FenceRecord {
    /// The `reason` of a fence for silence.
    public static let lossReason: String = "the node is lost"

    /// Whether only the node's silence asks for this fence.
    public var isForLoss: Bool { request == nil && reason == Self.lossReason }

    /// Whether no attempt is under way.
    public var isOver: Bool { outcome != .ordered }

    /// Whether an operator, and no device, reported the node as off.
    public var isConfirmation: Bool { outcome == .verified && reason == Self.confirmationReason }

    private static let confirmationReason: String = "an operator confirmed it"

    fileprivate init(confirming incarnation: Incarnation, by command: Command) {
        self.init(incarnation: incarnation, reason: Self.confirmationReason, orderedAt: command.proposedAt)
        (outcome, endedAt, request) = (.verified, command.proposedAt, command.request)
    }
}
