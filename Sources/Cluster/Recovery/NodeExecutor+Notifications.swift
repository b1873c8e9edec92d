import ClusterModel
public import Primitives
import ReplicatedState

/// Telling the agents of copies here what is done to others (`notify=true`).
extension NodeExecutor {
    /// The log entry that has to be applied here before agents are notified or a promotable instance starts; nil for none.
    ///
    /// Redis is told that another copy leads, and asks which: the answer is in the log.
    public var awaitedEntry: LogIndex? {
        guard let sheet, let index = sheet.after, index > applied else { return nil }
        return index
    }

    /// Passes on the leader's notification; returns whether there is one.
    mutating func notify(_ cell: inout ResourceCell, _ pass: inout Pass, into effects: inout [ExecutorEffect]) -> Bool {
        guard let notification: CloneNotification = pendingNotification(for: cell) else { return false }
        cell.told = notification
        check(&cell, .notify, &pass, into: &effects)
        return true
    }

    /// The leader's notification that an instance's agent has not had; nil for none.
    private func pendingNotification(for cell: ResourceCell) -> CloneNotification? {
        guard let copy: ResourceCopy = cell.resource.copy, ClonePhases.apply(to: copy), configuration != nil,
            let list: [CloneNotification] = sheet?.notify, awaitedEntry == nil, !copy.isPromotion
        else { return nil }
        // It would be cut short at once, and repeated for ever.
        if isOtherStopDue(cell) { return nil }
        return list.first { $0.resource == copy.resource && $0.number > cell.heard?.number ?? 0 }
    }

    private func needsPermit(_ instance: LocalInstance) -> Bool {
        instance.needsPermit(roles: { roles(of: $0) }, isGuarded: { isGuarded($0) })
    }

    /// Whether an action that is ready must wait until the leader has announced it.
    mutating func awaitsPermit(_ cell: ResourceCell, now: Instant) -> Bool {
        guard let instance: LocalInstance = LocalInstance(cell, self) else { return false }
        let waits: Bool = needsPermit(instance) && instance.permitTimeout != .zero
        if waits { permitWaits.insert(cell, timeout: instance.permitTimeout, now: now) }
        if !waits { permitWaits.remove(cell.resource.name) }
        return waits
    }

    /// Runs a stop that this node has decided on, once it is permitted.
    mutating func stopIfPermitted(_ cell: inout ResourceCell, now: Instant, into effects: inout [ExecutorEffect]) {
        if awaitsPermit(cell, now: now) { return }
        let isRecheck: Bool = LocalInstance(cell, self)?.needsRecheck(now: now) == true
        run(isRecheck ? .monitor : .stop, &cell, now, into: &effects)
    }

    /// Whether a unit's stop may begin, so that checks and notifications yield to it.
    func isStopDue(_ cell: ResourceCell) -> Bool {
        // A role that awaits adoption would cancel the instance's monitor for ever, and starve the other roles' probes.
        guard cell.isStopping else { return cell.isLeaving && (!cell.isFound || cell.isVoid) }
        return !cell.endsWithInstance
            && LocalInstance(cell, self).map { needsPermit($0) } != true
    }
}
