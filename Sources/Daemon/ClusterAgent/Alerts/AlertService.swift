import AdminAPI
import Alerting
import ClusterModel
import ClusterSetup
import Consensus
import LinuxIO
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Supervision

/// The core thread's side of alerts.
///
/// It only hands values to the alert thread, and sends that thread's messages.
final class AlertService {
    /// A test that has not begun.
    private struct WaitingTest {
        let id: Random128
        let names: [String]
        let version: ConfigurationVersion
        let latest: Instant
    }

    /// How long a test waits for this node to apply the configuration that the operator has seen.
    private static let configurationWait: Duration = .seconds(3)
    /// The messages that may wait for the alert thread; more are dropped.
    private static let mailboxLimit: Int = 8192
    /// The tests that may run at once.
    private static let mostTests: Int = 4
    /// The finished tests whose result is kept, because a peer repeats its request until the response arrives.
    private static let rememberedTests: Int = 16

    let statistics: AlertStatistics = AlertStatistics()
    private let worker: Worker<AlertWorker.Message>
    /// Messages for peers.
    ///
    /// Only the newest for each is kept, because it supersedes the earlier ones.
    private let outbox: Locked<[NodeID: [UInt8]]> = Locked([:])
    private let links: PeerLinks
    private let inbox: Mailbox<AgentNews>
    /// What the alert thread has; nil until the log has been replayed.
    private var version: ConfigurationVersion?
    private var hasAlerts: Bool = false
    private var level: UInt8?
    private var membership: AlertCore.Membership?
    private var waitingTests: [WaitingTest] = []
    private var runningTests: [Random128: (AlertTestReport) -> Void] = [:]
    private var finishedTests: [(id: Random128, report: AlertTestReport)] = []

    init(_ parts: AgentParts, timeline: TimelineFeed) throws {
        (links, inbox) = (parts.links, parts.inbox)
        let context: AlertWorker.Context = AlertWorker.Context(
            node: parts.core.id,
            incarnation: parts.core.incarnation,
            tools: parts.toolProgram.map { AlertTools(program: $0, directory: parts.paths.run + "-alerts") },
            timeline: timeline,
            statistics: statistics,
            log: parts.log
        ) { [outbox, inbox] bytes, peer in
            // One wake-up for all, so that alerts cannot fill the inbox.
            let isFirst: Bool = outbox.withLock { $0.updateValue(bytes, forKey: peer) == nil && $0.count == 1 }
            if isFirst { inbox.put(.alertMessages) }
        }
        // The thread keeps its closure, which must not keep the stored log alive.
        let node: Locked<NodeCore?> = Locked(parts.core)
        worker = try Worker(name: "alerts", limit: Self.mailboxLimit) { loop in
            AlertWorker(context, node: node.withLock { $0.take() }, loop: loop).handle
        }
        timeline.subscribe { [worker] in _ = worker.post(.events($0)) }
    }

    /// Passes on changes of the configuration and the membership; what the mailbox refuses is posted by the next call.
    func follow(_ core: inout NodeCore) {
        defer { if !waitingTests.isEmpty { beginTests() } }
        guard version == nil || hasAlerts || core.state.configuration.alerts != nil else { return }
        if level != core.state.protocolLevel, worker.post(.level(core.state.protocolLevel)) {
            level = core.state.protocolLevel
        }
        if version != core.state.version, version != nil || (core.hasReplayedLog && !core.awaitsLogReplay),
            worker.post(.configuration(core.state.configuration, since: Clock.monotonic()), isLarge: true)
        {
            (version, hasAlerts) = (core.state.version, core.state.configuration.alerts != nil)
        }
        var current: AlertCore.Membership = AlertCore.Membership(leader: core.consensus.leader, peers: [:])
        // Without alerts this is the last update, so it must leave no peer to be sent to.
        for peer in core.reachablePeers(atLevel: AlertMessage.level) where hasAlerts || version == nil {
            current.peers[peer] = core.consensus.peer(peer)?.incarnation
        }
        if current != membership, worker.post(.membership(current)) { membership = current }
    }

    /// A message that the mailbox refuses is lost, and the peer repeats it.
    func receive(_ bytes: [UInt8], from peer: NodeID) { _ = worker.post(.peer(bytes, from: peer)) }

    func sendMessages() {
        for (peer, bytes) in outbox.withLock({ exchange(&$0, with: [:]) }) {
            links.send(.alerts(bytes), to: peer, now: Clock.monotonic())
        }
    }

    /// Runs a test once for each id; false if too many are running.
    func test(
        _ id: Random128,
        names: [String],
        version: ConfigurationVersion,
        completion: @escaping (AlertTestReport) -> Void
    ) -> Bool {
        if let report: AlertTestReport = finishedTests.first(where: { $0.id == id })?.report {
            completion(report)
        } else if runningTests[id] == nil {
            guard runningTests.count < Self.mostTests else { return false }
            let latest: Instant = Clock.monotonic() + Self.configurationWait
            waitingTests.append(WaitingTest(id: id, names: names, version: version, latest: latest))
            runningTests[id] = completion
        }
        return true
    }

    func testEnded(_ id: Random128, _ report: AlertTestReport) {
        finishedTests = (finishedTests + [(id, report)]).suffix(Self.rememberedTests)
        runningTests.removeValue(forKey: id)?(report)
    }

    func shutDown() { _ = worker.post(.shutDown) }

    private func beginTests() {
        waitingTests.removeAll { test in
            guard version ?? 0 >= test.version || Clock.monotonic() >= test.latest else { return false }
            return worker.post(.test(test.id, names: test.names) { [inbox] in inbox.put(.alertTestEnded(test.id, $0)) })
        }
    }
}
