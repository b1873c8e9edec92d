import AdminAPI
import ClusterSetup
import Dispatch
import LinuxIO
import Primitives
import ProxyControl
import ReplicatedState
import RequestCore
import Supervision
import Synchronization
import Timeline

/// The timeline's thread: it takes inputs from the core thread, and feeds the file, the peers and the subscribers.
final class TimelineWorker: Sendable {
    /// The worker's connections to the rest of the agent.
    struct Ports: Sendable {
        let feed: TimelineFeed
        let store: TimelineStore
        /// Sends an encoded message to peers.
        let send: @Sendable ([UInt8], [NodeID]) -> Void
        let listeners: @Sendable () -> [ListenerStatus]
        let warn: @Sendable (String) -> Void
    }

    private struct Waiting {
        var backlog: TimelineBacklog = TimelineBacklog()
        var isScheduled: Bool = true
        var earliestRun: Instant = .zero
    }

    /// Queries are refused while this many jobs wait.
    private static let mostJobs: Int = 1024
    /// The least time between two runs, so that a burst of events leaves in a few messages.
    private static let pace: Duration = .milliseconds(20)
    private static let closeTimeout: DispatchTimeInterval = .seconds(2)

    private let worker: JobWorker
    private let waiting: Mutex<Waiting> = Mutex(Waiting())
    /// Nil until the file is read, which is the first job of the worker.
    private let replica: Mutex<TimelineReplica?> = Mutex(nil)
    private let ports: Ports

    init(node: NodeID, source: LocalEvents, session: UInt64, ports: Ports) throws(SystemError) {
        self.ports = ports
        worker = try JobWorker(name: "haven-timeline", limit: Self.mostJobs, isBackground: true)
        worker.run { [self] in
            let loaded: TimelineReplica = TimelineReplica(
                node: node,
                source: source,
                session: session,
                stored: ports.store.load()
            )
            ports.feed.publish(loaded.recent, problems: loaded.openProblems, arrivals: [])
            replica.withLock { $0 = loaded }
            run()
        }
    }

    /// Queues an input and returns at once.
    func put(_ input: TimelineInput) {
        let due: Instant? = waiting.withLock { waiting in
            waiting.backlog.add(input)
            defer { waiting.isScheduled = true }
            return waiting.isScheduled ? nil : waiting.earliestRun
        }
        if let due { worker.run(at: due) { [self] in run() } }
    }

    /// Answers a query, including everything that was queued before it.
    func answer(_ query: TimelineQuery, reply: @escaping AdminReply) {
        let isQueued: Bool = worker.offer { [self] in
            run()
            if let view: TimelineView = replica.withLock({ $0?.answer(query) }) { reply(.timeline(view)) }
        }
        if !isQueued { reply(.failed(.busy)) }
    }

    /// Waits briefly until the queued events are on disk.
    func close() {
        let done: DispatchSemaphore = DispatchSemaphore(value: 0)
        worker.run { [self] in
            run()
            ports.store.flush { done.signal() }
        }
        _ = done.wait(timeout: .now() + Self.closeTimeout)
    }

    private func run() {
        let work: TimelineBacklog = waiting.withLock { waiting in
            defer { waiting = Waiting(isScheduled: false, earliestRun: Clock.monotonic() + Self.pace) }
            return waiting.backlog
        }
        if work.dropped > 0 { ports.warn("the timeline is overloaded and has missed \(work.dropped) updates") }
        replica.withLock { replica in
            guard var current: TimelineReplica = replica.take() else { return }
            process(work.inputs, &current)
            replica = current
        }
    }

    private func process(_ inputs: [TimelineInput], _ replica: inout TimelineReplica) {
        let (now, wallClock): (Instant, Int64) = (Clock.monotonic(), Clock.wallMilliseconds())
        for input in inputs {
            replica.take(input, now: now, wallClock: wallClock, listeners: ports.listeners)
            guard case .tick(let context) = input, let findings: [Finding] = ports.feed.takeFindings() else { continue }
            replica.take(.findings(findings, context), now: now, wallClock: wallClock, listeners: ports.listeners)
        }
        let output: TimelineReplica.Output = replica.takeOutput()
        for outgoing in output.outbox {
            if let bytes = try? WireJSON.encode(outgoing.message) { ports.send(Array(bytes), outgoing.peers) }
        }
        if !output.changed.isEmpty {
            ports.store.append(output.changed)
            ports.feed.publish(replica.recent, problems: replica.openProblems, arrivals: output.arrivals)
        }
        if inputs.contains(where: { if case .tick = $0 { true } else { false } }) {
            ports.store.maintain(replica.log, now: now)
        }
    }
}
