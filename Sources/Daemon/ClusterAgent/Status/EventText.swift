import ClusterModel
import Consensus
import Logging
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import RequestCore

/// The log lines for the core's events.
struct EventText {
    typealias Line = (level: Logger.Level, text: String)

    let state: ClusterState

    /// Empty for an event that is not logged.
    func lines(for event: NodeEvent) -> [Line] {
        switch event {
        case .leader(let leader, let term):
            return [(.notice, "\(leader.map { "following \(name($0))" } ?? "no leader") in term \(term)")]
        case .elected(let term): return [(.notice, "this node is the leader in term \(term)")]
        case .deposed(let term): return [(.notice, "this node is no longer the leader (term \(term))")]
        case .peer(let peer, let state): return [(.notice, "\(name(peer)) \(Self.describe(state))")]
        case .peerRestarted(let peer, let incarnation):
            return [(.notice, "the agent of \(name(peer)) restarted (incarnation \(incarnation))")]
        case .notice(.blocked(let resource, let reason)):
            return [(.notice, "\(resource): \(NoticeText.describe(reason, name: name))")]
        case .notice(let notice): return NoticeText.warning(notice, name: name).map { [(.warning, $0)] } ?? []
        case .quorum(true): return [(.notice, "quorum acquired")]
        case .quorum(false): return [(.warning, "no quorum: no resource is started")]
        case .provenDead(let fact):
            return [
                (.notice, "incarnation \(fact.incarnation) of \(name(fact.node)) is confirmed down (\(fact.proof))")
            ]
        case .deathDisproved(let node, let incarnation, let devices):
            let source: String =
                devices.isEmpty ? "the source that reported it off" : devices.joined(separator: " and ")
            return [
                (
                    .critical,
                    "incarnation \(incarnation) of \(name(node)) is still running, so \(source) cannot be trusted"
                )
            ]
        case .voters(let voters, isCommitted: true):
            let names: [String] = voters.set.voters.map { "\(name($0.node)) (incarnation \($0.incarnation))" }
            return [(.notice, "voters: \(names.joined(separator: ", "))")]
        case .voters, .stalled, .applied: return []
        case .quorumFencingFails(let reason):
            return [(.error, "no quorum, and the other nodes cannot be fenced: \(reason)")]
        case .branchLost(let mark):
            let founder: NodeName = mark.founder == BranchMark.yieldingFounder ? "its peer" : name(mark.founder)
            return [(.warning, "the cluster continues on the branch of \(founder): this node stops all resources")]
        case .branchBegan: return [(.warning, "this node continues alone")]
        case .claimed(let address):
            return [(.warning, "serving \(address) without a quorum: no other host answers for it")]
        case .claimEnded(let address, let isYielded):
            return [(.warning, "releasing \(address)" + (isYielded ? ": another host answers for it" : ""))]
        case .stopsWithAll: return [(.notice, "leaving the cluster: all nodes are being stopped")]
        case .storage(let fault?):
            return [(.error, "\(fault): this node does not participate until it can write again")]
        case .storage(nil): return [(.notice, "the disk is writable again: this node participates")]
        case .leaseLost:
            return [(.warning, "the lease ended: virtual IPs that need it are silenced, and no resource is started")]
        case .committed(let entry): return lines(for: entry)
        }
    }

    private func lines(for entry: AppliedEntry) -> [Line] {
        switch entry.command.change {
        case .configure, .amend: return [(.info, "configuration \(entry.after.version)")]
        case .assign(let assignments):
            return assignments.filter { entry.after.assignments[$0.resource] != entry.before.assignments[$0.resource] }
                .map { (.notice, "\($0.resource) is assigned to \(name($0.node))") }
        case .release(let resource, _): return [(.info, "\(resource) is released")]
        case .fenceOrdered(let node, _, let reason): return [(.warning, "fencing \(name(node)): \(reason)")]
        case .fenceEnded(let node, _, nil, _): return [(.warning, "\(name(node)) is fenced")]
        case .fenceEnded(let node, _, let failure?, _): return [(.error, "fencing \(name(node)) failed: \(failure)")]
        case .failure(let resource, let node, let reason, _, _, _, _, _):
            return [(.warning, "\(resource) failed on \(name(node)): \(reason)")]
        case .found(let resource, let node, _, let besides):
            let other: String = besides.map { ", while it was assigned to \(name($0))" } ?? ""
            return [(.warning, "\(resource) was found running unexpectedly on \(name(node))\(other)")]
        case .left(let node, _): return [(.notice, "\(name(node)) has left")]
        case .fenceConfirmed(let node, _): return [(.warning, "an operator confirms that \(name(node)) is off")]
        case .fenceCancelled(let node, _, _): return [(.notice, "\(name(node)) has returned and is not fenced")]
        case .policyAcknowledged, .seedAttributes, .limitStandby, .promotionBars: return []
        case .storeCertificate, .removeCertificate: return []
        case .stopAll: return [(.notice, "an operator is stopping all nodes")]
        case .bypass(let nodes): return [(.warning, "the cluster continues without \(nodes.map(name).listed())")]
        case .branchForced, .replicas: return []
        case .attributesReturned(let node, _):
            return [(.notice, "\(name(node)) has handed over the attributes that resource agents had recorded")]
        case .bypassEnded(let node): return [(.notice, "\(name(node)) has rejoined with its data")]
        case .historyGaveWay: return [(.notice, "a diverged branch of the log was discarded in favor of this one")]
        case .raiseLevel(let level): return [(.notice, "the cluster is now at protocol level \(level)")]
        case .watchdog(let node, _, let armed):
            return [(.info, "the watchdog of \(name(node)) is \(armed == nil ? "not armed" : "armed")")]
        case .stopAllEnded: return [(.notice, "the cluster is running again after all nodes were stopped")]
        case .ban(let resource, let node, let end):
            return [(.notice, "\(resource) is banned from \(name(node))\(Self.describe(end))")]
        case .clear(let resource, _): return [(.info, "the bans and moves of \(resource) are cleared")]
        case .drain(let resource, _, nil): return [(.info, "\(resource): the drain is cancelled")]
        case .drain(let resource, _, _): return [(.info, "\(resource): draining its servers before the stop")]
        case .restart(let resource, _): return [(.notice, "an operator is restarting \(resource)")]
        case .adopt(let node, _, _, let units):
            let names: String = units.map(\.resource).joined(separator: ", ")
            return [(.notice, "the restarted agent of \(name(node)) keeps \(names)")]
        case .adoptFound(let adoptions, _):
            return adoptions.map(\.assignment).map {
                (.notice, "adopting \($0.resource), found running on \(name($0.node))")
            }
        case .stopAllLeavingResources: return [(.notice, "an operator is stopping all nodes; resources keep running")]
        case .refresh, .systemUUIDs, .addressRecords, .portsReached: return []
        case .liveReading(let reading):
            let text: String = "fence device \(reading.device) reads the running node \(name(reading.node)) as"
            return [reading.isOff ? (.warning, "\(text) off") : (.notice, "\(text) on again")]
        case .fenceHosts(let device, _, let hosts):
            if let failure = hosts.failure { return [(.warning, "\(device) did not list its nodes: \(failure)")] }
            let names: String = hosts.nodes.isEmpty ? "no node" : hosts.nodes.joined(separator: ", ")
            return [(.notice, "fence device \(device) controls \(names)")]
        case .announce, .cleanup, .move, .moveEnded, .attributes, .installKey, .useKey, .retireKeys, .addresses:
            return []
        }
    }

    private func name(_ node: NodeID) -> NodeName { state.configuration.name(of: node) }

    private static func describe(_ end: OrderEnd?) -> String {
        switch end {
        case .time(let time): " for \(time)"
        case .nodeIsBack: " until that node has rejoined"
        case nil: ""
        }
    }

    private static func describe(_ state: PeerState) -> String {
        switch state {
        case .alive(holdsLease: true): "is online"
        case .alive(holdsLease: false): "is reachable, without a lease"
        case .suspect: "is suspect"
        case .lost: "is lost"
        case .left: "is offline: it has left"
        }
    }
}
