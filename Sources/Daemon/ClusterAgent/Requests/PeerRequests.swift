import AdminAPI
import ClusterModel
import ClusterSetup
import Consensus
import LinuxIO
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import TransportCore

/// Sends admin requests to several peers, and replies once all have responded or the timeout has passed.
final class PeerRequests {
    private struct Round {
        var round: PeerRound
        let finish: (PeerRound, NodeCore) -> Void
    }

    private struct Stop {
        var watch: StopWatch
        let reply: AdminReply
    }

    /// The most rounds and stops in progress.
    static let capacity: Int = 16

    private let links: PeerLinks
    private var rounds: [Round] = []
    private var stops: [Stop] = []

    init(links: PeerLinks) { self.links = links }

    /// Whether no operator waits for a peer.
    var isIdle: Bool { rounds.isEmpty && stops.isEmpty }
    /// Whether `advance` has to be polled, because the exit of a peer shows only as silence.
    var awaitsStops: Bool { !stops.isEmpty }
    var nextDeadline: Instant? { rounds.lazy.map { $0.round.nextDeadline }.min() }

    /// Sends a query to all reachable peers, and replies with what `merge` makes of their responses.
    func gather(
        _ query: AdminRequest,
        uid: UInt32,
        core: NodeCore,
        reply: @escaping AdminReply,
        merge: @escaping (PeerResponses) -> AdminResponse
    ) {
        let peers: [NodeID] = core.otherNodes
        start(query, to: peers.filter(core.isHeard), uid: uid, core: core, reply: reply) { round, core in
            reply(merge(PeerResponses(round.answers, from: peers, name: core.nodeName)))
        }
    }

    /// Passes a query to another node, and replies with its response.
    func ask(_ name: NodeName, _ query: NodeQuery, uid: UInt32, core: NodeCore, reply: @escaping AdminReply) {
        guard let node: NodeID = core.otherNode(named: name) else { return reply(.failed(.noOtherNode(name, core))) }
        let silence: AdminFailure = AdminFailure(.timeout, "\(name) did not respond", remedy: "see haven status")
        guard core.isHeard(node), let level: UInt8 = core.level(with: node) else { return reply(.failed(silence)) }
        var request: AdminRequest = .onNode(name, query)
        if case .loadBalancerStatus = query {
            // Every release answers this for its peers.
            request = query.request
        } else if level < NodeQuery.protocolLevel {
            let text: String = "\(name) runs an older version, which answers this only locally"
            return reply(.failed(AdminFailure(.refused, text, remedy: "run the command on \(name), or upgrade it")))
        }
        start(request, to: [node], uid: uid, core: core, reply: reply) { round, _ in
            reply(round.answers[node] ?? .failed(silence))
        }
    }

    /// Asks nodes to stop, and replies once their agents have exited.
    func stop(_ nodes: [NodeID], uid: UInt32, core: NodeCore, reply: @escaping AdminReply) {
        let running: [NodeID] = nodes.filter { !core.hasDeparted($0) }
        start(.stop(everyNode: false), to: running, uid: uid, core: core, reply: reply) { [unowned self] round, core in
            let watch: StopWatch = StopWatch(
                Dictionary(uniqueKeysWithValues: nodes.map { ($0, core.newestIncarnation(of: $0)) }),
                unreachable: round.silent,
                lostAfter: core.consensus.timing.lostAfter,
                deadline: Clock.monotonic() + AgentService.stopPatience
            )
            stops.append(Stop(watch: watch, reply: reply))
        }
    }

    /// Takes a peer's response, if it belongs to a round.
    func take(_ response: AdminResponse, id: Random128, from peer: NodeID) {
        guard let index = rounds.firstIndex(where: { $0.round.id == id }) else { return }
        rounds[index].round.take(response, from: peer)
    }

    /// Stops waiting for other agents to exit, so that a signal can end this one.
    func abandonStops() {
        for index in stops.indices { stops[index].watch.abandon() }
    }

    /// Repeats unanswered requests, and replies for the rounds and stops that are over.
    func advance(core: NodeCore, now: Instant) {
        advanceRounds(core: core, now: now)
        for var stop in exchange(&stops, with: []) {
            stop.watch.advance(now: now) { observe($0, core: core, now: now) }
            if stop.watch.isOver {
                stop.reply(stop.watch.response(version: core.state.version, name: core.nodeName))
            } else {
                stops.append(stop)
            }
        }
    }

    private func start(
        _ request: AdminRequest,
        to nodes: [NodeID],
        uid: UInt32,
        timeout: Duration? = nil,
        core: NodeCore,
        reply: AdminReply,
        finish: @escaping (PeerRound, NodeCore) -> Void
    ) {
        guard rounds.count + stops.count < Self.capacity, let id = try? SystemRandom.random128() else {
            return reply(.failed(.busy))
        }
        let now: Instant = Clock.monotonic()
        let timeout: Duration = timeout ?? request.declaration.timeout(core.state.configuration.properties)
        rounds.append(Round(round: PeerRound(id: id, request, uid: uid, to: nodes, now: now, timeout), finish: finish))
        advanceRounds(core: core, now: now)
    }

    private func advanceRounds(core: NodeCore, now: Instant) {
        for index in rounds.indices {
            let round: PeerRound = rounds[index].round
            for node in round.silent where core.hasDeparted(node) { rounds[index].round.takeEnd(of: node) }
            for node in rounds[index].round.due(now: now) {
                links.send(.request(round.id, round.request, uid: round.uid), to: node, now: now)
            }
        }
        let finished: [Round] = rounds.filter { $0.round.isOver(now: now) }
        rounds.removeAll { $0.round.isOver(now: now) }
        for entry in finished { entry.finish(entry.round, core) }
    }

    private func observe(_ node: NodeID, core: NodeCore, now: Instant) -> StopWatch.Observation {
        let heard: Instant? = links.facts(now: now).filter { $0.peer == node }.compactMap(\.facts.heard).max()
        return StopWatch.Observation(
            incarnation: core.newestIncarnation(of: node),
            hasLeft: core.hasDeparted(node),
            silence: heard.map { now - $0 } ?? AgentService.stopPatience
        )
    }
}
