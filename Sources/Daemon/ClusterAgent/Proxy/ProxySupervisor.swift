import AdminAPI
import Balancing
import ClusterModel
import Cryptography
import Foundation
import LinuxIO
import LoadBalancerModel
import Logging
import Primitives
import Processes
import ProxyControl
import Readiness
import ReplicatedState
import Supervision
import Synchronization

/// Keeps the data plane running with the newest plan, on a thread of its own.
///
/// A proxy that an earlier agent started goes on and is taken over; one that crashed is started again at once.
final class ProxySupervisor: Sendable {
    /// Questions of operators that wait at once.
    static let mostQuestions = 16

    private let shared = Mutex(ProxyState())
    private let worker: JobWorker
    private let program: String?
    private let controlPath: String
    let leasePath: String
    private let sticks: StickDesk
    let drains: DrainCoordinator
    /// The feed for the proxy; call `wake` after storing one.
    let feed: LatestFeed = LatestFeed()
    private let names: HostNames
    private let requests: ProxyRequests = ProxyRequests()
    private let logFiles: LogFiles
    private let certificates: CertificateLoader
    private let log: Logger

    init(
        program: String?,
        controlPath: String,
        leasePath: String,
        sticks: StickDesk = StickDesk(),
        drains: DrainCoordinator = DrainCoordinator(),
        log: Logger
    ) throws(SystemError) {
        (self.program, self.controlPath, self.leasePath) = (program, controlPath, leasePath)
        (self.sticks, self.drains, self.log) = (sticks, drains, log)
        worker = try JobWorker(name: "haven-proxyctl", isVital: true)
        certificates = CertificateLoader(changed: { [worker] in worker.wake() })
        names = try HostNames(path: "\(controlPath).names", changed: { [worker] in worker.wake() })
        logFiles = try LogFiles(changed: { [worker] in worker.wake() })
        worker.runToEnd { [self] in run($0) }
    }

    /// Makes the proxy do what this view says, with the keys of `TicketKeys` as `secret`; returns at once.
    func update(_ view: ProxyView, version: ConfigurationVersion = 0, index: UInt64 = 0, secret: SecretBytes? = nil) {
        let changed = shared.withLock { shared in
            (shared.version, shared.index.wanted) = (version, index)
            guard shared.wanted != view || shared.secret !== secret else { return false }
            shared.wanted = view
            shared.secret = secret
            return true
        }
        if changed { worker.wake() }
    }

    /// There is something new for the proxy.
    func wake() { worker.wake() }

    /// Ends the proxy and the thread; returns at once.
    func shutDown() {
        shared.withLock { $0.isClosed = true }
        names.shutDown()
        worker.wake()
    }

    var reportedListeners: [ListenerStatus] { shared.withLock { $0.isRunning ? $0.status?.listeners ?? [] : [] } }
    /// The traffic of this node; nil while its proxy is not running.
    var figures: NodeFigures? {
        let (status, time): (ProxyStatus?, Int64) = shared.withLock { ($0.isRunning ? $0.status : nil, $0.statusTime) }
        return status.map { NodeFigures($0.listeners, time: time) }
    }

    var lastServerChange: Int64 { shared.withLock { $0.lastServerChange } }

    var activity: WorkerActivity { worker.activity }
    var isRunning: Bool { shared.withLock { $0.isRunning } }

    /// How far the proxy has followed the configuration.
    var progress: ProxyProgress {
        let state: ProxyState = shared.withLock { $0 }
        let isIdle: Bool = state.wanted?.listeners.isEmpty == true && !state.isRunning
        let isCurrent: Bool = program == nil || isIdle || (state.isRunning && state.delivered == state.wanted)
        var faults: [String] = state.faults + state.failedBinds.map { "cannot listen on \($0.place): \($0.reason)" }
        if let refusal: String = state.refusal { faults.append("rejected the listeners: \(refusal)") }
        if program == nil, !isIdle { faults.append("is not installed next to havend") }
        // A proxy that failed is not waited for: the next one starts with the newest view.
        let hasFailed: Bool = !state.isRunning && !state.lastFault.isEmpty
        return ProxyProgress(
            version: isCurrent ? state.version : nil,
            index: isCurrent || hasFailed || state.isClosed ? state.index.wanted : state.index.delivered,
            isRunning: state.isRunning,
            faults: faults
        )
    }

    var expiries: [CertificateExpiry] { shared.withLock { $0.expiries } }

    /// Whether the thread has ended after `shutDown`, having signalled every proxy.
    var hasEnded: Bool { shared.withLock { $0.hasEnded } }

    /// Connections that earlier proxies still finish; nil for none.
    var finishing: Int? {
        let counts = shared.withLock { $0.handover.finishing }
        return counts.isEmpty ? nil : counts.reduce(0, +)
    }

    /// The warnings about drains, which are under way or over and so no current fault.
    var drainNotices: [String] { shared.withLock { $0.handover.drainNotices } + drains.warnings }

    /// The listeners that the proxy should have.
    var planned: [PlannedListener] { shared.withLock { $0.wanted?.listeners ?? [] } }

    func condition(now: Instant) -> ProxyCondition {
        program == nil ? .down("haven-proxy is not installed") : shared.withLock { $0.condition(now: now) }
    }

    /// The current faults of the proxy.
    func findings(excusing isExpected: (MissingFile) -> Bool = { _ in false }) -> [Finding] {
        guard !planned.isEmpty else { return [] }
        guard program != nil else {
            return [Finding(.proxyDown, "haven-proxy is not installed next to havend", remedy: "reinstall Haven")]
        }
        let (now, wallClock): (Instant, Int64) = (Clock.monotonic(), Clock.wallMilliseconds())
        return shared.withLock { $0.findings(now: now, wallClock: wallClock, excusing: isExpected) }
            + certificates.findings
            + names.faults.map {
                Finding(
                    .nameUnresolved,
                    subject: $0.name,
                    "the server host name \($0.name) does not resolve: \($0.reason)"
                )
            }
    }

    private func run(_ loop: EventLoop) {
        defer { shared.withLock { $0.hasEnded = true } }
        defer { logFiles.shutDown() }
        defer { certificates.shutDown() }
        guard let program else { return }
        var child: ChildProcess?
        let handover = ProxyHandover(
            program: program,
            controlPath: controlPath,
            settings: { self.processSettings },
            sticks: sticks,
            tolerance: tolerance,
            log: log,
            invocation: { self.invocation(program, controlPath: $0, threads: $1) }
        )
        handover.recover()
        while !isClosed {
            do {
                var client = try connect(program: program, child: &child)
                var applied: [PlannedListener]?
                shared.withLock { $0.isRunning = true }
                while !isClosed { (client, applied) = try serve(client, &child, applied, handover, loop) }
            } catch {
                shared.withLock {
                    $0.noteFailure(now: Clock.monotonic(), isHang: error as? ProxyControlError == .timeout)
                }
                handover.drop()
                requests.refuseAll()
                if !isClosed { restart(after: error, &child, loop) }
            }
        }
        shared.withLock { $0.isRunning = false }
        requests.refuseAll()
        handover.shutDown()
        if let child {
            _ = try? child.stop(.terminate(grace: .seconds(5)))
        } else if let adopted = try? ProxyPeer(path: controlPath) {
            adopted.signal(SIGTERM)
        }
    }

    private var processSettings: ProxyProcessSettings { shared.withLock { $0.wanted?.process } ?? .init() }

    private var isClosed: Bool { shared.withLock { $0.isClosed } }

    /// Ends what is left of a proxy that failed, and waits until it may be started again.
    private func restart(after error: any Error, _ child: inout ChildProcess?, _ loop: EventLoop) {
        let fault: String = Self.fault(for: error)
        endHung(&child)
        let pause = shared.withLock { shared in
            shared.lastFault = fault
            return shared.restarts.restart(now: Clock.monotonic())
        }
        log.warning("haven-proxy: \(fault); restarting it in \(pause.milliseconds) ms")
        let end = Clock.monotonic() + pause
        while !isClosed, Clock.monotonic() < end { try? loop.pass(until: end) }
    }

    /// Kills a proxy at once, whoever started it: one that hangs would keep its listening sockets, and with them its
    /// share of the clients.
    private func endHung(_ child: inout ChildProcess?) {
        if let child { _ = try? child.stop(.kill) }
        child = nil
        guard let peer = try? ProxyPeer(path: controlPath) else { return }
        peer.signal(SIGKILL)
        func ends(within time: Duration) -> Bool { peer.waitForEnd(deadline: Clock.monotonic() + time) }
        // Exiting takes CPU time too, and until then its control socket would be taken for a running proxy's.
        let exiting: StarvationTolerance = StarvationTolerance(allowance: Self.patience)
        if !ends(within: Self.patience), !exiting.wait(for: peer.process, attempt: ends) {
            log.error("haven-proxy: process \(peer.process) cannot be killed")
        }
    }

    /// Keeps a starved proxy alive, but reports it as down so that virtual IPs leave for a node that can serve.
    private var tolerance: StarvationTolerance {
        StarvationTolerance(allowance: Self.busyPatience - Self.patience) { [self] in
            requests.refuseAll()
            if !shared.withLock({ exchange(&$0.isStarved, with: true) }) { log.warning("\(ProxyState.starvation)") }
        }
    }

    private func heartbeat(_ client: ProxyClient) throws {
        try client.heartbeat(patience: Self.hangTimeout, busyPatience: Self.busyPatience)
        if shared.withLock({ exchange(&$0.isStarved, with: false) }) { log.notice("haven-proxy responds again") }
    }

    private func connect(program: String, child: inout ChildProcess?) throws -> ProxyClient {
        // Nobody there is no fault; one that is there and does not greet is.
        if let running: ProxyPeer = try? ProxyPeer(path: controlPath) {
            return try greet(running.process, deadline: Clock.monotonic() + Self.patience)
        }
        let started = try ChildProcess(invocation(program, controlPath: controlPath, threads: processSettings.threads))
        child = started
        log.notice("haven-proxy started")
        let deadline = Clock.monotonic() + Self.startPatience
        func listensOrHasExited(within time: Duration) -> Bool {
            (try? ProxyPeer(path: controlPath)) != nil
                || (try? started.wait(until: Clock.monotonic() + time) { $0.exit != nil }) == true
        }
        while !listensOrHasExited(within: .milliseconds(10)) {
            guard Clock.monotonic() >= deadline else { continue }
            guard tolerance.wait(for: started.pid, attempt: listensOrHasExited) else { throw ProxyControlError.timeout }
            break
        }
        if let exit = started.exit { throw AgentFailure("it did not start (\(exit))") }
        return try greet(started.pid, deadline: deadline)
    }

    private func greet(_ process: Int32, deadline: Instant) throws(ProxyControlError) -> ProxyClient {
        try ProxyClient(path: controlPath, deadline: deadline, starvation: (process, tolerance))
    }

    /// Looks after a proxy until another one has taken over, or this agent ends.
    ///
    /// - Parameters:
    ///   - client: The proxy.
    ///   - child: Its process, where this agent started it; then that of the one that took over.
    ///   - known: What it does already; nil where this agent has not told it anything.
    ///   - handover: The way to the next one.
    ///   - loop: The thread's event loop, for waiting.
    /// - Returns: The proxy to go on with, and what it does.
    /// - Throws: When it has ended, or has to be ended.
    private func serve(
        _ client: ProxyClient,
        _ child: inout ChildProcess?,
        _ known: [PlannedListener]?,
        _ handover: ProxyHandover,
        _ loop: EventLoop
    ) throws -> (ProxyClient, [PlannedListener]?) {
        client.tolerateStarvation(tolerance)
        var applied = known
        var (seen, sentFeed): (ProxyView?, ClusterFeed?) = (nil, nil)
        var seenWithdrawn: Set<ServerKey> = []
        var watch: Watches = (ListenerWatch(), SaturationWatch(), ErrorWatch())
        var (nextLook, nextStatus, nextHeartbeat): (Instant, Instant, Instant) = (.zero, .zero, .zero)
        var seenNames = names.version
        var reading = StatusReading(remembers: true)
        // An agent that has just started knows nothing of what its proxy knows.
        var isUnheard = known == nil && client.hello.generation != 0
        while !isClosed {
            if applied != nil { try attendToHold(client, handover, loop) }
            if Clock.monotonic() >= nextHeartbeat {
                try heartbeat(client)
                nextHeartbeat = Clock.monotonic() + Self.heartbeatInterval
            }
            let (view, version, index, secret) = shared.withLock { $0.demand }
            if let view { drains.follow(view.drains, now: Clock.monotonic()) }
            let withdrawn: Set<ServerKey> = drains.withdrawn
            if certificates.poll(now: Clock.monotonic()) { nextLook = .zero }
            let isDue: Bool = Clock.monotonic() >= nextLook || names.version != seenNames || withdrawn != seenWithdrawn
            if let view, view != seen || isDue, let complete: [PlannedListener] = withFiles(view, secret, seen) {
                (seenNames, seenWithdrawn) = (names.version, withdrawn)
                let listeners = names.complete(complete).withdrawing(withdrawn)
                nextLook = Clock.monotonic() + CertificateFiles.lookInterval
                seen = view
                // A process that has no plan yet knows nothing; what the one before it found out is a second old.
                let isNew = applied == nil && client.hello.generation == 0
                if isNew { try sticks.teach(client, patience: Self.patience) }
                // A port may have become free, or what the plan was refused for may be over.
                let isOwed = shared.withLock { !$0.failedBinds.isEmpty || $0.refusal != nil }
                if listeners != applied || isOwed { try apply(listeners, client, remembers: isNew) }
                applied = listeners
                shared.withLock { ($0.delivered, $0.index.delivered) = (view, index) }
            }
            if applied != nil { try exchangeSticks(client, wantsAll: exchange(&isUnheard, with: false), handover) }
            if Clock.monotonic() >= nextStatus, try readStatus(client, &reading) {
                let interval = handover.isFinishing ? ProxyHandover.tendInterval : ListenerWatch.interval
                nextStatus = Clock.monotonic() + interval
                if let applied, view == seen { judge(applied, version: version, by: &watch) }
            }
            try sendFeed(to: client, after: &sentFeed)
            try offerLogFiles(to: client, leaving: handover.leavingClients)
            try requests.perform(with: client)
            child?.progress()
            if let exit = child?.exit { throw AgentFailure("it exited (\(exit))") }
            if let applied {
                let lacksFiles = shared.withLock { !$0.faults.isEmpty }
                if let next = handover.advance(from: client, child, lacksFiles: lacksFiles, plan: { plan(applied) }) {
                    child = next.child
                    return (next.client, applied)
                }
                handover.tend(applied, shared.withLock { $0.status }, plan)
                try handover.reportSessions(to: client)
                shared.withLock { $0.handover = handover.news }
                try drains.advance(client, leaving: handover.leavingClients)
            }
            let isBusy: Bool = reading.isOpen || drains.withdrawn != withdrawn
            let due: Instant? = isBusy ? Instant.zero : applied == nil ? nil : drains.nextQuery
            try? loop.pass(until: .earlier(due, Clock.monotonic() + Self.lookInterval))
        }
        return (client, applied)
    }

    private func withFiles(_ view: ProxyView, _ secret: SecretBytes?, _ former: ProxyView?) -> [PlannedListener]? {
        // A missing certificate may have come with a disk, just before a virtual IP.
        if shared.withLock({ !$0.faults.isEmpty }), view != former { certificates.readAgain() }
        let keys: [Secret] = secret.map(TicketKeys.planned) ?? []
        return certificates.complete(view, ticketKeys: keys, now: Clock.monotonic())
    }

    private func attendToHold(_ client: ProxyClient, _ handover: ProxyHandover, _ loop: EventLoop) throws {
        while !isClosed, drains.isExclusive, let due: Instant = drains.nextQuery {
            try? loop.pass(until: due)
            try drains.advance(client, leaving: handover.leavingClients)
        }
    }

    private func exchangeSticks(_ client: ProxyClient, wantsAll: Bool, _ handover: ProxyHandover) throws {
        // Wake-ups are merged, so there may be more batches than iterations.
        if try sticks.exchange(with: client, wantsAll: wantsAll, patience: Self.patience, hear: handover.hear) {
            worker.wake()
        }
    }

    private typealias Watches = (listeners: ListenerWatch, saturation: SaturationWatch, errors: ErrorWatch)

    private func judge(_ applied: [PlannedListener], version: ConfigurationVersion, by watch: inout Watches) {
        let state: ProxyState = shared.withLock { $0 }
        let (reports, now): ([ListenerStatus], Instant) = (state.status?.listeners ?? [], Clock.monotonic())
        names.follow(reports)
        let named: [String: ListenerStatus] = Dictionary(reports.map { ($0.name, $0) }) { $1 }
        var faults: [String: ListenerFault] = watch.listeners.judge(applied.map(\.listener), now: now) { listener in
            named[listener.name].map { (listener.fault($0, state.failedBinds), $0.servers.map(\.reading)) }
        }
        for name in faults.keys where state.refusal != nil && named[name] == nil {
            faults[name] = .notListening("haven-proxy rejected the listeners")
        }
        let errors: [Finding] =
            watch.saturation.judge(applied, reports, now: now) + watch.errors.judge(applied, reports, now: now)
        shared.withLock {
            ($0.judged, $0.failedAt, $0.errorFindings) = (.running(faults, version: version), nil, errors)
        }
    }

    private func sendFeed(to client: ProxyClient, after sent: inout ClusterFeed?) throws {
        guard let newest: ClusterFeed = feed.value, newest != sent else { return }
        try client.send(newest, deadline: Clock.monotonic() + Self.patience)
        sent = newest
    }

    /// Reads the next part of the status, so that a change does not wait for thousands of servers; true after the last.
    private func readStatus(_ client: ProxyClient, _ reading: inout StatusReading) throws -> Bool {
        let deadline: Instant = Clock.monotonic() + Self.patience
        guard let status = try client.advance(&reading, deadline: deadline) else { return false }
        let changed: Int64 = status.listeners.lazy.flatMap(\.servers).map(\.since).max() ?? 0
        shared.withLock {
            ($0.status, $0.statusTime, $0.lastServerChange) = (status, Clock.wallMilliseconds(), changed)
        }
        return true
    }

    private func plan(_ listeners: [PlannedListener]) -> ProxyPlan {
        let generation = shared.withLock { shared in
            shared.generation += 1
            return shared.generation
        }
        return ProxyPlan(generation: generation, listeners: listeners)
    }

    private func apply(_ listeners: [PlannedListener], _ client: ProxyClient, remembers: Bool) throws {
        var plan = plan(listeners)
        logFiles.keep(LogFile.paths(of: listeners.lazy.map(\.listener)))
        if remembers { plan = plan.remembering(shared.withLock { $0.status?.memories ?? [:] }) }
        let result = try client.apply(plan, deadline: Clock.monotonic() + Self.patience(for: listeners))
        shared.withLock { shared in
            shared.failedBinds = result.failedBinds
            shared.refusal = result.refusal
            (shared.faults, shared.missingFiles) = (result.faults, result.missingFiles ?? [:])
            shared.expiries = result.expiries ?? shared.expiries
            shared.staples = result.staples ?? []
        }
    }

    /// Queues a query for the proxy; false if too many are waiting, or the proxy is not running.
    func ask(_ request: ProxyRequests.Request) -> Bool {
        defer { worker.wake() }
        return shared.withLock { $0.isRunning && !$0.isClosed && requests.add(request) }
    }

    /// Passes new and rotated log files to the proxy, and to those that finish their connections.
    private func offerLogFiles(to client: ProxyClient, leaving: [ProxyClient]) throws {
        let (files, deadline): ([LogFile], Instant) = (logFiles.current, Clock.monotonic() + Self.patience)
        try client.offer(files, deadline: deadline)
        // `ProxyHandover.tend` deals with one that has failed.
        for former in leaving { try? former.offer(files, deadline: deadline) }
    }

    /// Listeners and servers for operators: the configuration with what the proxy says of it.
    func listenerViews(_ configuration: ClusterConfiguration) -> [ListenerView] {
        let (status, failedBinds) = shared.withLock { ($0.isRunning ? $0.status : nil, $0.failedBinds) }
        let now = Clock.wallMilliseconds()
        let places = Dictionary((status?.listeners ?? []).enumerated().map { ($1.name, $0) }) { first, _ in first }

        let plans: [String: PlannedListener] = Dictionary(planned.map { ($0.listener.name, $0) }) { $1 }
        return configuration.listeners.map { listener in
            let known = places[listener.name].flatMap { status?.listeners[$0] }
            var view: ListenerView = ListenerView(
                listener,
                known,
                failedBinds,
                now: now,
                address: names.address,
                isSpare: names.isSpare
            )
            (view.pools, view.isOptional) = (plans[listener.name]?.pools, plans[listener.name]?.isOptional)
            return view
        }
    }
}
