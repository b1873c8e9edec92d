import Balancing
import CLinux
import FoundationEssentials
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import Proxy
import ProxyControl
import Synchronization
import TestSupport
import Testing

/// A whole proxy, driven through its control socket as the agent does it: on a thread of this process, or as a program.
final class TestProxy {
    private let directory: TemporaryDirectory
    let controlPath: String
    let leasePath: String?
    let lease: LeaseWord?
    private let stopper: ProxyStopper?
    private let thread: TestThread?
    /// The program, where it is one.
    let program: ChildProcess?
    private(set) var client: ProxyClient
    /// Servers behind it; they live as long as the proxy.
    var origins: [Origin] = []
    /// What was applied last.
    private(set) var listeners: [PlannedListener] = []
    private var generation: UInt64 = 0

    init(threads: Int = 2, withLease: Bool = false) throws {
        let directory = try TemporaryDirectory()
        (self.directory, controlPath) = (directory, "\(directory)/control")
        leasePath = withLease ? "\(directory)/lease" : nil
        lease = try leasePath.map { try LeaseWord.create(path: $0) }
        lease?.end = Clock.monotonic() + .seconds(3600)
        var options = ProxyOptions()
        options.controlPath = controlPath
        options.leasePath = leasePath
        options.threads = threads
        program = nil
        let started = Mutex<Bool?>(nil)
        let stopper = try ProxyStopper()
        self.stopper = stopper
        let shared = SharedFlag(started)
        thread = TestThread { [options] in
            do {
                let process = try ProxyProcess(options, stopper: stopper)
                shared.set(true)
                try process.run()
            } catch {
                shared.set(false)
                Issue.record("proxy: \(error)")
            }
        }
        try waitUntil("the proxy has started", every: Self.pollInterval) { shared.value != nil }
        client = try ProxyClient(path: controlPath, deadline: Self.soon)
    }

    /// The program beside these tests, in a process that may have so many descriptors, and so many bytes of data.
    init(programWith descriptors: Int, threads: Int = 2, dataBytes: Int? = nil, opensslConf: String? = nil) throws {
        let directory = try TemporaryDirectory()
        let control = "\(directory)/control"
        (self.directory, controlPath) = (directory, control)
        (leasePath, lease, stopper, thread) = (nil, nil, nil, nil)
        let own = try TestAuthority.run("/usr/bin/readlink", ["/proc/\(getpid())/exe"])
        let path = own.split(separator: "/").dropLast().prefix { !$0.hasSuffix(".xctest") }.joined(separator: "/")
        let words = ["--control", controlPath, "--threads", "\(threads)"]
        let data = dataBytes.map { " && ulimit -d \($0 >> 10)" } ?? ""
        let limited = "ulimit -n \(descriptors)\(data) && exec \"$0\" \"$@\""
        var call = Invocation("/bin/sh", ["-c", limited, "/\(path)/haven-proxy"] + words)
        call.environment = opensslConf.map { Invocation.currentEnvironment().merging(["OPENSSL_CONF": $0]) { $1 } }
        call.errors = .captureEnd(limit: 1 << 16)
        let program = try ChildProcess(call)
        self.program = program
        var connected: ProxyClient?
        try waitUntil("the proxy listens or exits", every: Self.pollInterval) {
            program.progress()
            connected = try? ProxyClient(path: control, deadline: Self.soon)
            return connected != nil || program.exit != nil
        }
        client = try connected ?? ProxyClient(path: control, deadline: Self.soon)
    }

    deinit {
        stopper?.stop()
        thread?.join()
        program?.signalGroup(SIGKILL)
    }

    /// A proxy, the servers that it keeps alive, and a free endpoint for a listener.
    static func withOrigins(_ names: String..., threads: Int = 2) throws -> (TestProxy, [Origin], Endpoint) {
        let (origins, endpoint) = (try names.map { try Origin($0) }, try TestNet.freeEndpoint())
        let proxy = try TestProxy(threads: threads)
        proxy.origins = origins
        return (proxy, origins, endpoint)
    }

    /// The same with the one server `s1`.
    static func withOrigin(threads: Int = 2) throws -> (TestProxy, Origin, Endpoint) {
        let (proxy, origins, endpoint) = try withOrigins("s1", threads: threads)
        return (proxy, origins[0], endpoint)
    }

    /// Short, since some states last only one check interval.
    static let pollInterval = Duration.milliseconds(2)
    static var soon: Instant { Clock.monotonic() + WaitLimit.proxy * WaitLimit.scale }
    /// For a timeout that one request of a test must reach while others must not, even on a busy machine.
    static let briefTimeout: Milliseconds = 2000

    /// Connects as a restarted agent does.
    func reconnect() throws { client = try ProxyClient(path: controlPath, deadline: Self.soon) }

    /// Applies listeners; fails the test if something of it is refused.
    func apply(_ listeners: [PlannedListener]) throws {
        let result = try client.apply(plan(listeners), deadline: Self.soon)
        #expect(result.refusal == nil && result.failedBinds.isEmpty, "\(result)")
        #expect(result.generation == generation)
        self.listeners = listeners
    }

    func plan(_ listeners: [PlannedListener]) -> ProxyPlan {
        generation += 1
        return ProxyPlan(generation: generation, listeners: listeners)
    }

    /// What the descriptors of its process stand for, as `/proc` says it.
    func descriptors() throws -> [String] {
        let folder = "/proc/\(client.hello.process)/fd"
        return try FileManager.default.contentsOfDirectory(atPath: folder).compactMap {
            try? FileManager.default.destinationOfSymbolicLink(atPath: "\(folder)/\($0)")
        }
    }

    /// Waits until every loop has made a whole pass, and so has seen what was sent before.
    func comeRound() throws { for _ in 0..<2 { try client.heartbeat(patience: .seconds(30)) } }

    func status() throws -> ProxyStatus { try client.status(deadline: Self.soon) }

    func listener(_ name: String = "web") throws -> ListenerStatus {
        try #require(try status().listeners.first { $0.name == name })
    }

    /// The exchanges so far, once there are so many: a client may have its answer before its end is noted.
    func exchanges(
        _ count: Int,
        of listener: String? = nil,
        file: String = #fileID,
        line: Int = #line
    ) throws -> [Exchange] {
        let query = ExchangeQuery(listener: listener, last: max(1, count))
        var found: [Exchange] = []
        try waitUntil("\(count) exchanges, not \(found)", within: WaitLimit.proxy, file: file, line: line) {
            found = try client.exchanges(query, deadline: Self.soon).exchanges
            return found.count >= count
        }
        return found
    }

    /// Where the clients of a listener's exchanges came from, whatever there was so far.
    func clients(of listener: String) throws -> [String] {
        try client.exchanges(ExchangeQuery(listener: listener, last: 1000), deadline: Self.soon).exchanges.map(\.client)
    }

    /// Asks for the status until it is as wanted, for a limited time.
    func eventually(_ condition: (ProxyStatus) -> Bool) throws -> Bool {
        try TestSupport.eventually(within: WaitLimit.proxy, every: Self.pollInterval) { condition(try status()) }
    }
}

/// Keeps proxies running until a test ends, whether it looks at them or not.
final class ProxyKeeper {
    private var proxies: [TestProxy] = []
    func keep(_ proxy: TestProxy) { proxies.append(proxy) }
}

private final class SharedFlag: Sendable {
    private let state: Mutex<Bool?>
    init(_ state: consuming Mutex<Bool?>) { self.state = state }
    var value: Bool? { state.withLock { $0 } }
    func set(_ value: Bool) { state.withLock { $0 = value } }
}

extension Listener {
    /// A listener on a free port with one server per origin, named and with cookies as the origins.
    static func test(
        _ endpoint: Endpoint,
        _ origins: [Origin],
        mode: ListenerMode = .http,
        _ change: (inout Listener) -> Void = { _ in }
    ) -> Listener {
        var listener = Listener(name: mode == .http ? "web" : "raw", binds: [endpoint], mode: mode)
        listener.servers = origins.map { origin in
            var server = Server(name: origin.name, endpoint: origin.endpoint)
            server.cookie = origin.name
            return server
        }
        // A busy host must not reach these; a test of a timeout sets its own.
        (listener.timeouts.connect, listener.timeouts.httpRequest) = (120_000, 120_000)
        change(&listener)
        return listener
    }

    /// For tests whose connections idle while they do other work, which can take minutes on a slow host.
    mutating func disableTimeouts() {
        let day: Milliseconds = 86_400_000
        (timeouts.connect, timeouts.httpRequest, timeouts.client, timeouts.server) = (day, day, day, day)
    }
}
