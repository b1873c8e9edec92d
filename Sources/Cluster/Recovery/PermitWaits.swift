import ClusterModel
import Primitives

/// The units of a node whose next action waits for nothing but the leader's permit.
struct PermitWaits: Sendable {
    private struct Wait: Sendable {
        let phase: ResourceCell.Phase
        let timeout: Duration?
        let deadline: Instant?
        var hasExpired: Bool = false
    }

    private var waits: [ResourceName: Wait] = [:]

    var deadline: Instant? { waits.values.filter { !$0.hasExpired }.compactMap(\.deadline).min() }

    func contains(_ unit: ResourceName) -> Bool { waits[unit] != nil }

    func hasExpired(_ unit: ResourceName) -> Bool { waits[unit]?.hasExpired == true }

    /// Begins or continues a wait; a new timeout starts it again.
    mutating func insert(_ cell: ResourceCell, timeout: Duration?, now: Instant) {
        if let wait: Wait = waits[cell.resource.name], wait.timeout == timeout { return }
        waits[cell.resource.name] = Wait(phase: cell.phase, timeout: timeout, deadline: timeout.map { now + $0 })
    }

    /// Drops the waits that are over, and marks those that have timed out.
    mutating func review(_ cells: [ResourceName: ResourceCell], now: Instant) {
        for (unit, wait) in waits {
            if cells[unit]?.phase != wait.phase { waits[unit] = nil }
            if let deadline: Instant = wait.deadline, now >= deadline { waits[unit]?.hasExpired = true }
        }
    }

    mutating func remove(_ unit: ResourceName) { waits[unit] = nil }
}
