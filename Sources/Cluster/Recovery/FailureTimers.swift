import ClusterModel
import Primitives
import ReplicatedState
import Timing

/// The timers that failures start: `failure-timeout`, and the back-off before a failed start is repeated.
///
/// They run on this leader's clock from when it learned of a failure, since a wall clock may be set. A change of leader
/// therefore prolongs them.
struct FailureTimers: Sendable {
    /// Since when this leader knows the newest failure of each resource on each node.
    private var known: [FailurePlace: (record: FailureRecord, since: Instant)] = [:]
    private var pauses: [ResourceName: (epoch: Epoch, until: Instant)] = [:]

    /// The failures whose time is over, by resource and node.
    ///
    /// A failed stop is not forgotten with time: what runs is not known. Nor is what an operator is to look at.
    mutating func expired(_ round: inout Round) -> [FailurePlace] {
        var times: [FailurePlace: (record: FailureRecord, since: Instant)] = [:]
        var result: [FailurePlace] = []
        for (resource, records) in round.state.failures.sorted(by: { $0.key < $1.key }) {
            guard let timeout: Duration = round.state.configuration.failureTimeout(of: resource) else { continue }
            for (node, record) in records.sorted(by: { $0.key < $1.key })
            where !record.stopFailed && record.response?.lasts != true {
                let place: FailurePlace = FailurePlace(resource: resource, node: node)
                let since: Instant = known[place].flatMap { $0.record == record ? $0.since : nil } ?? round.now
                times[place] = (record, since)
                if round.isDue(since + timeout) { result.append(place) }
            }
        }
        known = times
        return result
    }

    /// Whether the back-off after a failed start still runs; the first call for an assignment begins it.
    mutating func pausesStart(
        of resource: ResourceName,
        _ assignment: Assignment,
        failures: Int,
        _ round: inout Round
    ) -> Bool {
        if pauses[resource]?.epoch != assignment.epoch {
            let pause: Duration = RecoveryLimits.pause(
                CoreTimes.startPause,
                longest: CoreTimes.longestStartPause,
                repetition: failures - 1
            )
            pauses[resource] = (assignment.epoch, round.now + pause)
        }
        guard let until: Instant = pauses[resource]?.until else { return false }
        return !round.isDue(until)
    }

    /// Drops the back-offs of assignments that are over.
    mutating func forgetEndedPauses(_ state: ClusterState) {
        if !pauses.isEmpty { pauses = pauses.filter { state.assignments[$0.key]?.epoch == $0.value.epoch } }
    }
}

/// A resource on a node where it failed.
struct FailurePlace: Hashable {
    var resource: ResourceName
    var node: NodeID
}
