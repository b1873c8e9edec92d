import ClusterModel
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Timeline

/// The timeline's event for a log entry.
///
/// Every node derives the same one, so it survives the loss of the leader.
struct EntryEvents {
    let entry: AppliedEntry
    /// The node on which an operator's command ran, or else the leader.
    let origin: NodeName
    /// The name of the operator; nil for the cluster's own decisions.
    let user: String?

    /// Nil for an entry whose consequences the nodes report themselves, or that operators need not know of.
    var event: TimelineEvent? {
        switch entry.command.change {
        case .configure, .amend: return configurationChange()
        case .fenceOrdered, .fenceEnded, .fenceConfirmed: return fence()
        case .failure(let unit, let node, let reason, _, let epoch, let number, _, let cause):
            // A node of this version reports the same failure itself, with the exact time.
            let failure: ResourceEvents.Failure = ResourceEvents.Failure(
                epoch: epoch,
                number: number,
                reason: reason,
                cause: cause
            )
            return epoch == 0 ? nil : resources(on: node).failed(resource(unit), failure, exitCode: nil, time: time)
        case .found(let unit, let node, let incarnation, _):
            return resources(on: node).found(resource(unit), incarnation: incarnation, time: time)
        case .move(let resource, let node, _): return action("moved \(resource) to \(name(node))", resource, node)
        case .ban(let resource, let node, _): return action("banned \(resource) from \(name(node))", resource, node)
        case .clear(let resource, let node):
            return action("cleared the bans and moves of \(resource)\(on(node))", resource, node)
        case .cleanup(let resource, let node):
            guard user != nil || entry.before.failures[resource] != nil else { return nil }
            return action("cleaned up the failures of \(resource)\(on(node))", resource, node)
        case .restart(let resource, let node): return action("restarted \(resource)\(on(node))", resource, node)
        case .storeCertificate(let certificate): return certificateChange("loaded", certificate.path)
        case .removeCertificate(let path, _): return certificateChange("removed", path)
        case .stopAll: return action("stopped all nodes", nil, nil)
        case .stopAllLeavingResources: return action("stopped all nodes and left the resources running", nil, nil)
        case .refresh(let names):
            return action("refreshed \(names?.joined(separator: ", ") ?? "all resources")", names?.first, nil)
        case .adoptFound(let adoptions, _):
            guard entry.after.lastEpoch > entry.before.lastEpoch else { return nil }
            let places: [String] = adoptions.map(\.assignment).map { "\($0.resource) on \(name($0.node))" }
            return notice("adopted without a restart: \(places.joined(separator: ", "))")
        case .useKey(let generation): return notice("the cluster key was rotated to generation \(generation)")
        case .raiseLevel(let level): return notice("the cluster is now at protocol level \(level)")
        case .fenceCancelled(let node, _, let reason):
            guard entry.before.fences[node] != entry.after.fences[node] else { return nil }
            let cause: String = entry.before.fences[node]?.isForLoss == true ? "has returned" : "is healthy"
            var event: TimelineEvent = notice("\(name(node)) \(cause), so its fence was cancelled")
            (event.node, event.reason) = (name(node), reason)
            return event
        case .bypass(let nodes):
            let side: String = entry.after.configuration.voters.count > 2 ? "majority" : "survivor"
            return notice("the \(side) continues without \(nodes.map(name).listed())")
        case .historyGaveWay: return notice("a diverged branch of the log was discarded")
        case .assign, .release, .announce, .left, .stopAllEnded, .watchdog, .attributes, .moveEnded, .installKey,
            .retireKeys, .addresses, .drain, .adopt, .fenceHosts, .policyAcknowledged, .seedAttributes, .limitStandby,
            .systemUUIDs, .portsReached, .addressRecords, .liveReading, .bypassEnded, .attributesReturned,
            .branchForced,
            .promotionBars, .replicas:
            return nil
        }
    }

    private var time: Int64 { entry.command.proposedAt }
    private var actor: String { user.map { "\($0) on \(origin)" } ?? "the cluster" }

    private func name(_ node: NodeID) -> NodeName { entry.before.configuration.name(of: node) }

    private func on(_ node: NodeID?) -> String { node.map { " on \(name($0))" } ?? "" }

    private func resources(on node: NodeID) -> ResourceEvents { ResourceEvents(node: name(node), origin: origin) }

    private func resource(_ unit: ResourceName) -> ResourceEvents.Unit {
        ResourceEvents.Unit(unit, entry.before.configuration.resource(named: unit))
    }

    private func certificateChange(_ verb: String, _ path: String) -> TimelineEvent? {
        entry.before.certificates == entry.after.certificates
            ? nil : action("\(verb) the certificate \(path)", nil, nil)
    }

    private func configurationChange() -> TimelineEvent? {
        let changes: ConfigurationChanges = ConfigurationChanges(
            from: entry.before.configuration,
            to: entry.after.configuration
        )
        guard !changes.text.isEmpty else { return nil }
        let message: String = "\(actor) changed the configuration (version \(entry.after.version)): \(changes.text)"
        var event: TimelineEvent = change(.configurationChanged, message, names: changes.names)
        let switched: [Node] = entry.after.configuration.nodes.filter {
            entry.before.configuration.node($0.id)?.standby == !$0.standby
        }
        if !switched.isEmpty, entry.after.protocolLevel >= TimelineEvent.causeLevel {
            event.standby = Dictionary(switched.map { ($0.name, $0.standby) }) { first, _ in first }
        }
        return event
    }

    private func fence() -> TimelineEvent? {
        func events(_ node: NodeID, _ incarnation: Incarnation) -> FenceEvents {
            FenceEvents(node: node, incarnation: incarnation, state: entry.before, origin: origin, time: time)
        }
        var event: TimelineEvent
        switch entry.command.change {
        case .fenceOrdered(let node, let incarnation, let reason):
            event = events(node, incarnation).started(reason: user == nil ? reason : "requested by \(actor)")
        case .fenceEnded(let node, let incarnation, nil, let means):
            event = events(node, incarnation).succeeded(devices: means?.devices ?? [])
        case .fenceEnded(let node, let incarnation, let failure?, _):
            event = events(node, incarnation).failed(attempt: "\(entry.index)", reason: failure)
        case .fenceConfirmed(let node, let incarnation):
            event = events(node, incarnation).confirmed(by: user == nil ? "an operator" : actor)
        default: return nil
        }
        event.user = user
        return event
    }

    private func action(_ text: String, _ resource: ResourceName?, _ node: NodeID?) -> TimelineEvent {
        // Scripts expect a resource, also where the operator named a group.
        let member: ResourceName? = resource.map(entry.before.configuration.firstMember(of:))
        var event: TimelineEvent = change(
            .operatorAction,
            "\(actor) \(text)",
            names: [member, node.map(name)].compactMap(\.self)
        )
        event.resource = member.map { UnitName.resource(ofCopy: $0) ?? $0 }
        return event
    }

    private func change(_ kind: EventKind, _ message: String, names: [String]) -> TimelineEvent {
        var event: TimelineEvent = event(EventSubject(.change, "log"), kind, message)
        event.node = origin
        event.user = user
        event.affected = names.isEmpty ? nil : names
        return event
    }

    private func notice(_ message: String) -> TimelineEvent {
        event(EventSubject(.cluster, "log"), .clusterNotice, message)
    }

    private func event(_ subject: EventSubject, _ kind: EventKind, _ message: String) -> TimelineEvent {
        // Diverged branches of the log use the same indices.
        let id: String = subject.id("\(entry.index).\(time)")
        return TimelineEvent(id: id, time: time, kind: kind, severity: .info, origin: origin, message: message)
    }
}
