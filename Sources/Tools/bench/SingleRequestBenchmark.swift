import CLinux
import CTLS
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl

/// Times single requests through haven-proxy and HAProxy, where a delayed ACK shows that a load test would hide.
///
/// One thread plays client and server in turn, so the figures include no scheduling between them. With
/// `http-reuse never`, each first request needs a new server connection in both proxies.
struct SingleRequestBenchmark {
    static let workload: String = "single"

    private static let goal: Double = 1.1
    private static let connections: Int = 41
    /// Linux delays ACKs only after the sides have taken turns, so the last request stands for all later ones.
    private static let requests: Int = 4
    private static let origin: UInt16 = 9100
    /// haven-proxy reuses connections for a POST once it has seen the server keep one open for a second.
    private static let probation: Duration = .milliseconds(1100)

    private let bed: TestBed
    private let systems: [System]

    init(_ bed: TestBed) {
        self.bed = bed
        systems = [.haven, .haproxy] + (bed.programs.baseline == nil ? [] : [.baseline])
    }

    /// Returns the table, and whether no median misses the goal by more than its noise.
    func run() throws -> (table: String, isGood: Bool) {
        try bed.programs.pinThisProcess()
        let listening: Descriptor = try StreamSocket.listen(on: Configurations.loopback(Self.origin), .init())
        let (client, server): (OpaquePointer, OpaquePointer) = (try TestClient.makeContext(), try serverContext())
        defer { for context in [client, server] { SSL_CTX_free(context) } }
        var children: [ChildProcess] = []
        defer { for child in children { _ = try? child.stop(.terminate(grace: .seconds(3))) } }
        for system in systems {
            children.append(try start(system))
            try TestBed.waitForPort(port(0, system), of: children[children.count - 1])
        }
        let columns: String = systems.map { "\($0.rawValue), µs" }.joined(separator: " | ")
        var lines: [String] = ["| Single request | Which | \(columns) | Ratio | Goal |"]
        lines.append(String(repeating: "|---", count: systems.count + 4) + "|")
        var isGood: Bool = true
        for (index, request) in SingleRequest.all.enumerated() {
            let contexts: (OpaquePointer?, OpaquePointer?) = (
                request.encryptsClient ? client : nil, request.encryptsServer ? server : nil
            )
            for system in systems where system != .haproxy && request.mode == .http {
                _ = try time(request, port(index, system), listening.number, contexts, idling: Self.probation)
            }
            var times: [[[Double]]] = systems.map { _ in [] }
            for _ in 0..<Self.connections {
                for (column, system) in systems.enumerated() {
                    times[column].append(try time(request, port(index, system), listening.number, contexts))
                }
            }
            for (label, position) in [("first", 0), ("later", Self.requests - 1)] {
                let samples: [[Double]] = times.map { $0.map { $0[position] } }
                let score: Score = Self.score(samples[0], against: samples[1])
                let figures: [String] = samples.map { Report.fixed(Self.median($0), 0) }
                let cells: [String] = [request.name, label] + figures + [Report.fixed(score.figure, 2), score.text]
                lines.append("| \(cells.joined(separator: " | ")) |")
                isGood = isGood && score.judgement != .missed
            }
        }
        return (lines.joined(separator: "\n") + "\n", isGood)
    }

    private static func median(_ values: [Double]) -> Double { values.sorted()[values.count / 2] }

    /// The noise is that of the middle half of the ratios, because one stall must not excuse a missed goal.
    private static func score(_ own: [Double], against other: [Double]) -> Score {
        let ratios: [Double] = zip(own, other).map { $0 / $1 }.sorted()
        let middle: [Double] = Array(ratios.dropFirst(ratios.count / 4).dropLast(ratios.count / 4))
        return Score(goal: goal, figure: median(own) / median(other), noise: Judgement.noise(middle), decimals: 2)
    }

    /// The microseconds of each request on one new connection; the first includes both handshakes.
    private func time(
        _ request: SingleRequest,
        _ port: UInt16,
        _ listening: Int32,
        _ contexts: (client: OpaquePointer?, server: OpaquePointer?),
        idling: Duration? = nil
    ) throws -> [Double] {
        // The proxies finish with the last connection meanwhile.
        Pause.until(Clock.monotonic() + .milliseconds(2))
        let script: [[SingleRequest.Turn]] = (0..<Self.requests).map(request.turns)
        var buffer: [UInt8] = [UInt8](repeating: 0, count: 4096)
        var accepted: TestClient?
        // The proxy must close first, or it would conclude that the server drops its connections.
        defer { accepted?.waitForEnd() }
        var start: Instant = Clock.monotonic()
        let client: TestClient = try TestClient(port: port, context: contexts.client)
        defer { client.close() }
        func end(isClient: Bool) throws -> TestClient {
            if isClient { return client }
            let server: TestClient = try accepted ?? TestClient(acceptingFrom: listening, context: contexts.server)
            accepted = server
            return server
        }
        return try script.enumerated().map { index, turns in
            if index == 1, let idling { Pause.until(Clock.monotonic() + idling) }
            for turn in turns {
                for piece in turn.pieces { try end(isClient: turn.isClient).send(piece) }
                try end(isClient: !turn.isClient).skip(past: turn.end, using: &buffer)
            }
            let now: Instant = Clock.monotonic()
            return Double(now.nanoseconds - exchange(&start, with: now).nanoseconds) / 1000
        }
    }

    private func serverContext() throws -> OpaquePointer {
        let path: String = "\(bed.directory)/both.pem"
        guard let context: OpaquePointer = SSL_CTX_new(TLS_server_method()),
            SSL_CTX_use_certificate_chain_file(context, path) == 1,
            SSL_CTX_use_PrivateKey_file(context, path, SSL_FILETYPE_PEM) == 1
        else { throw BenchmarkError("cannot use \(path) for the server") }
        return context
    }

    // MARK: The proxies

    private func port(_ index: Int, _ system: System) -> UInt16 {
        UInt16(8200 + 100 * (systems.firstIndex(of: system) ?? 0) + index)
    }

    private func start(_ system: System) throws -> ChildProcess {
        let path: String = "\(bed.directory)/single-\(system.rawValue)"
        let text: String = system == .haproxy ? haproxyConfiguration : try plan(for: system)
        try Descriptor.open(path, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o644).writeAll(Array(text.utf8))
        let (program, arguments): (String, [String]) = bed.command(system, configuration: path)
        return try ChildProcess(bed.programs.pinned(Programs.processors.proxy, program, arguments))
    }

    private func plan(for system: System) throws -> String {
        let listeners: [PlannedListener] = SingleRequest.all.enumerated().map { index, request in
            let bind: Endpoint = Configurations.loopback(port(index, system))
            var listener: Listener = Listener(name: "single\(index)", binds: [bind], mode: request.mode)
            listener.servers = [Server(name: "s", endpoint: Configurations.loopback(Self.origin))]
            if request.mode == .http { listener.reuse = .never }
            if request.usesHTTP2 {
                listener.bindSettings = [BindSettings(place: .network(bind))]
                listener.bindSettings?[0].httpProtocol = .h2
            }
            var planned: PlannedListener =
                request.encryptsClient ? Configurations.encrypt(listener, bed.certificate) : PlannedListener(listener)
            if request.encryptsServer {
                planned.listener.servers[0].tls = ServerTLS()
                planned.listener.servers[0].tls?.isVerified = false
                planned.serverTLS = ["s": PlannedServerTLS()]
            }
            return planned
        }
        return try Configurations.json(listeners)
    }

    private var haproxyConfiguration: String {
        let sections: [String] = SingleRequest.all.enumerated().map { index, request in
            let tls: String = request.encryptsClient ? " ssl crt \(bed.directory)/both.pem" : ""
            return """
                listen single\(index)
                  mode \(request.mode == .tcp ? "tcp" : "http")
                  bind 127.0.0.1:\(port(index, .haproxy))\(tls)\(request.usesHTTP2 ? " proto h2" : "")
                  server s 127.0.0.1:\(Self.origin)\(request.encryptsServer ? " ssl verify none" : "")

                """
        }
        let timeouts: String = ["connect", "client", "server"].map { "  timeout \($0) 60s\n" }.joined()
        return "global\n  maxconn 100\n  nbthread 1\ndefaults\n  http-reuse never\n" + timeouts + sections.joined()
    }
}
