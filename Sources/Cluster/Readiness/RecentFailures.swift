import Primitives
import ReplicatedState

/// Remembers what failed recently, and for longer what failed repeatedly.
struct RecentFailures {
    private static let firstHold: Duration = .seconds(5)
    private static let growth: Int = 6
    /// A failure within this time after a hold counts as repeated.
    private static let memory: Duration = .seconds(60)

    private(set) var failed: Set<String> = []
    private var records: [String: (hold: Duration, end: Instant?)] = [:]

    /// Adds what is recovering, and returns until when; a hold begins only when its subject is seen to work.
    ///
    /// A new failure that `isHeld` counts as uncertain.
    mutating func update(
        _ faults: inout NodeReadiness.Faults,
        now: Instant,
        isHeld: (String) -> Bool
    ) -> [String: Instant] {
        faults.uncertain.formUnion(faults.failed.subtracting(failed).filter(isHeld))
        faults.failed.subtract(faults.uncertain)
        failed = faults.failed
        records = records.filter { now < ($0.value.end ?? now) + Self.memory }
        for name in faults.failed where records[name] == nil || records[name]?.end != nil {
            let hold: Duration = records[name].map { $0.hold * Self.growth } ?? Self.firstHold
            records[name] = (min(hold, ReadinessCore.longestHold), nil)
        }
        var ends: [String: Instant] = [:]
        for (name, record) in records where !faults.failed.contains(name) {
            let end: Instant = record.end ?? now + record.hold
            if !faults.uncertain.contains(name) { records[name]?.end = end }
            guard now < end else { continue }
            faults.recovering.insert(name)
            ends[name] = records[name]?.end
            if now + record.hold < end + Self.firstHold { faults.uncertain.insert(name) }
        }
        return ends
    }
}
