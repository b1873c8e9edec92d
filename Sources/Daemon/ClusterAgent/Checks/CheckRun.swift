import Arbiter
import CLinux
import ClusterModel
import LinuxIO
import NodeChecks
import Primitives
import Processes
import Supervision

/// One run of a node check or of a notify script's command.
///
/// The completion is called once from the event loop, unless the run is cancelled. No reason quotes a parameter or output.
final class CheckRun {
    /// keepalived prefers this account to root, and an imported script must not gain privileges.
    private static let defaultUser: String = "keepalived_script"
    private static let curlFailures: [Int32: String] = [
        6: "cannot resolve the host name", 7: "cannot connect", 35: "the TLS handshake failed",
        52: "closed without a response", 56: "the connection was lost", 60: "the certificate is not trusted",
    ]

    private let loop: EventLoop
    private let deadline: Instant
    private var completion: ((CheckRunResult) -> Void)?
    private var tokens: [EventLoop.Token] = []
    private var program: ProgramRun?
    private var connection: Descriptor?
    private var echo: EchoSocket?

    init(loop: EventLoop, timeout: Milliseconds, completion: @escaping (CheckRunResult) -> Void) {
        self.loop = loop
        self.completion = completion
        deadline = Clock.monotonic() + timeout.duration
    }

    func start(_ check: NodeCheck) {
        if let command: [String] = check.command {
            return execute(command, as: check.user, failOn: check.failOn ?? .exitCode)
        }
        if let url: String = check.http { return request(url, verifies: check.verify ?? true) }
        tokens.append(loop.schedule(at: deadline) { self.finish(.failed("timed out")) })
        do throws(SystemError) {
            if let endpoint: Endpoint = check.tcp { try connect(to: endpoint) }
            if let address: IPAddress = check.ping { try ping(address) }
        } catch {
            finishLater(.failed(error.reason))
        }
    }

    func execute(_ given: [String], as user: String?, failOn: NodeCheck.Criterion = .exitCode) {
        let command: [String] = failOn == .exitCode ? given : KeepalivedStop.intercepting(given)
        guard let path: String = command.first.flatMap({ $0.hasPrefix("/") ? $0 : Invocation.find($0) }) else {
            return finishLater(.notRun("the program is not installed"))
        }
        var invocation: Invocation = Invocation(path, Array(command.dropFirst()))
        invocation.identity = try? UserIdentity(named: user ?? Self.defaultUser)
        if user != nil, invocation.identity == nil { return finishLater(.notRun("the user does not exist")) }
        invocation.output = .discard
        launch(invocation, late: .notRun("timed out")) { exit, _ in
            if failOn != .exitCode, exit == .killed(signal: SIGUSR1) { return .resigned }
            // A shell exits with 126 or 127 if it cannot run a command.
            guard case .exited(let code) = exit, code != 126, code != 127 else { return .notRun("\(exit)") }
            return code == 0 || failOn == .keepalivedStop ? .passed : .failed("\(exit)")
        }
    }

    func cancel() {
        completion = nil
        program.take()?.cancel()
        for token in exchange(&tokens, with: []) { loop.remove(token) }
        connection = nil
        echo = nil
    }

    /// An unprivileged curl parses the response, and reads the URL from its input to keep it off the command line.
    private func request(_ url: String, verifies: Bool) {
        guard let curl: String = Invocation.find("curl") else { return finishLater(.notRun("curl is not installed")) }
        let arguments: [String] = [
            "-q", "--silent", "--globoff", "--output", "/dev/null", "--write-out", "%{http_code}", "--config", "-",
        ]
        var invocation: Invocation = Invocation(curl, arguments + (verifies ? [] : ["--insecure"]))
        invocation.input = .bytes(Array("url = \"\(url)\"\n".utf8))
        if geteuid() == 0 { invocation.identity = try? UserIdentity(named: "nobody") }
        launch(invocation, late: .failed("timed out")) { exit, output in
            guard let status: Int = Int(output), status >= 200 else {
                return .failed(Self.curlFailures[exit.shellCode] ?? "curl failed (\(exit))")
            }
            return status < 400 ? .passed : .failed("HTTP status \(status)")
        }
    }

    private func launch(
        _ base: Invocation,
        late: CheckRunResult,
        judge: @escaping (ProcessExit, _ output: String) -> CheckRunResult
    ) {
        var invocation: Invocation = base
        (invocation.environment, invocation.directory) = (["PATH": Invocation.searchPath], "/")
        invocation.errors = .discard
        program = ProgramRun.start(invocation, on: loop, deadline: deadline) { [self] outcome in
            switch outcome {
            case .ended(let exit, let output, _): finish(judge(exit, output.text))
            case .timedOut, .cancelled: finish(late)
            case .notStarted(let error)
            where error.code == ENOEXEC && base.executable != "/bin/sh" && completion != nil:
                // A script without "#!" goes to the shell, as with execvp.
                (invocation.executable, invocation.arguments) = ("/bin/sh", [base.executable] + base.arguments)
                launch(invocation, late: late, judge: judge)
            case .notStarted(let error): finish(.notRun("cannot run the program: \(error.reason)"))
            }
        }
    }

    private func connect(to endpoint: Endpoint) throws(SystemError) {
        let socket: Descriptor = try StreamSocket.connect(to: endpoint)
        let number: Int32 = socket.number
        connection = consume socket
        let token: EventLoop.Token = try loop.watch(number, .write) { _ in
            let code: Int32 = StreamSocket.error(of: number)
            self.finish(code == 0 ? .passed : .failed(SystemError(call: "connect", code: code).reason))
        }
        tokens.append(token)
    }

    private func ping(_ address: IPAddress) throws(SystemError) {
        let nonce: Random128 = Random128(high: .random(in: .min ... .max), low: .random(in: .min ... .max))
        let probe: EchoProbe = EchoProbe(
            address: address,
            identifier: .random(in: .min ... .max),
            sequence: 0,
            nonce: nonce
        )
        let socket: EchoSocket = try EchoSocket(to: address)
        try socket.send(probe.message)
        let number: Int32 = socket.descriptor.number
        echo = consume socket
        tokens.append(try loop.watch(number, .read) { _ in self.receiveReply(to: probe) })
    }

    private func receiveReply(to probe: EchoProbe) {
        var buffer: [UInt8] = [UInt8](repeating: 0, count: EchoReply.longestPacket + 1)
        do throws(SystemError) {
            guard let count: Int = try echo?.receive(into: &buffer)?.count,
                let reply: EchoReply = try? EchoReply(parsing: Array(buffer.prefix(count)), from: probe.address)
            else { return }
            if probe.isAnswered(by: reply) { finish(.passed) }
        } catch {
            finish(.failed(error.reason))
        }
    }

    private func finishLater(_ result: CheckRunResult) {
        tokens.append(loop.schedule(at: Clock.monotonic()) { self.finish(result) })
    }

    private func finish(_ result: CheckRunResult) {
        let pending: ((CheckRunResult) -> Void)? = completion
        cancel()
        pending?(result)
    }
}
