import ClusterModel
import Primitives
import ReplicatedState
import RequestCore
import Timeline

/// The events of one fence.
///
/// The node that runs it and the log report them under the same IDs.
struct FenceEvents {
    let node: NodeID
    let incarnation: Incarnation
    /// The state before the fence took effect.
    let state: ClusterState
    let origin: NodeName
    let time: Int64

    private var name: NodeName { state.configuration.name(of: node) }

    func started(reason: String) -> TimelineEvent {
        var event: TimelineEvent = event("fence", "started", .fenceStarted, .warning, "fencing \(name)")
        event.reason = reason
        event.affected = state.movableResources(on: node)
        return event
    }

    func succeeded(devices: [String]) -> TimelineEvent {
        let means: [String] = devices.map { $0 == FenceMeans.watchdog ? "its watchdog" : $0 }
        let proof: String = means.isEmpty ? "" : ": verified off by \(means.joined(separator: " and "))"
        return ended("\(name) was fenced\(proof)")
    }

    func confirmed(by actor: String) -> TimelineEvent {
        var event: TimelineEvent = ended("\(actor) confirmed that \(name) is off")
        event.isConfirmation = true
        return event
    }

    func failed(attempt: String, reason: String) -> TimelineEvent {
        // A subject of their own, so that repeated failures do not displace earlier fences.
        var event: TimelineEvent = event("fence-failure", attempt, .fenceFailed, .critical, "fencing \(name) failed")
        event.reason = reason
        event.resultCode = 1
        return event
    }

    private func ended(_ message: String) -> TimelineEvent {
        var event: TimelineEvent = event("fence", "succeeded", .fenceSucceeded, .warning, message)
        event.resultCode = 0
        return event
    }

    private func event(
        _ subject: String,
        _ occurrence: String,
        _ kind: EventKind,
        _ severity: TimelineEvent.Severity,
        _ message: String
    ) -> TimelineEvent {
        var event: TimelineEvent = TimelineEvent(
            id: EventSubject(.cluster, "\(subject)/\(node.rawValue)").id("\(incarnation).\(occurrence)"),
            time: time,
            kind: kind,
            severity: severity,
            origin: origin,
            message: message
        )
        event.node = name
        event.incarnation = incarnation
        event.operation = "off"
        return event
    }
}

extension ClusterState {
    /// What is assigned to a node and could run on another one, which excludes anonymous clone instances.
    func movableResources(on node: NodeID) -> [ResourceName] {
        assignments.filter { $0.value.node == node && configuration.resource(named: $0.key)?.copy?.node == nil }
            .keys.sorted()
    }
}
