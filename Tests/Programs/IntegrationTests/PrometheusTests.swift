import AdminAPI
import Foundation
import Lab
import Processes
import TestSupport
import Testing

extension IntegrationTests {
    /// A real Prometheus that scrapes all nodes, with the shipped rules and the board's queries.
    @Suite(.serialized, .lab("itprom"), .timeLimit(.minutes(5)))
    struct PrometheusTests {
        private static let planted = "planted-parameter"

        @Test(.enabled(if: Invocation.find("prometheus") != nil, "needs prometheus"))
        func `Every node reports the cluster, before and after it loses a node and then its quorum`() throws {
            let cluster = try TestCluster.current()
            let prometheus = try Prometheus(scraping: cluster)
            try configure(cluster)
            let status = try cluster.waitUntil("the address runs", on: "ctl1") { $0.place(of: "VirtualIP") != nil }
            let holder = try #require(status.place(of: "VirtualIP"))
            let others = ["ctl1", "ctl2", "ctl3"].filter { $0 != holder }
            try prometheus.wait(for: #"count(haven_resource_started{resource="VirtualIP", node="\#(holder)"})"#, is: 3)
            try prometheus.wait(for: "sum(haven_leader)", is: 1)
            try prometheus.wait(for: "sum(haven_link_up)", is: 6)
            try checkFailureIsMasked(cluster, prometheus)
            try checkShippedFiles(cluster, prometheus)

            try cluster.lab.power(.off, holder)
            try prometheus.wait(for: #"count(haven_resource_started{resource="VirtualIP", node!="\#(holder)"})"#, is: 2)
            try prometheus.wait(for: #"count(haven_last_failover_duration_seconds{phase="vip_answering"})"#, is: 2)
            try prometheus.wait(for: #"count(ALERTS{alertname="HavenNodeOffline", node="\#(holder)"})"#, is: 1)
            for node in others { try checkAgreement(on: node, cluster) }

            try cluster.lab.power(.off, others[0])
            try prometheus.wait(for: #"count(ALERTS{alertname="HavenNoQuorum"})"#, is: 1)
            try prometheus.wait(for: "sum(haven_health_status)", is: 2)
            try prometheus.wait(for: "count(haven_resource_started) or vector(0)", is: 0)
            try checkAgreement(on: others[1], cluster)
        }

        private func configure(_ cluster: TestCluster) throws {
            try cluster.haven("ctl1", "property", "set", "stonith-enabled=false")
            try cluster.createAddress(TestCluster.virtualAddress)
            try cluster.haven("ctl1", "lb", "listener", "create", "metrics", "bind=*:8405", "service=dashboard")
            try cluster.haven("ctl1", "lb", "listener", "create", "web", "bind=*:8080", "mode=http")
            try cluster.haven("ctl1", "lb", "server", "add", "web", "self", "127.0.0.1:8405")
        }

        /// The reason of a failed start quotes the command, which `haven status` shows and the network must not see.
        private func checkFailureIsMasked(_ cluster: TestCluster, _ prometheus: Prometheus) throws {
            try cluster.haven("ctl1", "resource", "create", "Broken", "process", "command=/\(Self.planted)", "--force")
            try cluster.waitUntil("the reason quotes the parameter", on: "ctl1") {
                $0.resource("Broken")?.failures.count { $0.reason.contains(Self.planted) } == 3
            }
            try prometheus.wait(for: #"count(haven_resource_failures{resource="Broken"})"#, is: 9)
            try prometheus.wait(for: #"count(ALERTS{alertname="HavenResourceDown", resource="Broken"})"#, is: 1)
            for node in ["ctl1", "ctl2", "ctl3"] {
                let text = try ["api/v1/cluster", "api/v1/timeline", "metrics"].map { try get($0, node, cluster) }
                #expect(text[0].contains("****") && !text.joined().contains(Self.planted), "\(text[0])\(text[1])")
            }
            try cluster.haven("ctl1", "resource", "delete", "Broken")
        }

        private func checkShippedFiles(_ cluster: TestCluster, _ prometheus: Prometheus) throws {
            let names = try MonitoringFiles.metricNames().filter(MonitoringFiles.isFromProxy)
            let selector = "{__name__=~\"\(names.joined(separator: "|"))\"}"
            try prometheus.wait(for: "count(group by (__name__) (\(selector)))", is: names.count)
            // An invalid query fails the request.
            let queries = try MonitoringFiles.boardQueries(job: "haven")
            _ = try prometheus.values(of: queries.map { "count(\($0))" }.joined(separator: " or "))
            try prometheus.wait(for: "sum(prometheus_rule_evaluation_failures_total)", is: 0)
        }

        /// The documents of a node, leader or not, say what its commands say.
        private func checkAgreement(on node: String, _ cluster: TestCluster) throws {
            struct Document: Decodable {
                struct Health: Decodable { let summary: String }
                struct Why: Decodable { let node: String?, reason: String }
                struct Resource: Decodable { let why: Why? }
                let health: Health
                let resources: [Resource]
            }
            try cluster.wait("the feed of \(node) agrees with haven status --check and haven why") {
                let check = try cluster.run(node, ["haven", "status", "--check"]).output.text
                let json = Data(try get("api/v1/cluster", node, cluster).utf8)
                let document = try JSONDecoder().decode(Document.self, from: json)
                let words = document.health.summary.split(separator: ": ", maxSplits: 1)
                guard words.allSatisfy(check.contains) else { return false }
                guard let why = document.resources.first?.why else { return words.first == "CRITICAL" }
                return try cluster.run(node, ["haven", "why", "VirtualIP"]).output.text
                    .hasPrefix("VirtualIP should run on \(why.node ?? ""): \(why.reason)\n")
            }
        }

        private func get(_ route: String, _ node: String, _ cluster: TestCluster) throws -> String {
            try cluster.shell(node, "curl -sSf http://127.0.0.1:8405/\(route)")
        }
    }
}

/// A Prometheus on the lab's client host, which ends with the lab.
private struct Prometheus {
    private let cluster: TestCluster

    init(scraping cluster: TestCluster) throws {
        self.cluster = cluster
        let targets = cluster.lab.hosts.map { "\($0.address(on: .service)):8405" }
        let script = """
            mkdir /run/prometheus; cd /run/prometheus; cat >rules.yml
            cat >prometheus.yml <<'end'
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: [rules.yml]
            scrape_configs:
              - {job_name: haven, static_configs: [{targets: \(targets)}]}
              - {job_name: self, static_configs: [{targets: ["127.0.0.1:9090"]}]}
            end
            setsid prometheus --config.file=prometheus.yml --storage.tsdb.path=data --storage.tsdb.wal-segment-size=10MB \
              --web.listen-address=127.0.0.1:9090 </dev/null >log 2>&1 &
            """
        let rules = try String(contentsOfFile: MonitoringFiles.rules, encoding: .utf8)
        try TestCluster.shell(cluster.lab.client, script, input: rules)
    }

    /// The values of an instant query; nil while Prometheus is starting.
    func values(of query: String) throws -> [JSONValue]? {
        let call = ["curl", "-s", "--data-urlencode", "query=\(query)", "http://127.0.0.1:9090/api/v1/query"]
        guard case .object(let reply)? = try? JSONValue(try cluster.lab.client.run(call).output.text) else {
            return nil
        }
        try #require(
            reply["errorType"] != .string("bad_data") && reply["errorType"] != .string("execution"),
            "\(reply)"
        )
        guard case .object(let data)? = reply["data"], case .array(let samples)? = data["result"] else { return nil }
        return samples.compactMap { sample in
            if case .object(let fields) = sample, case .array(let pair)? = fields["value"] { pair.last } else { nil }
        }
    }

    func wait(for query: String, is expected: Int) throws {
        var last: [JSONValue]?
        try cluster.wait("\(query) is \(expected), not \(last as Any)") {
            last = try values(of: query)
            return last == [.string("\(expected)")]
        }
    }
}
