import ClusterModel
import Primitives
import ReplicatedState

/// The transition of one clone with `ClonePhases`: which phase is next, and what its notifications list.
///
/// As in Pacemaker, a transition demotes, stops, starts and promotes, in that order. All of its notifications list all
/// of its actions, and the instances as they were before the first one. Agents recognize a recovery or a switchover by
/// these lists. The actions still to come are a forecast, so a phase waits for them only while something is in progress.
struct CloneTalk: Sendable {
    /// An instance, or its promoted role.
    struct Part: Hashable, Sendable {
        let node: NodeID
        let isRole: Bool

        var start: Step { Step(operation: isRole ? .promote : .start, node: node) }
        var stop: Step { Step(operation: isRole ? .demote : .stop, node: node) }
        var instance: Part { Part(node: node, isRole: false) }
    }

    /// An action on an instance.
    struct Step: Hashable, Sendable {
        let operation: CloneOperation
        let node: NodeID

        var part: Part { Part(node: node, isRole: operation == .demote || operation == .promote) }
        var isStop: Bool { operation == .demote || operation == .stop }
    }

    /// One run of a unit, without a break.
    struct Run: Hashable, Sendable {
        var epoch: Epoch
        var startedBy: UInt64
    }

    /// A notification that is due.
    struct News {
        let phase: CloneNotification.Phase
        let operation: CloneOperation
        /// The actions of the whole transition.
        let listed: Set<Step>
        /// What ran before the transition.
        let before: Set<Part>
    }

    /// The actions of one kind, from their `pre` notification to their `post` notification.
    struct Phase: Sendable {
        let operation: CloneOperation
        /// The actions of the whole transition.
        var listed: Set<Step>
        /// The actions that were allowed, and until when each is waited for.
        var released: [Step: Instant] = [:]
    }

    /// What runs, as far as is known.
    var runs: [Part: Run] = [:]
    /// What all instances know to run.
    var known: [Part: Run] = [:]
    /// The actions that wait for nothing but their notification; gathered again in every round.
    var wishes: Set<Step> = []
    /// The nodes whose instances a fence has ended in this transition.
    var fenced: Set<NodeID> = []
    private(set) var phase: Phase?
    /// What ran before the transition; nil between transitions.
    private(set) var before: Set<Part>?
    private var done: Set<Step> = []
    /// Whether something unplanned has happened, so that the next phase begins a new transition.
    private var isAborted: Bool = false
    /// Since when a forecast action has been waited for.
    private var waitingSince: Instant?

    mutating func abort() { isAborted = true }

    /// Allows an action if the current phase has announced it, or if there is no instance to notify.
    mutating func release(_ step: Step, until deadline: Instant, hasListeners: Bool) -> Bool {
        guard let open: Phase = phase, open.operation == step.operation, open.listed.contains(step) || !hasListeners
        else { return false }
        guard open.released[step] == nil else { return true }
        phase?.listed.insert(step)
        phase?.released[step] = deadline
        waitingSince = nil
        return true
    }

    /// Advances the transition; nil if no notification is due.
    mutating func next(_ outlook: CloneOutlook, _ round: inout Round) -> News? {
        if let open: Phase = phase {
            if isInProgress(open, outlook, &round) { return nil }
            phase = nil
            if let news: News = finish(open.operation, listed: open.listed) { return news }
        }
        // No `pre` notification follows its action on a live node: MySQL would make a new primary read-only.
        for operation in CloneOperation.allCases
        where happened(operation).contains(where: { !$0.isStop || !fenced.contains($0.node) }) {
            beginTransition()
            abort()
            return finish(operation, listed: [])
        }
        return nextPhase(outlook, &round)
    }

    private mutating func nextPhase(_ outlook: CloneOutlook, _ round: inout Round) -> News? {
        let ready: Set<Step> = wishes.union(happened(.demote)).union(happened(.stop))
        // A fenced node that is back already may have older data, so it joins after the others have recovered.
        let planned: Set<Step> = ready.union(outlook.expected)
        let coming: Set<Step> = planned.filter { $0.isStop || !fenced.contains($0.node) }
        for operation in CloneOperation.allCases {
            let steps: Set<Step> = coming.filter { $0.operation == operation && ($0.isStop || runs[$0.part] == nil) }
            if steps.isEmpty { continue }
            guard !steps.isDisjoint(with: ready) else {
                if outlook.isBusy, mayWait(outlook, &round) { return nil }
                continue
            }
            if before == nil || isAborted || done.contains(where: { $0.operation >= operation }) { beginTransition() }
            // If its instance is back and has failed, the agent needs the start listed to recognize a recovery.
            let failed: Set<NodeID> = Set(steps.filter { $0.isStop && runs[$0.part] != nil }.map(\.node))
            let later: Set<Step> = coming.union(planned.filter { failed.contains($0.node) })
            let listed: Set<Step> = done.union(steps).union(later.filter { $0.operation > operation })
            (phase, waitingSince) = (Phase(operation: operation, listed: listed), nil)
            return News(phase: .pre, operation: operation, listed: listed, before: before ?? [])
        }
        if coming.isEmpty || before != nil && !mayWait(outlook, &round) { before = nil }
        if before == nil, !outlook.isBusy || coming.isEmpty { waitingSince = nil }
        guard !fenced.isEmpty, before == nil || !wishes.isEmpty && outlook.isFinal else { return nil }
        (fenced, before) = ([], nil)
        return nextPhase(outlook, &round)
    }

    private mutating func isInProgress(_ open: Phase, _ outlook: CloneOutlook, _ round: inout Round) -> Bool {
        let rest: Set<Step> = open.listed.filter { $0.operation == open.operation }
            .subtracting(happened(open.operation))
        let running: Set<Step> = rest.intersection(outlook.inProgress.union(wishes))
        if let deadline: Instant = running.compactMap({ open.released[$0] }).max(), !round.isDue(deadline) {
            return true
        }
        return rest.contains { open.released[$0] == nil && outlook.expected.contains($0) } && outlook.isBusy
            && mayWait(outlook, &round)
    }

    private mutating func mayWait(_ outlook: CloneOutlook, _ round: inout Round) -> Bool {
        let since: Instant = waitingSince ?? round.now
        waitingSince = since
        return !round.isDue(since + outlook.timeout)
    }

    private mutating func beginTransition() { (before, done, isAborted) = (Set(known.keys), [], false) }

    /// The completed actions of one kind that the instances do not know of.
    private func happened(_ operation: CloneOperation) -> Set<Step> {
        let steps: [Step] =
            known.filter { runs[$0.key] != $0.value }.map(\.key.stop)
            + runs.keys.filter { known[$0] == nil }.map(\.start)
        return Set(steps.filter { $0.operation == operation })
    }

    /// The `post` notification, which lists of its own phase only what has happened.
    private mutating func finish(_ operation: CloneOperation, listed: Set<Step>) -> News? {
        let steps: Set<Step> = happened(operation)
        if steps.isEmpty { return nil }
        for step in steps { known[step.part] = step.isStop ? nil : runs[step.part] }
        done.formUnion(steps)
        waitingSince = nil
        let all: Set<Step> = done.union(listed.filter { $0.operation > operation })
        return News(phase: .post, operation: operation, listed: all, before: before ?? [])
    }
}
