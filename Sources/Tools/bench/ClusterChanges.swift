import AdminAPI
import AdminIO
import CLinux
import ClusterModel
import ClusterSetup
import Dispatch
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl
import Synchronization

/// How long a cluster takes to follow a change: from an operator's request until every loop of the last node's proxy does
/// what it says.
struct ClusterChanges {
    static let nodes = 3
    /// Listeners that come at once.
    private static let step = 100
    private let cluster: TestCluster
    /// The leader's agent: others would have to send on what they are asked.
    private var leader: AdminClient
    private var proxies: [ProxyWatch] = []

    /// Starts a cluster and gives it these listeners.
    init(_ listeners: [Listener], agent: String) throws {
        cluster = try TestCluster(Self.nodes, agent: agent, isRealtime: true)
        leader = AdminClient(path: cluster.paths[0].socket, timeoutSeconds: 60)
        do {
            try begin(listeners)
        } catch {
            cluster.close()
            throw error
        }
    }

    /// Ends the cluster.
    func close() { cluster.close() }

    private mutating func begin(_ listeners: [Listener]) throws {
        var configuration = ClusterConfiguration(name: TestCluster.name, nodes: [])
        let end = Clock.monotonic() + .seconds(90)
        while true {
            if case .status(let status)? = try? leader.send(.status), let name = status.quorum.leader,
                let place = Int(name.dropFirst())
            {
                leader.path = cluster.paths[place - 1].socket
                break
            }
            guard Clock.monotonic() < end else { throw BenchmarkError("no leader") }
            Pause.until(Clock.monotonic() + .milliseconds(200))
        }
        // In steps, as a cluster grows: what is new at once is read by every agent's core thread.
        while configuration.listeners.count < listeners.count {
            configuration.listeners = Array(listeners.prefix(configuration.listeners.count + Self.step))
            // There is no leader at first, and then a cluster that does not know yet what all its nodes can read.
            while true {
                do {
                    try Self.edit(.replaceAll(configuration), on: leader)
                    break
                } catch {
                    guard Clock.monotonic() < end else { throw error }
                    Pause.until(Clock.monotonic() + .milliseconds(500))
                }
            }
        }
        for paths in cluster.paths {
            let watch = try ProxyWatch(paths.proxySocket)
            while try !watch.serves(listeners.count) {
                guard Clock.monotonic() < end else { throw BenchmarkError("a proxy does not follow the first plan") }
                Pause.until(Clock.monotonic() + .milliseconds(100))
            }
            proxies.append(watch)
        }
    }

    private static func edit(_ edit: ConfigurationEdit, on leader: AdminClient) throws {
        switch try leader.send(.edit(edit, expected: nil)) {
        case .done: break
        case .failed(let failure): throw BenchmarkError("\(failure)")
        default: throw BenchmarkError("an answer to another question")
        }
    }

    /// Makes a change.
    ///
    /// - Returns: Milliseconds from the request until the leader has applied it, from there until the last proxy uses it,
    ///   and from the request until the response.
    func time(_ change: ConfigurationEdit) throws -> (decided: Double, followed: Double, answered: Double) {
        let before = try proxies.map { try $0.generation() }
        let index: UInt64 = try appliedIndex()
        let start = Clock.monotonic()
        // The response waits for every proxy, so it cannot mark the commit.
        let response: Response = Response(to: change, from: leader)
        try Self.poll("the leader does not commit a change") { try appliedIndex() > index }
        let decided = Clock.monotonic()
        var open = Array(proxies.indices)
        try Self.poll("a proxy does not follow") {
            open = try open.filter { try proxies[$0].generation() == before[$0] }
            return open.isEmpty
        }
        for proxy in proxies { try proxy.waitForLoops() }
        let followed: Instant = Clock.monotonic()
        let answered: Instant = try response.arrival()
        func milliseconds(_ time: Duration) -> Double { Double(time.nanoseconds) / 1e6 }
        return (milliseconds(decided - start), milliseconds(followed - decided), milliseconds(answered - start))
    }

    private func appliedIndex() throws -> UInt64 {
        guard case .nodeProgress(let progress) = try leader.send(.nodeProgress), let log = progress.log else {
            throw BenchmarkError("the leader does not report its log index")
        }
        return log.applied
    }

    private static func poll(_ failure: String, until isDone: () throws -> Bool) throws {
        let end: Instant = Clock.monotonic() + .seconds(20)
        while try !isDone() {
            guard Clock.monotonic() < end else { throw BenchmarkError(failure) }
            // Questions without a pause would take the processor from those who are to answer.
            Pause.until(Clock.monotonic() + .milliseconds(1))
        }
    }

    /// The response to a change that another thread sends.
    private final class Response: Sendable {
        private let result: Mutex<Result<Instant, any Error>> = Mutex(.failure(BenchmarkError("no response")))
        private let thread: DispatchQueue = DispatchQueue(label: "change")

        init(to change: ConfigurationEdit, from leader: AdminClient) {
            thread.async {
                let sent: Result<Void, any Error> = Result { try ClusterChanges.edit(change, on: leader) }
                self.result.withLock { $0 = sent.map { Clock.monotonic() } }
            }
        }

        func arrival() throws -> Instant { try thread.sync { try result.withLock { try $0.get() } } }
    }
}

/// A look at a proxy beside its agent's.
struct ProxyWatch {
    private let socket: Int32

    /// Connects to its control socket.
    init(_ path: String) throws {
        let end = Clock.monotonic() + .seconds(30)
        while access(path, F_OK) != 0, Clock.monotonic() < end { Pause.until(Clock.monotonic() + .milliseconds(20)) }
        // Open as long as this process: there are a few of them.
        socket = try StreamSocket.connectUnix(path: path).release()
        _ = try receive()
    }

    /// The plan that it follows.
    func generation() throws -> UInt64 {
        var query = StatusQuery()
        query.servers = 0
        return try ask(.statusRequest, query).decode(ProxyStatus.self).generation
    }

    /// Whether it has so many listeners.
    func serves(_ count: Int) throws -> Bool {
        var query = StatusQuery()
        query.from = count - 1
        return try ask(.statusRequest, query).decode(ProxyStatus.self).listeners.count == 1
    }

    /// Returns when all loops have come round.
    func waitForLoops() throws { _ = try ask(.ping, [String: String]()) }

    private func ask(_ kind: ControlFrame.Kind, _ question: some Encodable) throws -> ControlFrame {
        let bytes = try ControlFrame(kind, question).encoded
        guard haven_send(socket, bytes, bytes.count, 0) == bytes.count else {
            throw BenchmarkError("the proxy closed its control connection")
        }
        return try receive()
    }

    private func receive() throws -> ControlFrame {
        var buffer: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 65_536)
        while true {
            if let frame = try ControlFrame.take(from: &buffer) { return frame }
            let count = haven_recv(socket, &chunk, chunk.count, 0)
            guard count > 0 else { throw BenchmarkError("the proxy closed its control connection") }
            buffer += chunk[..<count]
        }
    }
}
