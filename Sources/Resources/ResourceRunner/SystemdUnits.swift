internal import CLinux
internal import ClusterModel
internal import LinuxIO
internal import OCF
internal import Primitives
internal import Processes
internal import Recovery
internal import Supervision

/// Has the node's systemd start and stop units, and looks at them itself: what a job was said to have done is not taken
/// for what is.
final class SystemdUnits {
    private let loop: EventLoop
    private let program: String
    private let directory: String
    private let ordering: SystemdOrdering
    private let warn: (String) -> Void
    /// The units that were seen active and whose stop has not begun.
    private var active: Set<String> = []
    private var isReloading: Bool = false
    private var needsReload: Bool = false

    init(loop: EventLoop, settings: RunnerSettings, warn: @escaping (String) -> Void) {
        self.warn = warn
        self.loop = loop
        program = settings.systemctl
        directory = settings.systemdDirectory
        ordering = SystemdOrdering(loop: loop, program: settings.systemctl)
    }

    /// Runs an operation.
    ///
    /// - Returns: What cuts it short; a job that systemd has begun goes on, until one for the contrary takes its place.
    func run(_ operation: Operation, _ unit: SystemdUnit, _ finish: @escaping Finish) -> (() -> Void)? {
        // The name becomes part of a path.
        if let violation = unit.violation {
            finish(.failed(violation), nil)
            return nil
        }
        // What sd_booted(3) looks at.
        guard access(directory, F_OK) == 0 else {
            finish(Self.outcomeWithoutSystemd(operation.kind), nil)
            return nil
        }
        let call = SystemdCall(loop, program, operation, unit) { finish($0, nil) }
        let dropIn: SystemdDropIn = SystemdDropIn(unit: unit, directory: directory)
        switch operation.kind {
        case .probe, .notify, .reload: call.begin([])
        // A unit that was found running has had no start.
        case .monitor: call.begin([]) { [self] in order(dropIn, properties: $0) }
        case .start:
            let changed: Bool
            do throws(SystemError) {
                changed = try dropIn.write(isOrdered: false)
            } catch {
                finish(.failed("start failed: \(error)"), nil)
                return nil
            }
            call.begin((changed ? [Self.reload] : []) + [["start", unit.name]]) { [self] in
                ordering.invalidate()
                order(dropIn, properties: $0)
            }
        case .stop, .kill:
            // While systemd stops the agent, the ordering would queue this stop behind the agent's own. The reload
            // is unconditional, because an earlier attempt may have removed the file and got no further.
            dropIn.remove()
            active.remove(unit.name)
            // The queued stop job keeps systemd from restarting what is killed.
            let kill: [[String]] = [["stop", "--no-block", unit.name], ["kill", "--signal=SIGKILL", unit.name]]
            call.begin([Self.reload] + (operation.kind == .kill ? kill : []) + [["stop", unit.name]])
        }
        return { call.cancel() }
    }

    /// Gives a running unit its own restart policy and ordering back.
    func abandon(_ unit: SystemdUnit, _ finish: @escaping Finish) {
        let dropIn: SystemdDropIn = SystemdDropIn(unit: unit, directory: directory)
        active.remove(unit.name)
        guard unit.violation == nil, dropIn.exists else { return finish(.succeeded, nil) }
        dropIn.remove()
        let limit: Instant = Clock.monotonic() + RunnerLimits.reloadTime
        ProgramRun.start(SystemdCall.invocation(program, Self.reload), on: loop, deadline: limit) { _ in
            finish(.succeeded, nil)
        }
    }

    /// What speaks against a unit on this machine.
    func findObjections(to unit: SystemdUnit, _ completion: @escaping ([String]) -> Void) {
        guard access(directory, F_OK) == 0 else { return completion(["systemd is not running on this node"]) }
        let words = ["show", "--property=LoadState,UnitFileState", unit.name]
        let limit = Clock.monotonic() + RunnerLimits.metadataTime
        ProgramRun.start(SystemdCall.invocation(program, words), on: loop, deadline: limit) { outcome in
            guard case .ended(let exit, let output, let errors) = outcome, exit.isSuccess else {
                return completion(["systemctl does not respond"])
            }
            let lines = output.text.split(separator: "\n")
            var sentences = errors.text.split(separator: "\n").map(String.init)
            if lines.contains("LoadState=not-found") { sentences.append("there is no unit \(unit) on this node") }
            if lines.contains("UnitFileState=enabled") {
                sentences.append(
                    "systemd would start \(unit) at boot, outside cluster control: run systemctl disable "
                        + "\(unit) on every node"
                )
            }
            completion(sentences)
        }
    }

    private static let reload = ["daemon-reload"]

    /// Orders an active unit before the agent, so that a shutdown leaves its stop to the agent.
    ///
    /// This waits until the unit is active, because the restart of a crashed agent would queue behind its start job.
    private func order(_ dropIn: SystemdDropIn, properties: [Substring]) {
        let isNew: Bool = active.insert(dropIn.unit.name).inserted
        ordering.findLateUnits(in: properties) { [self] late in
            // The next monitor tries again after a failure.
            guard let late, active.contains(dropIn.unit.name) else { return }
            if isNew, let first: String = late.first {
                warn(
                    "at shutdown, systemd will stop \(dropIn.unit) before the cluster moves it, because "
                        + "After=\(first) orders it after the agent: remove that ordering"
                )
            }
            if (try? dropIn.write(isOrdered: late.isEmpty)) == true { reloadInBackground() }
        }
    }

    /// One reload at a time, which serves all units that changed meanwhile.
    private func reloadInBackground() {
        needsReload = isReloading
        if isReloading { return }
        isReloading = true
        let limit: Instant = Clock.monotonic() + RunnerLimits.reloadTime
        ProgramRun.start(SystemdCall.invocation(program, Self.reload), on: loop, deadline: limit) { [self] _ in
            isReloading = false
            if needsReload { reloadInBackground() }
        }
    }

    /// A machine without it has nothing of it running.
    private static func outcomeWithoutSystemd(_ kind: OperationKind) -> OperationOutcome {
        switch kind {
        case .probe, .monitor: .notRunning
        case .stop, .kill, .notify: .succeeded
        case .start, .reload: .failed("start failed: systemd is not running on this node")
        }
    }
}

/// One operation on a unit: calls of systemctl, one after the other, and then looks at the unit until nothing changes.
final class SystemdCall {
    private let loop: EventLoop
    private let program: String
    private let operation: Operation
    private let unit: SystemdUnit
    private let deadline: Instant
    private var finish: ((OperationOutcome) -> Void)?
    private var run: ProgramRun?
    private var timer: EventLoop.Token?
    private var stopJob: SystemdStopJob?
    /// What systemctl reported about a start that failed.
    private var startFailure: String?
    private var whenActive: ([Substring]) -> Void = { _ in }

    init(
        _ loop: EventLoop,
        _ program: String,
        _ operation: Operation,
        _ unit: SystemdUnit,
        finish: @escaping (OperationOutcome) -> Void
    ) {
        self.loop = loop
        self.program = program
        self.operation = operation
        self.unit = unit
        self.finish = finish
        deadline = Clock.monotonic() + operation.timeout
    }

    /// Starts with these calls; `whenActive` gets the unit's properties if it is active afterwards.
    func begin(_ calls: [[String]], whenActive: @escaping ([Substring]) -> Void = { _ in }) {
        self.whenActive = whenActive
        if operation.kind == .stop || operation.kind == .kill {
            stopJob = SystemdStopJob(loop: loop, program: program, unit: unit, timeout: operation.timeout)
        }
        next(calls[...])
    }

    func cancel() {
        run?.cancel()
        end(.cancelled)
    }

    private func next(_ calls: ArraySlice<[String]>) {
        guard let words = calls.first else { return look() }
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
            if let startFailure, condition != .active, condition != .changing { return end(.failed(startFailure)) }
            guard let outcome = judge(condition) else { return retry(look) }
            end(outcome)
        }
    }

    /// What the unit's condition means after this operation; nil while that is not known.
    private func judge(_ condition: SystemdUnitState.Condition) -> OperationOutcome? {
        switch (operation.kind, condition) {
        case (_, .changing): nil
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

    private func call(
        _ words: [String],
        _ completion: @escaping (ProcessExit, _ output: CapturedOutput, _ errors: CapturedOutput) -> Void
    ) {
        run = ProgramRun.start(Self.invocation(program, words), on: loop, deadline: deadline) { [self] outcome in
            switch outcome {
            case .ended(let exit, let output, let errors): completion(exit, output, errors)
            case .timedOut: end(.timedOut)
            case .cancelled: end(.cancelled)
            case .notStarted(let error): end(.failed("systemctl: \(error)"))
            }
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
        stopJob?.cancel()
        finish(outcome)
    }
}
