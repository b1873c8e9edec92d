import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Timeline

/// The timeline's events for what happens to resources on one node.
struct ResourceEvents {
    /// A resource, a clone instance or a promoted role.
    struct Unit: Hashable, Sendable {
        let name: ResourceName
        let isVirtualIP: Bool
        /// False for an anonymous clone instance, which is bound to its node.
        let isMovable: Bool

        /// `resource` is nil once it has been deleted.
        init(_ name: ResourceName, _ resource: Resource?) {
            self.name = name
            isVirtualIP = if case .virtualIP? = resource?.kind { true } else { false }
            isMovable = resource?.copy?.node == nil
        }

        var resource: ResourceName { UnitName.resource(ofCopy: name) ?? name }
        var isPromotion: Bool { UnitName.isPromotion(name) }
        /// Only the instances of a globally unique clone need their number.
        var label: String { isMovable && !isPromotion ? name : resource }
    }

    /// A failure as the executor counts it.
    struct Failure: Hashable, Sendable {
        let epoch: Epoch
        let number: Int
        /// Begins with the operation, as in `monitor: not running`, unless a process exited.
        let reason: String
        /// Nil below protocol level 5.
        let cause: FailureCause?
    }

    /// What a start or a stop achieved, or the end of a lease.
    enum Transition: Sendable {
        case started
        case stopped
        case killed
        case suspended
        case resumed
        /// A failed unit works again, and its restart is called off.
        case recovered
    }

    private static let ocfError: Int = 1
    private static let ocfNotRunning: Int = 7

    let node: NodeName
    let origin: NodeName

    func changed(_ unit: Unit, _ transition: Transition, occurrence: String, time: Int64) -> TimelineEvent {
        let (kind, verb, operation): (EventKind, String, String?) =
            switch (transition, unit.isPromotion) {
            case (.started, false): (.resourceStarted, "started", "start")
            case (.started, true): (.resourcePromoted, "promoted", "promote")
            case (.stopped, true): (.resourceDemoted, "demoted", "demote")
            case (.stopped, false): (.resourceStopped, "stopped", "stop")
            case (.killed, false): (.resourceStopped, "was killed", "stop")
            case (.killed, true): (.resourceDemoted, "was killed", "demote")
            case (.suspended, _): (.resourceSuspended, "suspended", nil)
            case (.resumed, _): (.resourceResumed, "answers again", nil)
            case (.recovered, let isRole):
                (isRole ? .resourcePromoted : .resourceStarted, "recovered without a restart", "monitor")
            }
        let cause: String = transition == .suspended ? ": the node's lease ended" : ""
        var event: TimelineEvent = event(unit, occurrence, time, kind, "\(unit.label) \(verb) on \(node)\(cause)")
        event.severity = .info
        event.operation = operation
        event.resultCode = operation == nil ? nil : 0
        return event
    }

    func failed(_ unit: Unit, _ failure: Failure, exitCode: Int32?, time: Int64) -> TimelineEvent {
        let cause: FailureCause = failure.cause ?? FailureCause.legacy(reason: failure.reason)
        let operation: String =
            switch (cause.action, unit.isPromotion) {
            case (.start, true): "promote"
            case (.stop, true): "demote"
            default: cause.action.rawValue
            }
        let verb: String = cause.action == .monitor ? "failed" : "failed to \(operation)"
        let occurrence: String = "\(node).failure.\(failure.epoch).\(failure.number)"
        var event: TimelineEvent = event(unit, occurrence, time, .resourceFailed, "\(unit.label) \(verb) on \(node)")
        let isGone: Bool = cause.outcome == .notRunning
        event.severity = cause.action == .stop ? .critical : .warning
        event.operation = operation
        event.resultCode = exitCode.flatMap { $0 == 0 ? nil : Int($0) } ?? (isGone ? Self.ocfNotRunning : Self.ocfError)
        event.timedOut = failure.cause.map { $0.outcome == .timedOut }
        event.reason = String(failure.reason.trimmingPrefix(cause.label))
        return event
    }

    /// A running resource that its node can no longer serve, such as a virtual IP without a carrier.
    func obstructed(_ unit: Unit, reason: String, occurrence: String, time: Int64) -> TimelineEvent {
        var event: TimelineEvent = event(unit, occurrence, time, .resourceFailed, "\(unit.label) cannot run on \(node)")
        event.operation = "monitor"
        event.resultCode = Self.ocfError
        event.reason = reason
        return event
    }

    func found(_ unit: Unit, incarnation: Incarnation, time: Int64) -> TimelineEvent {
        let message: String = "\(unit.label) was found running unexpectedly on \(node)"
        return event(unit, "\(node).found.\(incarnation)", time, .resourceFound, message)
    }

    private func event(
        _ unit: Unit,
        _ occurrence: String,
        _ time: Int64,
        _ kind: EventKind,
        _ message: String
    ) -> TimelineEvent {
        var event: TimelineEvent = TimelineEvent(
            id: EventSubject(.resource, unit.name).id(occurrence),
            time: time,
            kind: kind,
            severity: .warning,
            origin: origin,
            message: message
        )
        event.node = node
        event.resource = unit.resource
        event.isVirtualIP = unit.isVirtualIP ? true : nil
        event.affected = unit.isMovable ? [unit.name] : nil
        return event
    }
}
