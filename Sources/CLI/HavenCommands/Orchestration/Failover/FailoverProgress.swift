import AdminAPI
import ClusterModel
import Primitives

/// Decides from the status what a phase of the failover test still waits for.
struct FailoverProgress {
    let node: NodeName
    let moves: [FailoverView.Move]
    /// The status before the fault.
    let before: StatusView

    /// What runs on the node and does not move; clone instances never do, and are left out.
    var stops: [ResourceName] {
        before.resources.filter { resource in
            resource.node == node && resource.state == .started && resource.managed && resource.copy?.home == nil
                && !moves.contains { $0.resource == resource.name }
        }.map(\.name)
    }

    /// The resources that have not left the node yet.
    ///
    /// Clone instances count too: a database that is still shutting down can fail requests long after the address
    /// has moved.
    func pendingAway(_ status: StatusView) -> [ResourceName] {
        // A fenced node may boot and get resources back between two queries.
        if hasRejoined(status) { return [] }
        let remaining: [ResourceName] = status.resources.filter { resource in
            // Without a fence, nothing will ever confirm the end of an instance on a lost node.
            resource.node == node && resource.managed && resource.state != .stopped
                && (resource.isUnconfirmed != true || awaitsFence(status))
        }.map(\.name)
        let started: [String: Int] = startedCounts(status)
        let expected: [String: Int] = startedCounts(before, without: stops)
        let missing: [ResourceName] = before.resources.filter { resource in
            moves.contains { $0.resource == resource.name }
                && started[kind(resource), default: 0] < expected[kind(resource), default: 0]
        }.map(\.name)
        return Set(remaining + missing).sorted()
    }

    /// What ran before the fault and does not run again yet, on whichever node.
    func pendingReturn(_ status: StatusView) -> [ResourceName] {
        let started: [String: Int] = startedCounts(status)
        return startedCounts(before).filter { started[$0.key, default: 0] < $0.value }.keys.sorted()
    }

    /// The moved resources that are not back on the node.
    ///
    /// One of several promoted roles cannot be moved by name, and stays where it is.
    func displaced(_ status: StatusView) -> [ResourceName] {
        status.resources.filter { resource in
            moves.contains { $0.resource == resource.name } && (resource.node != node || resource.state != .started)
                && status.resources.count { kind($0) == kind(resource) } == 1
        }.map(\.name)
    }

    /// Whether the node is online in a later incarnation.
    func hasRejoined(_ status: StatusView) -> Bool {
        guard let now = status.nodes.first(where: { $0.name == node }), now.state == .online else { return false }
        return now.incarnation ?? 0 > before.nodes.first { $0.name == node }?.incarnation ?? 0
    }

    /// Whether the cluster has yet to declare the node lost, or to fence it.
    func awaitsFence(_ status: StatusView) -> Bool {
        guard !hasRejoined(status), let view = status.nodes.first(where: { $0.name == node }) else { return false }
        return view.isUnclean == true || [.online, .suspect, .fencing].contains(view.state)
    }

    /// Whether the node is lost without a fence, which would have powered it on.
    func isLeftOff(_ status: StatusView) -> Bool { status.nodes.contains { $0.name == node && $0.state == .lost } }

    /// Whether every server that was up before the fault is up.
    func areServersBack(_ status: StatusView) -> Bool {
        zip(before.listeners, status.listeners).allSatisfy { old, new in
            new.servers.count { $0.health == .up } >= old.servers.count { $0.health == .up }
        }
    }

    /// The promoted roles of one clone are interchangeable, so they are counted under one name.
    private func kind(_ resource: ResourceView) -> String {
        guard let copy = resource.copy, copy.isRole else { return resource.name }
        return UnitName.promoted(of: copy.resource)
    }

    private func startedCounts(_ status: StatusView, without names: [ResourceName] = []) -> [String: Int] {
        var counts: [String: Int] = [:]
        for resource in status.resources where resource.state == .started && !names.contains(resource.name) {
            counts[kind(resource), default: 0] += 1
        }
        return counts
    }
}
