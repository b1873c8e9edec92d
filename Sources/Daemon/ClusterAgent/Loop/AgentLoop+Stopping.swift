import AdminAPI
import ClusterSetup
import Consensus
import Foundation
import LinuxIO
import Logging
import NodeCore
import Primitives
import Processes
import ReplicatedState
import TransportCore

/// A stop of other nodes with the operator who waits for it.
struct OpenStopWatch {
    var watch: StopWatch
    let reply: @Sendable (AdminResponse) -> Void
}

/// The time between the node's departure and the end of its agent.
struct WindDown {
    /// The agent repeats its departure at least until then.
    let earliestEnd: Instant
    /// The agent waits for its proxy and guard at most until then.
    let deadline: Instant
    /// Those still running; nil until the proxy's supervisor has ended and can start no more.
    var helpers: [ProcessIdentity]?
}

extension AgentLoop {
    /// How often a stop in progress is checked.
    private static let stopInterval: Duration = .milliseconds(20)
    /// How many heartbeats announce the departure to a node that waits for it, since any one can be lost.
    private static let departureHeartbeats: Int = 5

    /// When `advanceStops` is due.
    func stopDeadline(now: Instant) -> Instant? {
        windDown == nil && stopWatches.isEmpty ? nil : now + Self.stopInterval
    }

    /// Makes `haven cluster start` and `systemctl start` wait for the end of this agent.
    func announceLeaving() {
        notifier.stopping()
        _ = try? Descriptor.open(paths.leaving, O_WRONLY | O_CREAT, mode: 0o600)
    }

    /// The node has left: ends the proxy and the guard while the heartbeats go on.
    ///
    /// The guard must not wait for the agent's end. That can be minutes away, and the watchdog is no longer fed.
    func beginWindDown() {
        hasLeft = true
        guarding.shutDown(hasLeft: true)
        proxy.shutDown()
        let now: Instant = Clock.monotonic()
        let repeats: Duration = core.consensus.timing.heartbeatInterval * (isAwaited ? Self.departureHeartbeats : 0)
        windDown = WindDown(earliestEnd: now + repeats, deadline: now + AgentService.helperTimeout)
    }

    /// Answers the operator once the agents of these nodes have ended.
    func watchStop(of nodes: [NodeID], unreachable: Set<NodeID>, _ reply: @escaping @Sendable (AdminResponse) -> Void) {
        let watch: StopWatch = StopWatch(
            Dictionary(uniqueKeysWithValues: nodes.map { ($0, core.newestIncarnation(of: $0)) }),
            unreachable: unreachable,
            lostAfter: core.consensus.timing.lostAfter,
            deadline: Clock.monotonic() + AgentService.stopPatience
        )
        stopWatches.append(OpenStopWatch(watch: watch, reply: reply))
    }

    /// A signal ends this agent without waiting for other nodes.
    func abandonStopWatches() {
        for index in stopWatches.indices { stopWatches[index].watch.abandon() }
    }

    /// Answers finished stops of other nodes, and ends the loop when nothing is left to wait for.
    func advanceStops(now: Instant) {
        for var open in exchange(&stopWatches, with: []) {
            open.watch.advance(now: now) { observe($0, now: now) }
            if open.watch.isOver {
                open.reply(open.watch.response(version: core.state.version, name: name))
            } else {
                stopWatches.append(open)
            }
        }
        if haveHelpersEnded(now: now), rounds.isEmpty, stopWatches.isEmpty, ending == nil { ending = .left }
    }

    private func observe(_ node: NodeID, now: Instant) -> StopWatch.Observation {
        let heard: Instant? = links.facts(now: now).filter { $0.peer == node }.compactMap(\.facts.heard).max()
        return StopWatch.Observation(
            incarnation: core.newestIncarnation(of: node),
            hasLeft: hasEnded(node),
            silence: heard.map { now - $0 } ?? AgentService.stopPatience
        )
    }

    private func haveHelpersEnded(now: Instant) -> Bool {
        guard var state = windDown else { return false }
        defer { windDown = state }
        if state.helpers == nil, proxy.hasEnded {
            state.helpers = AgentProcesses.find([.proxy, .leaseGuard], of: paths)
        }
        state.helpers?.removeAll { !$0.isRunning }
        if state.helpers?.isEmpty != true, now >= state.deadline {
            log.error("haven-proxy or haven-guard has not ended after \(AgentService.helperTimeout)")
            for stuck in AgentProcesses.find([.proxy], of: paths) { _ = stuck.kill(patience: Self.stopInterval) }
            state.helpers = []
        }
        return state.helpers?.isEmpty == true && now >= state.earliestEnd
    }
}
