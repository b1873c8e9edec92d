import AdminAPI
import ClusterModel
import LinuxIO
import NodeCore
import Primitives
import ReplicatedState
import RequestCore

/// Holds the replies to changes back, and queries the nodes for each `ChangeBarrier`.
///
/// Each belongs to a connection of the admin or stats socket, whose limits bound their number.
final class ChangeBarriers {
    private let links: PeerLinks
    private let proxy: ProxySupervisor
    private var waiting: [Random128: (barrier: ChangeBarrier, reply: AdminReply)] = [:]

    init(links: PeerLinks, proxy: ProxySupervisor) { (self.links, self.proxy) = (links, proxy) }

    var isIdle: Bool { waiting.isEmpty }

    var nextDeadline: Instant? { waiting.values.lazy.map { $0.barrier.nextQuery }.min() }

    func begin(_ result: ChangeBarrier.Result, core: NodeCore, reply: @escaping AdminReply) {
        let barrier: ChangeBarrier = ChangeBarrier(result, now: Clock.monotonic())
        guard let id: Random128 = try? SystemRandom.random128() else {
            return reply(barrier.response(lagging: nodes(core).map(core.nodeName)))
        }
        waiting[id] = (barrier, reply)
    }

    /// Takes a peer's response, if it belongs to a barrier.
    func take(_ response: AdminResponse, id: Random128, from peer: NodeID) {
        if case .nodeProgress(let progress) = response { waiting[id]?.barrier.take(progress, from: peer) }
    }

    func advance(core: NodeCore, now: Instant) {
        let reachable: [NodeID] = nodes(core)
        for (id, var entry) in waiting {
            let isDue: Bool = entry.barrier.takeQuery(now: now)
            if isDue { entry.barrier.take(NodeProgress(core: core, proxy: proxy.progress), from: core.id) }
            let lagging: [NodeID] = entry.barrier.lagging(of: reachable)
            // A node that cannot store the change is named at once, or its disk would slow down every command.
            let isAwaited: Bool = lagging.contains { core.reports[$0]?.storageFault == nil }
            if !isAwaited || entry.barrier.hasTimedOut(now: now) {
                waiting[id] = nil
                entry.reply(entry.barrier.response(lagging: lagging.map(core.nodeName)))
                continue
            }
            waiting[id] = entry
            for peer in lagging where isDue && peer != core.id {
                links.send(.request(id, .onNode(core.nodeName(peer), .nodeProgress), uid: 0), to: peer, now: now)
            }
        }
    }

    /// Replies at once, because the agent exits.
    func finishAll(core: NodeCore) { advance(core: core, now: Clock.monotonic() + ChangeBarrier.timeout) }

    private func nodes(_ core: NodeCore) -> [NodeID] {
        [core.id] + core.reachablePeers(atLevel: NodeQuery.protocolLevel)
    }
}
