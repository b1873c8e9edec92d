import Primitives
import ReplicatedState
import Timing

/// Keeps resources from returning to a node that fails and recovers repeatedly, until it is steady.
struct FlapDamper: Sendable {
    private struct Record {
        var faults: Int = 0
        var isImpaired: Bool = false
        var recoveredAt: Instant?
        var steadyAt: Instant?
        var watchedUntil: Instant?
    }

    private var records: [NodeID: Record] = [:]

    /// Takes the number of resources that a node cannot run; `Int.max` while it is lost.
    mutating func observe(_ node: NodeID, faults: Int, now: Instant) {
        var record: Record = records[node] ?? Record()
        guard faults != record.faults else { return }
        if record.isImpaired, faults < record.faults {
            if let last: Instant = record.recoveredAt, now - last < CoreTimes.flapWindow {
                record.steadyAt = now + CoreTimes.flapSteadyTime
            }
            (record.recoveredAt, record.watchedUntil) = (now, now + CoreTimes.flapSteadyTime)
        }
        (record.isImpaired, record.faults) = (faults > record.faults, faults)
        records[node] = record
    }

    /// An operator has chosen the node.
    mutating func trust(_ node: NodeID) {
        records[node]?.steadyAt = nil
        records[node]?.watchedUntil = nil
    }

    /// When every node that has recovered will have been steady.
    var watchedUntil: Instant? { records.values.compactMap(\.watchedUntil).max() }

    func holds(now: Instant) -> [Hold: Instant?] {
        records.reduce(into: [:]) { holds, entry in
            if let end: Instant = entry.value.steadyAt, now < end { holds[Hold(.flapping, on: entry.key, nil)] = end }
        }
    }
}
