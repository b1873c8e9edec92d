import Balancing
import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl

/// Runs all health checks, each at its own interval; the control thread drives it.
struct CheckRunner: ~Copyable {
    /// One of the checks of a server.
    struct Key: Hashable, Comparable {
        enum Kind: UInt64 {
            case health, agent
            /// See `SilenceWatch`.
            case silence
        }

        var server: Int32
        var kind: Kind

        /// The poller's token of its probe.
        var token: UInt64 { 1 << 32 | UInt64(server) << 2 | kind.rawValue }

        init(server: Int32, kind: Kind = .health) { (self.server, self.kind) = (server, kind) }

        init(token: UInt64) {
            server = Int32(UInt32(truncatingIfNeeded: token) >> 2)
            kind = Kind(rawValue: token & 3) ?? .health
        }

        static func < (left: Key, right: Key) -> Bool { left.token < right.token }
    }

    /// What to check, from the plan.
    struct Target: Hashable {
        var place: ServerPlace
        var recipe: CheckRecipe
        /// How its connection is encrypted; nil for not at all.
        var encryption: CheckEncryption?
        /// What header of the PROXY protocol it expects; nil for none.
        var header: ProxyHeaderVersion?
        /// The HTTP version of an HTTP check; nil if ALPN decides.
        var httpProtocol: HTTPProtocol?
        /// Whether its connections end with FIN instead of a reset.
        var lingers: Bool = false
        var inter: Milliseconds
        var fastInter: Milliseconds
        var downInter: Milliseconds
        var connectTimeout: Milliseconds
        /// After the connection; nil: `limit` is all there is.
        var answerTimeout: Milliseconds?
        /// For the whole check where the answer has no time of its own.
        var limit: Milliseconds
        /// The epoch of the server's resource; a new one is checked at once.
        var start: Epoch?
        /// Whether the server's node is lost; a check follows each change, so that a return does not wait for `inter`.
        var isNodeLost: Bool = false

        func interval(_ pace: HealthMachine.Pace) -> Duration {
            switch pace {
            case .steady: inter.duration
            case .inTransition: fastInter.duration
            case .down: downInter.duration
            }
        }
    }

    /// A finished check.
    struct Result {
        var key: Key
        var report: CheckReport
        var agent: AgentReply?
    }

    private struct Schedule {
        var target: Target
        var next: Instant
        /// When the last one began.
        var begun: Instant
        var pace = HealthMachine.Pace.steady
    }

    private var schedules: [Key: Schedule] = [:]
    private var probes: [Key: CheckProbe.Box] = [:]
    /// Finished checks that wait for their server to close, each until a deadline or the next check.
    private var closing: [Key: (probe: CheckProbe.Box, deadline: Instant)] = [:]
    /// The checks of each listener.
    private var keys: [Int32: [Key]] = [:]
    private var agenda = CheckAgenda<Key>()

    /// Sets what is checked from now on of some listeners; checks of unchanged targets go on undisturbed.
    mutating func replace(_ listeners: [Int32: [Key: Target]], now: Instant) {
        var fresh: [(key: Key, value: Target)] = []
        for (listener, targets) in listeners {
            for key in keys[listener] ?? [] where targets[key] == nil {
                schedules[key] = nil
                probes[key] = nil
                closing[key] = nil
            }
            keys[listener] = targets.isEmpty ? nil : Array(targets.keys)
            fresh += targets.filter { schedules[$0.key]?.target != $0.value }
        }
        // New checks start spread over the interval, so that they do not all fall on one moment for ever.
        fresh.sort { $0.key < $1.key }
        for (position, (key, target)) in fresh.enumerated() {
            probes[key] = nil
            closing[key] = nil
            let longest = Duration.milliseconds(ProxyLimits.checkSpread)
            let isRestarted: Bool = schedules[key].map { $0.target.start != target.start } ?? false
            let isUrgent: Bool = isRestarted || key.kind == .silence
            let spread = isUrgent ? .zero : min(target.inter.duration, longest) * position / max(1, fresh.count)
            var schedule = Schedule(target: target, next: now + spread, begun: now + spread)
            schedule.pace = schedules[key]?.pace ?? .steady
            schedules[key] = schedule
            agenda.add(key, at: schedule.next)
        }
        forgetFormerTimes()
    }

    /// When something is to be done about a check: its probe has taken too long, or the next one is to begin.
    private func due(_ key: Key) -> Instant? {
        if let probe: CheckProbe.Box = probes[key] { return probe.deadline }
        return schedules[key].map { min($0.next, closing[key]?.deadline ?? $0.next) }
    }

    /// Times that do not count any more may be far away, and must not become ever more.
    private mutating func forgetFormerTimes() {
        guard agenda.count > ProxyLimits.timesPerCheck * (schedules.count + 1) else { return }
        agenda = CheckAgenda()
        for key in schedules.keys { if let due = due(key) { agenda.add(key, at: due) } }
    }

    /// Sets how soon a server's next check comes, after a result.
    mutating func settle(_ key: Key, _ pace: HealthMachine.Pace, now: Instant) {
        guard var schedule = schedules[key] else { return }
        schedule.pace = pace
        schedule.next = max(now, schedule.begun + schedule.target.interval(pace))
        schedules[key] = schedule
        agenda.add(key, at: schedule.next)
    }

    /// Lets a server's next check come within its `fastinter`.
    mutating func hasten(_ key: Key, now: Instant) {
        guard let schedule = schedules[key] else { return }
        let next = min(schedule.next, now + schedule.target.fastInter.duration)
        schedules[key]?.next = next
        agenda.add(key, at: next)
    }

    /// When something may be due.
    var nextDeadline: Instant? { agenda.next }

    /// Starts and ends what is due.
    ///
    /// `state` gives a server's header for `http-check send-state`.
    mutating func tick(
        now: Instant,
        state: (Int32) -> CheckHeader?,
        poller: inout Poller,
        into results: inout [Result]
    ) {
        while let (at, key) = agenda.take(now: now) {
            guard due(key) == at, var target = schedules[key]?.target else { continue }
            if let probe = probes[key] {
                // A burst of checks can outlast their short timeout, and a late loop is no fault of the server.
                if key.kind == .silence, haven_poll_one(probe.descriptor, Int16(POLLOUT), 0) > 0 {
                    serve(token: key.token, now: now, poller: &poller, into: &results)
                    if probes[key]?.deadline != at { continue }
                }
                finish(key, probe.expired(now: now), nil, into: &results)
            } else if closing[key] != nil {
                endClosing(key)
            } else {
                if case .http(var check) = target.recipe, check.sendsState == true, let header = state(key.server) {
                    check.headers = (check.headers ?? []) + [header]
                    target.recipe = .http(check)
                }
                start(key, target, now: key.kind == .silence ? Clock.monotonic() : now, poller: &poller, into: &results)
            }
        }
        forgetFormerTimes()
    }

    private mutating func start(
        _ key: Key,
        _ target: Target,
        now: Instant,
        poller: inout Poller,
        into results: inout [Result]
    ) {
        let interval = target.interval(schedules[key]?.pace ?? .steady)
        schedules[key]?.begun = now
        schedules[key]?.next = now + interval
        do throws(SystemError) {
            let probe = try CheckProbe.Box(
                CheckProbe(
                    to: target.place,
                    recipe: target.recipe,
                    encryption: target.encryption,
                    header: target.header,
                    httpProtocol: target.httpProtocol,
                    lingers: target.lingers,
                    connectTimeout: min(target.connectTimeout, target.inter).duration,
                    answerTimeout: target.answerTimeout?.duration,
                    limit: target.limit.duration,
                    now: now
                )
            )
            try poller.add(probe.descriptor, [.read, .write, .edge], token: key.token)
            probes[key] = probe
            agenda.add(key, at: probe.deadline)
        } catch { giveUp(key, after: error, now: now, into: &results) }
    }

    /// A check has got no connection; where that is for want of room here, its server stays what it is until the next one.
    private mutating func giveUp(_ key: Key, after error: SystemError, now: Instant, into results: inout [Result]) {
        guard let schedule: Schedule = schedules[key] else { return }
        let reason: AnswerReason = ConnectFailure.reason(error.code, connectingTo: schedule.target.place)
        guard reason.isLocalShortage else {
            let report: CheckReport = CheckReport(
                result: reason == .connectTimeout ? .connectTimeout : .refused,
                milliseconds: (now - schedule.begun).milliseconds,
                info: reason == .connectTimeout ? nil : error.reason
            )
            return finish(key, report, nil, into: &results)
        }
        probes[key] = nil
        if let next = due(key) { agenda.add(key, at: next) }
    }

    /// Goes on with a probe after an event.
    mutating func serve(token: UInt64, now: Instant, poller: inout Poller, into results: inout [Result]) {
        let key = Key(token: token)
        if closing[key]?.probe.awaitsClose == false { endClosing(key) }
        guard let probe = probes[key] else { return }
        let deadline = probe.deadline
        defer { if probes[key] != nil, probe.deadline != deadline { agenda.add(key, at: probe.deadline) } }
        switch probe.proceed(now: now) {
        case .goesOn: break
        case .ended(let report, let agent):
            finish(key, report, agent, into: &results)
            guard probe.awaitsClose else { return }
            closing[key] = (probe, now + ProxyLimits.checkClose)
            agenda.add(key, at: now + ProxyLimits.checkClose)
        case .reconnected:
            do throws(SystemError) {
                try poller.add(probe.descriptor, [.read, .write, .edge], token: key.token)
            } catch { giveUp(key, after: error, now: now, into: &results) }
        case .unconnected(let error): giveUp(key, after: error, now: now, into: &results)
        }
    }

    private mutating func endClosing(_ key: Key) {
        closing[key] = nil
        if let next: Instant = due(key) { agenda.add(key, at: next) }
    }

    private mutating func finish(
        _ key: Key,
        _ report: CheckReport,
        _ agent: AgentReply?,
        into results: inout [Result]
    ) {
        probes[key] = nil
        results.append(Result(key: key, report: report, agent: agent))
    }

    /// Whether a token is of a probe.
    static func owns(token: UInt64) -> Bool { token >> 32 == 1 }
}

extension CheckProbe {
    /// Lets probes stand in a dictionary.
    final class Box {
        private var probe: CheckProbe

        init(_ probe: consuming CheckProbe) { self.probe = probe }

        var descriptor: Int32 { probe.descriptor }
        var deadline: Instant { probe.deadline }
        var awaitsClose: Bool { probe.awaitsClose }
        func proceed(now: Instant) -> Progress { probe.proceed(now: now) }
        func expired(now: Instant) -> CheckReport { probe.expired(now: now) }
    }
}
