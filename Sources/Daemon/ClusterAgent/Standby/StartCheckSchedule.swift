import ClusterModel
import OCF
import Primitives

/// Decides which resource's start is checked next, one at a time, and keeps the results.
struct StartCheckSchedule {
    private struct Record {
        var resource: Resource
        var due: Instant
        var lack: StartLack? = StartLack(.unknown, "it has not been checked yet")
    }

    /// A new resource is usually about to start somewhere, which may be here.
    static let settleTime: Duration = .seconds(2)
    static let interval: Duration = .seconds(900)
    /// The interval while something is missing that an operator may be installing.
    static let retryInterval: Duration = .seconds(60)

    private var records: [ResourceName: Record] = [:]
    private var isChecking: Bool = false
    /// The earliest `due`, so that an idle node walks no list.
    private var nextDue: Instant?

    /// The resources whose check has not passed.
    var lacks: [ResourceName: StartLack] { records.compactMapValues(\.lack) }

    func isIdle(now: Instant) -> Bool { !isChecking && nextDue.map { now < $0 } != false }

    /// Whether `next` has a resource.
    func isDue(now: Instant) -> Bool { !isChecking && !isIdle(now: now) }

    /// Takes the resources that this node may have to start.
    mutating func follow(_ candidates: [Resource], now: Instant) {
        let former: [ResourceName: Record] = exchange(&records, with: [:])
        for resource in candidates {
            let known: Record? = former[resource.name].flatMap { $0.resource.kind == resource.kind ? $0 : nil }
            records[resource.name] = known ?? Record(resource: resource, due: now + Self.settleTime)
            records[resource.name]?.resource = resource
        }
        nextDue = records.values.map(\.due).min()
    }

    /// Makes every check due.
    mutating func expedite(now: Instant) {
        for (name, record) in records { records[name]?.due = min(record.due, now) }
        nextDue = records.values.map(\.due).min()
    }

    /// The resource to check now, if any; `take` must follow.
    mutating func next(now: Instant) -> Resource? {
        guard isDue(now: now),
            let name: ResourceName = records.min(by: { ($0.value.due, $0.key) < ($1.value.due, $1.key) })?.key
        else { return nil }
        isChecking = true
        records[name]?.due = now + Self.interval
        return records[name]?.resource
    }

    /// Takes a result, unless the resource has changed meanwhile.
    mutating func take(_ lack: StartLack?, for resource: Resource, isRetried: Bool, now: Instant) {
        isChecking = false
        if var record: Record = records[resource.name], record.resource.kind == resource.kind {
            record.lack = lack
            if isRetried { record.due = min(record.due, now + Self.retryInterval) }
            records[resource.name] = record
        }
        nextDue = records.values.map(\.due).min()
    }
}
