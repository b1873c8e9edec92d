import ClusterModel
public import Primitives
import ReplicatedState

/// Telling the agents of copies here what is done to others (`notify=true`).
extension NodeExecutor {
    /// The log entry that has to be applied here before agents are told something; nil for none.
    ///
    /// Redis is told that another copy leads, and asks which: the answer is in the log.
    public var awaitedEntry: LogIndex? {
        guard let sheet, let index = sheet.after, sheet.notify != nil, index > applied else { return nil }
        return index
    }

    /// What a copy is to be told now; nil for nothing new.
    func notification(for cell: ResourceCell) -> CloneNotification? {
        guard let list = sheet?.notify, awaitedEntry == nil, let copy = cell.resource.copy, !copy.isPromotion else {
            return nil
        }
        // It would be cut short at once, and given again for ever.
        let isBeingDemoted = UnitName.promotions(of: copy.resource, copy.promoted).contains { role in
            cells[role].map { $0.isLeaving || $0.isStopping } ?? false
        }
        if isBeingDemoted { return nil }
        return list.first { $0.resource == copy.resource && $0.number > cell.heard?.number ?? 0 }
    }

    /// What the leader needs to know of a copy or a promoted role whose agent is told about others; nil for anything else.
    static func copyReport(of cell: ResourceCell) -> CopyReport? {
        guard cell.resource.copy?.notify == true else { return nil }
        var report = CopyReport(startedBy: cell.startedBy)
        if let heard = cell.heard {
            (report.heard, report.epoch, report.failure) = (heard.number, heard.epoch, heard.failure)
        }
        return report
    }

    /// Whether a copy is demoted whose agent has not just heard of that: after the end of the lease, or a failure.
    ///
    /// MySQL's and MariaDB's make their database read-only when they hear of it, and not when it is done.
    func isUnannouncedDemotion(_ cell: ResourceCell) -> Bool {
        guard let copy = cell.resource.copy, copy.isPromotion, let home = configuration?.node(node)?.name else {
            return false
        }
        guard let own = cells[UnitName.copy(of: copy.resource, on: home)], let told = own.told,
            own.heard?.number == told.number, own.heard?.failure == nil
        else { return true }
        return told.phase != .pre || told.operation != .demote || !told.demoted.contains { $0.node == home }
    }
}
