import CLinux
import FoundationEssentials
import LinuxIO

/// What a process has used so far.
struct ProcessUsage {
    /// Time on a processor, all threads, in nanoseconds: the same clock as user + system time, but finer.
    var nanoseconds: UInt64 = 0
    var residentBytes: UInt64 = 0

    init(pid: Int32) throws {
        for thread in try Self.threads(pid) { nanoseconds += try Self.nanoseconds(pid, thread) }
        // The name in the second field may hold spaces; fields count from behind it (proc(5)).
        let stat = try Self.read("/proc/\(pid)/stat").split(separator: ")").last?.split(separator: " ") ?? []
        guard stat.count > 21 else { throw BenchmarkError("/proc/\(pid)/stat is not as expected") }
        residentBytes = (UInt64(stat[21]) ?? 0) * UInt64(sysconf(Int32(_SC_PAGESIZE)))
    }

    /// The numbers of a process's threads.
    static func threads(_ pid: Int32) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: "/proc/\(pid)/task")
    }

    /// A thread's time on a processor.
    static func nanoseconds(_ pid: Int32, _ thread: String) throws -> UInt64 {
        let fields = try read("/proc/\(pid)/task/\(thread)/schedstat").split(separator: " ")
        return fields.first.flatMap { UInt64($0) } ?? 0
    }

    private static func read(_ path: String) throws -> String {
        String(decoding: try Descriptor.open(path, O_RDONLY).read(upTo: 4096), as: UTF8.self)
    }
}

/// What a load generator saw.
struct LoadResult {
    var requests = 0
    var perSecond = 0.0
    /// Latencies in microseconds.
    var median = 0.0
    var worst = 0.0
    var errors = 0

    /// Requests that nobody took the time of.
    init(requests: Int) { self.requests = requests }

    /// Reads wrk's report; nil when it is none.
    init?(_ text: String) {
        for line in text.split(separator: "\n") {
            let words = line.split(separator: " ")
            switch words.first {
            case "50%": median = words.last.flatMap(Self.microseconds) ?? 0
            case "99%": worst = words.last.flatMap(Self.microseconds) ?? 0
            case "Requests/sec:": perSecond = words.last.flatMap { Double($0) } ?? 0
            case "Non-2xx", "Socket": errors += 1
            default: if words.count > 2, words[1] == "requests" { requests = Int(words[0]) ?? 0 }
            }
        }
        guard requests > 0 else { return nil }
    }

    /// What this program's own load generators print: how many requests there were, and the latencies of the middle one, of
    /// the one in a hundred and of the slowest, in microseconds.
    static func line(of nanoseconds: [Int64]) throws -> String {
        let latencies = nanoseconds.sorted().map { $0 / 1000 }
        guard let slowest = latencies.last else { throw BenchmarkError("no answers") }
        let (middle, late) = (latencies[latencies.count / 2], latencies[latencies.count * 99 / 100])
        return "\(latencies.count) \(middle) \(late) \(slowest)"
    }

    /// Reads such a line; nil when it is none.
    init?(line text: String) {
        let numbers = text.split(whereSeparator: \.isWhitespace).compactMap { Double($0) }
        guard numbers.count == 4 else { return nil }
        (requests, median, worst) = (Int(numbers[0]), numbers[1], numbers[2])
    }

    private static func microseconds(_ text: Substring) -> Double? {
        let units: [(String, Double)] = [("us", 1), ("ms", 1000), ("s", 1_000_000)]
        for (unit, size) in units where text.hasSuffix(unit) {
            return Double(text.dropLast(unit.count)).map { $0 * size }
        }
        return nil
    }
}

/// One turn of one system.
struct Sample {
    var cpuMicroseconds: Double
    var perSecond: Double
    var median: Double
    var worst: Double
    var residentBytes: Double
    /// What it takes more than before the first request.
    var addedBytes: Double
    var requests: Double

    init(_ result: LoadResult, before: ProcessUsage, after: ProcessUsage) {
        requests = Double(result.requests)
        cpuMicroseconds = Double(after.nanoseconds - before.nanoseconds) / 1000 / requests
        perSecond = result.perSecond
        median = result.median
        worst = result.worst
        residentBytes = Double(after.residentBytes)
        addedBytes = Double(after.residentBytes) - Double(before.residentBytes)
    }
}
