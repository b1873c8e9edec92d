import ClusterModel
import ClusterSetup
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
        case stopped([ResourceName: Set<NodeName>])
        case returned(ResourceName)
        case shutDown(hasLeft: Bool, done: @Sendable () -> Void)
    }

    private let node: NodeID
    private let records: NotifyRecords
    /// The notify scripts of the previous configuration, or of the previous agent.
    private var formerScripts: Set<String>
    private let loop: EventLoop
    private let log: Logger
    private let publish: ([String: NodeCheckState]) -> Void
    private var checks: [String: PeriodicCheck] = [:]
    private var notifiers: [NotifyTracker] = []
    /// The notify scripts with a running command.
    private var busy: Set<String> = []
    /// The notify scripts whose state still comes from a record.
    private var resumed: Set<String> = []
    /// Where the timeline has reported stops of each resource since this agent started.
    private var formerHolders: [ResourceName: Set<NodeName>] = [:]
    private var resources: [ResourceName: NotifyState] = [:]
    private var exit: (hasLeft: Bool, done: () -> Void)?

    init(
        node: NodeID,
        records: NotifyRecords,
        loop: EventLoop,
        log: Logger,
        publish: @escaping ([String: NodeCheckState]) -> Void
    ) {
        (self.node, self.loop, self.log, self.publish) = (node, loop, log, publish)
        (self.records, formerScripts) = (records, Set(records.names))
    }

    func handle(_ message: Message) {
        switch message {
        case .configuration(let configuration): configure(configuration)
        case .resources(let states): resources = states
        case .returned(let address): for index in notifiers.indices { notifiers[index].addressReturned(address) }
        case .stopped(let nodes):
            formerHolders.merge(nodes) { $0.union($1) }
            // Before the first configuration, the results of the checks must stay uncertain.
            if resumed.isEmpty { return }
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
                former: notifiers.first { $0.script.name == script.name }
            )
        }
        let known: Set<ResourceName> = Set(configuration.resources.map(\.name))
        formerHolders = formerHolders.filter { known.contains($0.key) }
        let names: Set<String> = Set(notifiers.map(\.script.name))
        for name in exchange(&formerScripts, with: names).subtracting(names) { records.remove(name) }
    }

    private func advance() {
        let results: [String: NodeCheckState] = checks.mapValues(\.tracker.state)
        publish(results)
        for index in notifiers.indices where !busy.contains(notifiers[index].script.name) {
            let script: NotifyScript = notifiers[index].script
            // A takeover writes the record after it has loaded the configuration.
            if notifiers[index].state == nil, let record: NotifyRecord = records.read(script.name) {
                notifiers[index].resume(from: record)
                resumed.insert(script.name)
            }
            if resumed.contains(script.name) { notifiers[index].reconsider(formerHolders: formerHolders) }
            let before: NotifyState? = notifiers[index].state
            let commands: [[String]] = notifiers[index].advance(
                resources: resources,
                results: results,
                hasLeft: exit?.hasLeft == true
            )
            guard let state: NotifyState = notifiers[index].state, state != before || !commands.isEmpty else {
                continue
            }
            // If the agent dies before the commands end, the next one repeats them.
            records.remove(script.name)
            resumed.remove(script.name)
            guard !commands.isEmpty else {
                recordState(of: script)
                continue
            }
            log.notice("\(script.label) runs for the state \(state.rawValue)")
            busy.insert(script.name)
            run(commands[...], of: script)
        }
        guard let exit, busy.isEmpty else { return }
        exit.done()
        loop.stop()
    }

    private func recordState(of script: NotifyScript) {
        let state: NotifyState? = notifiers.first { $0.script.name == script.name }?.state
        guard let state, let record: NotifyRecord = NotifyRecord(rawValue: state.rawValue) else { return }
        do throws(SystemError) { try records.write(record, for: script.name) } catch {
            log.warning("\(script.label) will run again when the agent restarts: \(error)")
        }
    }

    private func run(_ commands: ArraySlice<[String]>, of script: NotifyScript) {
        guard let command: [String] = commands.first else {
            busy.remove(script.name)
            recordState(of: script)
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
        case .failed(let reason, _):
            if !exchange(&hasLoggedFailure, with: true) { log.warning("\(check.label) fails: \(reason)") }
        case .passing: if exchange(&hasLoggedFailure, with: false) { log.notice("\(check.label) passes again") }
        case .uncertain: break
        }
        changed()
    }
}
