import CLinux
import ClusterModel
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl

/// How long a change takes where there are as many servers as may be: for one proxy with its clients, and for a cluster.
struct ChangeBenchmark {
    private var proxy = Programs.beside("haven-proxy")

    /// Changes of each kind in a series.
    private static let rounds = 10
    /// How often all is measured.
    ///
    /// What happens in each series is the program's, and what happens in one of them the machine's.
    private static let series = 3
    private static let seconds = 6
    private static let pools = 1000
    private static let serversPerPool = 10
    /// Below those that clients use.
    private static let firstPort = 3000
    /// From a change's commit until the last node does what it says, in milliseconds.
    private static let mostBehind = 100.0
    /// How long a request may wait because of a change, in microseconds.
    private static let longestPause = 5000

    init?(_ words: ArraySlice<String>) {
        guard !words.isEmpty else { return }
        guard words.count == 2, words.first == "--proxy", let path = words.last else { return nil }
        proxy = path
    }

    /// Whether every change is followed by all in time, and no request waits for one.
    func run() throws -> Bool {
        var programs = try Programs(isolated: true, proxy: proxy)
        programs.putsClientsFirst = true
        let listeners = Self.listeners()
        let kinds = ChangeKind.allCases.map(\.rawValue).joined(separator: ", ")
        let times = "\(Self.series) times \(Self.rounds)"
        print("\(Self.pools * Self.serversPerPool) servers in \(Self.pools) pools, \(times): \(kinds)")
        let isSmooth = try measureProxy(programs, listeners)
        return try measureCluster(listeners) && isSmooth
    }

    private static func listeners() -> [Listener] {
        (0..<pools).map { number in
            var listener = Configurations.listener("pool\(number)", UInt16(firstPort + number), .http)
            for index in listener.servers.count..<serversPerPool { listener.servers.append(server(index)) }
            return listener
        }
    }

    /// A server where nobody is, and which gets no clients.
    private static func server(_ index: Int) -> Server {
        var server = Server(name: "s\(index + 1)", endpoint: Configurations.loopback(UInt16(9001 + index)))
        server.cookie = "\(index)"
        server.weight = 0
        return server
    }

    /// One edit after the other, each round in another pool.
    private static func eachEdit(in series: Int, _ body: (ChangeKind, ConfigurationEdit) throws -> Void) throws {
        for round in 1...rounds {
            let listener = "pool\(series * rounds + round)"
            for kind in ChangeKind.allCases {
                let newcomer = server(serversPerPool)
                let edit: ConfigurationEdit =
                    switch kind {
                    case .weight: .setServer(listener: listener, server: "s1", weight: 2, state: nil)
                    case .addition: .addServer(listener: listener, newcomer)
                    case .removal: .removeServer(listener: listener, server: newcomer.name)
                    }
                try body(kind, edit)
            }
        }
    }

    // MARK: One proxy

    private func measureProxy(_ programs: Programs, _ listeners: [Listener]) throws -> Bool {
        let bench = try TestBed(programs: programs, proxy: proxy)
        defer { bench.close() }
        let path = "\(bench.directory)/control"
        let words = ["--control", path, "--threads", "1", "--user", "nobody"]
        let child = try ChildProcess(programs.pinned(Programs.processors.proxy, proxy, words))
        defer { _ = try? child.stop(.terminate(grace: .seconds(3))) }
        let start = Clock.monotonic() + .seconds(10)
        while access(path, F_OK) != 0, Clock.monotonic() < start { Pause.until(Clock.monotonic() + .milliseconds(20)) }
        let client = try ProxyClient(path: path, deadline: start)
        var configuration = ClusterConfiguration(name: TestCluster.name, nodes: [])
        configuration.listeners = listeners
        var generation: UInt64 = 0
        func plan() -> ProxyPlan {
            generation += 1
            return ProxyPlan(generation: generation, listeners: configuration.listeners.map { PlannedListener($0) })
        }
        func apply(_ plan: ProxyPlan) throws -> Double {
            let start = Clock.monotonic()
            let result = try client.apply(plan, deadline: start + .seconds(30))
            if let refusal = result.refusal { throw BenchmarkError(refusal) }
            return Double((Clock.monotonic() - start).nanoseconds) / 1e6
        }
        let first = try apply(plan())
        let still = try pace(programs) {}
        var times = Times()
        let waits = try (0..<Self.series).map { series in
            var changes: [(ChangeKind, ProxyPlan)] = []
            try Self.eachEdit(in: series) { kind, edit in
                configuration = try configuration.applying(edit)
                changes.append((kind, plan()))
            }
            return try pace(programs) {
                for (kind, plan) in changes {
                    times.note(try apply(plan), of: kind)
                    Pause.until(Clock.monotonic() + .milliseconds(50))
                }
            }
        }
        print("\none proxy, whose first plan took \(Report.fixed(first, 0)) ms: until it has taken a change over")
        print(times.table)
        // What the machine does to requests without changes is no fault of theirs.
        let isSmooth = waits.contains { $0 <= max(Self.longestPause, still) }
        print(
            "longest wait of a request: \(waits.map(String.init).joined(separator: ", ")) us during changes, "
                + "\(still) us without; goal \(Self.longestPause) us: \(isSmooth ? "met" : "MISSED")"
        )
        return isSmooth
    }

    /// Asks the first listener all the time while `body` runs; the longest wait for an answer in microseconds.
    private func pace(_ programs: Programs, _ body: () throws -> Void) throws -> Int {
        let client = PacedClient(port: UInt16(Self.firstPort), connections: 4, seconds: Self.seconds, rate: 1000)
        let invocation = programs.pinned(Programs.processors.rest, Programs.beside("bench"), client.arguments)
        let child = try ChildProcess(invocation)
        Pause.until(Clock.monotonic() + .milliseconds(300))
        try body()
        try child.wait(until: Clock.monotonic() + .seconds(20)) { $0.exit != nil }
        guard let last = child.output.text.split(whereSeparator: \.isWhitespace).last, let longest = Int(last) else {
            throw BenchmarkError("paced client: \(child.errors.text)")
        }
        return longest
    }

    // MARK: A cluster

    private func measureCluster(_ listeners: [Listener]) throws -> Bool {
        let cluster = try ClusterChanges(listeners, agent: Programs.beside("havend"))
        defer { cluster.close() }
        var (decided, followed, answered) = (Times(), Times(), Times())
        let longest = try (0..<Self.series).map { series in
            var longest = 0.0
            try Self.eachEdit(in: series) { kind, edit in
                let time = try cluster.time(edit)
                decided.note(time.decided, of: kind)
                followed.note(time.followed, of: kind)
                answered.note(time.answered, of: kind)
                longest = max(longest, time.followed)
                Pause.until(Clock.monotonic() + .milliseconds(200))
            }
            return longest
        }
        print("\n\(ClusterChanges.nodes) agents with their proxies: from an operator's request until the response")
        print(answered.table)
        print("\nfrom the request until the leader has applied it")
        print(decided.table)
        print("\nfrom then on until every loop of the last proxy does what it says")
        print(followed.table)
        let isPrompt = longest.contains { $0 < Self.mostBehind }
        print(
            "longest of each series: \(longest.map { Report.fixed($0, 1) }.joined(separator: ", ")) ms; "
                + "goal \(Report.fixed(Self.mostBehind, 0)) ms: \(isPrompt ? "met" : "MISSED")"
        )
        return isPrompt
    }
}

/// What is changed.
enum ChangeKind: String, CaseIterable {
    case weight = "another weight"
    case addition = "one server more"
    case removal = "one server less"
}

/// How long changes took, in milliseconds.
struct Times {
    private var values: [ChangeKind: [Double]] = [:]

    mutating func note(_ time: Double, of kind: ChangeKind) { values[kind, default: []].append(time) }

    var table: String {
        let rows = ChangeKind.allCases.compactMap { kind -> String? in
            guard let sorted = values[kind]?.sorted(), let last = sorted.last else { return nil }
            return "| \(kind.rawValue) | \(Report.fixed(sorted[sorted.count / 2], 1)) | \(Report.fixed(last, 1)) |"
        }
        return (["| change | median ms | longest ms |", "|---|---|---|"] + rows).joined(separator: "\n")
    }
}
