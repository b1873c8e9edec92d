import AdminAPI
import ClusterModel
import Primitives
import Recovery

/// Sentences for what the leader's core reports.
enum NoticeText {
    /// Why a resource waits.
    static func describe(_ reason: BlockReason, name: (NodeID) -> NodeName) -> String {
        switch reason {
        case .waitsForFence(let node): "may still run on \(name(node)) until it is fenced or returns"
        case .needsFenceDevice(let node):
            "may still run on \(name(node)), which no fence device can fence (haven stonith create); if it is off, run: "
                + QuorumView.confirmation(of: [name(node)])
        case .needsConfirmation(let node):
            "may still run on \(name(node)), which will not be fenced (stonith-enabled=false): power it off "
                + "manually, then run: \(QuorumView.confirmation(of: [name(node)]))"
        case .mayBeKept(let node):
            "may still run on \(name(node)), which could keep it while other nodes were stopped: if \(name(node)) is "
                + "off and is not being fenced, run: \(QuorumView.confirmation(of: [name(node)]))"
        case .mayBeStale(let node):
            "waits for \(name(node)), which stopped last and may have newer data: start it, end its standby or "
                + "maintenance and clean up its failures; if that is not possible or does not help, stop it and accept "
                + "the loss with: " + QuorumView.confirmation(of: [name(node)])
        case .stillAnswers:
            "is not started while another host answers for it, as a node without a quorum does with last-node-serves: "
                + "restore that node's heartbeats, or stop it"
        case .waitsForLease(let node): "waits until the lease of \(name(node)) has expired"
        case .waitsForStop(let node): "is being stopped on \(name(node)) first"
        case .waitsForDrain(let node): "is stopped on \(name(node)) once requests in flight have finished"
        case .stopFailed(let node):
            "its stop failed on \(name(node)), so it may still run there; repair it, or stop it by hand and run: "
                + "haven resource refresh"
        case .probeFailed(let node, let reason):
            "cannot be probed or stopped on \(name(node)), so it may run there (\(reason)); check its parameters"
        case .waitsForProbe(let node): "waits for its probe on \(name(node))"
        case .waitsForAdoption(let node): "was found running on \(name(node)) and is being adopted"
        case .leftRunning(let node):
            "was left running on \(name(node)): start Haven there, or if that node is off, run: "
                + QuorumView.confirmation(of: [name(node)])
        case .managedElsewhere(let node, let manager):
            "is managed by \(manager) on \(name(node)), so Haven does not act on it: "
                + "stop \(manager), or see haven takeover"
        case .waitsForResource(let other): "waits for \(other)"
        case .waitsForOrder(let other, let order): "waits for \(other) (constraint \(order))"
        case .waitsForNotification(let other): "waits until the instances of \(other) have been notified"
        case .strays(let node): "runs unexpectedly on \(name(node)) and is being stopped"
        case .multipleActive(let node):
            "was also found active on \(name(node)); stop it on all nodes but one, then run: haven resource cleanup"
        case .pausesAfterFailure(let node): "failed on \(name(node)) and will be retried after a back-off"
        case .leftAfterFailure(let node):
            "failed on \(name(node)) and is blocked (on-fail=block) until: haven resource cleanup"
        }
    }

    /// One warning for each other cluster manager that has resources of this cluster.
    static func otherManagers(_ notices: [RecoveryNotice], name: (NodeID) -> NodeName) -> [String] {
        var resources: [String: Set<ResourceName>] = [:]
        for case .blocked(let unit, .managedElsewhere(let node, let manager)) in notices {
            resources["\(manager) on \(name(node))", default: []].insert(UnitName.configured(unit))
        }
        return resources.map { "Haven does not act on what \($0) manages: \($1.sorted().joined(separator: ", "))" }
            .sorted()
    }

    /// What belongs among the warnings of a status; nil for what is shown elsewhere.
    static func warning(_ notice: RecoveryNotice, name: (NodeID) -> NodeName) -> String? {
        switch notice {
        case .fencingDisabled, .blocked, .fenceCalledOff: nil
        case .fencePostponed(let node):
            "the leader has lost \(name(node)), but another node can reach it: leadership may move there "
                + "before it is fenced"
        case .fenceAwaitsReturn(let node): "\(name(node)) is lost, and will be fenced unless it returns (fence-grace)"
        case .flapping(let node):
            "\(name(node)) is flapping: resources return to it once it is steady, or with haven resource move"
        case .noFenceDevice(let node): "\(name(node)) must be fenced, but no fence device can fence it"
        case .fenceFailing(let node, let reason): "fencing \(name(node)) failed and is being retried: \(reason)"
        case .notificationFailed(let resource, let node, let reason):
            "the notify action of \(resource) failed on \(name(node)): \(reason)"
        case .moveAbandoned(let resource, let node): "the move of \(resource) to \(name(node)) was aborted"
        }
    }
}
