import Balancing
import ClusterModel
import LoadBalancerModel
import NodeChecks
import Primitives
import Readiness
import ReplicatedState

/// One check that is repeated; each run ends as things stood at its start.
private struct RepeatedRun {
    var due: Instant
    private(set) var began: Instant = .zero
    private var outcome: Bool?

    /// The first run comes at a random moment, because no two nodes check in step.
    init(interval: Milliseconds, now: Instant, _ random: inout SeededGenerator) {
        due = now + interval.duration * Double.random(in: 0..<1, using: &random)
    }

    /// Returns the result of a run that ends now; the caller then sets `due`.
    mutating func advance(passes: Bool, failsAfter: Duration, now: Instant) -> Bool? {
        if now >= due, outcome == nil { (began, outcome, due) = (now, passes, passes ? now : now + failsAfter) }
        return now >= due ? outcome.take() : nil
    }
}

/// The thread of node checks, around the production `CheckTracker`.
struct SimulatedNodeChecks {
    private var checks: [String: (run: RepeatedRun, tracker: CheckTracker)] = [:]

    var states: [String: NodeCheckState] { checks.mapValues(\.tracker.state) }
    var deadline: Instant? {
        checks.values.lazy.compactMap { Instant?.earlier($0.run.due, $0.tracker.nextDeadline) }.min()
    }

    mutating func advance(
        _ configured: [NodeCheck],
        hang: Bool,
        now: Instant,
        _ random: inout SeededGenerator,
        passes: (NodeCheck) -> Bool
    ) {
        let former: [String: (run: RepeatedRun, tracker: CheckTracker)] = exchange(&checks, with: [:])
        for check in configured {
            var (run, tracker): (RepeatedRun, CheckTracker) =
                former[check.name] ?? (
                    RepeatedRun(interval: check.effectiveInterval, now: now, &random), CheckTracker(check)
                )
            let wait: Duration = hang ? check.effectiveTimeout.duration : .zero
            if let hasPassed: Bool = run.advance(passes: passes(check), failsAfter: wait, now: now) {
                tracker.record(hasPassed ? .passed : .failed("exit code 1"), now: now)
                run.due = max(now, run.began + check.effectiveInterval.duration)
            }
            tracker.advance(now: now)
            checks[check.name] = (run, tracker)
        }
    }
}

/// A running proxy and its supervisor, around the production `HealthMachine` and `ListenerWatch`.
struct SimulatedProxy {
    private struct Health {
        let check: ServerCheck
        var run: RepeatedRun
        var machine: HealthMachine
        var last: CheckResult?
    }

    private(set) var condition: ProxyCondition = .unknown
    private(set) var listeners: [Listener] = []
    private var version: ConfigurationVersion?
    /// By listener; nil for a server without a check.
    private var servers: [[Health?]] = []
    private var watch: ListenerWatch = ListenerWatch()
    private var nextStatus: Instant?

    var deadline: Instant? { .earlier(nextStatus, servers.joined().lazy.compactMap { $0?.run.due }.min()) }

    mutating func follow(_ state: ClusterState, now: Instant, _ random: inout SeededGenerator) {
        guard exchange(&version, with: state.version) != state.version else { return }
        nextStatus = nextStatus ?? now + ListenerWatch.interval * Double.random(in: 0..<1, using: &random)
        servers = state.configuration.listeners.map { listener in
            if let known: Int = listeners.firstIndex(of: listener) { return servers[known] }
            return listener.servers.map { server in
                server.check.map {
                    Health(
                        check: $0,
                        run: RepeatedRun(interval: $0.inter, now: now, &random),
                        machine: HealthMachine(rise: $0.rise, fall: $0.fall)
                    )
                }
            }
        }
        listeners = state.configuration.listeners
    }

    mutating func check(hang: Bool, now: Instant, passes: (Server) -> Bool) {
        for pool in servers.indices {
            for index in servers[pool].indices {
                guard var health: Health = servers[pool][index], now >= health.run.due else { continue }
                defer { servers[pool][index] = health }
                let (check, isUp): (ServerCheck, Bool) = (health.check, passes(listeners[pool].servers[index]))
                guard
                    let hasPassed: Bool = health.run.advance(
                        passes: isUp,
                        failsAfter: hang ? check.inter.duration : .zero,
                        now: now
                    )
                else { continue }
                _ = health.machine.receive(passed: hasPassed)
                health.last = hasPassed ? .connected : hang ? .connectTimeout : .refused
                health.run.due =
                    now + (health.machine.pace == .inTransition ? check.fastInter ?? check.inter : check.inter).duration
            }
        }
    }

    mutating func readStatus(busyPort: UInt16?, now: Instant) {
        guard let version, let due: Instant = nextStatus, now >= due else { return }
        nextStatus = now + ListenerWatch.interval
        let faults: [String: ListenerFault] = watch.judge(listeners, now: now) { [listeners, servers] listener in
            let isBusy: Bool = listener.binds.contains { $0.port == busyPort }
            let failure: ListenerFault? = isBusy ? .notListening("the port is in use") : nil
            return listeners.firstIndex { $0.name == listener.name }.map { pool in
                (failure, servers[pool].map { ($0?.machine.isUp == false ? .down : .up, .available, $0?.last, 0, 0) })
            }
        }
        // Only a simulated cluster has listeners in its first configuration, whose version is `proxyDown`.
        condition = .running(faults, version: version + 1)
    }
}
