import ClusterModel
import Glibc
import KeepalivedConfig
import LinuxIO
import Logging
import Primitives
import Processes
import ReplicatedState
import Supervision
import XML

/// Reads what a running Pacemaker or keepalived manages, on a thread of its own.
final class ManagerWatch {
    enum Message: Sendable {
        /// Calls the closure once current claims have been reported.
        case check(@Sendable () -> Void)
        /// Whether a resource waits for the other manager to release it.
        case contested(Bool)
        case shutDown
    }

    /// How long a reading counts as current, and the interval while a resource is contested.
    private static let shortInterval: Duration = .seconds(1)
    private static let interval: Duration = .seconds(10)
    private static let queryTimeout: Duration = .seconds(3)
    private static let mostMessages: Int = 4096
    private static let longestFile: Int = 2 << 20

    /// Pacemaker's daemons go on without `pacemakerd`; these two run as root, unlike its controller and scheduler.
    private static let pacemakerDaemons: [String] = ["pacemakerd", "pacemaker-execd"]

    /// The probes of virtual IPs wait for this thread, so its files have a timeout.
    private let cibReads: BlockingCalls<Int32, [ManagerClaims.Primitive]?> = BlockingCalls(timeout: queryTimeout * 3)
    private let keepalivedReads: BlockingCalls<Int32, Set<IPAddress>?> = BlockingCalls(timeout: queryTimeout)
    private let loop: EventLoop
    private let log: Logger
    private var unreadable: Set<String> = []
    private let report: @Sendable (ManagerClaims) -> Void
    private var claims: ManagerClaims = ManagerClaims()
    private var readAt: Instant?
    private var isContested: Bool = false
    private var timer: EventLoop.Token?

    static func start(
        log: Logger,
        report: @escaping @Sendable (ManagerClaims) -> Void
    ) throws(SystemError) -> Worker<Message> {
        try Worker(name: "manager-watch", limit: mostMessages) {
            ManagerWatch(loop: $0, log: log, report: report).receive
        }
    }

    private init(loop: EventLoop, log: Logger, report: @escaping @Sendable (ManagerClaims) -> Void) {
        (self.loop, self.log, self.report) = (loop, log, report)
    }

    private func receive(_ message: Message) {
        switch message {
        case .check(let then):
            if readAt.map({ Clock.monotonic() >= $0 + Self.shortInterval }) ?? true { read() }
            then()
        case .contested(let contested):
            isContested = contested
            schedule()
        case .shutDown: loop.stop()
        }
    }

    private func schedule() {
        loop.remove(timer)
        let next: Instant = Clock.monotonic() + (isContested ? Self.shortInterval : Self.interval)
        timer = loop.schedule(at: next) { [weak self] in self?.read() }
    }

    /// A process table or a configuration that cannot be read counts as unchanged.
    private func read() {
        defer { schedule() }
        let running: [String: [Int32]]? = try? ProcessTable.running(Set(Self.pacemakerDaemons + ["keepalived"]))
            .mapValues { try $0.filter(ProcessTable.belongsToRoot) }
        guard let running else { return }
        var (current, failed): (ManagerClaims, Set<String>) = (ManagerClaims(), [])
        if let pid: Int32 = Self.pacemakerDaemons.compactMap({ running[$0]?.first }).first {
            let primitives: [ManagerClaims.Primitive]? = try? cibReads.run(pid, subject: "CIB") { Self.cib(of: pid) }
            if primitives == nil { failed.insert("Pacemaker") }
            current.pacemaker = primitives ?? claims.pacemaker
        }
        for pid in running["keepalived"] ?? [] {
            let addresses: Set<IPAddress>? = try? keepalivedReads.run(pid, subject: "keepalived.conf") {
                Self.addresses(ofKeepalived: pid)
            }
            if addresses == nil { failed.insert("keepalived") }
            current.keepalived.formUnion(addresses ?? claims.keepalived)
        }
        for name in failed.subtracting(exchange(&unreadable, with: failed)) {
            log.warning("cannot read the configuration of the running \(name); stop it if it has Haven's resources")
        }
        if current != claims { report(current) }
        (claims, readAt) = (current, Clock.monotonic())
    }

    /// The stored CIB serves while Pacemaker starts, or if it runs in a container.
    private static func cib(of pid: Int32) -> [ManagerClaims.Primitive]? {
        let limit: Int = ManagerClaims.cibLimits.longest
        if let program: String = Invocation.find("cibadmin") {
            var query: Invocation = Invocation(program, ["--query", "--scope=configuration"])
            query.output = .capture(limit: limit)
            if let result: RunResult = try? ChildProcess.run(query, timeout: queryTimeout), result.isSuccess {
                return ManagerClaims.primitives(inCIB: result.output.bytes)
            }
        }
        return readRegularFile("/proc/\(pid)/root/var/lib/pacemaker/cib/cib.xml", limit: limit).flatMap(
            ManagerClaims.primitives
        )
    }

    private static func addresses(ofKeepalived pid: Int32) -> Set<IPAddress>? {
        func text(_ path: String) -> String? {
            readRegularFile(path, limit: longestFile).map { String(decoding: $0, as: UTF8.self) }
        }
        func resolve(_ path: String, in directory: String) -> String {
            path.hasPrefix("/") ? "/proc/\(pid)/root\(path)" : "\(directory)/\(path)"
        }
        let commandLine: [UInt8] = readRegularFile("/proc/\(pid)/cmdline", limit: longestFile) ?? []
        let arguments: ProgramArguments = ProgramArguments(commandLine: commandLine)
        let given: String = arguments.value(short: "-f", long: "--use-file") ?? "/etc/keepalived/keepalived.conf"
        let path: String = resolve(given, in: "/proc/\(pid)/cwd")
        let host: Substring? = text("/proc/sys/kernel/hostname")?.prefix { $0 != "." && !$0.isNewline }
        let id: String? = arguments.value(short: "-i", long: "--config-id") ?? host.map(String.init)
        guard let content: String = text(path) else { return nil }
        let includes: KeepalivedIncludes = { pattern, parent, _ in
            let directory: String = String(parent[..<(parent.lastIndex(of: "/") ?? parent.endIndex)])
            return paths(matching: resolve(pattern, in: directory)).compactMap { name in
                text(name).map { KeepalivedFile(name: name, text: $0) }
            }
        }
        let file: KeepalivedFile = KeepalivedFile(name: path, text: content, node: "local", configID: id)
        return (try? ImportedVirtualIPs(files: [file], includes: includes))
            .map { Set($0.resources.compactMap(\.heldAddress)) }
    }

    private static func paths(matching pattern: String) -> [String] {
        var matches: glob_t = glob_t()
        defer { globfree(&matches) }
        guard glob(pattern, GLOB_BRACE, nil, &matches) == 0 else { return [] }
        return (0..<Int(matches.gl_pathc)).compactMap { index in matches.gl_pathv[index].map { String(cString: $0) } }
    }
}
