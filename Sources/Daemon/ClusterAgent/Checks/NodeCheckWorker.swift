import ClusterModel
import LinuxIO
import Logging
import NodeChecks
import Primitives
import Supervision

/// The thread that runs node checks and notify scripts.
final class NodeCheckWorker {
    enum Message: Sendable {
        case configuration(ClusterConfiguration)
        case resources([ResourceName: NotifyState])
        case shutDown(hasLeft: Bool, done: @Sendable () -> Void)
    }

    private let node: NodeID
    private let loop: EventLoop
    private let log: Logger
    private let publish: ([String: NodeCheckState]) -> Void
    private var checks: [String: PeriodicCheck] = [:]
    private var notifiers: [NotifyTracker] = []
    /// The notify scripts with a running command.
    private var busy: Set<String> = []
    private var resources: [ResourceName: NotifyState] = [:]
    private var exit: (hasLeft: Bool, done: () -> Void)?

    init(node: NodeID, loop: EventLoop, log: Logger, publish: @escaping ([String: NodeCheckState]) -> Void) {
        (self.node, self.loop, self.log, self.publish) = (node, loop, log, publish)
    }

    func handle(_ message: Message) {
        switch message {
        case .configuration(let configuration): configure(configuration)
        case .resources(let states): resources = states
        case .shutDown(let hasLeft, let done):
            for check in checks.values { check.cancel() }
            exit = (hasLeft, done)
        }
        advance()
    }

    private func configure(_ configuration: ClusterConfiguration) {
        let runsResources: Bool = configuration.node(node)?.role.runsResources == true
        var former: [String: PeriodicCheck] = exchange(&checks, with: [:])
        for var check in configuration.checks ?? [] where runsResources {
            // A change that only concerns placement keeps the result.
            (check.resources, check.weight) = ([], nil)
            checks[check.name] =
                former[check.name]?.check == check
                ? former.removeValue(forKey: check.name)
                : PeriodicCheck(check, loop: loop, log: log) { [weak self] in self?.advance() }
        }
        for check in former.values { check.cancel() }
        notifiers = (runsResources ? configuration.notifyScripts ?? [] : []).map { script in
            NotifyTracker(
                script,
                in: configuration,
                node: node,
                state: notifiers.first { $0.script.name == script.name }?.state
            )
        }
    }

    private func advance() {
        let results: [String: NodeCheckState] = checks.mapValues(\.tracker.state)
        publish(results)
        for index in notifiers.indices where !busy.contains(notifiers[index].script.name) {
            let commands: [[String]] = notifiers[index].advance(
                resources: resources,
                results: results,
                hasLeft: exit?.hasLeft == true
            )
            guard !commands.isEmpty, let state: NotifyState = notifiers[index].state else { continue }
            let script: NotifyScript = notifiers[index].script
            log.notice("\(script.label) runs for the state \(state.rawValue)")
            busy.insert(script.name)
            run(commands[...], of: script)
        }
        guard let exit, busy.isEmpty else { return }
        exit.done()
        loop.stop()
    }

    private func run(_ commands: ArraySlice<[String]>, of script: NotifyScript) {
        guard let command: [String] = commands.first else {
            busy.remove(script.name)
            return advance()
        }
        let attempt: CheckRun = CheckRun(loop: loop, timeout: script.timeout ?? NotifyScript.defaultTimeout) {
            [self] result in
            switch result {
            case .passed, .resigned: break
            case .failed(let reason), .notRun(let reason): log.warning("\(script.label) failed: \(reason)")
            }
            run(commands.dropFirst(), of: script)
        }
        attempt.execute(command, as: script.user)
    }
}

/// Repeats one check until it is cancelled.
private final class PeriodicCheck {
    let check: NodeCheck
    private(set) var tracker: CheckTracker
    private let loop: EventLoop
    private let log: Logger
    private let changed: () -> Void
    private var run: CheckRun?
    private var nextRun: EventLoop.Token?
    private var nextChange: EventLoop.Token?
    private var hasLoggedFailure: Bool = false

    init(_ check: NodeCheck, loop: EventLoop, log: Logger, changed: @escaping () -> Void) {
        (self.check, self.loop, self.log, self.changed) = (check, loop, log, changed)
        tracker = CheckTracker(check)
        start()
    }

    func cancel() {
        run?.cancel()
        loop.remove(nextRun)
        loop.remove(nextChange)
    }

    private func start() {
        let due: Instant = Clock.monotonic() + check.effectiveInterval.duration
        run = CheckRun(loop: loop, timeout: check.effectiveTimeout) { [self] result in
            nextRun = loop.schedule(at: max(due, Clock.monotonic()), start)
            update { $0.record(result, now: Clock.monotonic()) }
        }
        run?.start(check)
    }

    private func update(_ change: (inout CheckTracker) -> Void) {
        let before: NodeCheckState = tracker.state
        change(&tracker)
        loop.remove(nextChange)
        nextChange = tracker.nextDeadline.map { deadline in
            loop.schedule(at: deadline) { [self] in update { $0.advance(now: deadline) } }
        }
        guard tracker.state != before else { return }
        switch tracker.state {
        case .failed(let reason):
            if !exchange(&hasLoggedFailure, with: true) { log.warning("\(check.label) fails: \(reason)") }
        case .passing: if exchange(&hasLoggedFailure, with: false) { log.notice("\(check.label) passes again") }
        case .uncertain: break
        }
        changed()
    }
}
