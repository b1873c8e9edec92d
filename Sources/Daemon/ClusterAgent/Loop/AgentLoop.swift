import AdminAPI
import ClusterModel
import ClusterSetup
import Consensus
import Cryptography
import LinuxIO
import Logging
import NodeCore
import OCFOperations
import Primitives
import Recovery
import ReplicatedState
import RequestCore
import Supervision
import Timeline

/// The core thread: passes events from sockets, timers and workers to the node's core and to the subsystems around it.
///
/// Everything here runs on one thread and never blocks: the disk, child processes and the admin socket have their own
/// threads and reply through the inbox. The loop only connects its subsystems, and none of them refers back to it.
/// `feed` is re-entrant, so it must not be called during a mutating call on one of the values below.
final class AgentLoop {
    /// The most events from other threads that may be queued.
    static let inboxCapacity: Int = 4096
    /// The longest wait, so that wall-clock times and derived views stay fresh.
    private static let longestWait: Duration = .seconds(1)
    /// How long one iteration handles events from other threads before heartbeats and timers get their turn.
    private static let inboxTimeSlice: Duration = .milliseconds(10)

    private(set) var core: NodeCore
    let log: Logger
    let inbox: Mailbox<AgentNews>
    let storage: NodeStorage
    let links: PeerLinks
    let membership: PeerMembership
    let peerRequests: PeerRequests
    let barriers: ChangeBarriers
    let arbiter: ArbiterClient
    let resources: ResourceExecutor
    let addresses: VirtualIPMonitor
    let fencing: FenceCoordinator
    let clusterFeed: FeedWorker
    let proxy: ProxySupervisor
    let statsSocket: StatsSocketServer
    let sticks: StickReplicator
    let history: DecisionHistory
    let timelineFeed: TimelineFeed = TimelineFeed()
    let timeline: TimelineRecorder
    let diagnostics: AgentDiagnostics
    let statusPreview: StatusPreview = StatusPreview()
    let forecasts: ForecastWorker = ForecastWorker()
    let shutdown: ShutdownSequence
    let alerts: AlertService
    let reports: ReportCollector
    let safeMode: SafeMode
    let nodeChecks: NodeCheckService
    let hostWatch: HostWatch
    let standby: StandbyProof
    var pendingEffects: EffectQueue<NodeEffect> = EffectQueue()
    var leaderRequests: RequestDesk
    /// The callers of the requests that `leaderRequests` has taken on this node, which bounds their number.
    var replies: [Random128: AdminReply] = [:]
    /// This node's newest report; a burst of operations sends one per iteration, because each is complete.
    var unsentReport: (message: PeerMessage, leader: NodeID)?
    var attributes: AttributeWriter
    var feedSampler: FeedSampler = FeedSampler()
    var health: HealthSampler = HealthSampler()
    private let sources: EventSources
    private var keyRotation: KeyRotation = KeyRotation()
    private var tickets: TicketKeys
    private var ruleIndex: RuleIndex = RuleIndex()
    private var stalls: StallDetector = StallDetector()

    /// Set to end the loop after this iteration.
    var exit: AgentExit?
    /// Whether the subsystems have yet to see the newest state.
    var needsRefresh: Bool = true
    private var excused: ExcusedNodes = ExcusedNodes()
    /// Whether the log has been replayed at some time since the start.
    private var hasCaughtUp: Bool = false

    init(_ parts: AgentParts, notifier: ServiceNotifier) throws {
        let node: NodeID = parts.identity.node
        core = parts.core
        core.retainsAddresses = parts.operations.canRetainAddresses
        (safeMode, core.isInSafeMode) = (parts.safeMode, parts.safeMode.policy.isOn)
        log = parts.log
        inbox = parts.inbox
        links = parts.links
        proxy = parts.proxy
        shutdown = try ShutdownSequence(notifier: notifier, paths: parts.paths, log: log)
        let life: Random128 = try AgentParts.machineLife(parts.paths)
        attributes = AttributeWriter(AttributeDesk(node: node, life: life, incarnation: core.incarnation))
        sources = try EventSources(inbox: inbox, joins: parts.joins.descriptor)
        storage = try NodeStorage(disk: parts.disk, paths: parts.paths, inbox: inbox)
        membership = try PeerMembership(parts, sources: sources)
        peerRequests = PeerRequests(links: links)
        barriers = ChangeBarriers(links: links, proxy: proxy)
        arbiter = ArbiterClient(sources: sources, log: log)
        resources = try ResourceExecutor(parts)
        addresses = try VirtualIPMonitor(operations: parts.operations, links: links, log: log)
        fencing = FenceCoordinator(parts)
        statsSocket = try StatsSocketServer(paths: parts.paths, inbox: inbox, log: log)
        sticks = StickReplicator(tables: parts.sticks, links: links, proxy: proxy)
        tickets = try TicketKeys(node: node, now: Clock.monotonic(), wallClock: Clock.wallMilliseconds())
        history = try DecisionHistory(directory: parts.paths.decisions, inbox: inbox)
        timeline = try TimelineRecorder(parts, feed: timelineFeed)
        diagnostics = AgentDiagnostics(parts)
        alerts = try AlertService(parts, timeline: timelineFeed)
        nodeChecks = try NodeCheckService(node: node, paths: parts.paths, log: log)
        timelineFeed.subscribe { [nodeChecks] in nodeChecks.observe($0.map(\.event)) }
        addresses.addressReturned = nodeChecks.addressReturned
        hostWatch = try HostWatch(paths: parts.paths)
        standby = StandbyProof(parts.operations.startChecker, links: parts.links)
        leaderRequests = RequestDesk(id: node, newSecret: Secret.random)
        reports = try ReportCollector(program: parts.toolProgram, socket: parts.paths.socket)
        let counts: AlertStatistics = alerts.statistics
        clusterFeed = try FeedWorker(
            proxy: proxy,
            timeline: timelineFeed,
            recipients: { counts.recipients },
            send: { [inbox] in inbox.put(.summaries($0)) }
        )
        links.openMissing(in: &sources.poller, now: Clock.monotonic())
    }

    /// Runs until the node has left or must stop.
    func run() throws -> AgentExit {
        var effects: [NodeEffect] = []
        core.utcOffset = Clock.utcOffset()
        core.start(
            inheriting: resources.inheritedAddresses,
            now: Clock.monotonic(),
            wallClock: Clock.wallMilliseconds(),
            into: &effects
        )
        execute(effects)
        var events: [Poller.Event] = []
        while exit == nil {
            refreshIfNeeded()
            sendReport()
            let beforeWait: Instant = Clock.monotonic()
            let linksDue: Instant? = links.nextDeadline
            let deadline: Instant = nextDeadline(linksDue: linksDue, now: beforeWait)
            report(stall: stalls.willWait(until: deadline, now: beforeWait))
            events.removeAll(keepingCapacity: true)
            try sources.poller.wait(until: deadline, now: beforeWait, into: &events)
            report(stall: stalls.didWake(now: Clock.monotonic()))
            for event in events { handle(event) }
            tick(linksDue: linksDue)
        }
        shutDown()
        return exit ?? .left
    }

    /// Gives the core one input and executes its effects.
    func feed(_ input: NodeInput) {
        // Before any other input, whose renewal would revive an address that another node may have taken.
        if case .overtimeEnded = input {} else if resources.operations.hasOvertimeEnded { feed(.overtimeEnded) }
        let now: Instant = Clock.monotonic()
        report(stall: stalls.look(now: now))
        var effects: [NodeEffect] = []
        core.utcOffset = Clock.utcOffset()
        core.receive(input, now: now, wallClock: Clock.wallMilliseconds(), into: &effects)
        if history.advance(toPlan: core.plansMade, term: core.consensus.term, effects: effects) {
            history.recordPlan(of: core)
        }
        // Calls in every pass take the core `inout`: passing a property of a class by value copies it, here 9 KB.
        timeline.observe(effects, core: &core)
        execute(effects)
    }

    /// Asks the cluster to take over this node's resources; the loop ends when that is done.
    func beginLeaving() {
        shutdown.beginLeaving()
        log.notice("leaving the cluster: resources move to other nodes")
        feed(.leave)
    }

    private func report(stall: Duration?) {
        guard let stall else { return }
        diagnostics.recordOwnStall(stall, core: core)
        feed(.stalled(stall))
    }

    private func handle(_ event: Poller.Event) {
        switch EventSources.source(of: event.token) {
        case .inbox: handleInbox()
        case .joins: if let input: NodeInput = membership.receiveJoins(core: core) { feed(input) }
        case .arbiter: arbiter.receive(token: event.token, feed: feed)
        case .link: for event in links.receive(token: event.token, now: Clock.monotonic()) { handle(event) }
        case .signals:
            while sources.takeSignal() {
                peerRequests.abandonStops()
                beginLeaving()
            }
        }
    }

    private func handleInbox() {
        let end: Instant = Clock.monotonic() + Self.inboxTimeSlice
        inbox.drain { event in
            handle(event)
            return Clock.monotonic() < end
        }
        // One of the dropped events may have been the wake-up for stick tables.
        if diagnostics.recordDrops(total: inbox.dropped) { sticks.send(core: core) }
    }

    private func sendReport() {
        guard let (message, leader): (PeerMessage, NodeID) = unsentReport.take() else { return }
        links.send(.core(message), to: leader, now: Clock.monotonic())
    }

    private func handle(_ event: AgentNews) {
        switch event {
        case .request(let request, let uid, let reply): route(request, uid: uid, reply: reply)
        case .changeDone(let result, let reply): barriers.begin(result, core: core, reply: reply)
        case .stopRecorded(let uid, let reply): stopAllAgents(uid: uid, reply: reply)
        case .peerResponse(let response, let id, let peer): respond(response, id: id, to: peer)
        case .disk(.written(let receipt)): feed(.persisted(receipt))
        case .disk(.failing(let reason)): feed(.writeFailed(reason))
        case .disk(.broken(let reason)): exit = .fault(reason)
        case .operationEnded(let resource, let operation, let outcome, let exitCode):
            matchClaims()
            resources.operationEnded(operation)
            timeline.operationEnded(resource, operation: operation, outcome, exitCode: exitCode, core: core)
            feed(.operationEnded(resource, operation: operation, outcome.withRole(from: exitCode)))
        case .input(let input):
            if case .fenceEnded(let node, let incarnation, nil, let devices, _, _) = input {
                timeline.fenceVerified(node, incarnation, devices: devices, core: core)
            }
            feed(input)
        case .deviceChecked(let number, let result): fencing.monitor(.ended(number: number, result), feed: feed)
        case .deviceAsked(let device, let result):
            fencing.monitor(.told(device, result), feed: feed)
            if result == .passed { fencing.requestChecks(of: device, from: core.otherNodes.filter(core.isHeard)) }
        case .fenceHosts(let device, let hosts): fencing.hostLists.ended(device, hosts, feed: feed)
        case .sticks: sticks.send(core: core)
        case .summaries(let messages): send(messages)
        case .managerClaims(let claims):
            resources.claims = claims
            matchClaims()
        case .drainProgress: advanceDrains()
        case .attributesRecorded(let end):
            if attributes.batchEnded(end, now: Clock.monotonic()) {
                log.error("the leader rejects the node attributes that resource agents have set: they are lost")
            }
        case .debugStart(let resource, let status, let reply):
            resources.debugStart(resource, status: status, configuration: core.state.configuration, reply: reply)
        case .recalled(let response, let requester): finishHistoryQuery(response, for: requester)
        case .network(let event): if let input = addresses.handle(event, core: core) { feed(input) }
        case .timelineMessage(let message, let peers): timeline.send(message, to: peers)
        case .warning(let text): log.warning("\(text)")
        case .alertMessages: alerts.sendMessages()
        case .alertTestEnded(let id, let report): alerts.testEnded(id, report)
        case .remark(let text): log.info("\(text)")
        }
    }

    private func handle(_ event: PeerNews) {
        switch event {
        case .session(let peer, let incarnation, let session, let level):
            feed(.peerSession(peer, incarnation, session, level: level))
            addresses.resendConnections()
            tickets.requestSoon()
            sticks.resynchronize(peer, core: core)
        case .foreignLevels(let text, let cluster):
            log.error("\(text)")
            feed(.clusterLevel(cluster))
        case .message(let envelope, let peer): handle(envelope, from: peer)
        case .link(let peer, let link, let isUp):
            log.notice("link \(link) to \(core.nodeName(peer)) is \(isUp ? "up" : "down")")
        case .alarm(let text): diagnostics.raiseAlarm(text)
        case .refused(let reason): exit = storage.quarantine(reason)
        case .reverted(let known):
            exit = storage.recordRevert(on: core.consensus.branch, known: known, key: links.rotatedKey)
        }
    }

    private func handle(_ envelope: PeerEnvelope, from peer: NodeID) {
        switch envelope {
        case .core(let message):
            // The leader may have a new address that this node missed while it was stopped.
            if case .contacts(let list) = message { links.offer(list.nodes) }
            feed(.message(message, from: peer))
        case .request(let id, let request, let uid): route(request, id: id, uid: uid, from: peer)
        case .answer(let id, let response):
            execute(leaderRequests.takeAnswer(id, response))
            peerRequests.take(response, id: id, from: peer)
            barriers.take(response, id: id, from: peer)
            standby.take(response, id: id, from: peer, core: core)
        case .stalled(let time): diagnostics.recordStall(.milliseconds(Int64(time)), of: peer, core: core)
        case .network(let message): addresses.handle(message, from: peer)
        case .timeline(let message): timeline.receive(message, from: peer)
        case .summary(let message): clusterFeed.receive(message, from: peer)
        case .alerts(let bytes): alerts.receive(bytes, from: peer)
        case .tickets(let message):
            let now: Instant = Clock.monotonic()
            if let reply = tickets.response(to: message, now: now) { links.send(.tickets(reply), to: peer, now: now) }
            if tickets.adopt(message, now: now) { needsRefresh = true }
        case .sticks(let batch): sticks.receive(batch, from: peer)
        case .sticksTaken(let listener, let upTo): sticks.acknowledge(listener, upTo: upTo, by: peer, core: core)
        }
    }

    /// Passes the state on to the subsystems, once per iteration however often it changed.
    private func refreshIfNeeded() {
        // A replay passes through outdated configurations.
        guard needsRefresh, !core.consensus.hasUnappliedEntries else { return }
        matchClaims()
        needsRefresh = false
        membership.follow(core)
        storage.record(isAdmitted: core.isAdmitted)
        timeline.follow(core)
        hasCaughtUp = hasCaughtUp || core.hasReplayedLog
        // An agent starts from its last snapshot, so a proxy that outlived the previous agent has newer listeners
        // until the log has been replayed.
        if hasCaughtUp { refreshProxy() }
        noteChangeForFeed()
        if let input: NodeInput = resources.operations.checkInterfaces() { feed(input) }
        if hasCaughtUp { resources.followVirtualIPs(core.state) }
        arbiter.follow(core.arbitersToAsk, timing: core.consensus.timing, feed: feed)
        fencing.follow(core.state, isLeading: core.isLeading, feed: feed)
        if !shutdown.hasLeft { resources.updateGuard(core.state) }
    }

    private func matchClaims() {
        guard let input: NodeInput = resources.matchClaims(core.state) else { return }
        needsRefresh = true
        feed(input)
    }

    private func refreshProxy() {
        statsSocket.follow(extraPaths: core.state.configuration.properties.statsSockets ?? [])
        ruleIndex.follow(core.state.configuration)
        excused.follow(core)
        let view: ProxyView = ProxyView(core: core, index: ruleIndex, excused: excused.nodes)
        sticks.tables.follow(view.listeners)
        let keys: SecretBytes? = links.sealingSecret.flatMap { tickets.keys(clusterKey: $0) }
        proxy.update(view, version: core.state.version, index: core.appliedIndex, secret: keys)
        sticks.send(core: core)
        resources.follow(view.drains)
    }

    private func nextDeadline(linksDue: Instant?, now: Instant) -> Instant {
        let attributesDue: Instant? = attributes.nextDeadline(canRecord: canRecordAttributes)
        let isPolling: Bool = shutdown.isWindingDown || peerRequests.awaitsStops
        let poll: Instant? = isPolling ? now + ShutdownSequence.pollInterval : nil
        let next: Instant? = .earliest(
            .earliest(core.nextDeadline, leaderRequests.nextDeadline, linksDue, membership.nextDeadline),
            .earliest(peerRequests.nextDeadline, keyRotation.nextDeadline, fencing.nextDeadline, arbiter.nextDeadline),
            .earliest(resources.nextDeadline, sticks.nextDeadline, attributesDue, poll),
            .earliest(feedSampler.nextDeadline, barriers.nextDeadline, now + Self.longestWait, nil)
        )
        return next ?? now + Self.longestWait
    }

    private func tick(linksDue: Instant?) {
        let now: Instant = Clock.monotonic()
        report(stall: stalls.look(now: now))
        if let input = resources.superviseGuard(hasLeft: shutdown.hasLeft, now: now) { feed(input) }
        // What has become due since the wait began ends the next wait at once.
        if let linksDue, linksDue <= now { for event in links.tick(now: now) { handle(event) } }
        membership.tick(now: now)
        advanceKeyRotation(now: now)
        if tickets.rotate(now: now) { needsRefresh = true }
        if let request: TicketMessage = tickets.request(now: now) {
            for peer in core.otherNodes { links.send(.tickets(request), to: peer, now: now) }
        }
        if safeMode.advance(&core, now: now) { feed(.tick) }
        if let deadline = core.nextDeadline, deadline <= now { feed(.tick) }
        if let deadline = fencing.nextDeadline, deadline <= now { fencing.tick(now: now, feed: feed) }
        arbiter.tick(now: now, feed: feed)
        arbiter.logVeto(core.consensus.isVetoed)
        if let deadline = sticks.nextDeadline, deadline <= now { sticks.send(core: core) }
        advanceDrains()
        advanceAttributes(now: now)
        nodeChecks.follow(&core, now: now)
        sampleHealth(now: now)
        timeline.tick(&core, isLeaving: shutdown.isLeaving, now: now)
        advanceLeaderRequests()
        if !barriers.isIdle { barriers.advance(core: core, now: now) }
        if !peerRequests.isIdle { peerRequests.advance(core: core, now: now) }
        sampleForFeed(now: Clock.monotonic())
        alerts.follow(&core)
        let mayExit: Bool = shutdown.advance(supervisorHasEnded: proxy.hasEnded, now: now)
        if mayExit, peerRequests.isIdle, exit == nil { exit = .left }
    }

    private func advanceKeyRotation(now: Instant) {
        let step: KeyRotation.Step? = keyRotation.nextStep(core.state.keys, isLeading: core.isLeading, now: now) {
            core.nodesBehind(absentCount: $0).isEmpty
        }
        guard let change = step.flatMap({ core.state.keys?.change(for: $0) }), let id = try? SystemRandom.random128()
        else { return }
        feed(.change(change, RequestOrigin(id: id, node: core.id, uid: 0)))
    }

    private func advanceDrains() {
        if let drain = resources.advanceDrains() { feed(.drained(through: drain)) }
    }

    private func shutDown() {
        sendReport()
        barriers.finishAll(core: core)
        // The next agent adopts what is retained.
        let restarts: Bool = if case .restart? = exit { true } else { false }
        resources.endLease(keepsRetention: restarts)
        storage.close()
        resources.shutDown(hasLeft: exit == .left)
        fencing.shutDown()
        alerts.shutDown()
        proxy.shutDown()
        timeline.close()
        nodeChecks.shutDown(hasLeft: exit == .left)
    }
}
