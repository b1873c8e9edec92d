import CLinux
import FoundationEssentials
import LinuxIO
import LoadBalancerModel
import Primitives
import Processes
import ProxyControl
import RuleLanguage
import Statistics
import TestSupport
import Testing

/// HAProxy and Haven get the same configuration and traffic, and must report the same.
@Suite(.enabled(if: ["haproxy", "promtool"].allSatisfy { Invocation.find($0) != nil }, "needs haproxy and promtool"))
struct StatisticsComparisonTests {
    private let origins: [Origin]
    private let refused: Endpoint

    /// Values that depend on time, on the program, or on how it reuses connections and measures HTTP messages.
    private static let incomparable = [
        "haproxy_process_", "_seconds", "_rate", "max_sessions", "limit_sessions", "_bytes_", "connection_attempts",
        "connection_reuses", "_connections_current", #"proxy="stats""#,
    ]
    private static let comparedColumns = """
        stot dreq dresp ereq econ eresp wretr wredis status weight act bck chkfail chkdown sid lbtot type check_status \
        check_code hrsp_2xx hrsp_3xx hrsp_4xx hrsp_5xx hrsp_other req_tot cli_abrt srv_abrt check_desc check_rise \
        check_fall check_health mode algo conn_tot intercepted dcon uweight
        """.split(separator: " ")

    init() throws {
        origins = [try Origin("s1"), try Origin("s2")]
        origins[0].setHealthy(false)
        refused = try TestNet.freeEndpoint()
    }

    private func haproxyFile(_ binds: [Endpoint], stats: Endpoint) -> String {
        """
        global
            nbthread 1
            maxconn 100
            max-spread-checks 1
        defaults
            mode http
            timeout connect 30s
            timeout client 1m
            timeout server 1m
            retries 0
        frontend stats
            bind \(stats)
            http-request use-service prometheus-exporter if { path /metrics }
            stats uri /stats
            stats show-legends
        frontend front
            bind \(binds[0])
            http-request deny if { path /denied }
            http-request redirect location / if { path /moved }
            use_backend dead if { path /dead }
            use_backend none if { path /none }
            default_backend web
        backend web
            http-request deny if { path /private }
            http-response deny if { status 204 }
            server s1 \(origins[0].endpoint) weight 2 check inter 1h
            server s2 \(origins[1].endpoint) backup
            server s3 \(refused) check inter 1h
            server s4 \(refused) disabled
        backend dead
            timeout connect 300ms
            retries 1
            server s1 \(refused)
        backend none
        listen raw
            bind \(binds[1])
            mode tcp
            server s1 \(origins[0].endpoint)
        frontend closed
            bind \(binds[2])
            tcp-request connection reject

        """
    }

    private func listeners(_ binds: [Endpoint]) -> [PlannedListener] {
        func listener(_ name: String, _ binds: [Endpoint], _ change: (inout Listener) -> Void) -> PlannedListener {
            var listener = Listener(name: name, binds: binds, mode: .http)
            (listener.retries, listener.redispatch, listener.timeouts.connect) = (0, false, 30_000)
            listener.rules = ListenerRules()
            change(&listener)
            return PlannedListener(listener)
        }
        var front = listener("front", [binds[0]]) {
            $0.rules?.httpRequest = ["deny if { path /denied }", "redirect location / if { path /moved }"]
            $0.rules?.useBackend = ["dead if { path /dead }", "none if { path /none }"]
            $0.rules?.defaultBackend = "web"
        }
        front.pools = ["web", "dead", "none"]
        let web = listener("web", []) {
            $0.rules?.httpRequest = ["deny if { path /private }"]
            $0.rules?.httpResponse = ["deny if { status 204 }"]
            let places = [origins[0].endpoint, origins[1].endpoint, refused, refused]
            $0.servers = places.enumerated().map { Server(name: "s\($0 + 1)", endpoint: $1) }
            ($0.servers[0].weight, $0.servers[1].isBackup, $0.servers[3].state) = (2, true, .maint)
            for index in [0, 2] {
                $0.servers[index].check = ServerCheck()
                $0.servers[index].check?.inter = 100
            }
        }
        let dead = listener("dead", []) {
            ($0.retries, $0.timeouts.connect, $0.servers) = (1, 300, [Server(name: "s1", endpoint: refused)])
        }
        let raw = listener("raw", [binds[1]]) {
            ($0.mode, $0.servers) = (.tcp, [Server(name: "s1", endpoint: origins[0].endpoint)])
        }
        let closed = listener("closed", [binds[2]]) { $0.rules?.tcpRequest = ["connection reject"] }
        return [front, web, dead, listener("none", []) { _ in }, raw, closed]
    }

    private func sendTraffic(to binds: [Endpoint]) throws {
        // The failures come on new server connections, where neither proxy repeats a request.
        let requests = [
            ("/garbage", "", 502), ("/drop", "", 502), ("/204", "", 502), ("/", "", 200),
            ("/big?50000", "", 200), ("/304", "", 304), ("/early", "", 413), ("/health", "", 500),
            ("/denied", "", 403), ("/private", "", 403), ("/moved", "", 302), ("/dead", "", 503), ("/none", "", 503),
            ("/", "no colon\r\n", 400),
        ]
        for (path, fields, status) in requests { #expect(try TestClient(binds[0]).get(path, fields).status == status) }
        let raw = try TestClient(binds[1])
        try raw.send("GET /until-close?1000 HTTP/1.1\r\nHost: a\r\n\r\n")
        #expect(try raw.readAll().count > 1000)
        #expect((try? TestClient(binds[2]))?.isClosed() != false)
    }

    @Test
    func `The CSV and the metrics agree with HAProxy's`() throws {
        let (ours, theirs) = (try Self.endpoints(), try Self.endpoints())
        let stats = try TestNet.freeEndpoint()
        let directory = try TemporaryDirectory()
        let path = "\(directory)/haproxy.cfg"
        try Data(haproxyFile(theirs, stats: stats).utf8).write(to: URL(filePath: path))
        let haproxy = try ChildProcess(Invocation(try #require(Invocation.find("haproxy")), ["-db", "-f", path]))
        defer { _ = try? haproxy.stop(.kill) }
        let proxy = try TestProxy(threads: 1)
        try proxy.apply(listeners(ours))
        func fetch(_ path: String) -> String { (try? TestClient(stats).get(path).text) ?? "" }
        func isSettled(_ csv: String) -> Bool {
            let rows = Self.rows(csv)
            return rows["web/s3"]?["status"] == "DOWN" && rows["web/s1"]?["check_status"] == "L4OK"
                && rows.allSatisfy { $0.key == "stats/FRONTEND" || $0.value["scur"] == "0" }
        }
        func settle() throws -> ProxyStatistics {
            try proxy.statistics {
                isSettled(String(decoding: $0.table(), as: UTF8.self)) && isSettled(fetch("/stats;csv"))
            }
        }
        _ = try settle()
        for binds in [ours, theirs] { try sendTraffic(to: binds) }
        let snapshot = try settle()
        compare(csv: String(decoding: snapshot.table(), as: UTF8.self), with: fetch("/stats;csv"))
        var writer = MetricsWriter()
        snapshot.writeMetrics(to: &writer)
        compare(metrics: String(decoding: writer.bytes, as: UTF8.self), with: fetch("/metrics"))
        try Data(writer.bytes).write(to: URL(filePath: path))
        _ = try TestAuthority.run("/bin/sh", ["-c", "promtool check metrics <\(path)"])
    }

    private func compare(csv: String, with reference: String) {
        #expect(csv.prefix { $0 != "\n" } == reference.prefix { $0 != "\n" })
        let (ours, theirs) = (Self.rows(csv), Self.rows(reference))
        #expect(Set(ours.keys) == Set(theirs.keys).subtracting(["stats/FRONTEND"]))
        for (name, row) in ours {
            let columns = Self.comparedColumns + (name.hasPrefix("raw/") ? ["bin", "bout"] : [])
            let differing = columns.filter { row[$0] != theirs[name]?[$0] }
            #expect(differing.map { "\(name) \($0): \(row[$0] ?? "") for \(theirs[name]?[$0] ?? "")" } == [])
        }
    }

    private func compare(metrics: String, with reference: String) {
        func values(_ text: String) -> [Substring: Substring] {
            let lines = text.split(separator: "\n").filter { !$0.hasPrefix("# HELP") && !$0.contains("build_info{") }
            return Dictionary(
                lines.compactMap { line in line.lastIndex(of: " ").map { (line[..<$0], line[$0...]) } },
                uniquingKeysWith: { first, _ in first }
            )
        }
        let (ours, theirs) = (values(metrics).filter { $0.key.contains("haproxy_") }, values(reference))
        #expect(ours.count > 700)
        let differing = ours.filter { name, value in
            let isComparable = name.hasPrefix("# TYPE") || !Self.incomparable.contains { name.contains($0) }
            return theirs[name] == nil || (isComparable && theirs[name] != value)
        }
        #expect(differing.map { "\($0):\($1) for\(theirs[$0] ?? " nothing")" }.sorted() == [])
    }

    private static func endpoints() throws -> [Endpoint] { try (0..<3).map { _ in try TestNet.freeEndpoint() } }

    /// The values of each row by column, under `PROXY/NAME`.
    private static func rows(_ csv: String) -> [String: [Substring: Substring]] {
        let lines = csv.dropFirst(2).split(separator: "\n").map {
            $0.split(separator: ",", omittingEmptySubsequences: false)
        }
        let rows = lines.dropFirst().map { ("\($0[0])/\($0[1])", Dictionary(zip(lines[0], $0)) { first, _ in first }) }
        return Dictionary(rows) { first, _ in first }
    }
}
