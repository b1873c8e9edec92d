import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// What the leader knows in one round of the instances of a clone with `ClonePhases`.
struct CloneCensus: Sendable {
    /// A unit on a node that has it assigned or reports it.
    struct Entry: Sendable {
        let unit: ResourceName
        let part: CloneTalk.Part
        /// Nil unless it is assigned to an incarnation of this node that may still run it.
        let assignment: Assignment?
        /// Nil if the node is not heard, or has nothing to report.
        let report: ResourceReport?
        let hasNodeReported: Bool
        /// Whether it is an instance whose node would pass a notification on to its agent.
        let isNotifiable: Bool

        /// The action that the node has decided on and not begun.
        var due: CloneOperation? { report?.copy?.due }
        var isFailed: Bool { due == .demote || due == .stop }
        /// Whether it was left as it is after a failure (`on-fail=block`).
        var isBlocked: Bool { report?.response == .blocked && report?.state.isDown == false }
    }

    let resource: ResourceName
    /// Whether the clone has `notify=true`.
    let notifies: Bool
    /// How long a notification or an action is waited for.
    let timeouts: CloneTimeouts
    let entries: [Entry]
    /// The instances that can be notified now.
    private(set) var listeners: [NodeID: CopyReport] = [:]

    init(of resource: ResourceName, notifies: Bool, timeouts: CloneTimeouts, entries: [Entry]) {
        (self.resource, self.notifies, self.timeouts, self.entries) = (resource, notifies, timeouts, entries)
        for entry in entries where entry.isNotifiable {
            guard let report: ResourceReport = entry.report else { continue }
            let runs: Bool = report.state == .running && report.epoch >= entry.assignment?.epoch ?? .max
            if runs || entry.due == .stop { listeners[entry.part.node] = report.copy }
        }
    }

    /// Whether a node is about to stop or demote a part by its own decision.
    func isFailed(_ part: CloneTalk.Part) -> Bool { entries.contains { $0.part == part && $0.isFailed } }

    /// Updates what runs; what is not known to have changed is as it was, also on a lost node.
    ///
    /// A new leader assumes that what is assigned to a node without a report runs there.
    func update(_ talk: inout CloneTalk, isNew: Bool) {
        let before: [CloneTalk.Part: CloneTalk.Run] = exchange(&talk.runs, with: [:])
        // A probe finds a promoted instance under the names of all roles; the assigned one stands for it.
        let ranked: [Entry] = entries.filter { $0.assignment != nil } + entries.filter { $0.assignment == nil }
        for entry in ranked where talk.runs[entry.part] == nil {
            let run: CloneTalk.Run? = run(of: entry, last: before[entry.part], &talk, isNew: isNew)
            talk.runs[entry.part] = run
        }
        for entry in entries where entry.part.isRole && entry.due == .stop && talk.runs[entry.part] == nil {
            // Pacemaker lists an instance as unpromoted once its demotion has failed.
            guard before[entry.part] != nil else { continue }
            if talk.phase?.operation != .demote { talk.known[entry.part] = nil }
            talk.abort()
        }
        guard isNew else { return }
        let heard: Epoch = listeners.values.filter { $0.due == nil }.map(\.epoch).min() ?? .max
        for entry in entries {
            guard let run: CloneTalk.Run = talk.runs[entry.part] else { continue }
            if run.epoch <= heard || entry.assignment?.adopted == true { talk.known[entry.part] = run }
        }
    }

    private func run(of entry: Entry, last: CloneTalk.Run?, _ talk: inout CloneTalk, isNew: Bool) -> CloneTalk.Run? {
        if let due: CloneOperation = entry.due, due != entry.part.stop.operation { return nil }
        let epoch: Epoch = entry.assignment?.epoch ?? 0
        let unverified: CloneTalk.Run = CloneTalk.Run(epoch: epoch, startedBy: 0)
        if entry.isFailed || entry.report?.isFoundRunning == true {
            // It counts as active, but no start has succeeded that the others would be notified of.
            if talk.known[entry.part] == nil { talk.abort() }
            talk.known[entry.part] = unverified
            return unverified
        }
        let same: CloneTalk.Run? = last?.epoch == epoch ? last : nil
        guard let report: ResourceReport = entry.report, report.epoch >= epoch, let copy: CopyReport = report.copy
        else { return entry.assignment == nil ? nil : same ?? (isNew && !entry.hasNodeReported ? unverified : nil) }
        if report.state.isDown { return nil }
        guard report.state == .running, entry.assignment != nil else {
            return same ?? (isNew && report.state != .starting ? unverified : nil)
        }
        let run: CloneTalk.Run = CloneTalk.Run(epoch: epoch, startedBy: copy.startedBy)
        if last?.startedBy == 0, talk.known[entry.part] != nil { talk.known[entry.part] = run }
        return run
    }
}

extension CloneCensus.Entry {
    /// Nil if the node neither has the unit assigned nor reports it.
    init?(_ unit: ResourceName, on node: NodeID, _ core: RecoveryCore, _ state: ClusterState) {
        let given: Assignment? = state.assignments[unit].flatMap {
            $0.node == node && !core.fencer.isDead(node, $0.incarnation, state) ? $0 : nil
        }
        let report: ResourceReport? = core.isHeard(node, state) ? core.report(of: unit, on: node) : nil
        guard given != nil || report != nil else { return nil }
        let part: CloneTalk.Part = CloneTalk.Part(node: node, isRole: UnitName.isPromotion(unit))
        (self.unit, self.part, self.assignment, self.report) = (unit, part, given, report)
        hasNodeReported = core.report(of: node) != nil
        // An unmanaged instance is not notified, and a node without a lease runs no actions.
        isNotifiable =
            !part.isRole && report != nil && report?.response != .blocked && !core.isHandsOff(unit, node, state)
            && core.nodes[node]?.holdsLease == true && !core.isBeingFenced(node, state)
    }
}

/// The bounds of the waits in a clone's transition.
struct CloneTimeouts: Sendable {
    let notification: Duration
    let action: Duration

    init(_ settings: OperationSettings) {
        let start: Duration = max(settings.startTimeout, settings.promoteTimeout ?? 0).duration
        let stop: Duration = max(settings.stopTimeout, settings.demoteTimeout ?? 0).duration
        notification = max(start, (settings.notifyTimeout ?? 0).duration) + CoreTimes.answerGrace
        action = max(start, stop) + CoreTimes.answerGrace
    }

    /// How long a node waits for the leader to allow a stop: for the phase in progress, and for the demotion.
    var permit: Duration { (notification * 2 + action) * 2 }
}
