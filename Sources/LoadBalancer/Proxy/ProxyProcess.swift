import CLinux
public import LinuxIO
import LoadBalancerModel
import Primitives
public import ProxyControl
import Statistics
import Synchronization

/// How a proxy is started.
public struct ProxyOptions: Sendable {
    /// Where agents connect; nil for none.
    public var controlPath: String?
    /// The file of the node's lease; nil serves virtual IPs always.
    public var leasePath: String?
    /// The user to become after binding, if this process is root; `nobody` where it does not exist.
    public var user: String?
    /// Whether the whole process restricts its own files and system calls.
    public var isConfined: Bool = false
    /// Event-loop threads.
    public var threads = 1
    /// A plan to start with; the process binds its endpoints itself while it still may.
    public var plan: ProxyPlan?

    /// Signals that end it.
    public var endsOn: [Int32] = []

    /// No control socket, no lease, one thread.
    public init() {}
}

/// Ends a proxy from another thread.
public final class ProxyStopper: Sendable {
    private let flag = Atomic<Bool>(false)
    fileprivate let wakeUp: WakeUp

    /// One for one proxy.
    public init() throws(SystemError) { wakeUp = try WakeUp() }

    /// Makes `ProxyProcess.run` return.
    public func stop() {
        flag.store(true, ordering: .releasing)
        wakeUp.ring()
    }

    fileprivate var isStopped: Bool { flag.load(ordering: .acquiring) }
}

/// A whole proxy: its loops, its health checks and its control socket.
///
/// It belongs to the thread that runs it.
public final class ProxyProcess {
    private let snapshots: StatisticsCoordinator
    private let supervisor: Supervisor
    private let stopper: ProxyStopper
    private let lease: LeaseWord?
    /// The listening control socket; -1 for none.
    private let control: Int32
    private let signals: SignalInput
    private let trustedUser: uid_t
    private var poller: Poller
    private var checks = CheckRunner()
    private var drain: DrainControl = DrainControl()
    private var sessions: [UInt64: ControlSession] = [:]
    private var nextSession: UInt64 = 1
    private var waiting: [(session: UInt64, serial: UInt64, result: PlanResult)] = []
    private var pings: [(session: UInt64, beat: UInt64)] = []
    /// Until when the clients that it has may be finished; nil while it takes new ones.
    private var lastMoment: Instant?
    /// Until when it waits to be asked where its last clients went; nil once it has told everything.
    private var lastWord: Instant?

    private static let wakeUpToken: UInt64 = 0
    private static let signalToken: UInt64 = 1
    private static let controlToken: UInt64 = 2 << 32
    private static let sessionBase: UInt64 = 3 << 32

    /// Binds, gives up its privileges, and starts its threads.
    public init(_ options: ProxyOptions, stopper: ProxyStopper) throws {
        haven_ignore_sigpipe()
        trustedUser = geteuid()
        self.stopper = stopper
        snapshots = StatisticsCoordinator(threads: options.threads)
        // Before any thread starts, so that all of them leave these signals to the control thread.
        signals = try SignalInput(options.endsOn)
        lease = try options.leasePath.map { path throws(SystemError) in try LeaseWord.open(path: path) }
        control =
            try options.controlPath.map { path throws(SystemError) in
                try StreamSocket.listenUnix(path: path, mode: 0o600).release()
            } ?? -1
        var bound: [(ListeningPlace, [Int32])] = []
        for listener in options.plan?.listeners.map(\.listener) ?? [] {
            for place in listener.places {
                var sockets = try ListeningSockets(place, of: listener, count: options.threads)
                bound.append((place, sockets.take()))
            }
        }
        let logFiles: [LogFile] = LogFile.paths(of: options.plan?.listeners.map(\.listener) ?? []).map(LogFile.init)
        try Privileges.drop(to: options.user)
        if options.isConfined { Sandbox.enter() }
        let alarm = stopper.wakeUp.descriptor.number
        supervisor = try Supervisor(threads: options.threads, lease: lease, alarm: alarm)
        poller = try Poller()
        try poller.add(stopper.wakeUp.descriptor.number, .read, token: Self.wakeUpToken)
        try poller.add(signals.descriptor.number, .read, token: Self.signalToken)
        if control >= 0 { try poller.add(control, .read, token: Self.controlToken) }
        for (place, sockets) in bound { _ = supervisor.adopt(sockets, for: place) }
        if let plan = options.plan, let fault = supervisor.apply(plan, fresh: plan.listeners) {
            throw ProxyControlError.protocolBreach(fault)
        }
        for file in logFiles { supervisor.logs.adopt(file) }
        checks.replace(supervisor.takeCheckTargets(), now: Clock.monotonic())
    }

    deinit {
        supervisor.stop()
        if control >= 0 { _ = haven_close(control) }
    }

    /// Serves until it is stopped.
    public func run() throws(SystemError) {
        // The loops have theirs already, and may share a processor with this thread.
        _ = haven_thread_use_short_slices()
        var events: [Poller.Event] = []
        while !stopper.isStopped, !hasLeft {
            let before = Clock.monotonic()
            try poller.wait(until: nextDeadline(before), now: before, into: &events)
            let now = Clock.monotonic()
            var results: [CheckRunner.Result] = []
            for event in events { serve(event, now: now, into: &results) }
            events.removeAll(keepingCapacity: true)
            checks.tick(now: now, state: supervisor.stateHeader, poller: &poller, into: &results)
            // Errors first: a check that passed now came after them.
            let hastened = supervisor.takeErrors()
            supervisor.receive(results)
            supervisor.growShares(now: now)
            supervisor.expireLogFollowers(now: now)
            for result in results { checks.settle(result.key, supervisor.pace(of: result.key), now: now) }
            for key in hastened { checks.hasten(key, now: now) }
            // Read once for both: the agent may only hear that a plan runs after the old plan's sockets are closed.
            let applied: UInt64 = supervisor.appliedSerial
            supervisor.tidy(oldest: applied)
            answerApplied(upTo: applied)
            answerPings()
            advanceDrain(now: now)
            snapshots.serve(supervisor, now: now, send: send(to:statistics:))
        }
        supervisor.stop()
    }

    private func nextDeadline(_ now: Instant) -> Instant? {
        var deadline = checks.nextDeadline
        if let growth = supervisor.nextGrowth(now: now) { deadline = min(deadline ?? growth, growth) }
        func consider(_ at: Instant) { deadline = min(deadline ?? at, at) }
        if !waiting.isEmpty || !pings.isEmpty || supervisor.newLimits != nil { consider(now + .milliseconds(1)) }
        if supervisor.isUntidy { consider(now + .seconds(1)) }
        if drain.asker != nil { consider(now + .milliseconds(1)) }
        if let due = snapshots.deadline { consider(due) }
        if let owner = drain.owner { consider(owner.expiry) }
        if let end: Instant = supervisor.logs.followedUntil { consider(end) }
        if let lastMoment { consider(min(lastMoment, now + ProxyLimits.leavingLook)) }
        return deadline
    }

    private func serve(_ event: Poller.Event, now: Instant, into results: inout [CheckRunner.Result]) {
        switch event.token {
        case Self.wakeUpToken: stopper.wakeUp.clear()
        case Self.signalToken: if signals.next() != nil { stopper.stop() }
        case Self.controlToken: acceptSession()
        case let token where CheckRunner.owns(token: token):
            checks.serve(token: token, now: now, poller: &poller, into: &results)
        default: serveSession(event)
        }
    }

    // MARK: Control

    private func acceptSession() {
        guard let accepted = try? StreamSocket.accept(from: control) else { return }
        let session = ControlSession(socket: accepted.socket)
        var (pid, uid, gid): (pid_t, uid_t, gid_t) = (0, 0, 0)
        let known = haven_peer_credentials(accepted.socket, &pid, &uid, &gid)
        // The socket's mode keeps others out already; a second look costs nothing.
        guard known >= 0, uid == 0 || uid == trustedUser, sessions.count < ProxyLimits.controlSessions else { return }
        let token = Self.sessionBase + nextSession
        nextSession += 1
        let hello = ProxyHello(
            process: getpid(),
            threads: supervisor.threads.count,
            generation: supervisor.generation,
            held: supervisor.held,
            sockets: supervisor.sockets(of:)
        )
        do {
            try poller.add(accepted.socket, [.read, .write, .edge], token: token)
            try session.send(ControlFrame(.hello, hello))
            sessions[token] = session
        } catch ProxyControlError.closed {
            // The agent only checked that this socket listens.
        } catch { Journal.write("control connection: \(error)") }
    }

    private func serveSession(_ event: Poller.Event) {
        guard let session = sessions[event.token] else { return }
        do throws(ProxyControlError) {
            try session.flush()
            while let frames = try session.receive() {
                for frame in frames { try handle(frame, from: event.token, session) }
            }
            if session.isEnded { sessions[event.token] = nil }
        } catch {
            if error != .closed { Journal.write("control connection: \(error)") }
            sessions[event.token] = nil
        }
    }

    private func handle(_ frame: ControlFrame, from token: UInt64, _ session: ControlSession) throws(ProxyControlError)
    {
        let descriptors = session.takeDescriptors(frame.descriptorCount)
        switch frame.kind {
        case .sockets:
            let place = try? frame.decode(ListeningPlace.self)
            guard let place, supervisor.adopt(descriptors, for: place) else {
                for number in descriptors { _ = haven_close(number) }
                return
            }
        case .plan:
            let plan = try frame.decode(ProxyPlan.self).withRepeatedFiles
            handle(plan: plan, fresh: plan.listeners, from: token)
        case .planChange:
            let change = try frame.decode(PlanChange.self).withRepeatedFiles
            guard change.base == supervisor.plans,
                let plan = change.applied(to: supervisor.listeners.map(\.planned))
            else {
                let refusal = "the change is based on a different proxy configuration"
                var result = PlanResult(generation: supervisor.generation, refusal: refusal)
                result.count = supervisor.plans
                return try session.send(ControlFrame(.result, result))
            }
            handle(plan: plan, fresh: change.listeners.new, from: token)
        case .statusRequest:
            let holds = lease.map { ($0.end ?? .zero) > Clock.monotonic() } ?? true
            let query = try frame.decode(StatusQuery.self)
            var status: ProxyStatus = supervisor.status(query, holdsLease: holds)
            snapshots.draining.add(to: &status)
            try session.send(ControlFrame(.status, session.statusMemory.shorten(status, query)))
        case .drainingSessions: snapshots.draining = try frame.decode(DrainingSessions.self)
        case .exchangesRequest:
            let query = try frame.decode(ExchangeQuery.self)
            try session.send(ControlFrame(.exchanges, supervisor.exchanges(query)))
        case .ping:
            guard pings.count < ProxyLimits.pings else { throw .tooLarge(pings.count) }
            pings.append((token, supervisor.threads.knock()))
        case .socketsRequest:
            let place = try frame.decode(ListeningPlace.self)
            let sockets = supervisor.sockets(of: place)
            try session.send(ControlFrame(.sockets, place, descriptorCount: sockets.count), lending: sockets)
        case .feed: supervisor.services.mailbox.store(try ClusterFeed(frame), now: Clock.monotonic())
        case .leave: leave(within: try frame.decode(ProxyLeave.self).within, for: token)
        case .stickUpdate:
            let news = supervisor.sticks.exchange(try frame.decode(StickUpdate.self))
            supervisor.followSuccessor()
            if news.batches.isEmpty { lastWord = nil }
            try session.send(ControlFrame(.stickNews, news))
        case .drainQuery:
            drain.begin(try frame.decode(DrainQuery.self), from: token, supervisor, now: Clock.monotonic())
        case .logLinesRequest:
            try session.send(ControlFrame(.logLines, supervisor.logLines(try frame.decode(LogLineQuery.self))))
        case .logFile: supervisor.logs.adopt(try? frame.decode(LogFileOffer.self), descriptors: descriptors)
        case .statisticsRequest: snapshots.request(from: token)
        case .earlierStatistics: snapshots.continueCounting(from: try frame.statistics())
        case .shutdownSessions:
            supervisor.shutDownSessions(try frame.decode(SessionShutdown.self))
            waiting.append((token, supervisor.publishedSerial, PlanResult(generation: supervisor.generation)))
        case .tableRequest:
            try session.send(ControlFrame(.tablePage, supervisor.page(try frame.decode(TableQuery.self))))
        case .hello, .statistics, .tablePage, .result, .status, .pong, .exchanges, .stickNews, .logLines, .drainReport:
            throw .protocolBreach("a message that only the proxy may send")
        }
    }

    private func handle(plan: ProxyPlan, fresh: [PlannedListener], from token: UInt64) {
        Pause.giveWay()
        if supervisor.plans == 0 { snapshots.noteFirstPlan(plan) }
        let refusal = supervisor.apply(plan, fresh: fresh)
        let failed = supervisor.missingBinds.map { FailedBind($0, reason: "no sockets were handed over") }
        let faults: [TLSFault] = supervisor.encryptionFaults
        var result = PlanResult(
            generation: supervisor.generation,
            refusal: refusal,
            failedBinds: failed,
            faults: faults.map(\.description)
        )
        result.missingFiles = faults.reduce(into: [:]) { $0[$1.description] = $1.missing }
        result.count = supervisor.plans
        result.expiries = supervisor.expiries
        result.staples = supervisor.staples
        checks.replace(supervisor.takeCheckTargets(), now: Clock.monotonic())
        if let refusal { Journal.write("configuration \(plan.generation) rejected: \(refusal)") }
        waiting.append((token, supervisor.publishedSerial, result))
    }

    /// Leaves new clients to the process that has got the same sockets.
    private func leave(within milliseconds: Int64, for token: UInt64) {
        let end = Clock.monotonic() + .milliseconds(max(0, milliseconds))
        if lastMoment == nil { lastWord = Clock.monotonic() + ProxyLimits.lastWord }
        lastMoment = min(lastMoment ?? end, end)
        drain.end(supervisor)
        supervisor.leave()
        snapshots.freeze(supervisor)
        checks.replace(supervisor.takeCheckTargets(), now: Clock.monotonic())
        waiting.append((token, supervisor.publishedSerial, PlanResult(generation: supervisor.generation)))
    }

    /// Whether its last client has gone, or the time for that is over.
    private var hasLeft: Bool {
        guard let lastMoment else { return false }
        if Clock.monotonic() >= lastMoment {
            Journal.write("the graceful stop timed out: resetting \(supervisor.clients) connections")
            return true
        }
        if let lastWord, !sessions.isEmpty, Clock.monotonic() < lastWord { return false }
        return waiting.isEmpty && supervisor.appliedSerial >= supervisor.publishedSerial && supervisor.clients == 0
    }

    /// Tells agents about plans that every loop now follows.
    private func answerApplied(upTo applied: UInt64) {
        supervisor.applyLimits(applied)
        for entry in waiting where entry.serial <= applied {
            guard let session = sessions[entry.session] else { continue }
            do throws(ProxyControlError) {
                try session.send(ControlFrame(.result, entry.result))
            } catch { sessions[entry.session] = nil }
        }
        waiting.removeAll { $0.serial <= applied || sessions[$0.session] == nil }
    }

    /// Answers a drain query, and ends one whose agent has gone or hangs.
    private func advanceDrain(now: Instant) {
        if let (token, report) = drain.takeReport(supervisor), let session = sessions[token] {
            do throws(ProxyControlError) {
                try session.send(ControlFrame(.drainReport, report))
            } catch { sessions[token] = nil }
        }
        if let owner = drain.owner, sessions[owner.session] == nil || now >= owner.expiry { drain.end(supervisor) }
    }

    private func send(to token: UInt64, statistics: ProxyStatistics) {
        do throws(ProxyControlError) {
            try sessions[token]?.send(ControlFrame(.statistics, statistics: statistics))
        } catch { sessions[token] = nil }
    }

    /// Tells agents that all loops go round.
    private func answerPings() {
        guard !pings.isEmpty else { return }
        let beat = supervisor.threads.oldestBeat
        for ping in pings where ping.beat <= beat {
            guard let session = sessions[ping.session] else { continue }
            do throws(ProxyControlError) {
                try session.send(ControlFrame(.pong))
            } catch { sessions[ping.session] = nil }
        }
        pings.removeAll { $0.beat <= beat || sessions[$0.session] == nil }
    }
}

/// Rights of this process.
enum Privileges {
    /// Becomes an ordinary user for good, if it is root; forbids to gain rights in any case.
    static func drop(to user: String?) throws(SystemError) {
        guard geteuid() == 0, let user else {
            try SystemError.check("prctl") { haven_no_new_privileges() }
            return
        }
        var (uid, gid): (uid_t, gid_t) = (0, 0)
        if haven_find_user(user, &uid, &gid) < 0 {
            try SystemError.check("getpwnam", "nobody") { haven_find_user("nobody", &uid, &gid) }
        }
        try SystemError.check("setresuid", user) { haven_drop_privileges(uid, gid) }
    }
}
