internal import CLinux
import Primitives
import Processes
import Synchronization

/// How a remote shell gets root on one node.
struct RemoteLogin: Sendable {
    enum Outcome {
        case found(RemoteLogin)
        case unreachable(RunResult)
    }

    /// The local user whose keys the remote shell uses; nil for this process's.
    var identity: UserIdentity?
    /// What precedes the remote command.
    var prefix: [String] = []

    /// With `-n`, sudo never takes the command's input for a password.
    private static let sudo: [String] = ["sudo", "-n"]
    private static let known: Mutex<[[String]: RemoteLogin]> = Mutex([:])

    /// Probes a node, once for each process.
    ///
    /// Trying the command itself would not do: without root, it could use up a join token and then fail.
    static func find(
        _ shell: RemoteShell,
        node: NodeName,
        run: (RemoteLogin, [String]) throws(SetupError) -> RunResult
    ) throws(SetupError) -> Outcome {
        let key: [String] = shell.words + [node]
        if let login: RemoteLogin = known.withLock({ $0[key] }) { return .found(login) }
        var login: RemoteLogin = RemoteLogin()
        var result: RunResult = try run(login, ["id", "-u"])
        if !result.isSuccess, !result.timedOut, shell.words == RemoteShell.ssh.words,
            let user: UserIdentity = invokingUser
        {
            let second: RunResult = try run(RemoteLogin(identity: user), ["id", "-u"])
            if second.isSuccess { (login.identity, result) = (user, second) }
        }
        if result.isUnreachable { return .unreachable(result) }
        // A restricted shell may allow only haven, and a login script may print lines of its own.
        let id: UInt32? = result.output.text.split(whereSeparator: \.isNewline).last.flatMap { UInt32($0) }
        if result.isSuccess, let id, id != 0, try run(login, sudo + ["haven", "--version"]).isSuccess {
            login.prefix = sudo
        }
        known.withLock { [login] in $0[key] = login }
        return .found(login)
    }

    /// The user who started this process with sudo.
    private static var invokingUser: UserIdentity? {
        guard geteuid() == 0, let name: String = Invocation.currentEnvironment()["SUDO_USER"], name != "root" else {
            return nil
        }
        return try? UserIdentity(named: name)
    }
}

extension RunResult {
    /// Whether a remote shell did not log in; ssh exits with 255 for its own errors.
    var isUnreachable: Bool { timedOut || exit == .exited(code: 255) }
}
