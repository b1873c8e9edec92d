import AdminAPI
import ClusterModel
import LinuxIO
import Primitives

/// `haven failover test`: takes a node out and brings it back while requests go through every listener.
struct FailoverTest {
    /// How the node is taken out.
    enum Fault: String, CaseIterable, Encodable {
        case standby, fence, power

        /// The default for each wait.
        ///
        /// A fenced server needs minutes to boot.
        var timeout: Milliseconds { self == .standby ? 300_000 : 900_000 }
    }

    /// The command line.
    struct Options {
        var node: NodeName?
        var fault: Fault
        var isConfirmed: Bool
        var timeout: Milliseconds
        var interval: Milliseconds?
        var json: Bool
    }

    private static let pollInterval: Duration = .milliseconds(100)
    /// Well below the time after which a standby that is not renewed ends.
    private static let longestPollInterval: Duration = .seconds(2)
    /// A phase ends once requests have succeeded for this long.
    private static let steadyTime: Duration = .seconds(1)
    /// The longest wait for that, and for servers to pass their checks.
    ///
    /// It exceeds the timeout of a request.
    private static let settleTimeout: Duration = OutageProbe.requestTimeout + .seconds(5)

    private let options: Options
    private let session: Session
    private let progress: FailoverProgress
    private let probe: OutageProbe
    private let temporaryStandby: TemporaryStandby
    /// The indices of the targets that answered before the fault.
    private var measured: [Int] = []
    private var report: FailoverReport

    private var node: NodeName { progress.node }

    /// Checks that it is safe, runs the test and prints the result.
    static func run(_ options: Options, _ session: Session) throws(CommandFailure) {
        let view: FailoverView = try session.query(.failoverCheck(node: options.node))
        guard view.objections.isEmpty else {
            throw CommandFailure(.failed, "cannot start the test: " + view.objections.joined(separator: "; "))
        }
        let status: StatusView = try session.status()
        let configuration: ClusterConfiguration = try session.configuration().0.resolvingFenceHosts(from: status)
        if options.fault != .standby { try checkFence(of: view.node, options, status, configuration) }
        var test: FailoverTest = FailoverTest(options, session, view, status, configuration)
        do throws(CommandFailure) {
            try test.perform(configuration.fencingPlan(for: view.node))
        } catch {
            test.report.error = error.message
            try test.printResult()
            if options.fault == .power, test.report.back == nil {
                session.printError("note: \(view.node) may still be off; check its power with haven stonith check")
            }
            throw error
        }
        try test.printResult()
    }

    private func printResult() throws(CommandFailure) {
        for line in report.summary { print(line) }
        if options.interval == nil, probe.longestInterval > ProbePacer.shortestInterval * 2 {
            let pace: String = "requests were up to \(probe.longestInterval.milliseconds) ms apart"
            session.printError("note: to limit the load, \(pace); a gap may be overstated by that much")
        }
        if options.json { try session.printJSON(report) }
    }

    private init(
        _ options: Options,
        _ session: Session,
        _ view: FailoverView,
        _ status: StatusView,
        _ configuration: ClusterConfiguration
    ) {
        self.options = options
        self.session = session
        temporaryStandby = TemporaryStandby(of: view.node, session)
        progress = FailoverProgress(node: view.node, moves: view.moves, before: status)
        probe = OutageProbe(
            ProbeTarget.all(in: configuration, moving: view.moves.compactMap(\.address)),
            interval: options.interval?.duration
        )
        report = FailoverReport(node: view.node, fault: options.fault, moves: view.moves, stops: progress.stops)
    }

    private static func checkFence(
        of node: NodeName,
        _ options: Options,
        _ status: StatusView,
        _ configuration: ClusterConfiguration
    ) throws(CommandFailure) {
        let command: String = "haven failover test \(node) --fault \(options.fault.rawValue) --yes"
        let hasWatchdog: Bool = options.fault == .fence && configuration.properties.watchdog != nil
        if configuration.fencingPlan(for: node).isEmpty, !hasWatchdog {
            throw CommandFailure(.failed, "\(node) has no fence device; add one with haven stonith create")
        }
        if status.localNode == node {
            let reason: String = "this command runs on \(node) and cannot fence its own node"
            throw CommandFailure(.failed, "\(reason); on another node, run: \(command)")
        }
        if !options.isConfirmed {
            throw CommandFailure(.usage, "this cuts the power of \(node) without a shutdown; to confirm: \(command)")
        }
    }

    private mutating func perform(_ plan: FencingPlan) throws(CommandFailure) {
        for move in report.moves { print("\(move.resource): \(node) -> \(move.to ?? "nowhere")") }
        for resource in report.stops {
            print("\(resource): cannot run on another node, and stops until \(node) is back")
        }
        let fault: Supposition = options.fault == .standby ? Supposition(standby: [node]) : Supposition(lost: [node])
        report.pools = PoolWarnings.announce(fault, session)
        probe.begin()
        defer {
            probe.end()
            report.intervalMilliseconds = probe.longestInterval.milliseconds
        }
        try measureBaseline()
        switch options.fault {
        case .standby:
            try standby()
        case .fence, .power:
            if options.fault == .fence {
                try session.carryOut(.fence(node: node), printing: print)
            } else {
                try cutPower()
            }
            try measureAway()
            guard plan.levels.isEmpty || plan.levels.indices.contains(where: plan.powersOn) else {
                return print("\(node) stays off, as configured; power it on to bring it back")
            }
            if options.fault == .power { try restorePower() }
            try wait(for: "to rejoin; check its power") { [progress] in
                progress.hasRejoined($0) ? [] : [progress.node]
            }
        }
        try measureBack()
    }

    /// Leaves out the targets that fail before the fault, so that their failures are not blamed on it.
    private mutating func measureBaseline() throws(CommandFailure) {
        let start: Instant = Clock.monotonic()
        var tallies: [RequestTally] = []
        repeat {
            Pause.until(Clock.monotonic() + (tallies.isEmpty ? Self.steadyTime : Self.pollInterval))
            tallies = try probe.tallies()
        } while tallies.contains { $0.requests == 0 } && Clock.monotonic() - start < Self.settleTimeout
        for (index, target) in probe.targets.enumerated() {
            if tallies[index].lastAnswer != nil {
                measured.append(index)
                continue
            }
            probe.exclude(index)
            let reason: String = tallies[index].failures.max { $0.value < $1.value }?.key ?? "timeout"
            report.unmeasured.append(.init(listener: target.listener, address: "\(target.socket)", reason: reason))
        }
        for entry in report.unmeasured { print(entry.line) }
        _ = try probe.tallies(reset: true)
    }

    private mutating func standby() throws(CommandFailure) {
        do throws(CommandFailure) {
            for note in try temporaryStandby.begin() { print(note) }
            try measureAway()
        } catch {
            if (try? temporaryStandby.end()) == nil {
                session.printError("\(node) may still be in standby; run: haven node unstandby \(node)")
            }
            throw error
        }
        for note in try temporaryStandby.end() { print(note) }
    }

    private func cutPower() throws(CommandFailure) {
        let response: AdminResponse = try session.answer(to: .fencing(.setPower(node: node, isOn: false)))
        guard case .failed(let failure) = response else { return }
        guard failure.kind == .malformed else { throw CommandFailure(failure) }
        throw CommandFailure(
            .failed,
            "this node's agent is too old for --fault power; restart it, or use --fault fence"
        )
    }

    /// A fence powers the node on by itself, but a cluster that needs none would leave it off.
    private func restorePower() throws(CommandFailure) {
        try wait(for: "to be fenced; see haven status") { [progress] in progress.awaitsFence($0) ? [progress.node] : []
        }
        if progress.isLeftOff(try session.status()) {
            try session.carryOut(.fencing(.setPower(node: node, isOn: true)), printing: print)
        }
    }

    private mutating func measureAway() throws(CommandFailure) {
        try wait(for: "to leave \(node); see haven status", progress.pendingAway)
        report.away = try conclude("away")
    }

    private mutating func measureBack() throws(CommandFailure) {
        try wait(for: "to start again; see haven status", progress.pendingReturn)
        for resource in progress.displaced(try session.status()) {
            // Its only note is that a resource has followed the previous one.
            _ = try session.perform(.move(resource: resource, to: node))
        }
        try wait(for: "to return to \(node); see haven status", progress.displaced)
        let deadline: Instant = Clock.monotonic() + Self.settleTimeout
        while case let start = Clock.monotonic(), start < deadline, !progress.areServersBack(try session.status()) {
            pause(afterQuery: Clock.monotonic() - start)
        }
        report.back = try conclude("back")
    }

    /// Waits until nothing is pending.
    ///
    /// The status may be unavailable meanwhile, during an election.
    private func wait(for goal: String, _ pending: (StatusView) -> [String]) throws(CommandFailure) {
        let deadline: Instant = Clock.monotonic() + options.timeout.duration
        while true {
            let start: Instant = Clock.monotonic()
            let isLate: Bool = start >= deadline
            do throws(CommandFailure) {
                let names: String = pending(try session.status()).joined(separator: ", ")
                if names.isEmpty { return }
                if isLate { throw CommandFailure(.failed, "waited \(options.timeout) for \(names) \(goal)") }
            } catch {
                if isLate { throw error }
            }
            pause(afterQuery: Clock.monotonic() - start)
        }
    }

    /// Waits until requests succeed again, then prints and returns the figures of the phase.
    ///
    /// A listener whose only server has stopped does not recover; its gap counts up to the end of the wait.
    private func conclude(_ phase: String) throws(CommandFailure) -> [FailoverReport.Measurement] {
        let start: Instant = Clock.monotonic()
        let window: Duration = Self.steadyTime + probe.interval
        while Clock.monotonic() - start < Self.settleTimeout {
            pause()
            let tallies: [RequestTally] = try probe.tallies()
            let since: Instant = Clock.monotonic() - window
            if since >= start, measured.allSatisfy({ tallies[$0].isSteady(since: since) }) { break }
        }
        let tallies: [RequestTally] = try probe.tallies(reset: true)
        let now: Instant = Clock.monotonic()
        let results: [FailoverReport.Measurement] = measured.map { .init(probe.targets[$0], tallies[$0], now: now) }
        for line in results.flatMap({ $0.lines(phase: phase) }) { print(line) }
        return results
    }

    /// The leader builds the status at real-time priority, so back-to-back queries would starve a slow node's proxy.
    static func pollInterval(afterQuery duration: Duration) -> Duration {
        min(max(duration * 4, pollInterval), longestPollInterval)
    }

    private func pause(afterQuery duration: Duration = .zero) {
        temporaryStandby.renew()
        Pause.until(Clock.monotonic() + Self.pollInterval(afterQuery: duration))
    }

    /// With `--json`, standard output carries the report alone.
    private func print(_ line: String) { (options.json ? session.printError : session.print)(line) }
}

extension Session {
    /// Carries out a request, and passes the agent's notes to `output`.
    fileprivate func carryOut(_ request: AdminRequest, printing output: (String) -> Void) throws(CommandFailure) {
        for note in try perform(request) { output(note) }
    }
}
