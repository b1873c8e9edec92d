import ClusterModel
import Primitives
import ReplicatedState
import StandbyChecks

/// Decides which resource's start is checked next, one at a time, and keeps the results.
struct StartCheckSchedule {
    /// A resource that runs on another node.
    struct Subject {
        let resource: Resource
        let holder: NodeID

        func isSame(as other: Subject) -> Bool { resource.kind == other.resource.kind && holder == other.holder }
    }

    /// What a check has found.
    struct Outcome {
        var verdict: StandbyVerdict
        var findings: [Finding] = []
        /// Whether the holder has answered, which it does only while the resource runs.
        var isCompared: Bool = false
    }

    private struct Record {
        var subject: Subject
        var due: Instant
        var outcome: Outcome = Outcome(verdict: StandbyVerdict(doubt: "it has not been checked yet"))
        /// The pause if the holder does not answer the next time.
        var backOff: Duration = settleTime
    }

    /// A new resource is usually about to start somewhere, which may be here.
    static let settleTime: Duration = .seconds(2)
    static let interval: Duration = .seconds(900)
    /// The interval while something is missing that an operator may be installing.
    static let retryInterval: Duration = .seconds(60)
    /// The probes of an address's ports wait for its holder's answer.
    static let longestAddressBackOff: Duration = .seconds(8)

    private var records: [ResourceName: Record] = [:]
    private var isChecking: Bool = false
    /// The earliest `due`, so that an idle node walks no list.
    private var nextDue: Instant?

    var outcomes: [ResourceName: Outcome] { records.mapValues(\.outcome) }

    /// Whether a node has confirmed that it runs a resource.
    func isConfirmed(_ name: ResourceName, on node: NodeID) -> Bool {
        records[name].map { $0.subject.holder == node && $0.outcome.isCompared } ?? false
    }

    func isIdle(now: Instant) -> Bool { !isChecking && nextDue.map { now < $0 } != false }

    /// Whether `next` has a resource.
    func isDue(now: Instant) -> Bool { !isChecking && !isIdle(now: now) }

    /// Whether the result of a check would still count.
    func isCurrent(_ subject: Subject) -> Bool { records[subject.resource.name]?.subject.isSame(as: subject) == true }

    /// Takes the resources that this node may have to start.
    ///
    /// Another resource's change can end a doubt, or give an address a new port.
    mutating func follow(_ candidates: [Subject], isReconfigured: Bool, now: Instant) {
        let former: [ResourceName: Record] = exchange(&records, with: [:])
        for subject in candidates {
            let known: Record? = former[subject.resource.name].flatMap { $0.subject.isSame(as: subject) ? $0 : nil }
            var record: Record = known ?? Record(subject: subject, due: now + Self.settleTime)
            record.subject = subject
            if isReconfigured, subject.resource.isAddress || record.outcome.verdict != StandbyVerdict() {
                record.due = min(record.due, now + Self.settleTime)
            }
            records[subject.resource.name] = record
        }
        nextDue = records.values.map(\.due).min()
    }

    /// Makes every check due.
    mutating func expedite(now: Instant) {
        for (name, record) in records { records[name]?.due = min(record.due, now) }
        nextDue = records.values.map(\.due).min()
    }

    /// The resource to check now, if any; `take` must follow.
    mutating func next(now: Instant) -> Subject? {
        guard isDue(now: now),
            let name: ResourceName = records.min(by: { ($0.value.due, $0.key) < ($1.value.due, $1.key) })?.key
        else { return nil }
        isChecking = true
        records[name]?.due = now + Self.interval
        return records[name]?.subject
    }

    /// Takes a result, unless the resource has changed or moved meanwhile.
    mutating func take(_ outcome: Outcome, for subject: Subject, now: Instant) {
        isChecking = false
        defer { nextDue = records.values.map(\.due).min() }
        guard isCurrent(subject), var record: Record = records[subject.resource.name] else { return }
        record.outcome = outcome
        if !outcome.isCompared {
            record.due = min(record.due, now + record.backOff)
            let longest: Duration = subject.resource.isAddress ? Self.longestAddressBackOff : Self.retryInterval
            record.backOff = min(record.backOff * 2, longest)
        } else if outcome.verdict.missing != nil || !outcome.findings.isEmpty {
            record.due = min(record.due, now + Self.retryInterval)
        }
        records[subject.resource.name] = record
    }
}
