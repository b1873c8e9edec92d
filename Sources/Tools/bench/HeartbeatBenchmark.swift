import LinuxIO
import Primitives
import Processes

/// What a cluster of real agents costs when nothing happens: processor time of each agent, all threads.
struct HeartbeatBenchmark {
    private var nodes: [Int] = [5, 32]
    private var seconds = 10
    private var agent: String

    /// What an agent may need of one processor, in thousandths, by the size of the cluster.
    private static func limitPerMille(_ nodes: Int) -> Double { nodes <= 5 ? 10 : 50 }

    /// How much more than the median an agent may have taken for a figure to mean anything.
    private static let mostUneven = 4.0

    init?(_ words: ArraySlice<String>) {
        agent = Programs.beside("havend")
        var rest = words
        while let option = rest.popFirst() {
            guard let value = rest.popFirst() else { return nil }
            switch option {
            case "--nodes":
                guard let count = Int(value), (2...32).contains(count) else { return nil }
                nodes = [count]
            case "--seconds":
                guard let count = Int(value), (1...60).contains(count) else { return nil }
                seconds = count
            case "--agent": agent = value
            default: return nil
            }
        }
    }

    /// Whether every cluster stays below its limit.
    func run() throws -> Bool {
        print("| nodes | processor of one agent, median | worst | memory MiB |")
        print("|---|---|---|---|")
        let missed: [Int] = try nodes.filter { try !measure($0) }
        for count in missed { print("the goal of \(Self.limitPerMille(count) / 10)% is not met at \(count) nodes") }
        return missed.isEmpty
    }

    private func measure(_ count: Int) throws -> Bool {
        let cluster = try TestCluster(count, agent: agent, isRealtime: false)
        defer { cluster.close() }
        let agents = cluster.agents
        // Elections, probes of path sizes and the first snapshots are over.
        Pause.until(Clock.monotonic() + .seconds(8 + Int64(count) / 2))
        let before = try agents.map { try ProcessUsage(pid: $0.pid) }
        let began = Clock.monotonic()
        Pause.until(began + .seconds(Int64(seconds)))
        let after = try agents.map { try ProcessUsage(pid: $0.pid) }
        let elapsed = Double((Clock.monotonic() - began).nanoseconds)
        let shares = zip(before, after).map { Double($1.nanoseconds - $0.nanoseconds) / elapsed * 1000 }.sorted()
        let memory = after.map(\.residentBytes).max() ?? 0
        guard let worst = shares.last else { return false }
        let median = shares[shares.count / 2]
        func percent(_ perMille: Double) -> String { "\(Report.fixed(perMille / 10, 2))%" }
        print("| \(count) | \(percent(median)) | \(percent(worst)) | \(Report.fixed(Double(memory) / 1_048_576, 1)) |")
        // All do the same work, the leader a little more: where some took next to nothing they did not get to run.
        guard median * Self.mostUneven >= worst else {
            print("some agents did not get to run: other work keeps this machine too busy for this measurement")
            return false
        }
        return median < Self.limitPerMille(count)
    }
}
