import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// `cluster start` and `cluster stop` for several nodes.
    @Suite(.serialized, .lab("itstart"))
    struct StartStopTests {
        private static let all = ["ctl1", "ctl2", "ctl3"]

        @Test
        func `Stopping all waits for the slowest node, needs no ssh, and leaves no process`() throws {
            let cluster = try TestCluster.current()
            try cluster.shell(
                "ctl1",
                """
                haven lb listener create echo bind=0.0.0.0:7000 mode=tcp
                haven resource create Slow ocf:heartbeat:Delay startdelay=0 stopdelay=3 mondelay=0
                haven constraint location Slow prefers ctl2=INFINITY
                """
            )
            try cluster.waitUntil("it runs on ctl2", on: "ctl1") { $0.place(of: "Slow") == "ctl2" }
            let report = try cluster.haven("ctl1", "cluster", "stop", "--all", "--rsh", "false")
            #expect(report == "ctl2: stopped\nctl3: stopped\nctl1: stopped\n")
            for host in Self.all { #expect(try processes(on: host, cluster) == "", "\(host)") }
            #expect(try cluster.haven("ctl1", "cluster", "stop", "--all").contains("ctl3: already stopped\n"))
            try cluster.refused(3, "ctl1", "cluster", "stop")
            let started = try cluster.haven("ctl1", "cluster", "start", "--all")
            #expect(started == "ctl1: started\nctl2: started\nctl3: started\n")
            try cluster.waitUntil("all are back", on: "ctl1") {
                $0.online == Self.all && $0.place(of: "Slow") == "ctl2"
            }
        }

        @Test
        func `A start during a leave waits for its end and starts the agent again`() throws {
            let cluster = try TestCluster.current()
            let before = try #require(cluster.status("ctl2")?.agent?.incarnation)
            try cluster.shell(
                "ctl2",
                """
                pkill -o -x havend
                until [ -e /run/haven/leaving ]; do sleep 0.05; done
                haven cluster start
                """
            )
            try cluster.waitUntil("a new agent is online", on: "ctl2") {
                $0.online == Self.all && $0.agent?.incarnation == before + 1
            }
        }

        @Test
        func `Named nodes are stopped and started, and one failure does not hide the others`() throws {
            let cluster = try TestCluster.current()
            #expect(try cluster.refused(1, "ctl1", "cluster", "stop", "ctl3", "ctl9").contains("no node \"ctl9\""))
            try cluster.refused(2, "ctl1", "cluster", "stop", "ctl3", "--all")
            #expect(try cluster.haven("ctl1", "cluster", "stop", "ctl3", "ctl2") == "ctl2: stopped\nctl3: stopped\n")
            for host in ["ctl2", "ctl3"] { #expect(try processes(on: host, cluster) == "", "\(host)") }
            try cluster.shell("ctl2", "echo this disk is a copy >/var/lib/haven/quarantine")
            let result = try cluster.run("ctl1", ["haven", "cluster", "start", "ctl2", "ctl3"])
            #expect(result.exit == .exited(code: 1))
            #expect(result.output.text == "ctl3: started\n")
            #expect(result.errors.text.contains("ctl2: start failed") && result.errors.text.contains("is a copy"))
        }

        @Test(arguments: ["stop", "destroy"])
        func `An agent that keeps failing is not started again after a stop`(verb: String) throws {
            let cluster = try TestCluster.current()
            // A directory in the place of the agent's lease file makes every start fail, and the supervisor retry.
            try cluster.shell(
                "ctl3",
                """
                haven cluster stop || true
                rm -rf /run/haven/lease; mkdir -p /run/haven/lease; : >/var/log/haven/havend.log
                setsid havend --supervise --state /var/lib/haven --run /run/haven >>/var/log/haven/havend.log 2>&1 </dev/null &
                """
            )
            try cluster.wait("the supervisor waits to restart the agent") {
                try cluster.run("ctl3", ["grep", "-q", "restarting it in", "/var/log/haven/havend.log"]).isSuccess
            }
            let result = try cluster.run("ctl3", ["haven", "cluster", verb])
            #expect(result.exit == .exited(code: verb == "stop" ? 3 : 0), "\(result.errors.text)")
            #expect(try processes(on: "ctl3", cluster) == "")
        }

        private func processes(on host: String, _ cluster: TestCluster) throws -> String {
            try cluster.shell(host, "ps -eo stat=,comm= | grep -E '^[^Z].* haven(d|-proxy|-guard)$' || true")
        }
    }

    /// Addresses that arrive after the agent.
    @Suite(.serialized, .lab("itlate", isSetUp: false))
    struct LateLinkTests {
        @Test
        func `An agent starts without any address, and takes up each link when its address appears`() throws {
            let cluster = try TestCluster.current()
            let prefix6 = LabSpecification.servicePrefix6
            let nodes = (1...3).map { "ctl\($0)=10.99.1.1\($0),10.99.0.1\($0),\(prefix6):1\($0)" }
            try cluster.shell("ctl1", "haven cluster setup --start late \(nodes.joined(separator: " "))")
            try cluster.waitUntil("all nodes are online", on: "ctl1") { $0.online.count == 3 }
            try cluster.haven("ctl3", "cluster", "stop")
            let addresses = ["10.99.1.13/24 dev eth1", "10.99.0.13/24 dev eth0", "\(prefix6):13/64 dev eth0"]
            for address in addresses { try cluster.shell("ctl3", "ip address del \(address)") }
            try cluster.haven("ctl3", "cluster", "start")
            // The IPv6 address is tentative at first, and the last step removes an address that was in use.
            let steps = [("add", 2, [2]), ("add", 1, [1, 2]), ("add", 0, [0, 1, 2]), ("del", 1, [0, 2])]
            for (change, link, expected) in steps + [("add", 1, [0, 1, 2])] {
                try cluster.shell("ctl3", "ip address \(change) \(addresses[link])")
                try cluster.waitUntil("links \(expected) are up", on: "ctl3") { status in
                    let links = (status.links ?? []).filter { $0.node == "ctl1" && $0.state != .down }
                    return links.map(\.link) == expected && status.online.count == 3
                }
            }
        }
    }

    /// A firewall that drops Haven's port.
    @Suite(.serialized, .lab("itblocked", hosts: 2, isSetUp: false))
    struct BlockedJoinTests {
        @Test
        func `A join that gets no answer ends and names the port`() throws {
            let cluster = try TestCluster.current()
            let rule = "table inet fw { chain in { type filter hook input priority 0; udp dport 5480 drop; }; }"
            try cluster.shell("ctl1", "nft '\(rule)'")
            let errors = try cluster.refused(1, "ctl1", "cluster", "setup", "blocked", "ctl1", "ctl2")
            #expect(errors.contains("no response from 10.99.0.11:5480"), "\(errors)")
            #expect(errors.contains("UDP port 5480"), "\(errors)")
            #expect(try !cluster.run("ctl2", ["pgrep", "-f", "haven cluster [j]oin"]).isSuccess)
        }
    }
}
