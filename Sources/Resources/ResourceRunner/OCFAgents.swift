internal import CLinux
internal import ClusterModel
internal import LinuxIO
internal import OCF
internal import OCFOperations
internal import Primitives
internal import Processes
internal import Recovery
internal import Supervision

/// Runs OCF agents as they are.
final class OCFAgents {
    private let loop: EventLoop
    private let cgroups: ResourceCgroups
    private let sweeps: ProcessSweep
    private let leftovers: AgentLeftovers
    private var environment: OCFEnvironment
    private let environmentFile: String
    private var environmentProblems: [String] = []
    private let warn: (String) -> Void
    private let calls: ProcessRecords
    /// The resources for which nothing of an earlier agent goes on.
    private var settled: Set<ResourceName> = []
    private let output: AgentOutput
    private var evidence: EvidenceStore

    init(loop: EventLoop, settings: RunnerSettings, warn: @escaping (String) -> Void) {
        self.loop = loop
        cgroups = settings.cgroups
        sweeps = ProcessSweep(loop: loop, cgroups: cgroups)
        leftovers = AgentLeftovers(sweeps: sweeps, warn: warn)
        environmentFile = settings.environmentFile
        self.warn = warn
        output = AgentOutput(log: settings.agentLog)
        environment = OCFEnvironment(
            settings,
            tools: settings.tools.flatMap { (try? $0.install()) == nil ? nil : $0.directory }
        )
        calls = ProcessRecords(directory: settings.stateDirectory, kind: "operation")
        evidence = EvidenceStore(directory: settings.stateDirectory)
        // As resource-agents' own tmpfiles entry makes it. Without it agents fail, and say so.
        try? Directories.make(environment.temporaryDirectory, mode: 0o1755)
        readSiteEnvironment()
    }

    private func readSiteEnvironment() {
        let site: SiteEnvironment = SiteEnvironment(path: environmentFile)
        environment.site = site.forAgents
        guard exchange(&environmentProblems, with: site.problems) != site.problems else { return }
        for problem in site.problems { warn(problem) }
    }

    /// Runs an operation.
    ///
    /// - Parameters:
    ///   - operation: The operation.
    ///   - specification: The agent.
    ///   - watch: Sees what the agent said, before its end is judged; not called if it did not get that far.
    ///   - finish: Takes the end.
    /// - Returns: What cuts it short.
    func run(
        _ operation: Operation,
        _ specification: OCFSpecification,
        watch: @escaping (ProgramOutcome) -> Void = { _ in },
        _ finish: @escaping Finish
    ) -> (() -> Void)? {
        if operation.kind == .reload { return reload(operation, specification, finish) }
        guard let action: OCFAction = OCFAction(operation) else {
            sweeps.kill(operation.resource.instance, group: nil) { finish($0, nil) }
            return nil
        }
        if operation.announcement != nil { return announce(action, operation, specification, finish) }
        let call = Call()
        begin(operation, specification, action, call, watch, finish)
        return { call.cancel() }
    }

    /// Notifies the agent in at most half of the timeout, and runs the action in the rest, whatever the result.
    private func announce(
        _ action: OCFAction,
        _ operation: Operation,
        _ specification: OCFSpecification,
        _ finish: @escaping Finish
    ) -> (() -> Void)? {
        let call = Call()
        let deadline = Clock.monotonic() + operation.timeout
        var announcement = operation
        (announcement.kind, announcement.timeout) = (.notify, operation.timeout / 2)
        announcement.notification = operation.announcement
        let act: Finish = { [self] _, _ in
            var rest = operation
            rest.timeout = max(deadline - Clock.monotonic(), operation.timeout / 2)
            begin(rest, specification, action, call, { _ in }, finish)
        }
        begin(announcement, specification, .notify, call, { _ in }, act)
        return { call.cancel() }
    }

    /// Has an agent take new parameters while its resource runs, if it says that it can.
    private func reload(
        _ operation: Operation,
        _ specification: OCFSpecification,
        _ finish: @escaping Finish
    ) -> (() -> Void)? {
        let call = Call()
        describe(specification) { [self] result in
            if call.isCancelled { return finish(.cancelled, nil) }
            guard case .success(let metadata) = result, let action = metadata.reload(of: operation.changed) else {
                let names = operation.changed.sorted().joined(separator: ", ")
                return finish(.failed("its agent cannot reload \(names)"), nil)
            }
            begin(operation, specification, action, call, { _ in }, finish)
        }
        return { call.cancel() }
    }

    /// Calls an agent once nothing is left of a call by an earlier start of ours.
    private func begin(
        _ operation: Operation,
        _ specification: OCFSpecification,
        _ action: OCFAction,
        _ call: Call,
        _ watch: @escaping (ProgramOutcome) -> Void,
        _ finish: @escaping Finish
    ) {
        guard let program = program(specification) else {
            // Nothing runs, so a record that cannot be written does no harm.
            try? evidence.begin(action, of: operation)
            let reason: String = Self.missing(environment, specification)
            let outcome: OperationOutcome = evidence.end(action, of: operation, .missingAgent, reason: nil)
            return finish(outcome == .notRunning ? outcome : .failed(reason), nil)
        }
        readSiteEnvironment()
        let settings = operation.resource.operations
        var variables = environment.variables(
            resource: operation.resource.instance,
            specification: specification,
            action: action,
            timeout: Milliseconds(operation.timeout.milliseconds),
            interval: operation.kind == .monitor ? settings.monitorInterval : 0
        )
        if operation.kind == .monitor, let level = settings.checkLevel { variables["OCF_CHECK_LEVEL"] = "\(level)" }
        if let copy = operation.resource.copy {
            variables.merge(OCFEnvironment.variables(of: copy)) { _, fixed in fixed }
        }
        if let notification = operation.notification {
            let isPromotable: Bool = operation.resource.copy?.promoted != nil
            let lists =
                operation.kind == .notify
                ? OCFEnvironment.variables(of: notification, isPromotable: isPromotable)
                : OCFEnvironment.variables(listing: notification, isPromotable: isPromotable)
            variables.merge(lists) { _, fixed in fixed }
        }
        variables.merge(AgentOutput.variables(for: program)) { _, fixed in fixed }
        variables[ProcessMark.variable] = operation.resource.instance
        endEarlierCall(of: operation.resource.instance) { [self] trouble in
            if let trouble { return finish(.failed(trouble), nil) }
            if call.isCancelled { return finish(.cancelled, nil) }
            call.run = change(program, operation, action, variables, watch, finish)
        }
    }

    /// An operation that may have to wait before its agent runs.
    private final class Call {
        var run: ProgramRun?
        private(set) var isCancelled = false

        func cancel() {
            isCancelled = true
            run?.cancel()
        }
    }

    /// Runs the agent; what changes something is written down until it has ended.
    private func change(
        _ program: String,
        _ operation: Operation,
        _ action: OCFAction,
        _ variables: [String: String],
        _ watch: @escaping (ProgramOutcome) -> Void,
        _ finish: @escaping Finish
    ) -> ProgramRun? {
        let resource = operation.resource.instance
        let isChange = action != .monitor
        do throws(SystemError) {
            try evidence.begin(action, of: operation)
            if isChange { try calls.write(ProcessRecord(resource: resource, process: nil)) }
        } catch {
            // A full disk must not keep anything from being stopped.
            guard operation.kind == .stop || action == .notify && operation.announcement != nil else {
                finish(.failed("\(action.rawValue) failed: \(error)"), nil)
                return nil
            }
        }
        let deadline: Instant = Clock.monotonic() + operation.timeout
        var group: Int32?
        let run = call(program, action, variables, in: cgroups.prepare(resource), deadline: deadline) {
            [self] outcome in
            if let group { leftovers.runningCalls.remove(group) }
            if isChange { calls.remove(resource) }
            watch(outcome)
            let reason: String? = output.take(outcome, of: operation.resource, action)
            let conclude: () -> Void = { [self] in
                let (ended, code) = judge(operation, action, outcome, reason: reason)
                if ended != .succeeded { cgroups.release(resource) }
                finish(ended, code)
            }
            guard action == .stop, case .ended(.exited(code: 0), _, _) = outcome else { return conclude() }
            // The stop becomes evidence only once nothing is left.
            leftovers.terminate(resource, deadline: deadline) { $0 == .succeeded ? conclude() : finish($0, nil) }
        }
        group = run.pid
        if let group { leftovers.runningCalls.insert(group) }
        if isChange, let pid = run.pid, let facts = ProcessFacts(of: pid) {
            // If this fails, the intention stays, which the next agent takes for more than there is, not for less.
            let identity = ProcessRecord.Identity(pid: pid, startTime: facts.startTime)
            try? calls.write(ProcessRecord(resource: resource, process: identity))
        }
        return run
    }

    /// Ends what an earlier agent of this node had begun and not ended: a start that goes on unseen would bring the
    /// resource up after it was found stopped here, while another node may run it.
    private func endEarlierCall(of resource: ResourceName, then next: @escaping (_ trouble: String?) -> Void) {
        if settled.contains(resource) { return next(nil) }
        let swept: (OperationOutcome) -> Void = { [self] outcome in
            if case .failed(let reason) = outcome { return next("cannot terminate an earlier operation: \(reason)") }
            calls.remove(resource)
            settled.insert(resource)
            next(nil)
        }
        switch calls.find(resource) {
        case .nothing: swept(.succeeded)
        case .record(let record):
            guard let process = record.process else {
                // It died while it started the agent: whatever carries the mark is part of it, or is stopped anyway.
                return sweeps.kill(resource, group: nil, completion: swept)
            }
            do throws(SystemError) {
                if try ProcessFacts.read(process.pid)?.startTime != process.startTime { return swept(.succeeded) }
            } catch { return swept(.failed("\(error)")) }
            sweeps.kill(nil, group: process.pid, completion: swept)
        case .unreadable: sweeps.kill(resource, group: nil, completion: swept)
        }
    }

    /// The names of all agents, in order.
    func names() -> [String] {
        let root = "\(environment.root)/resource.d"
        return listDirectory(root).flatMap { provider in
            listDirectory("\(root)/\(provider)").filter { type in
                program(OCFSpecification(provider: provider, type: type)) != nil
            }.map { "ocf:\(provider):\($0)" }
        }.sorted()
    }

    /// Asks an agent what it is.
    func describe(
        _ specification: OCFSpecification,
        completion: @escaping (Result<AgentMetadata, AgentFailure>) -> Void
    ) {
        guard let program = program(specification) else {
            return completion(.failure(AgentFailure(Self.missing(environment, specification))))
        }
        readSiteEnvironment()
        let variables = environment.variables(describing: specification)
        let deadline = Clock.monotonic() + RunnerLimits.metadataTime
        call(program, .metadata, variables, outputLimit: RunnerLimits.metadata, deadline: deadline) { outcome in
            completion(Self.metadata(outcome, program: program))
        }
    }

    @discardableResult
    private func call(
        _ program: String,
        _ action: OCFAction,
        _ variables: [String: String],
        in cgroup: Cgroup? = nil,
        outputLimit: Int = RunnerLimits.agentOutput,
        deadline: Instant,
        completion: @escaping (ProgramOutcome) -> Void
    ) -> ProgramRun {
        var invocation: Invocation = Self.invocation(program, action, variables)
        invocation.cgroup = cgroup
        invocation.output = .capture(limit: outputLimit)
        return ProgramRun.start(invocation, on: loop, deadline: deadline, completion: completion)
    }

    static func invocation(_ program: String, _ action: OCFAction, _ variables: [String: String]) -> Invocation {
        var invocation = Invocation(program, [action.rawValue])
        invocation.environment = variables
        invocation.directory = "/"
        invocation.umask = OCFEnvironment.umask
        // The exit reason is the last thing that an agent says.
        invocation.errors = .captureEnd(limit: RunnerLimits.agentOutput)
        // What a start leaves behind is the service.
        invocation.leftovers = .keep
        return invocation
    }

    private func judge(
        _ operation: Operation,
        _ action: OCFAction,
        _ outcome: ProgramOutcome,
        reason: String?
    ) -> (OperationOutcome, Int32?) {
        let detail: String = reason.map { " (\($0))" } ?? ""
        switch outcome {
        case .ended(.exited(let code), _, _):
            return (evidence.end(action, of: operation, .code(OCFExitCode(rawValue: code)), reason: reason), code)
        case .ended(.killed(let signal), _, _):
            return (.failed("\(action.rawValue) failed: the agent was killed by signal \(signal)\(detail)"), nil)
        // Only for a monitor does a timeout mean something else than a failure.
        case .timedOut where reason != nil && action != .monitor:
            return (.timedOutWithReason("\(action.rawValue) timed out\(detail)"), nil)
        case .timedOut: return (.timedOut, nil)
        case .cancelled: return (.cancelled, nil)
        case .notStarted(let error) where [ENOENT, EACCES, ENOEXEC].contains(error.code):
            return (evidence.end(action, of: operation, .missingAgent, reason: error.description), nil)
        case .notStarted(let error): return (.failed("\(action.rawValue) failed: \(error)"), nil)
        }
    }

    private static func metadata(
        _ outcome: ProgramOutcome,
        program: String
    ) -> Result<AgentMetadata, AgentFailure> {
        switch outcome {
        case .ended(let exit, let output, _):
            do throws(MetadataError) {
                return .success(try AgentMetadata(parsing: output.bytes))
            } catch {
                return .failure(AgentFailure("\(program): \(error) (\(exit))"))
            }
        case .timedOut: return .failure(AgentFailure("\(program) did not return its metadata in time"))
        case .notStarted(let error): return .failure(AgentFailure(error.description))
        case .cancelled: return .failure(AgentFailure("\(program): cancelled"))
        }
    }

    private func program(_ specification: OCFSpecification) -> String? {
        guard NameRule.violation(specification.provider) == nil, NameRule.violation(specification.type) == nil
        else { return nil }
        let path = environment.program(provider: specification.provider, type: specification.type)
        return access(path, X_OK) == 0 ? path : nil
    }

    private static func missing(_ environment: OCFEnvironment, _ specification: OCFSpecification) -> String {
        let path = environment.program(provider: specification.provider, type: specification.type)
        return "the agent ocf:\(specification.provider):\(specification.type) is not installed (\(path))"
    }
}

extension OCFEnvironment {
    /// `tools` is the directory of the replacements for Pacemaker's tools.
    init(_ settings: RunnerSettings, tools: String?) {
        self.init(node: settings.node, nodeNumber: settings.nodeNumber, logFacility: settings.logFacility)
        (root, socket, self.tools) = (settings.ocfRoot, settings.agentSocket, tools)
    }
}
