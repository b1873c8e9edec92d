internal import CLinux
internal import ClusterModel
internal import FenceProtocol
internal import LinuxIO
internal import OCF
internal import Primitives
internal import Processes
internal import Supervision

/// The fence agents of this machine: where they are, what they say of themselves, and one call of one of them.
final class FenceAgents {
    private let searchPath: [String]
    private let variables: [String: String]
    private let loop: EventLoop
    private let clients: NativeClients
    private var known: [String: Known] = [:]

    private struct Known {
        let file: FileStamp
        let metadata: AgentMetadata
    }

    /// How long an agent may take to describe itself.
    private static let metadataLimit = Duration.seconds(10)
    /// How much an agent may write, beyond which it is read and dropped.
    private static let outputLimit = 64 * 1024
    private static let metadataSize = 1 << 20
    /// The longest output of `list`: some ten thousand virtual machines.
    private static let listSize = 1 << 20
    /// How many agents' metadata are remembered.
    private static let mostKnown = 64

    init(searchPath: [String], variables: [String: String], loop: EventLoop, memory: ControllerMemory) {
        self.searchPath = searchPath
        self.variables = variables
        self.loop = loop
        clients = NativeClients(loop: loop, memory: memory)
    }

    /// Asks an agent for one action and hands its answer, without secrets, to the completion.
    ///
    /// One of ours is asked in this process; then "off" is no longer sent once the result was called, and one that was
    /// sent is still verified.
    ///
    /// - Parameters:
    ///   - action: What is asked for.
    ///   - node: The node that it is about; nil for the device itself.
    ///   - device: The device.
    ///   - deadline: When the agent is killed.
    ///   - completion: Gets the answer.
    /// - Returns: Takes the action's purpose away: no program is started for it any more, and one that reads or powers on
    ///   ends.
    func ask(
        _ action: FenceAction,
        node: NodeName?,
        device: FenceDevice,
        deadline: Instant,
        completion: @escaping (FenceAnswer) -> Void
    ) -> Cancel {
        if let withdrawal = clients.ask(action, node: node, device: device, deadline: deadline, completion: completion)
        {
            return withdrawal
        }
        guard let path = path(of: device.agent) else {
            completion(.failure(notFound(device.agent), .lasting))
            return { _ in }
        }
        let call = Call()
        describe(path, deadline: deadline) { [self] described in
            let metadata = try? described.get()
            if let metadata, action != .identify, metadata.action(action.rawValue) == nil {
                return completion(.failure("\(device.agent) has no action \"\(action.rawValue)\"", .lasting))
            }
            if call.isWithdrawn { return completion(.failed("\(action.rawValue) was not sent")) }
            let time = deadline - Clock.monotonic()
            do throws(FenceRequest.Refusal) {
                let request = try FenceRequest(action, node: node, device: device, metadata: metadata, time: time)
                let limit = action == .list ? Self.listSize : Self.outputLimit
                call.run = self.call(path, request, outputLimit: limit, deadline: deadline) { outcome in
                    completion(Self.answer(to: action, outcome, time: time, mask: Redactor(device)))
                }
            } catch { completion(.failure(error.description, .lasting)) }
        }
        return { extent in
            call.isWithdrawn = true
            if action != .off || extent == .abort { call.run?.cancel() }
        }
    }

    /// One call of a program, on its way or under way.
    private final class Call {
        var isWithdrawn = false
        var run: ProgramRun?
    }

    /// What an agent says of itself, from memory if its file has not changed.
    func describe(agent: String, completion: @escaping (Result<AgentMetadata, FenceFailure>) -> Void) {
        if let metadata = NativeAgent(rawValue: agent)?.metadata { return completion(.success(metadata)) }
        guard let path = path(of: agent) else { return completion(.failure(FenceFailure(notFound(agent)))) }
        describe(path, deadline: Clock.monotonic() + Self.metadataLimit, completion: completion)
    }

    /// The names of all agents, in order.
    func names() -> [String] {
        let programs = searchPath.flatMap(listDirectory).filter { $0.hasPrefix("fence_") && path(of: $0) != nil }
        return Set(NativeAgent.allCases.map(\.rawValue) + programs).sorted()
    }

    private func describe(
        _ path: String,
        deadline: Instant,
        completion: @escaping (Result<AgentMetadata, FenceFailure>) -> Void
    ) {
        let file = Self.identity(of: path)
        if let entry = known[path], entry.file == file { return completion(.success(entry.metadata)) }
        let limit = min(deadline, Clock.monotonic() + Self.metadataLimit)
        _ = call(path, .metadata, outputLimit: Self.metadataSize, deadline: limit) { [self] outcome in
            let result = Self.metadata(outcome, path: path)
            if case .success(let metadata) = result, let file {
                if known.count >= Self.mostKnown { known = [:] }
                known[path] = Known(file: file, metadata: metadata)
            }
            completion(result)
        }
    }

    private static func metadata(_ outcome: ProgramOutcome, path: String) -> Result<AgentMetadata, FenceFailure> {
        switch outcome {
        case .ended(let exit, let output, let errors):
            do throws(MetadataError) {
                return .success(try AgentMetadata(parsing: output.bytes))
            } catch {
                let words = Redactor().summary(errors.bytes)
                return .failure(FenceFailure("\(path): \(error) (\(exit)\(words.isEmpty ? "" : ": \(words)"))"))
            }
        case .timedOut: return .failure(FenceFailure("\(path) did not return its metadata in time"))
        case .notStarted(let error): return .failure(FenceFailure(error.description))
        case .cancelled: return .failure(FenceFailure("\(path): cancelled"))
        }
    }

    private static func answer(
        to action: FenceAction,
        _ outcome: ProgramOutcome,
        time: Duration,
        mask: Redactor
    ) -> FenceAnswer {
        switch outcome {
        case .ended(.exited(0), let output, _) where action == .list || action == .identify:
            // A cut could turn the name of one host into that of another.
            return output.dropped == 0 ? .listed(output.bytes) : .failed("list printed more than \(listSize) bytes")
        case .ended(.exited(let code), _, let errors):
            return FenceAnswer(action: action, exitCode: code, reason: mask.summary(errors.bytes))
        case .ended(.killed(let signal), _, _):
            return .failed("\(action.rawValue) was killed by signal \(signal)")
        case .timedOut(_, let errors):
            let words = mask.summary(errors.bytes)
            let tail = words.isEmpty ? "" : ": \(words)"
            return .failed("\(action.rawValue) got no answer within \(time.milliseconds) ms\(tail)")
        case .notStarted(let error): return .failed(error.description)
        case .cancelled: return .failed("\(action.rawValue) was cancelled")
        }
    }

    private func call(
        _ path: String,
        _ request: FenceRequest,
        outputLimit: Int = FenceAgents.outputLimit,
        deadline: Instant,
        completion: @escaping (ProgramOutcome) -> Void
    ) -> ProgramRun {
        var invocation = Invocation(path)
        // Python's warnings would bury what the agent itself says. PCMK_service is left out: it makes agents wait for ever.
        invocation.environment = SiteEnvironment().forAgents.merging(variables) { $1 }
            .merging(["PYTHONWARNINGS": "ignore"]) { site, _ in site }
        invocation.umask = OCFEnvironment.umask
        invocation.directory = "/"
        invocation.input = .bytes(request.input)
        invocation.output = .capture(limit: outputLimit)
        invocation.errors = .captureEnd(limit: Self.outputLimit)
        invocation.leftovers = .kill
        return ProgramRun.start(invocation, on: loop, deadline: deadline, completion: completion)
    }

    /// The first executable of that name; a name that is a path is none.
    private func path(of agent: String) -> String? {
        guard NameRule.violation(agent) == nil else { return nil }
        return searchPath.map { "\($0)/\(agent)" }.first { access($0, X_OK) == 0 && Self.identity(of: $0) != nil }
    }

    private func notFound(_ agent: String) -> String {
        "the fence agent \"\(agent)\" was not found in \(searchPath.joined(separator: ", "))"
    }

    /// What tells a regular file from its replacement; nil for anything that is no regular file.
    private static func identity(of path: String) -> FileStamp? {
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & mode_t(S_IFMT) == mode_t(S_IFREG) else { return nil }
        return FileStamp(status)
    }
}
