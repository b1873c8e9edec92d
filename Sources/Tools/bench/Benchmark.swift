import CLinux

/// The command line: which of the measurements is wanted.
enum Benchmark {
    private static let usage = """
        usage: bench lb [--workloads A,B] [--runs N] [--seconds N] [--proxy PATH] [--baseline PATH]
                        [--haproxy PATH] [--nginx yes|no]
               bench instructions [--workloads A,B] [--counts FILE] [--save yes] [--proxy PATH]
               bench changes [--proxy PATH]
               bench scrape [--proxy PATH]
               bench heartbeat [--nodes N] [--seconds N] [--agent PATH]
               bench detection [--nodes N] [--profile fast|lan|wan] [--runs N] [--agent PATH]

        """

    static func main(_ words: [String]) -> Int32 {
        // The library's defaults for this program and all that it starts: where a machine prefers P-384, a handshake is that
        // curve's arithmetic and little else.
        setenv("OPENSSL_CONF", "/dev/null", 1)
        let rest = words.dropFirst()
        let run: (() throws -> Bool)? =
            switch words.first {
            case "lb": LoadBalancerBenchmark(rest).map { benchmark in { try benchmark.run() } }
            case "instructions": InstructionBenchmark(rest).map { benchmark in { try benchmark.run() } }
            case "changes": ChangeBenchmark(rest).map { benchmark in { try benchmark.run() } }
            case "scrape": ScrapeBenchmark(rest).map { benchmark in { try benchmark.run() } }
            case "heartbeat": HeartbeatBenchmark(rest).map { benchmark in { try benchmark.run() } }
            case "detection": DetectionBenchmark(rest).map { benchmark in { try benchmark.run() } }
            case PacedClient.command: PacedClient(rest).map { client in { try client.run() } }
            case HandshakeClient.command: HandshakeClient(rest).map { client in { try client.run() } }
            default: nil
            }
        guard let run else {
            complain(usage)
            return 2
        }
        do {
            return try run() ? 0 : 1
        } catch {
            complain("bench: \(error)\n")
            // The release check takes 1 for a missed goal.
            return 2
        }
    }

    /// Writes to standard error.
    static func complain(_ text: String) {
        let bytes = Array(text.utf8)
        _ = haven_write(2, bytes, bytes.count)
    }
}

/// What keeps a benchmark from running.
struct BenchmarkError: Error, CustomStringConvertible {
    let description: String
    init(_ description: String) { self.description = description }
}
