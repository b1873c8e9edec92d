import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Timing

/// Tracks the fences that run on this node, whether for itself or as the leader's delegate.
struct FenceExecutor: Sendable {
    private struct Run: Sendable {
        let node: NodeID
        let incarnation: Incarnation
        var isAborted: Bool = false
    }

    private struct Accepted: Sendable {
        var task: FenceTask
        let leader: NodeID
        var progress: FenceTask.Progress
        /// When a power-off is withdrawn unless the leader repeats it; nil if there is nothing to withdraw.
        var expiry: Instant?
    }

    private var runs: [Run] = []
    /// The latest task for each target, kept after its end, so that a duplicate only repeats the answer.
    private var tasks: [NodeID: Accepted] = [:]
    private var queries: [NodeID: (query: PowerQuery, leader: NodeID)] = [:]

    var isIdle: Bool { runs.isEmpty }
    var deadline: Instant? { isIdle ? nil : tasks.values.compactMap(\.expiry).min() }

    /// Starts a fence on this node.
    mutating func run(
        _ node: NodeID,
        _ incarnation: Incarnation,
        _ plan: FencingPlan,
        forQuorum: Bool = false,
        into effects: inout [NodeEffect]
    ) {
        runs.append(Run(node: node, incarnation: incarnation))
        effects.append(
            forQuorum
                ? .fenceForQuorum(node: node, incarnation: incarnation, plan)
                : .fence(node: node, incarnation: incarnation, plan)
        )
    }

    /// Takes the end of a fence on this node, and answers the leader if it was delegated.
    mutating func ended(
        _ node: NodeID,
        _ incarnation: Incarnation,
        _ progress: FenceTask.Progress,
        into effects: inout [NodeEffect]
    ) {
        if let index: Int = runs.firstIndex(where: { $0.node == node && $0.incarnation == incarnation }) {
            runs.remove(at: index)
        }
        guard var accepted: Accepted = tasks[node], accepted.task.incarnation == incarnation,
            accepted.progress == .running
        else { return }
        (accepted.progress, accepted.expiry) = (progress, nil)
        tasks[node] = accepted
        effects.append(.send(.fence(.progress(accepted.task.id, progress)), to: accepted.leader))
    }

    /// Takes a request; `proof` is this node's last successful fence of the target.
    ///
    /// One that cannot begin yet gets no answer, so the leader repeats it and finally chooses another node.
    mutating func take(
        _ task: FenceTask,
        from peer: NodeID,
        proof: FenceMeans?,
        _ context: FenceContext,
        into effects: inout [NodeEffect]
    ) {
        guard task.delegateIncarnation == context.incarnation, task.node != context.own else { return }
        let known: Accepted? = tasks[task.node]
        if known?.task.id != task.id {
            guard context.leader == peer, context.term == task.id.term else { return }
            if let last: FenceTask.ID = known?.task.id, last.term == task.id.term, last.number > task.id.number {
                return
            }
            withdraw(task.node, into: &effects)
            // The result of an earlier run could not be told from that of a new one.
            if runs.contains(where: { $0.node == task.node }) {
                return effects.append(.send(.fence(.progress(task.id, .running)), to: peer))
            }
            guard context.holdsLease, context.appliedIndex >= task.after else { return }
            let progress: FenceTask.Progress = begin(task, proof: proof, context.state, into: &effects)
            let expiry: Instant? = runs.last?.node == task.node ? context.now + CoreTimes.delegateTimeout : nil
            tasks[task.node] = Accepted(task: task, leader: peer, progress: progress, expiry: expiry)
        } else if task.isWithdrawn {
            withdraw(task.node, into: &effects)
        } else if known?.expiry != nil {
            tasks[task.node]?.expiry = context.now + CoreTimes.delegateTimeout
        }
        guard let accepted: Accepted = tasks[task.node] else { return }
        effects.append(.send(.fence(.progress(task.id, accepted.progress)), to: accepted.leader))
    }

    /// Aborts the fences that an operator has confirmed, and withdraws the tasks that the leader no longer backs.
    mutating func poll(fences: [NodeID: FenceRecord], term: Term, now: Instant, into effects: inout [NodeEffect]) {
        for run in runs {
            guard let record: FenceRecord = fences[run.node], record.isConfirmation else { continue }
            abort(run.node, upTo: record.incarnation, into: &effects)
        }
        for (node, accepted) in tasks.sorted(by: { $0.key < $1.key }) {
            guard let expiry: Instant = accepted.expiry else { continue }
            if now >= expiry || term != accepted.task.id.term || fences[node]?.outcome != .ordered {
                withdraw(node, into: &effects)
            }
        }
    }

    mutating func abort(_ node: NodeID, upTo incarnation: Incarnation, into effects: inout [NodeEffect]) {
        for (index, run) in runs.enumerated() where run.node == node && run.incarnation <= incarnation && !run.isAborted
        {
            runs[index].isAborted = true
            effects.append(.abortFence(node: node, incarnation: run.incarnation))
        }
    }

    /// Withdraws the delegated power-off of a target, if it is for an incarnation before `incarnation`.
    mutating func withdraw(_ node: NodeID, before incarnation: Incarnation = .max, into effects: inout [NodeEffect]) {
        guard let accepted: Accepted = tasks[node], accepted.expiry != nil, accepted.task.incarnation < incarnation
        else { return }
        tasks[node]?.expiry = nil
        effects.append(.withdrawFence(node: node, incarnation: accepted.task.incarnation))
    }

    mutating func readPower(
        _ query: PowerQuery,
        for peer: NodeID,
        _ context: FenceContext,
        into effects: inout [NodeEffect]
    ) {
        let plan: FencingPlan = context.state.fencingPlan(for: query.node, at: 0)
        guard context.leader == peer, !plan.isEmpty, queries[query.node]?.query != query else { return }
        queries[query.node] = (query, peer)
        effects.append(.readPower(query, plan))
    }

    /// Forwards a reading if the leader asked for it.
    mutating func powerRead(_ query: PowerQuery, isOff: Bool?, into effects: inout [NodeEffect]) {
        guard let open = queries[query.node], open.query == query else { return }
        let answer: FenceMessage = .powerRead(query.node, token: query.sentAt.nanoseconds, isOff: isOff)
        effects.append(.send(.fence(answer), to: open.leader))
    }

    /// Acts only on what this node's own log justifies.
    private mutating func begin(
        _ task: FenceTask,
        proof: FenceMeans?,
        _ state: ClusterState,
        into effects: inout [NodeEffect]
    ) -> FenceTask.Progress {
        let obsolete: FenceTask.Progress = .failed("cancelled: no longer needed")
        guard let record: FenceRecord = state.fences[task.node], record.incarnation == task.incarnation else {
            return obsolete
        }
        var plan: FencingPlan = state.fencingPlan(for: task.node, at: record.orderedAt)
        switch task.action {
        case .on(let names):
            guard !task.isWithdrawn, record.outcome == .verified, !record.isConfirmation,
                let level: [FenceDevice] = plan.levels.first(where: { $0.map(\.name) == names })
            else { return obsolete }
            effects.append(.powerOn(node: task.node, level))
        case .off(let staysOff, let hasWaited):
            if let proof, let through: Incarnation = proof.through, through >= task.incarnation {
                return .verified(devices: proof.devices, through: through, timeToOff: proof.timeToOff)
            }
            guard !task.isWithdrawn, record.outcome == .ordered else { return obsolete }
            if staysOff { plan.fencedNodes = .off }
            run(task.node, task.incarnation, hasWaited ? plan.withoutDelay : plan, into: &effects)
        }
        return .running
    }
}
