import CLinux
import CTLS
import FoundationEssentials
import LinuxIO
import Processes

/// Counts the user-space instructions of haven-proxy for one request and compares them with those on record.
///
/// Other than a clock, a count does not depend on who else is busy. It is the difference between a long run and a short
/// one of the event loop under valgrind, so that beginning and end cancel out.
struct InstructionBenchmark {
    private var workloads = "128,browser,kolla,osa,log,16k,1m,conn,tls-128,tls-handshake,h2,h2-h2"
    private var counts = "Sources/Tools/bench/instructions.txt"
    private var saves = false
    private var proxy = Programs.beside("haven-proxy")

    private static let runs = (short: 100, long: 600)
    /// Counted is only what happens in it: the loops' `run`.
    private static let function = "$s5Proxy4LoopV3runyyF"
    /// How much more than what is on record is still no regression.
    private static let tolerance = 1.05
    /// How often a count must be above that: the short ones of `conn` in TCP mode vary by as much from run to run.
    private static let tries = 3
    private static let heading = """
        # User-space instructions of haven-proxy for one request, by workload and mode.
        # `make bench-instructions` compares with them and fails above 5% more; with SAVE=1 it writes this file.

        """

    init?(_ words: ArraySlice<String>) {
        var rest = words
        while let option = rest.popFirst() {
            guard let value = rest.popFirst() else { return nil }
            switch option {
            case "--workloads": workloads = value
            case "--counts": counts = value
            case "--save": saves = value == "yes"
            case "--proxy": proxy = value
            default: return nil
            }
        }
        guard Workload.named(workloads)?.allSatisfy({ $0.kind == .load }) == true else { return nil }
    }

    /// Whether no workload takes more than it did.
    func run() throws -> Bool {
        guard let valgrind = Invocation.find("valgrind"), let strip = Invocation.find("strip") else {
            throw BenchmarkError("apt-get install --no-install-recommends valgrind binutils")
        }
        // valgrind gives up on debug information that is newer than itself.
        let plain = "/tmp/haven-proxy-\(getpid())"
        defer { unlink(plain) }
        let stripped = try ChildProcess.run(
            Invocation(strip, ["--strip-debug", "-o", plain, proxy]),
            timeout: .seconds(60)
        )
        guard stripped.isSuccess else { throw BenchmarkError("strip: \(stripped.errors.text)") }
        let bench = try TestBed(programs: try Programs(isolated: true, proxy: plain), proxy: plain)
        defer { bench.close() }
        let known = try Self.read(counts)
        var measured: [String: Int] = [:]
        var isGood = true
        for workload in Workload.named(workloads) ?? [] {
            let name = "\(workload.name) \(workload.mode.rawValue)"
            let most = known[name].map { Int(Double($0) * Self.tolerance) } ?? .max
            var each = Int.max
            for _ in 0..<Self.tries where each == .max || each > most {
                let short = try count(workload, Self.runs.short, valgrind, bench)
                let long = try count(workload, Self.runs.long, valgrind, bench)
                each = min(each, (long - short) / (Self.runs.long - Self.runs.short))
            }
            measured[name] = each
            guard let before = known[name] else {
                print("\(name): \(each) instructions, none on record")
                isGood = isGood && saves
                continue
            }
            let isMore = each > most
            print("\(name): \(each) instructions, \(before) on record\(isMore ? ": MORE" : "")")
            isGood = isGood && (saves || !isMore)
        }
        if saves {
            let all = known.merging(measured) { _, new in new }.sorted { $0.key < $1.key }
            let text = Self.heading + all.map { "\($0.key) \($0.value)\n" }.joined()
            try Descriptor.open(counts, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o644).writeAll(Array(text.utf8))
        }
        return isGood
    }

    private static func read(_ path: String) throws -> [String: Int] {
        let text = String(decoding: try Descriptor.open(path, O_RDONLY).read(upTo: 65_536), as: UTF8.self)
        var counts: [String: Int] = [:]
        for line in text.split(separator: "\n") where !line.hasPrefix("#") {
            let words = line.split(separator: " ")
            guard words.count == 3, let count = Int(words[2]) else { throw BenchmarkError("\(path): \(line)") }
            counts["\(words[0]) \(words[1])"] = count
        }
        return counts
    }

    /// All instructions of a run with so many requests.
    private func count(_ workload: Workload, _ requests: Int, _ valgrind: String, _ bench: TestBed) throws -> Int {
        let result = "\(bench.directory)/callgrind.\(requests)"
        let (program, arguments) = bench.command(.haven, workload, user: "root")
        let options = ["--tool=callgrind", "--callgrind-out-file=\(result)", "--toggle-collect=\(Self.function)"]
        let syslog: LogWorkload.Receiver? = workload.isLogged ? try LogWorkload.Receiver() : nil
        let child = try ChildProcess(Invocation(valgrind, options + [program] + arguments))
        defer { _ = try? child.stop(.terminate(grace: .seconds(20))) }
        try TestBed.waitForPort(Configurations.port(workload), of: child, patience: .seconds(60))
        try send(requests, of: workload, bench.programs)
        try TestBed.verifyRules(workload)
        _ = try child.stop(.terminate(grace: .seconds(20)))
        try syslog?.verify()
        let text = String(decoding: try Data(contentsOf: URL(fileURLWithPath: result)), as: UTF8.self)
        let summary = text.split(separator: "\n").last { $0.hasPrefix("totals: ") }
        guard let total = summary.flatMap({ Int($0.dropFirst("totals: ".count)) }) else {
            throw BenchmarkError("valgrind wrote no count: \(child.errors.text)")
        }
        guard total > 0 else { throw BenchmarkError("\(Self.function) never ran; was the event loop renamed?") }
        return total
    }

    private func send(_ requests: Int, of workload: Workload, _ programs: Programs) throws {
        if workload.usesHTTP2 {
            _ = try HTTP2Workload.load(workload, ["-c1", "-n\(requests)"], programs)
            return
        }
        let context = workload.isEncrypted ? try TestClient.makeContext() : nil
        defer { SSL_CTX_free(context) }
        let request = TestClient.request(workload.path, fields: workload.fields)
        var client = try TestClient(port: Configurations.port(workload), context: context)
        for index in 0..<requests {
            if workload.closes, index > 0 {
                client = try TestClient(port: Configurations.port(workload), context: context)
            }
            try client.ask(request)
        }
    }
}
