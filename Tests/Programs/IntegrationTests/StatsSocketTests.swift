import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// The stats socket, with the programs that use HAProxy's.
    @Suite(.serialized, .lab("itstats"))
    struct StatsSocketTests {
        private static let nodes = ["ctl1", "ctl2", "ctl3"]
        private static let standard = "/run/haven/stats.sock"

        /// Runs hatop in a terminal until it has drawn its table.
        private static let hatop = """
            import os, pty, select, termios, time
            child, terminal = pty.fork()
            if child == 0:
                termios.tcsetwinsize(0, (40, 120))
                os.execvpe("hatop", ["hatop", "-s", "\(standard)"], dict(os.environ, TERM="xterm"))
            screen, deadline = b"", time.monotonic() + 30
            try:
                while b"BACKEND" not in screen and time.monotonic() < deadline:
                    if select.select([terminal], [], [], 1)[0]:
                        screen += os.read(terminal, 65536)
                os.write(terminal, b"q")
                while select.select([terminal], [], [], 30)[0]:
                    screen += os.read(terminal, 65536)
            except OSError:
                pass
            print(screen.decode(errors="replace"), "exit", os.waitpid(child, 0)[1])
            """

        private func ask(
            _ cluster: TestCluster,
            _ host: String,
            _ line: String,
            at path: String = standard
        ) throws
            -> String
        {
            try cluster.shell(host, "socat -t 30 - UNIX-CONNECT:\(path) || true", input: line + "\n")
        }

        /// The `status` column of web/ctl2 after a command, read on the same connection.
        private func status(_ cluster: TestCluster, _ host: String, after command: String) throws -> Substring? {
            let lines = try ask(cluster, host, "\(command); show stat web 4 2").split(separator: "\n")
            return lines.count == 2 ? lines[1].split(separator: ",", omittingEmptySubsequences: false)[17] : lines.first
        }

        @Test
        func `Scripts and tools for HAProxy read and change the cluster`() throws {
            let cluster = try TestCluster.current()
            try WebServers.start(on: cluster)
            try cluster.haven("ctl1", "lb", "listener", "create", "web", "bind=127.0.0.1:8080", "mode=http")
            for (index, name) in Self.nodes.enumerated() {
                try cluster.haven(
                    "ctl1",
                    "lb",
                    "server",
                    "add",
                    "web",
                    name,
                    "10.99.0.\(11 + index):80",
                    "weight",
                    "10"
                )
            }
            for host in Self.nodes {
                try cluster.wait("\(host) has the servers") {
                    try ask(cluster, host, "get weight web/ctl3") == "10 (initial 10)\n\n"
                }
            }
            let rights = try cluster.shell("ctl1", "stat -c '%a %U %G' \(Self.standard) /run/haven/agent.sock | uniq")
            #expect(rights.split(separator: "\n").count == 1, "\(rights)")
            try changeOnEveryNode(cluster)
            try runConsumers(cluster)
            try showAndClearTables(cluster)
            try drainWithSessionElsewhere(cluster)
            try pauseChecks(cluster)
            try takeOverFromHAProxy(cluster)
            try cluster.lab.partition([["ctl1"], ["ctl2", "ctl3"]])
            try cluster.waitUntil("ctl1 is alone", on: "ctl1") {
                !$0.quorum.isQuorate && $0.quorum.leader == nil && $0.quorum.voters.count(where: \.isHeard) == 1
            }
            #expect(try ask(cluster, "ctl1", "disable server web/ctl2").contains("this node has no quorum"))
        }

        private func showAndClearTables(_ cluster: TestCluster) throws {
            let rules = "stick-table='size 9 store http_req_cnt' http-request='track-sc0 src; return status 200'"
            _ = try cluster.shell("ctl1", "haven lb listener create limited bind=127.0.0.1:8081 mode=http \(rules)")
            try cluster.haven("ctl1", "lb", "listener", "set", "web", "stick=on src")
            try cluster.wait("both listeners answer") {
                try cluster.shell("ctl1", "curl -sfo /dev/null 127.0.0.1:8080 && curl -sf 127.0.0.1:8081; echo $?")
                    == "0\n"
            }
            let counted =
                "# table: limited, type: ip, size:9, used:1\n0x1: key=127.0.0.1 use=0 exp=0 http_req_cnt=1\n\n"
            #expect(try ask(cluster, "ctl1", "show table limited") == counted)
            try cluster.wait("the agent has the entry") {
                try ask(cluster, "ctl1", "show table web key 127.0.0.1").contains("server_key=ctl")
            }
            #expect(try ask(cluster, "ctl1", "clear table limited; clear table web") == "\n\n")
            #expect(
                try ask(cluster, "ctl1", "show table").split(separator: "\n").map { $0.suffix(6) } == [
                    "used:0", "used:0",
                ]
            )
            #expect(try ask(cluster, "ctl1", "show table absent") == "No such table\n\n")
            try cluster.haven("ctl1", "lb", "listener", "delete", "limited")
            try cluster.haven("ctl1", "lb", "listener", "set", "web", "--unset", "stick")
        }

        private func changeOnEveryNode(_ cluster: TestCluster) throws {
            #expect(try status(cluster, "ctl3", after: "set server web/ctl2 state drain") == "DRAIN")
            try cluster.wait("the drain is cluster-wide") { try status(cluster, "ctl1", after: "") == "DRAIN" }
            for host in Self.nodes { #expect(try status(cluster, host, after: "disable server web/ctl2") == "MAINT") }
            for host in Self.nodes {
                #expect(try status(cluster, host, after: "enable server web/ctl2") == "no check")
                #expect(try ask(cluster, host, "set weight web/ctl1 50%;get weight web/ctl1") == "\n5 (initial 10)\n\n")
            }
            #expect(try cluster.haven("ctl2", "lb", "listener", "config").contains("weight 5 initial-weight 10"))
            #expect(try ask(cluster, "ctl2", "set weight web/ctl1 100%;get weight web/ctl1") == "\n10 (initial 10)\n\n")
            #expect(try !cluster.haven("ctl2", "lb", "listener", "config").contains("initial-weight"))
            let history = try cluster.haven("ctl1", "history").split(separator: "\n")
            #expect(
                history.count { $0.contains("root") && $0.contains("maint") && $0.contains("ctl2") } == 2,
                "\(history)"
            )
            #expect(try ask(cluster, "ctl1", "disable server web/ctl9") == "No such server.\n\n")
        }

        /// The steps of Ansible's haproxy module, while only ctl1 has a session.
        private func drainWithSessionElsewhere(_ cluster: TestCluster) throws {
            func row(_ host: String, after command: String = "") throws -> String {
                let line = try ask(cluster, host, "\(command); show stat raw 4 1").split(separator: "\n").last ?? ""
                let columns = line.split(separator: ",", omittingEmptySubsequences: false)
                return columns.count > 17 ? "\(columns[17]) \(columns[4])" : String(line)
            }
            try cluster.haven("ctl1", "lb", "listener", "create", "raw", "bind=127.0.0.1:8082", "mode=tcp")
            try cluster.haven("ctl1", "lb", "server", "add", "raw", "s", "10.99.0.11:80")
            try cluster.shell("ctl1", "socat -u TCP:127.0.0.1:8082 - >/dev/null 2>&1 </dev/null & echo $! >/run/held")
            try cluster.wait("ctl1 has the session") { try row("ctl1") == "no check 1" }
            #expect(try row("ctl2") == "no check 0")
            for host in Self.nodes { #expect(try row(host, after: "set server raw/s state drain") == "DRAIN 1") }
            try cluster.shell("ctl1", "kill $(cat /run/held)")
            try cluster.wait("ctl2 sees the end of the session") { try row("ctl2") == "DRAIN 0" }
            #expect(try row("ctl2", after: "disable server raw/s") == "MAINT 0")
            try cluster.wait("ctl1's script still finds its drain") { try row("ctl1") == "MAINT (after DRAIN) 0" }
            #expect(try row("ctl1", after: "disable server raw/s") == "MAINT 0")
        }

        private func pauseChecks(_ cluster: TestCluster) throws {
            #expect(try ask(cluster, "ctl1", "enable health web/ctl2").hasPrefix("Health check was not configured"))
            #expect(try ask(cluster, "ctl1", "enable agent web/ctl2").hasPrefix("Agent was not configured"))
            try cluster.haven("ctl1", "lb", "server", "set", "web", "ctl2", "check", "agent-check", "agent-port", "9")
            for host in Self.nodes {
                #expect(
                    try status(cluster, host, after: "disable agent web/ctl2; disable health web/ctl2") == "no check"
                )
            }
            #expect(
                try cluster.haven("ctl3", "lb", "status", "web").contains("health checks paused, agent checks paused")
            )
            #expect(try ask(cluster, "ctl2", "enable agent web/ctl2; enable health web/ctl2") == "\n\n")
            #expect(try status(cluster, "ctl3", after: "")?.hasPrefix("UP") == true)
            #expect(try !cluster.haven("ctl3", "lb", "listener", "config").contains("paused"))
        }

        private func runConsumers(_ cluster: TestCluster) throws {
            let metrics = try cluster.shell(
                "ctl1",
                """
                curl -s 127.0.0.1:8080 127.0.0.1:8080 127.0.0.1:8080 >/dev/null
                prometheus-haproxy-exporter --haproxy.scrape-uri=unix:\(Self.standard) \
                  --web.listen-address=127.0.0.1:9101 >/dev/null 2>&1 &
                trap "kill $!" EXIT
                until curl -sf 127.0.0.1:9101/metrics; do sleep 0.05; done
                """
            )
            for line in [
                "haproxy_up 1", "haproxy_exporter_csv_parse_failures_total 0",
                #"haproxy_frontend_http_requests_total{frontend="web"} 3"#,
                #"haproxy_server_up{backend="web",server="ctl2"} 1"#,
            ] {
                #expect(metrics.contains("\n\(line)\n"), "\(line)")
            }
            let screen = try cluster.shell("ctl1", "python3 -", input: Self.hatop)
            #expect(screen.contains("ctl3") && screen.contains("BACKEND") && screen.hasSuffix("exit 0\n"), "\(screen)")
        }

        private func takeOverFromHAProxy(_ cluster: TestCluster) throws {
            let path = "/run/legacy/admin.sock"
            try cluster.shell(
                "ctl1",
                "mkdir /run/legacy; cat >/run/haproxy.cfg; haproxy -D -p /run/haproxy.pid -f /run/haproxy.cfg",
                input: "global\n maxconn 10\n stats socket \(path)\nlisten l\n bind 127.0.0.1:8081\n"
            )
            func name(_ host: String) throws -> Substring? {
                try ask(cluster, host, "show info", at: path).split(separator: "\n").first
            }
            try cluster.haven("ctl1", "property", "set", "stats-socket=\(path)")
            try cluster.wait("ctl2 serves the path") { try name("ctl2") == "Name: Haven" }
            try cluster.waitUntil("ctl1 reports the conflict", on: "ctl1") {
                $0.warnings.contains { $0.contains("another program listens there") }
            }
            #expect(try name("ctl1") == "Name: HAProxy")
            try cluster.shell("ctl1", "kill $(cat /run/haproxy.pid)")
            try cluster.wait("ctl1 takes over") { try name("ctl1") == "Name: Haven" }
            try cluster.haven("ctl1", "property", "set", "stats-socket=")
            try cluster.wait("the socket is removed") { try !cluster.run("ctl2", ["test", "-e", path]).isSuccess }
        }
    }
}
