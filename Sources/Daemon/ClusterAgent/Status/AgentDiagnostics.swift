import AdminAPI
import Consensus
import LinuxIO
import Logging
import NodeCore
import Primitives
import ReplicatedState
import RequestCore

/// Logs events, stalls and alarms, and keeps what `haven status` shows of them.
final class AgentDiagnostics {
    /// The most alarms that the status shows.
    private static let mostAlarms: Int = 32

    /// Warnings that stay for as long as the agent runs.
    private(set) var alarms: [String]
    /// The events that the inbox has dropped.
    private(set) var droppedEvents: UInt64 = 0
    private var counters: AgentCounters
    private var stalls: StallHistory = StallHistory()
    private let links: PeerLinks
    private let log: Logger

    init(_ parts: AgentParts) {
        alarms = parts.notices
        counters = AgentCounters(
            incarnation: parts.core.incarnation,
            isRealtime: parts.isRealtime,
            now: Clock.monotonic()
        )
        links = parts.links
        log = parts.log
    }

    func record(_ event: NodeEvent, core: NodeCore) {
        counters.note(event)
        guard !core.isReplay(event, now: Clock.monotonic()) else { return }
        for line in EventText(state: core.state).lines(for: event) { log.log(level: line.level, "\(line.text)") }
    }

    /// Returns whether the inbox has dropped further events.
    func recordDrops(total: UInt64) -> Bool {
        guard total > droppedEvents else { return false }
        log.warning("the agent is overloaded: it dropped \(total - droppedEvents) requests, log lines or statistics")
        droppedEvents = total
        return true
    }

    func raiseAlarm(_ text: String) {
        log.error("\(text)")
        if !alarms.contains(text), alarms.count < Self.mostAlarms { alarms.append(text) }
    }

    /// Records that this process did not run, and reports it to the peers if they may have suspected this node.
    func recordOwnStall(_ stall: Duration, core: NodeCore) {
        defer { counters.note(stall: stall, now: Clock.monotonic()) }
        let timing: ConsensusTiming = core.consensus.timing
        guard stall >= timing.suspectAfter else {
            return log.warning("this process did not run for \(stall.milliseconds) ms")
        }
        let text: String = "this node stalled \(StallHistory.seconds(stall))"
        if stall >= timing.lostAfter {
            log.error(
                "\(text), longer than the \(timing.lostAfter.milliseconds) ms after which a node is declared lost"
            )
        } else {
            log.warning("\(text)")
        }
        stalls.record(stall, of: core.id, now: Clock.monotonic())
        for peer in core.otherNodes {
            links.send(.stalled(UInt32(clamping: stall.milliseconds)), to: peer, now: Clock.monotonic())
        }
    }

    /// Records a stall that a peer reported, which shows that the network did not cause its silence.
    func recordStall(_ stall: Duration, of peer: NodeID, core: NodeCore) {
        log.warning("\(core.nodeName(peer)) stalled \(StallHistory.seconds(stall))")
        stalls.record(stall, of: peer, now: Clock.monotonic())
    }

    func stallWarnings(core: NodeCore) -> [String] {
        stalls.warnings(lostAfter: core.consensus.timing.lostAfter, now: Clock.monotonic(), name: core.nodeName)
    }

    func view(of node: NodeName) -> AgentView { counters.view(of: node, now: Clock.monotonic()) }
}

extension NodeCore {
    /// Whether an event of consensus only repeats the past to a node that has started or is catching up.
    func isReplay(_ event: NodeEvent, now: Instant) -> Bool {
        switch event {
        case .voters(let voters, _): return voters != consensus.listedVoters
        case .provenDead(let fact):
            // Without a lease holder in reach, this node has not missed anything: it is fencing to regain quorum.
            let isCurrent: Bool = isKeepingUp(now: now) || consensus.leaseHolders.isEmpty
            return !isCurrent || consensus.peer(fact.node)?.incarnation != fact.incarnation
        default: return false
        }
    }
}
