public import ClusterModel
import LinuxIO
import Primitives
public import Processes

/// The operator's own way to run a command on another machine: `ssh` by default, any words by option.
///
/// The node's address and the command follow these words as arguments; no shell of ours sees them. (ssh itself hands the
/// command to the remote user's shell: all words of ours are plain there.)
public struct RemoteShell: Sendable, Hashable {
    /// The program and its first arguments.
    public var words: [String]
    /// The address to log in to instead of the node's name.
    public private(set) var address: String?

    /// How long a remote command may take: agents start, and one token is used, well within it.
    public static let timeout = Duration.seconds(60)

    /// `ssh` that asks nothing, so that a missing key is an error and not a prompt that hangs.
    public static let ssh = RemoteShell(words: ["ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10"])

    /// Whether this is the default shell, in an image that lacks it.
    public var isMissingInContainer: Bool {
        words == Self.ssh.words && ContainerImage.isInside && Invocation.find(words[0]) == nil
    }

    /// Uses other words.
    public init(words: [String]) { self.words = words }

    /// Runs a command on a node; its output is returned, a failure is described by what it wrote.
    ///
    /// - Parameters:
    ///   - command: The words of the command.
    ///   - node: The node; its name is handed to the remote shell, as the operator would type it.
    ///   - step: What this is for, in the error.
    ///   - input: What the command reads.
    ///   - outputLimit: The most bytes that are kept of its output, if not the usual limit.
    /// - Returns: What it wrote to standard output.
    /// - Throws: the step and what the command said.
    @discardableResult
    public func run(
        _ command: [String],
        on node: Node,
        step: String,
        input: [UInt8] = [],
        outputLimit: Int? = nil
    ) throws(SetupError) -> String {
        let result: RunResult =
            try call(command, on: node, step: step, input: input, outputLimit: outputLimit, timeout: Self.timeout)
        if result.isSuccess { return result.output.text }
        throw .step(node: node.name, step: step, reason: Self.reason(result, timeout: Self.timeout))
    }

    /// This shell if haven answers at the node's name, or else one for the first of its addresses where it does.
    public func reaching(_ node: Node) throws(SetupError) -> RemoteShell {
        let addresses: [String?] = node.addresses.map { $0.description }
        var loggedIn: RemoteShell?
        var failures: [String] = []
        for address in [nil] + addresses {
            var shell: RemoteShell = self
            shell.address = address
            let result: RunResult = try shell.call(
                ["haven", "--version"],
                on: node,
                step: "join",
                timeout: Self.timeout
            )
            if result.isSuccess { return shell }
            if result.isUnreachable {
                failures.append("at \(address ?? node.name): \(Self.reason(result, timeout: Self.timeout))")
            } else if loggedIn == nil {
                loggedIn = shell
            }
        }
        // A restricted shell may refuse the probe and still allow the join.
        if let loggedIn { return loggedIn }
        throw .step(node: node.name, step: "join", reason: failures.joined(separator: "; "))
    }

    /// Has a node join with a token, and start its agent if `starts` is set.
    public func join(_ node: Node, token: String, starts: Bool) throws(SetupError) {
        let command: [String] = ["haven", "cluster", "join"] + (starts ? ["--start"] : [])
        let timeout: Duration = Self.timeout + (starts ? AgentService.systemctlTimeout : .zero)
        let result: RunResult = try call(
            command,
            on: node,
            step: "join",
            input: Array((token + "\n").utf8),
            timeout: timeout
        )
        if result.isSuccess { return }
        // The first release waits forever for an answer that a firewall drops.
        let hint: String = result.timedOut ? "; is UDP port \(JoinDesk.port) open in the firewall of every node?" : ""
        throw .step(node: node.name, step: "join", reason: Self.reason(result, timeout: timeout) + hint)
    }

    /// Runs a command on a node, with sudo if the login needs and has it, and throws only if the remote shell cannot be started.
    public func call(
        _ command: [String],
        on node: Node,
        step: String,
        input: [UInt8] = [],
        outputLimit: Int? = nil,
        needsRoot: Bool = true,
        timeout: Duration
    ) throws(SetupError) -> RunResult {
        guard let first = words.first, let program = first.contains("/") ? first : Invocation.find(first) else {
            let reason: String =
                isMissingInContainer
                ? "a container cannot reach other hosts; \(ContainerImage.remedy(for: step))"
                : "the program \"\(words.first ?? "")\" was not found"
            throw .step(node: node.name, step: step, reason: reason)
        }
        let host: String = address ?? node.name
        func run(
            _ login: RemoteLogin,
            _ command: [String],
            _ input: [UInt8],
            _ timeout: Duration
        ) throws(SetupError) -> RunResult {
            var invocation = Invocation(program, Array(words.dropFirst()) + [host] + login.prefix + command)
            (invocation.identity, invocation.input) = (login.identity, input.isEmpty ? .nothing : .bytes(input))
            if let outputLimit { invocation.output = .capture(limit: outputLimit) }
            do {
                return try ChildProcess.run(invocation, timeout: timeout)
            } catch {
                throw .step(node: node.name, step: step, reason: error.description)
            }
        }
        let outcome: RemoteLogin.Outcome = try RemoteLogin.find(self, node: host) {
            login,
            probe throws(SetupError) in
            try run(login, probe, [], min(timeout, Self.timeout))
        }
        switch outcome {
        case .found(var login):
            if !needsRoot { login.prefix = [] }
            return try run(login, command, input, timeout)
        case .unreachable(let result): return result
        }
    }

    /// Why a command failed, with the end of its error output.
    public static func reason(_ result: RunResult, timeout: Duration) -> String {
        let said: String = result.errors.text.split(whereSeparator: \.isNewline).suffix(3).joined(separator: "; ")
        let reason: String = result.timedOut ? "timed out after \(timeout)" : result.exit.description
        return said.isEmpty ? reason : "\(said) (\(reason))"
    }
}
