import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Timing

/// The leader's side of delegation: chooses the node that uses a fence device, and follows the task to its end.
struct FenceDispatcher: Sendable {
    /// The end of an attempt to power a node off.
    struct Result: Hashable, Sendable {
        let node: NodeID
        let incarnation: Incarnation
        /// Nil if the node is verified off.
        var failure: String?
        /// A delegate's proof.
        var means: FenceMeans?
    }

    private struct Attempt: Sendable {
        let incarnation: Incarnation
        let plan: FencingPlan
        var fencer: NodeID
        var tried: Set<NodeID>
        var isWithdrawn: Bool = false
    }

    private struct Delegation: Sendable {
        var task: FenceTask
        let delegate: NodeID
        var repeatAt: Instant
        var expiry: Instant
    }

    // All by target.
    private var attempts: [NodeID: Attempt] = [:]
    private var delegations: [NodeID: Delegation] = [:]
    private var queries: [NodeID: (query: PowerQuery, reader: NodeID)] = [:]
    private var rankings: [NodeID: FencerRanking] = [:]
    private var taskCount: UInt64 = 0

    /// When `poll` is due; nil if nothing is delegated.
    var deadline: Instant? { delegations.isEmpty ? nil : delegations.values.map(\.repeatAt).min() }

    /// Begins an attempt, and returns whether this node must run it itself.
    mutating func begin(
        _ node: NodeID,
        _ incarnation: Incarnation,
        _ plan: FencingPlan,
        _ context: FenceContext
    ) -> Bool {
        let fencer: NodeID = ranking(node).best(for: node, context) ?? context.own
        assign(Attempt(incarnation: incarnation, plan: plan, fencer: fencer, tried: [fencer]), of: node, context)
        return fencer == context.own
    }

    /// Closes an attempt, or passes an operator's fence on to the next node, because recovery does not repeat it.
    ///
    /// Returns the next node with the plan, or nil if the result is final.
    mutating func end(_ result: Result, _ context: FenceContext) -> (fencer: NodeID, plan: FencingPlan)? {
        let node: NodeID = result.node
        guard var attempt: Attempt = attempts[node], attempt.incarnation == result.incarnation else { return nil }
        (attempts[node], delegations[node]) = (nil, nil)
        guard result.failure != nil, !attempt.isWithdrawn, let record: FenceRecord = context.state.fences[node],
            record.outcome == .ordered
        else {
            rankings[node] = nil
            return nil
        }
        rankings[node, default: FencerRanking()].failed(attempt.fencer)
        guard record.request != nil, context.leader == context.own, attempt.tried.count < Self.mostFencers,
            let next: NodeID = ranking(node).best(for: node, excluding: attempt.tried, context),
            context.candidates[next]?.fenceable.contains(node) == true
        else { return nil }
        attempt.fencer = next
        attempt.tried.insert(next)
        assign(attempt, of: node, context)
        return (next, attempt.plan)
    }

    /// How many nodes try an operator's fence; each may need the whole `stonith-timeout`.
    private static let mostFencers: Int = 3

    /// Whether another node is powering the target off for this one.
    func isDelegated(_ node: NodeID) -> Bool { attempts[node] != nil && delegations[node] != nil }

    mutating func withdraw(_ node: NodeID, _ incarnation: Incarnation, into effects: inout [NodeEffect]) {
        effects.append(.withdrawFence(node: node, incarnation: incarnation))
        guard let attempt: Attempt = attempts[node], attempt.incarnation <= incarnation else { return }
        attempts[node]?.isWithdrawn = true
        delegations[node]?.task.isWithdrawn = true
        guard let delegation: Delegation = delegations[node] else { return }
        effects.append(.send(.fence(.request(delegation.task)), to: delegation.delegate))
    }

    mutating func powerOn(
        _ node: NodeID,
        by devices: [FenceDevice],
        _ context: FenceContext,
        into effects: inout [NodeEffect]
    ) {
        guard let fencer: NodeID = ranking(node).best(for: node, context), fencer != context.own, attempts[node] == nil,
            let record: FenceRecord = context.state.fences[node]
        else { return effects.append(.powerOn(node: node, devices)) }
        delegate(.on(devices: devices.map(\.name)), node, record.incarnation, to: fencer, context)
    }

    /// A lost query or answer is not repeated: the grace then runs to its end.
    mutating func readPower(
        _ query: PowerQuery,
        _ plan: FencingPlan,
        _ context: FenceContext,
        into effects: inout [NodeEffect]
    ) {
        let reader: NodeID = ranking(query.node).best(for: query.node, context) ?? context.own
        queries[query.node] = (query, reader)
        rankings[query.node, default: FencerRanking()].queried(reader, now: context.now)
        let request: FenceMessage = .readPower(query.node, token: query.sentAt.nanoseconds)
        effects.append(reader == context.own ? .readPower(query, plan) : .send(.fence(request), to: reader))
    }

    /// Returns whether the answer is to the open query.
    @discardableResult
    mutating func powerRead(_ query: PowerQuery, isOff: Bool?, by reader: NodeID) -> Bool {
        guard let open = queries[query.node], open == (query, reader) else { return false }
        queries[query.node] = nil
        if isOff != nil { rankings[query.node]?.answered(reader) }
        return true
    }

    /// Takes a delegate's answer; one for any other than the current task is ignored.
    mutating func take(
        _ progress: FenceTask.Progress,
        of id: FenceTask.ID,
        from peer: NodeID,
        _ context: FenceContext
    ) -> Result? {
        guard let task: FenceTask = delegations.values.first(where: { $0.task.id == id && $0.delegate == peer })?.task
        else { return nil }
        var result: Result = Result(node: task.node, incarnation: task.incarnation)
        switch (task.action, progress) {
        case (.on, _):
            delegations[task.node] = nil
            return nil
        case (.off, .running):
            delegations[task.node]?.expiry = context.now + CoreTimes.leaderTimeout
            return nil
        case (.off, .failed(let reason)): result.failure = "from \(context.name(of: peer)): \(reason)"
        case (.off, .verified(let devices, let through, let timeToOff)):
            result.means = FenceMeans(node: peer, devices: devices)
            result.means?.through = through
            result.means?.timeToOff = timeToOff
        }
        return result
    }

    /// Sends the requests that are due, and fails the tasks of delegates that are lost, silent or restarted.
    mutating func poll(_ context: FenceContext, into effects: inout [NodeEffect]) -> [Result] {
        var results: [Result] = []
        for (node, delegation) in delegations.sorted(by: { $0.key < $1.key }) where delegation.repeatAt <= context.now {
            var task: FenceTask = delegation.task
            delegations[node]?.repeatAt = context.now + CoreTimes.delegationInterval
            if context.now >= delegation.expiry || context.peers[delegation.delegate] != task.delegateIncarnation {
                (delegations[node], task.isWithdrawn) = (nil, true)
                let reason: String =
                    "\(context.name(of: delegation.delegate)) was to run the fence, but does not answer"
                if case .off = task.action {
                    results.append(Result(node: node, incarnation: task.incarnation, failure: reason))
                }
            }
            if context.peers[delegation.delegate] == nil { continue }
            effects.append(.send(.fence(.request(task)), to: delegation.delegate))
        }
        return results
    }

    private func ranking(_ node: NodeID) -> FencerRanking { rankings[node] ?? FencerRanking() }

    private mutating func assign(_ attempt: Attempt, of node: NodeID, _ context: FenceContext) {
        (attempts[node], delegations[node]) = (attempt, nil)
        guard attempt.fencer != context.own else { return }
        let hasWaited: Bool = attempt.plan.delay == nil && attempt.plan == attempt.plan.withoutDelay
        let action: FenceTask.Action = .off(staysOff: attempt.plan.fencedNodes == .off, hasWaited: hasWaited)
        delegate(action, node, attempt.incarnation, to: attempt.fencer, context)
    }

    private mutating func delegate(
        _ action: FenceTask.Action,
        _ node: NodeID,
        _ incarnation: Incarnation,
        to peer: NodeID,
        _ context: FenceContext
    ) {
        assert(peer != node, "a node is asked to fence itself")
        taskCount += 1
        let task: FenceTask = FenceTask(
            id: FenceTask.ID(term: context.term, number: taskCount),
            node: node,
            incarnation: incarnation,
            action: action,
            delegateIncarnation: context.peers[peer] ?? 0,
            after: context.appliedIndex
        )
        let expiry: Instant = context.now + CoreTimes.leaderTimeout
        delegations[node] = Delegation(task: task, delegate: peer, repeatAt: context.now, expiry: expiry)
    }
}
