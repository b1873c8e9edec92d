import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Timeline

/// Follows the operations and reports of this node's executor, and turns them into events.
///
/// Failures come from the reports, because only the executor knows which results count as one.
struct ResourceJournal {
    private struct Pending {
        let unit: ResourceEvents.Unit
        let transition: ResourceEvents.Transition
        let beganAt: Int64
        let isKill: Bool
    }

    private let events: ResourceEvents
    private let incarnation: Incarnation
    /// The start or stop in progress; a resource has one operation at a time.
    private var pending: [ResourceName: (operation: UInt64, Pending)] = [:]
    /// The exit code of the latest operation of each resource, if it was not 0.
    private var exitCodes: [ResourceName: Int32] = [:]
    private var answering: Set<ResourceEvents.Unit> = []
    private var counted: [ResourceName: (epoch: Epoch, failures: Int)] = [:]
    private var obstructed: Set<ResourceName> = []
    private var occurrences: UInt64 = 0

    init(node: NodeName, incarnation: Incarnation) {
        events = ResourceEvents(node: node, origin: node)
        self.incarnation = incarnation
    }

    mutating func began(_ operation: Operation, time: Int64) {
        let transition: ResourceEvents.Transition
        switch operation.kind {
        case .start: transition = operation.resumes ? .resumed : .started
        case .stop: transition = operation.followsKill ? .killed : .stopped
        case .kill:
            // Only the agent's next stop shows whether the kill of an OCF resource has worked.
            if case .ocf = operation.resource.kind { return }
            transition = .killed
        case .monitor where operation.isRecheck: transition = .recovered
        case .probe, .monitor, .notify, .reload: return
        }
        let unit: ResourceEvents.Unit = ResourceEvents.Unit(operation.resource.name, operation.resource)
        pending[unit.name] = (
            operation.id, Pending(unit: unit, transition: transition, beganAt: time, isKill: operation.kind == .kill)
        )
    }

    mutating func ended(
        _ operation: UInt64,
        of resource: ResourceName,
        _ outcome: OperationOutcome,
        exitCode: Int32?,
        time: Int64
    ) -> TimelineEvent? {
        exitCodes[resource] = outcome == .succeeded ? nil : exitCode
        guard let (id, begun): (UInt64, Pending) = pending[resource], id <= operation else { return nil }
        // Whether a kill has worked shows in the probe that follows it.
        if begun.isKill, id == operation { return nil }
        pending[resource] = nil
        guard begun.isKill ? outcome == .notRunning : id == operation else { return nil }
        // It never ran here.
        if begun.transition == .killed, !begun.isKill, outcome == .notRunning { return nil }
        let isStart: Bool = [.started, .resumed, .recovered].contains(begun.transition)
        guard outcome == .succeeded || outcome == .notRunning && !isStart else { return nil }
        if isStart, begun.unit.isVirtualIP { answering.insert(begun.unit) } else { answering.remove(begun.unit) }
        var event: TimelineEvent = events.changed(begun.unit, begun.transition, occurrence: next(time), time: time)
        event.beganAt = begun.beganAt
        return event
    }

    /// The virtual IPs stop answering but stay configured.
    mutating func suspended(time: Int64) -> [TimelineEvent] {
        let units: [ResourceEvents.Unit] = answering.sorted { $0.name < $1.name }
        answering = []
        return units.map { events.changed($0, .suspended, occurrence: next(time), time: time) }
    }

    /// The failures and obstacles that are new in this node's report.
    mutating func reported(_ report: NodeReport, configuration: ClusterConfiguration, time: Int64) -> [TimelineEvent] {
        var result: [TimelineEvent] = []
        let known: [ResourceName: (epoch: Epoch, failures: Int)] = counted
        counted = [:]
        for entry in report.resources {
            let name: ResourceName = entry.resource
            var unit: ResourceEvents.Unit { ResourceEvents.Unit(name, configuration.resource(named: name)) }
            if entry.failures > 0 { counted[name] = (entry.epoch, entry.failures) }
            if entry.failures > known[name].map({ $0.epoch == entry.epoch ? $0.failures : 0 }) ?? 0 {
                let failure: ResourceEvents.Failure = ResourceEvents.Failure(
                    epoch: entry.epoch,
                    number: entry.failures,
                    reason: entry.reason,
                    cause: entry.cause
                )
                let exitCode: Int32? = exitCodes.removeValue(forKey: name)
                var event: TimelineEvent = events.failed(unit, failure, exitCode: exitCode, time: time)
                // What was found running has no epoch to tell its failures apart.
                if entry.epoch == 0 { event.id += ".\(incarnation)" }
                result.append(event)
            }
            if !entry.state.isDown, !obstructed.contains(name), let reason: String = report.obstacles?[name] {
                result.append(events.obstructed(unit, reason: reason, occurrence: next(time), time: time))
            }
        }
        obstructed = Set((report.obstacles ?? [:]).keys)
        let names: Set<ResourceName> = exitCodes.isEmpty ? [] : Set(report.resources.map(\.resource))
        exitCodes = exitCodes.filter { names.contains($0.key) }
        return result
    }

    /// The time is part of it, because a node that is removed and added again counts its incarnations from 1.
    private mutating func next(_ time: Int64) -> String {
        occurrences += 1
        return "\(events.node).\(time).\(occurrences)"
    }
}
