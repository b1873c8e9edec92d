import ClusterModel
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
    private static let holdDown: Duration = .milliseconds(100)

    package init() {}

    /// When `update` must be called again.
    package var nextDeadline: Instant? { waiting.values.min() }

    /// Takes all present obstacles; returns whether `reported` changed.
    package mutating func update(_ found: [ResourceName: String], held: Set<ResourceName>, now: Instant) -> Bool {
        // A cloned address has an obstacle under the name of its resource too.
        let held: Set<ResourceName> = held.union(held.map(UnitName.configured))
        waiting = found.keys.filter { held.contains($0) && reported[$0] == nil }
            .reduce(into: [:]) { $0[$1] = waiting[$1] ?? now + Self.holdDown }.filter { now < $1 }
        let due: [ResourceName: String] = found.filter { waiting[$0.key] == nil }
        return exchange(&reported, with: due) != due
    }
}
