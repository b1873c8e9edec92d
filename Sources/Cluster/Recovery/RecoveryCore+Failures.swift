import ClusterModel
import Placement
import Primitives
import ReplicatedState

/// Counting failures and forgetting them.
extension RecoveryCore {
    /// Writes down failures that nodes report of what they were given, each once.
    mutating func countFailures(_ round: inout Round) {
        for node in nodes.keys {
            guard let known = report(of: node) else { continue }
            for report in known.resources where report.failures > 0 {
                guard let assignment = round.state.assignments[report.resource], assignment.node == node,
                    assignment.incarnation == known.incarnation, assignment.epoch == report.epoch
                else { continue }
                count(report, on: node, &round)
            }
        }
    }

    private mutating func count(_ report: ResourceReport, on node: NodeID, _ round: inout Round) {
        let counted = round.state.countedFailures[report.resource]
        let known = counted?.epoch == report.epoch ? counted?.number ?? 0 : 0
        guard report.failures > known else { return }
        for number in max(known, report.failures - RecoveryLimits.failuresCounted) + 1...report.failures {
            let change = Change.failure(
                resource: report.resource,
                node: node,
                reason: String(report.reason.prefix(RecoveryLimits.longestReason)),
                stopFailed: number == report.failures && report.state == .unknown,
                epoch: report.epoch,
                number: number,
                response: report.response
            )
            want(.failure(report.resource, report.epoch, number), change, &round)
        }
    }

    /// What a node says of a resource that it leaves as it is after a failure (on-fail=block); nil for any other, and for
    /// what was deleted.
    func blockedReport(
        of resource: ResourceName,
        _ assignment: Assignment,
        _ state: ClusterState
    ) -> ResourceReport? {
        guard let known = report(of: resource, on: assignment.node), known.response == .blocked,
            known.epoch == assignment.epoch, !known.state.isDown, isHeard(assignment.node, state),
            state.configuration.resource(named: resource) != nil,
            // A node that leaves is ordered to give everything up.
            report(of: assignment.node)?.leaving != true
        else { return nil }
        return known
    }

    /// Forgets failures whose time is over.
    ///
    /// By this leader's own clock from the moment on when it learned of them, since a wall clock may be set; so a change of
    /// leader prolongs them. A failed stop is not forgotten with time: what runs is not known. Nor is what an operator is to
    /// look at.
    mutating func expireFailures(_ round: inout Round) {
        var times: [FailurePlace: (record: FailureRecord, since: Instant)] = [:]
        for (resource, records) in round.state.failures.sorted(by: { $0.key < $1.key }) {
            guard let timeout = round.state.configuration.failureTimeout(of: resource) else { continue }
            for (node, record) in records.sorted(by: { $0.key < $1.key })
            where !record.stopFailed && record.response?.lasts != true {
                let place = FailurePlace(resource: resource, node: node)
                let known = failureTimes[place].flatMap { $0.record == record ? $0.since : nil }
                let since = known ?? round.now
                times[place] = (record, since)
                let end = since + timeout
                if round.now >= end {
                    want(.cleanup(resource, node), .cleanup(resource: resource, node: node), &round)
                } else {
                    round.wake(at: end)
                }
            }
        }
        failureTimes = times
    }

    /// Whether a resource that failed to start must wait before it is started on the same node again.
    mutating func mustPause(_ resource: ResourceName, _ assignment: Assignment, _ round: inout Round) -> Bool {
        guard let known = report(of: resource, on: assignment.node), known.state == .failed else { return false }
        // What it led to decides whether there is a next start.
        if known.response != nil, known.epoch == assignment.epoch, !round.state.hasCounted(known) { return true }
        let record = round.state.failures[resource]?[assignment.node]
        // Counted and gone again: an operator cleaned up and wants it tried now.
        if record == nil, round.state.countedFailures[resource]?.epoch == assignment.epoch { return false }
        if startPauses[resource]?.epoch != assignment.epoch {
            let count = record?.count ?? 0
            let pause = RecoveryLimits.pause(
                RecoveryLimits.startPause,
                longest: RecoveryLimits.longestStartPause,
                repetition: count - 1
            )
            startPauses[resource] = StartPause(epoch: assignment.epoch, until: round.now + pause)
        }
        guard let until = startPauses[resource]?.until, round.now < until else { return false }
        round.wake(at: until)
        return true
    }
}

extension ClusterState {
    /// Whether what a node said of failures was written down and has been cleaned up since, or has expired.
    func hasForgotten(_ report: ResourceReport, on node: NodeID) -> Bool {
        hasCounted(report) && failures[report.resource]?[node] == nil
    }

    fileprivate func hasCounted(_ report: ResourceReport) -> Bool {
        guard let counted = countedFailures[report.resource] else { return false }
        return counted.epoch == report.epoch ? counted.number >= report.failures : counted.epoch > report.epoch
    }
}
