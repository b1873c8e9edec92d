internal import CLinux
public import ClusterModel
public import LinuxIO
public import OCF
internal import Primitives
internal import Processes
internal import Supervision

/// Checks what the start of a resource would need on this node, without starting anything.
///
/// It has its own thread, because a hung mount or name service must not delay a stop.
public final class StartChecker: Sendable {
    /// Gets nil if nothing is missing.
    public typealias Completion = @Sendable (StartLack?) -> Void

    /// Packages install into these, and no resource mounts them.
    private static let systemDirectories: Set<Substring> = ["bin", "etc", "lib", "sbin", "usr"]

    private let worker: Worker<(Resource, Completion)>

    /// Starts the thread.
    public init(settings: RunnerSettings) throws(SystemError) {
        worker = try Worker(name: "start-checks", limit: 1) { loop in
            let checks: StartChecks = StartChecks(loop: loop, settings: settings)
            return { checks.check($0.0, $0.1) }
        }
    }

    /// Begins a check; false if another one is waiting.
    public func check(_ resource: Resource, completion: @escaping Completion) -> Bool {
        worker.post((resource, completion))
    }

    /// Whether packages install below a path's first directory.
    public static func isSystemPath(_ path: String) -> Bool {
        path.split(separator: "/").first.map(systemDirectories.contains) == true
    }

    /// Whether a system path leads through a link, whose target may be on a disk that is not mounted; it may block.
    public static func isBehindLink(_ path: String) -> Bool {
        let parts: [Substring] = path.split(separator: "/")
        var status: stat = stat()
        return isSystemPath(path)
            && parts.indices.dropFirst().contains { last in
                lstat("/" + parts[...last].joined(separator: "/"), &status) == 0
                    && status.st_mode & mode_t(S_IFMT) == mode_t(S_IFLNK)
            }
    }

    /// What could provide a missing file.
    static func source(of path: String) -> StartLack.Source {
        isSystemPath(path) && !isBehindLink(path) ? .none : .storage
    }
}

/// The checks for each kind of resource, on the thread of `StartChecker`.
private struct StartChecks {
    let loop: EventLoop
    let settings: RunnerSettings

    func check(_ resource: Resource, _ completion: @escaping StartChecker.Completion) {
        switch resource.kind {
        case .virtualIP: completion(nil)
        case _ where settings.isContainer: completion(StartLack(.none, settings.containerRefusal))
        case .process(let process):
            completion(
                lack(of: process.command.first, "program") ?? lack(ofUser: process.user)
                    ?? lack(of: process.directory, "directory")
            )
        case .systemd(let unit): check(unit, completion)
        case .ocf(let agent): check(agent, of: resource.name, completion)
        }
    }

    private func lack(of path: String?, _ noun: String) -> StartLack? {
        guard let path, path.hasPrefix("/"), access(path, X_OK) != 0 else { return nil }
        let text: String = haven_errno() == EACCES ? "\(path) is not executable" : "there is no \(noun) \(path)"
        return StartLack(StartChecker.source(of: path), text)
    }

    private func lack(ofUser name: String?) -> StartLack? {
        guard let name, UInt32(name) == nil, (try? UserIdentity(named: name)) == nil else { return nil }
        return StartLack(.none, "there is no user \(name)")
    }

    private func check(_ unit: SystemdUnit, _ completion: @escaping StartChecker.Completion) {
        guard unit.violation == nil else { return completion(nil) }
        guard access(settings.systemdDirectory, F_OK) == 0 else {
            return completion(StartLack(.none, "systemd is not running"))
        }
        run(SystemdCall.invocation(settings.systemctl, ["show", "--property=\(UnitNeeds.properties)", unit.name])) {
            guard case .ended(_, let output, _) = $0, case let needs = UnitNeeds(parsing: output.text),
                let state: String = needs.loadState
            else { return completion(StartLack(.unknown, "systemctl does not respond")) }
            switch state {
            case "loaded":
                completion(needs.programs.compactMap { lack(of: $0, "program") }.first ?? lack(ofUser: needs.user))
            case "not-found":
                let source: StartLack.Source = StartChecker.source(of: "/etc/systemd/system/\(unit.name)")
                completion(StartLack(source, "there is no unit \(unit.name)"))
            default: completion(StartLack(.none, "systemd cannot load \(unit.name) (\(state))"))
            }
        }
    }

    private func check(
        _ agent: OCFSpecification,
        of name: ResourceName,
        _ completion: @escaping StartChecker.Completion
    ) {
        var environment: OCFEnvironment = OCFEnvironment(settings, tools: settings.tools?.directory)
        environment.site = SiteEnvironment(path: settings.environmentFile).forAgents
        let program: String = environment.program(provider: agent.provider, type: agent.type)
        if let absent: StartLack = lack(of: program, "resource agent") { return completion(absent) }
        var describing: Invocation = OCFAgents.invocation(program, .metadata, environment.variables(describing: agent))
        describing.output = .capture(limit: RunnerLimits.metadata)
        let timeout: Milliseconds = Milliseconds(RunnerLimits.startCheckTime.milliseconds)
        var variables: [String: String] =
            environment.variables(
                resource: name,
                specification: agent,
                action: .validate,
                timeout: timeout,
                interval: 0
            )
        // From OCF 1.1, this level includes the host.
        variables["OCF_CHECK_LEVEL"] = "10"
        run(describing) { [variables] outcome in
            guard case .ended(_, let output, _) = outcome, let metadata = try? AgentMetadata(parsing: output.bytes)
            else {
                return completion(StartLack(.unknown, "its agent returns no metadata"))
            }
            guard metadata.actions.contains(where: { $0.name == OCFAction.validate.rawValue }) else {
                return completion(nil)
            }
            run(OCFAgents.invocation(program, .validate, variables)) { completion(Self.lack(after: $0, agent)) }
        }
    }

    private static func lack(after outcome: ProgramOutcome, _ agent: OCFSpecification) -> StartLack? {
        guard case .ended(.exited(let code), _, let errors) = outcome else {
            return StartLack(.unknown, "its agent's validate-all did not finish")
        }
        let lines: [AgentLogLine] = AgentLogLine.lines(in: errors.bytes, isTruncated: errors.dropped > 0, of: agent)
        return StartLack(
            validation: OCFExitCode(rawValue: code),
            reason: AgentLogLine.explanation(in: lines),
            source: StartChecker.source
        )
    }

    private func run(_ invocation: Invocation, _ completion: @escaping (ProgramOutcome) -> Void) {
        var invocation: Invocation = invocation
        invocation.leftovers = .kill
        let deadline: Instant = Clock.monotonic() + RunnerLimits.startCheckTime
        ProgramRun.start(invocation, on: loop, deadline: deadline, completion: completion)
    }
}
