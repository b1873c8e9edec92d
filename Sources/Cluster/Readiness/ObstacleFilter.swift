package import Primitives

/// Decides which obstacles are reported.
///
/// A new one of a held address waits, so that a brief flap moves nothing.
package struct ObstacleFilter {
    /// What was reported last.
    package private(set) var reported: [ResourceName: String] = [:]
    /// When each obstacle that waits becomes due.
    private var waiting: [ResourceName: Instant] = [:]

    /// How long an obstacle of a held address must last.
    package static let holdDown: Duration = .milliseconds(100)

    package init() {}

    /// When `update` must be called again.
    package var nextDeadline: Instant? { waiting.values.min() }

    /// Takes all present obstacles; returns whether `reported` changed.
    package mutating func update(_ found: [ResourceName: String], held: Set<ResourceName>, now: Instant) -> Bool {
        var due: [ResourceName: String] = [:]
        var stillWaiting: [ResourceName: Instant] = [:]
        for (name, reason) in found {
            let end: Instant = waiting[name] ?? now + Self.holdDown
            if held.contains(name), reported[name] == nil, now < end {
                stillWaiting[name] = end
            } else {
                due[name] = reason
            }
        }
        waiting = stillWaiting
        defer { reported = due }
        return due != reported
    }

    /// Takes an obstacle that an operation met, without a wait; returns whether `reported` changed.
    package mutating func insert(_ reason: String, for name: ResourceName) -> Bool {
        waiting[name] = nil
        return reported.updateValue(reason, forKey: name) != reason
    }
}
