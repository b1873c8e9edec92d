import CTLS
import Dispatch
import LinuxIO
import Primitives
import Synchronization

/// A load generator that makes a whole handshake of TLS for each request.
///
/// wrk cannot be kept from going on with its sessions, which spares a proxy its signature. The program calls itself with this,
/// so that it can be put on a processor of its own.
struct HandshakeClient {
    static let command = "handshakes"

    private let workload: Workload
    private let seconds: Int

    init(_ workload: Workload, seconds: Int) { (self.workload, self.seconds) = (workload, seconds) }

    /// What this program is called with.
    var arguments: [String] { [Self.command, workload.name, "\(seconds)"] }

    init?(_ words: ArraySlice<String>) {
        guard words.count == 2, let workload = words.first.flatMap(Workload.named)?.first,
            let seconds = words.last.flatMap({ Int($0) })
        else { return nil }
        self.init(workload, seconds: seconds)
    }

    /// Prints what `LoadResult.line` says.
    func run() throws -> Bool {
        let end = Clock.monotonic() + .seconds(seconds)
        let results = Mutex<[Result<[Int64], any Error>]>([])
        let group = DispatchGroup()
        for _ in 0..<workload.connections {
            // Each has a thread, for its calls wait.
            DispatchQueue(label: Self.command).async(group: group) {
                let result = Result { try ask(until: end) }
                results.withLock { $0.append(result) }
            }
        }
        group.wait()
        print(try LoadResult.line(of: results.withLock { $0 }.flatMap { try $0.get() }))
        return true
    }

    /// One connection after the other; how long each took, in nanoseconds.
    private func ask(until end: Instant) throws -> [Int64] {
        let context = try TestClient.makeContext()
        defer { SSL_CTX_free(context) }
        let request = TestClient.request(workload.path, fields: workload.fields)
        var latencies: [Int64] = []
        while case let start = Clock.monotonic(), start < end {
            try TestClient(port: Configurations.port(workload), context: context).ask(request)
            latencies.append(Clock.monotonic().nanoseconds - start.nanoseconds)
        }
        return latencies
    }
}
