internal import ClusterModel
internal import LinuxIO
internal import OCF
internal import Primitives
internal import Processes
internal import Recovery
internal import Supervision
internal import Timing

/// One operation on a unit: calls of systemctl, one after the other, and then looks at the unit until nothing changes.
final class SystemdCall {
    private typealias Completion = (ProcessExit, _ output: CapturedOutput, _ errors: CapturedOutput) -> Void

    private let loop: EventLoop
    private let program: String
    private let operation: Operation
    private let unit: SystemdUnit
    private let reloads: SystemdReloads
    private let began: Instant
    private let earlierReloadTime: Duration
    private var finish: ((OperationOutcome) -> Void)?
    private var run: ProgramRun?
    private var timer: EventLoop.Token?
    private var deadlineTimer: EventLoop.Token?
    private var stopJob: SystemdStopJob?
    /// What systemctl reported about a start that failed.
    private var startFailure: String?
    /// Whether the unit ran before a stop, so that a timeout in its state is that of this stop.
    var wasActive: Bool = false
    private var whenActive: ([Substring]) -> Void = { _ in }

    init(
        _ loop: EventLoop,
        _ program: String,
        _ operation: Operation,
        _ unit: SystemdUnit,
        reloads: SystemdReloads,
        finish: @escaping (OperationOutcome) -> Void
    ) {
        self.loop = loop
        self.program = program
        self.operation = operation
        self.unit = unit
        self.finish = finish
        self.reloads = reloads
        began = Clock.monotonic()
        earlierReloadTime = reloads.elapsed
    }

    /// Starts with these calls; `whenActive` gets the unit's properties if it is active afterwards.
    func begin(_ calls: [[String]], whenActive: @escaping ([Substring]) -> Void = { _ in }) {
        self.whenActive = whenActive
        watchDeadline()
        next(calls[...])
    }

    func cancel() {
        run?.cancel()
        end(.cancelled)
    }

    /// The agent's own reloads do not count against the timeout, because their time says nothing about the unit.
    private var deadline: Instant {
        began + operation.timeout + min(reloads.elapsed - earlierReloadTime, CoreTimes.systemdReloadTime)
    }

    private func watchDeadline() {
        deadlineTimer = loop.schedule(at: max(deadline, Clock.monotonic() + RunnerLimits.unitInterval)) { [self] in
            guard Clock.monotonic() >= deadline else { return watchDeadline() }
            run?.cancel()
            end(.timedOut)
        }
    }

    private func next(_ calls: ArraySlice<[String]>) {
        guard let words = calls.first else { return look() }
        if stopJob == nil, words != SystemdReloads.words, operation.kind == .stop || operation.kind == .kill {
            stopJob = SystemdStopJob(loop: loop, program: program, unit: unit, timeout: operation.timeout)
        }
        call(words) { [self] exit, _, errors in
            if !exit.isSuccess, Self.isDisconnection(errors.text) { return retry { [self] in next(calls) } }
            // Whatever systemctl reports, the unit's state decides.
            if !exit.isSuccess, operation.kind == .start {
                let reason = errors.text.split(separator: "\n").first ?? "systemctl \(words[0]) failed (\(exit))"
                startFailure = "start failed: \(reason)"
                return look()
            }
            next(calls.dropFirst())
        }
    }

    /// Whether systemctl lost its connection, as it does while systemd re-executes or D-Bus restarts; jobs go on.
    private static func isDisconnection(_ errors: String) -> Bool {
        [
            "connection terminated", "Connection reset", "Connection refused", "Connection timed out",
            "Failed to connect to", "is not connected", "recipient disconnected", "peer disconnected",
        ].contains { errors.contains($0) }
    }

    /// The operation's deadline ends the retries.
    private func retry(_ step: @escaping () -> Void) {
        if finish == nil { return }
        timer = loop.schedule(at: Clock.monotonic() + RunnerLimits.unitInterval, step)
    }

    private func look() {
        call(["show", "--property=\(SystemdUnitState.properties),After", unit.name]) { [self] exit, output, errors in
            guard exit.isSuccess, let state = SystemdUnitState(parsing: output.bytes) else {
                if Self.isDisconnection(errors.text) { return retry(look) }
                let reason = errors.text.split(separator: "\n").first ?? "it did not report the state of \(unit)"
                return end(.failed("systemctl: \(reason)"))
            }
            let properties: [Substring] = output.text.split(separator: "\n")
            // At shutdown an active unit has a stop job that waits for the agent. That is no failure.
            let isObserved: Bool = operation.kind == .monitor || operation.kind == .probe
            let condition: SystemdUnitState.Condition =
                isObserved && properties.contains("ActiveState=active") ? .active : state.condition
            if condition == .active { whenActive(properties) }
            if case .failed = condition, case .failed(let reason)? = judge(condition),
                operation.kind == .start || operation.kind == .monitor
            {
                return fail(reason, otherwise: startFailure)
            }
            if let startFailure, condition != .active, condition != .changing { return end(.failed(startFailure)) }
            guard let outcome = judge(condition) else { return retry(look) }
            end(outcome)
        }
    }

    /// Ends with the unit's last error from the journal, or else with what systemctl has said.
    private func fail(_ reason: String, otherwise said: String?) {
        // The result is known, so a slow journal must not turn it into a timeout.
        loop.remove(deadlineTimer.take())
        let before: Duration =
            operation.kind == .monitor ? operation.resource.operations.monitorInterval.duration : .zero
        let seconds: Int64 = (Clock.monotonic() - began + before).milliseconds / 1000 + 2
        let journal: String = program.dropLast(program.reversed().prefix { $0 != "/" }.count) + "journalctl"
        var invocation: Invocation = Self.invocation(journal, [])
        invocation.arguments = [
            "--quiet", "--no-pager", "--output=cat", "--lines=\(UnitLog.mostLines)", "--since=-\(seconds)s",
            "_SYSTEMD_UNIT=\(unit.name)",
        ]
        run = ProgramRun.start(invocation, on: loop, deadline: Clock.monotonic() + RunnerLimits.journalTime) { [self] in
            if case .notStarted = $0 { return end(.failed(said ?? reason)) }
            guard case .ended(_, let output, _) = $0, let error: String = UnitLog.lastError(in: output.text) else {
                return end(.failed("\(said ?? reason) (see journalctl -u \(unit.name))"))
            }
            end(.failed("\(reason): \(error)"))
        }
    }

    /// What the unit's condition means after this operation; nil while that is not known.
    private func judge(_ condition: SystemdUnitState.Condition) -> OperationOutcome? {
        switch (operation.kind, condition) {
        case (_, .changing), (.kill, .lingering): nil
        case (_, .lingering): .failed("\(unit) has timed out, and its processes still run")
        case (.stop, .failed("timeout")) where wasActive: .failed("\(unit) exceeded its TimeoutStopSec")
        case (.probe, .active), (.monitor, .active), (.start, .active): .succeeded
        case (.probe, _), (.monitor, .inactive): .notRunning
        case (.stop, .active), (.kill, .active): .failed("stop failed: \(unit) is still active or was restarted")
        case (.stop, _), (.kill, _), (.notify, _): .succeeded
        case (.reload, _): .failed(OperationKind.onlyAtStart)
        case (.start, .inactive):
            .failed("start failed: \(unit) exited immediately; a oneshot service needs RemainAfterExit=yes")
        case (_, .failed(let result)): .failed("\(operation.kind.rawValue) failed: \(unit) has failed (\(result))")
        case (_, .missing): .failed("\(operation.kind.rawValue) failed: there is no unit \(unit) on this node")
        }
    }

    private func call(_ words: [String], _ completion: @escaping Completion) {
        if words == SystemdReloads.words {
            return reloads.request { [self] outcome in
                if case .timedOut = outcome { return retry { [self] in call(words, completion) } }
                handle(outcome, completion)
            }
        }
        let latest: Instant = began + operation.timeout + CoreTimes.systemdReloadTime
        run = ProgramRun.start(Self.invocation(program, words), on: loop, deadline: latest) { [self] in
            handle($0, completion)
        }
    }

    private func handle(_ outcome: ProgramOutcome, _ completion: Completion) {
        // A shared reload outlives an operation that was cancelled or has timed out.
        if finish == nil { return }
        switch outcome {
        case .ended(let exit, let output, let errors): completion(exit, output, errors)
        case .timedOut: end(.timedOut)
        case .cancelled: end(.cancelled)
        case .notStarted(let error): end(.failed("systemctl: \(error)"))
        }
    }

    static func invocation(_ program: String, _ words: [String]) -> Invocation {
        var invocation = Invocation(program, ["--no-ask-password", "--no-pager"] + words)
        invocation.environment = ["PATH": Invocation.searchPath, "LC_ALL": "C"]
        invocation.directory = "/"
        return invocation
    }

    private func end(_ outcome: OperationOutcome) {
        guard let finish else { return }
        self.finish = nil
        loop.remove(timer)
        loop.remove(deadlineTimer)
        stopJob?.cancel()
        finish(outcome)
    }
}
