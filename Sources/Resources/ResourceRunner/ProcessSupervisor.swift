internal import CLinux
internal import ClusterModel
internal import LinuxIO
internal import Primitives
internal import Processes
internal import Recovery
internal import Supervision

/// Resources of class `process`: starts them in a group of their own, notices their death at once, stops them wholly.
final class ProcessSupervisor {
    private let loop: EventLoop
    private let cgroups: ResourceCgroups
    private let sweeps: ProcessSweep
    private let records: ProcessRecords
    private let logs: ProcessLogs
    private let sink: @Sendable (RunnerEvent) -> Void
    private var processes: [ResourceName: SupervisedProcess] = [:]
    /// What the cluster calls the resources: processes of a copy carry the name of what it is a copy of.
    private var units: [ResourceName: ResourceName] = [:]

    init(loop: EventLoop, settings: RunnerSettings, sink: @escaping @Sendable (RunnerEvent) -> Void) {
        self.loop = loop
        cgroups = settings.cgroups
        sweeps = ProcessSweep(loop: loop, cgroups: cgroups)
        self.sink = sink
        records = ProcessRecords(directory: settings.stateDirectory, kind: "process")
        logs = ProcessLogs(directory: settings.logDirectory)
    }

    /// Runs an operation.
    ///
    /// - Returns: What cuts it short; nothing here can be, because nothing but a stop takes time.
    func run(
        _ operation: Operation,
        _ specification: ProcessSpecification,
        _ finish: @escaping Finish
    ) -> (() -> Void)? {
        let resource = operation.resource.instance
        units[resource] = operation.resource.name
        switch operation.kind {
        case .probe, .monitor: finish(look(resource, operation.id), nil)
        case .start: finish(start(resource, specification, operation.id), nil)
        case .stop: stop(resource, grace: operation.timeout) { finish($0, nil) }
        case .kill: stop(resource, grace: .zero) { finish($0, nil) }
        // Nobody is there who could be told.
        case .notify: finish(.succeeded, nil)
        case .reload: finish(.failed(OperationKind.onlyAtStart), nil)
        }
        return nil
    }

    /// Leaves everything running for the next agent.
    func letGo() {
        for process in processes.values { process.letGo() }
        processes = [:]
    }

    private func look(_ resource: ResourceName, _ operation: UInt64) -> OperationOutcome {
        if processes[resource] != nil { return .succeeded }
        let finding = records.find(resource)
        if finding == .nothing, cgroups.release(resource) { return .notRunning }
        if adopt(finding, startedBy: operation) { return .succeeded }
        if let reason: String = leftovers(of: resource, finding) { return .failed(reason) }
        cgroups.release(resource)
        records.remove(resource)
        return .notRunning
    }

    private func start(
        _ resource: ResourceName,
        _ specification: ProcessSpecification,
        _ operation: UInt64
    ) -> OperationOutcome {
        if let running = processes[resource] {
            running.startedBy = operation
            return .succeeded
        }
        let finding = records.find(resource)
        if finding != .nothing || !cgroups.release(resource) {
            if adopt(finding, startedBy: operation) { return .succeeded }
            if let reason: String = leftovers(of: resource, finding) { return .failed(reason) }
        }
        do throws(SystemError) {
            let invocation = try invocation(resource, specification)
            // First the intention: if the agent dies in between, the next one knows to look for the mark.
            try records.write(ProcessRecord(resource: resource, process: nil))
            try launch(invocation, resource, operation)
            return .succeeded
        } catch {
            if processes[resource] == nil { records.remove(resource) }
            return .failed(error.description)
        }
    }

    private func launch(
        _ invocation: Invocation,
        _ resource: ResourceName,
        _ operation: UInt64
    ) throws(SystemError) {
        let process = try SupervisedProcess.start(
            invocation,
            resource: resource,
            startedBy: operation,
            loop: loop
        )
        keep(process)
        // It cannot be gone: even a dead child stays until it is collected, which happens on this thread.
        let identity = ProcessFacts(of: process.pid).map {
            ProcessRecord.Identity(pid: process.pid, startTime: $0.startTime)
        }
        try records.write(ProcessRecord(resource: resource, process: identity))
    }

    private func invocation(
        _ resource: ResourceName,
        _ specification: ProcessSpecification
    ) throws(SystemError) -> Invocation {
        guard let program = specification.command.first, program.hasPrefix("/") else {
            throw SystemError(call: "start", subject: specification.command.first ?? "", code: ENOENT)
        }
        var invocation = Invocation(program, Array(specification.command.dropFirst()))
        var environment = ["PATH": Invocation.searchPath]
        environment.merge(specification.environment) { _, given in given }
        environment[ProcessMark.variable] = resource
        invocation.environment = environment
        invocation.directory = specification.directory ?? "/"
        if let user = specification.user { invocation.identity = try UserIdentity(named: user) }
        // A service may need locked memory, and has no other way to get the limit.
        invocation.identity?.keepsLimits = true
        // A file and no pipe: the process outlives the agent.
        invocation.output = .append(path: logs.path(resource))
        invocation.errors = .append(path: logs.path(resource))
        invocation.leftovers = .kill
        invocation.cgroup = cgroups.prepare(resource)
        return invocation
    }

    private func adopt(_ finding: ProcessRecord.Finding, startedBy: UInt64) -> Bool {
        guard case .record(let record) = finding,
            let process = SupervisedProcess.adopt(record, startedBy: startedBy, loop: loop)
        else { return false }
        keep(process)
        return true
    }

    private func keep(_ process: SupervisedProcess) {
        if processes.isEmpty { watchLogs() }
        processes[process.resource] = process
        process.ended = { [weak self] reason in self?.ended(process, reason) }
    }

    private func ended(_ process: SupervisedProcess, _ reason: String) {
        process.ended = nil
        processes[process.resource] = nil
        let unit = units[process.resource] ?? process.resource
        sink(.processExited(unit, startedBy: process.startedBy, reason: reason))
    }

    /// Asks the group to end, kills it after the grace, and succeeds if it ended in time and nothing is left.
    private func stop(
        _ resource: ResourceName,
        grace: Duration,
        _ completion: @escaping (OperationOutcome) -> Void
    ) {
        guard let process = processes[resource] else {
            if adopt(records.find(resource), startedBy: 0) { return stop(resource, grace: grace, completion) }
            return sweep(resource, group: records.find(resource).group, completion)
        }
        let sequence: StopSequence = grace == .zero ? .kill : .terminate(grace: grace)
        let deadline: Instant = Clock.monotonic() + grace
        let stopping = ProcessStop(process, sequence, loop: loop) { [weak self] isGone in
            guard let self else { return }
            guard isGone else {
                keep(process)
                return completion(.failed("process \(process.pid) survived SIGKILL"))
            }
            processes[resource] = nil
            let wasKilled: Bool = grace != .zero && Clock.monotonic() >= deadline
            sweep(resource, group: process.pid) { completion($0 == .succeeded && wasKilled ? .timedOut : $0) }
        }
        stopping.begin()
    }

    private func sweep(
        _ resource: ResourceName,
        group: Int32?,
        _ completion: @escaping (OperationOutcome) -> Void
    ) {
        sweeps.kill(resource, group: group) { [weak self] outcome in
            if outcome == .succeeded { self?.records.remove(resource) }
            completion(outcome)
        }
    }

    /// Why a resource without a main process does not count as stopped; nil if it does.
    private func leftovers(of resource: ResourceName, _ finding: ProcessRecord.Finding) -> String? {
        do throws(SystemError) {
            let table: ResourceProcesses = try ResourceProcesses(of: [resource], cgroups: cgroups)
            return ProcessSweep.list(table.members(of: resource, group: finding.group))
                .map { "its main process has exited, but other processes remain: \($0)" }
        } catch {
            return "cannot list its processes: \(error)"
        }
    }

    /// Looks at the logs for as long as something writes them.
    private func watchLogs() {
        loop.schedule(at: Clock.monotonic() + RunnerLimits.logInterval) { [weak self] in
            guard let self, !processes.isEmpty else { return }
            for resource in processes.keys { logs.turnOver(resource) }
            watchLogs()
        }
    }
}

extension ProcessRecord.Finding {
    /// The process group that is written down, unless another process has its number now.
    fileprivate var group: Int32? {
        guard case .record(let record) = self, let process: ProcessRecord.Identity = record.process else { return nil }
        return ProcessFacts(of: process.pid)?.startTime ?? process.startTime == process.startTime ? process.pid : nil
    }
}
