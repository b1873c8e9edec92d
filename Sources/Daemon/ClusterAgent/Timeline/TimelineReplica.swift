import AdminAPI
import ClusterSetup
import NodeCore
import Primitives
import ProxyControl
import ReplicatedState
import Timeline

/// This node's part in the timeline: its copy, the sources of its own events, and the exchange with its peers.
struct TimelineReplica {
    /// What has to be stored, sent and announced after some inputs.
    struct Output {
        var changed: [TimelineRecord] = []
        var arrivals: [TimelineArrival] = []
        var outbox: [TimelineExchange.Outgoing] = []
    }

    private(set) var log: EventLog = EventLog()
    private var exchange: TimelineExchange
    private var source: LocalEvents
    private var servers: ServerSamples = ServerSamples()
    private let node: NodeID
    private var causes: CauseTracker = CauseTracker()
    private var problems: ProblemWatch = ProblemWatch()
    private var observed: [MemberState] = []
    private var failovers: [FailoverSummary]
    private var cursor: TimelineCursor
    /// The revision at which each event arrived, unless it came from the file.
    private var revisions: [String: UInt64] = [:]
    private var unsent: [TimelineRecord] = []
    private var output: Output = Output()

    init(node: NodeID, source: LocalEvents, session: UInt64, stored: [TimelineRecord]) {
        exchange = TimelineExchange(node: node)
        (self.node, self.source) = (node, source)
        cursor = TimelineCursor(session: session, revision: 0)
        for record in stored { log.merge(record) }
        failovers = log.failovers()
        for record in log.newest() { observe(record.event) }
    }

    var recent: TimelineExcerpt {
        TimelineExcerpt(events: visible(TimelineFeed.recentEvents), failovers: failovers)
    }

    var openProblems: [TimelineEvent] { problems.open + [log.quorumLoss(of: node)].compactMap(\.self) }

    /// `listeners` returns what the proxy last reported.
    mutating func take(_ input: TimelineInput, now: Instant, wallClock: Int64, listeners: () -> [ListenerStatus]) {
        switch input {
        case .happening(let happening, let context):
            // Every node derives the events of the log, so only the node on which a command ran sends its version.
            let isFirsthand: Bool =
                if case .entry(let entry) = happening { entry.command.request?.node == context.node } else { true }
            for var event in source.events(for: happening, context, log: log) {
                if event.resource != nil, context.state.protocolLevel >= TimelineEvent.causeLevel {
                    expectMembers(context)
                    event.cause = causes.cause(of: event)
                }
                record(event, isFirsthand: isFirsthand, wallClock: context.time)
            }
        case .message(let bytes, let peer):
            guard let message: TimelineMessage = try? WireJSON.decode(TimelineMessage.self, from: bytes) else { return }
            for record in message.records { merge(record, isLocal: false, wallClock: wallClock) }
            exchange.receive(message, from: peer, log: log, now: now, into: &output.outbox)
        case .peers(let peers): exchange.setPeers(peers, log: log, into: &output.outbox)
        case .observed(let members): observed = members
        case .findings(let findings, let context):
            guard context.isQuorate, context.leader == node, context.state.protocolLevel >= TimelineEvent.causeLevel
            else { return }
            let samples: [ProblemWatch.Sample] = FindingSamples(context, causes: causes).samples(of: findings)
            for event in problems.events(for: samples, log: log, origin: source.name, now: now, wallClock: wallClock) {
                record(event, isFirsthand: true, wallClock: wallClock)
            }
        case .tick(let context):
            expectMembers(context)
            for var event in servers.events(listeners(), context, log: log, causes: causes, origin: source.name) {
                if context.state.protocolLevel < TimelineEvent.causeLevel { event.ends = nil }
                record(event, isFirsthand: true, wallClock: context.time)
            }
            exchange.tick(log: log, now: now, into: &output.outbox)
        }
    }

    mutating func takeOutput() -> Output {
        exchange.push(unsent, log: log, into: &output.outbox)
        if output.changed.contains(where: { $0.event.server == nil }) { failovers = log.failovers() }
        if revisions.count > 2 * log.count { revisions = revisions.filter { log[$0.key] != nil } }
        defer { (output, unsent) = (Output(), []) }
        return output
    }

    func answer(_ query: TimelineQuery) -> TimelineView {
        let (since, until): (Int64, Int64) = (query.since ?? .min, query.until ?? .max)
        let seen: UInt64? = query.after?.session == cursor.session ? query.after?.revision : nil
        guard seen != cursor.revision else { return TimelineView(excerpt: TimelineExcerpt(), cursor: cursor) }
        let events: [TimelineEvent] = visible(.max).filter { event in
            event.time >= since && event.time <= until && seen.map { revisions[event.id] ?? 0 > $0 } ?? true
        }
        let chosen: [FailoverSummary] = failovers.filter { $0.lastPhaseAt >= since && $0.detectedAt <= until }
        return TimelineView(excerpt: TimelineExcerpt(events: events, failovers: chosen), cursor: cursor)
    }

    private func visible(_ count: Int) -> [TimelineEvent] {
        log.newest(count).map(\.event).filter { $0.problem?.isHidden != true }
    }

    private mutating func observe(_ event: TimelineEvent) {
        causes.observe(event, log: log)
        problems.observe(event, log: log)
    }

    /// Without quorum, the leader does not share this node's view.
    private mutating func expectMembers(_ context: TimelineContext) {
        causes.expected = observed.filter { context.isQuorate && $0.presence != .left }
            .compactMap { $0.event(missingFrom: log, origin: source.name, wallClock: $0.since) }
    }

    private mutating func record(_ event: TimelineEvent, isFirsthand: Bool, wallClock: Int64) {
        let record: TimelineRecord = log.stamp(event, isFirsthand: isFirsthand, wallClock: wallClock)
        if merge(record, isLocal: true, wallClock: wallClock), isFirsthand { unsent.append(record) }
    }

    /// Returns whether the log changed.
    @discardableResult
    private mutating func merge(_ record: TimelineRecord, isLocal: Bool, wallClock: Int64) -> Bool {
        let outcome: EventLog.Outcome = log.merge(record)
        guard outcome != .ignored, let merged: TimelineRecord = log[record.event.id] else { return false }
        output.changed.append(merged)
        cursor.revision += 1
        if outcome == .added {
            observe(merged.event)
            revisions[merged.event.id] = cursor.revision
            let age: Duration = .milliseconds(max(0, wallClock - merged.event.time))
            output.arrivals.append(TimelineArrival(event: merged.event, age: age, isLocal: isLocal))
        }
        return true
    }
}
