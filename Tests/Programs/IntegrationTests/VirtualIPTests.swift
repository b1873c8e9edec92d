import AdminAPI
import Lab
import LinuxIO
import Primitives
import Processes
import Testing

extension IntegrationTests {
    /// What clients of a virtual IP notice of ordinary events.
    @Suite(.serialized, .lab("itvip", isSetUp: false))
    struct VirtualIPTests {
        private static let address = TestCluster.virtualAddress
        private static let address6 = "fd48:6176:656e::30"
        private static let hosts = ["ctl1", "ctl2", "ctl3"]

        /// Connects, then waits or keeps talking, and reports whether the connection ended or still echoes.
        private static let client = """
            import os, socket, sys, time
            link = socket.create_connection((sys.argv[1], 7000), 40)
            link.sendall(b"x"); link.recv(1); print("connected", flush=True)
            while sys.argv[2] == "talks" and not os.path.exists("/run/vip-test-done"):
                link.sendall(b"x"); assert link.recv(1); time.sleep(0.05)
            try:
                if sys.argv[2] == "talks": link.sendall(b"x")
                print("echoed" if link.recv(1) else "ended")
            except ConnectionError: print("ended")
            """

        private let cluster: TestCluster

        init() throws {
            cluster = try TestCluster.current()
            if try !cluster.run("ctl1", ["test", "-e", "/var/lib/haven/identity.json"]).isSuccess {
                // Heartbeats have their own network, so that they outlast a lost carrier.
                let nodes = ["ctl1=10.99.1.11", "ctl2=10.99.1.12", "ctl3=10.99.1.13"]
                try cluster.haven("ctl1", "cluster", "setup", "--start", "c", nodes[0], nodes[1], nodes[2])
                // On a busy host, a restart of the agent takes longer than the default lease.
                try cluster.haven("ctl1", "property", "set", "profile=wan")
                try cluster.createAddress(Self.address, named: "VIP")
                try cluster.haven(
                    "ctl1",
                    "resource",
                    "create",
                    "VIP6",
                    "IPaddr2",
                    "ip=\(Self.address6)",
                    "cidr_netmask=64"
                )
                let server = "setsid -f socat TCP-LISTEN:7001,fork,reuseaddr EXEC:cat >/dev/null 2>&1 </dev/null"
                try TestCluster.shell(cluster.lab.client, server)
                for (name, bind) in [("echo", Self.address), ("echo6", "[\(Self.address6)]")] {
                    try cluster.haven(
                        "ctl1",
                        "lb",
                        "listener",
                        "create",
                        name,
                        "bind=\(bind):7000",
                        "mode=tcp",
                        "timeout-tunnel=1h"
                    )
                    try cluster.haven("ctl1", "lb", "server", "add", name, "s", "10.99.0.100:7001")
                }
            }
            try cluster.waitUntil("all nodes are online", on: "ctl1") { $0.online == Self.hosts }
            try TestCluster.shell(cluster.lab.client, "rm -f /run/vip-test-done")
            try awaitEcho()
        }

        private func awaitEcho() throws {
            for target in [Self.address, "[\(Self.address6)]"] {
                let script = "echo x | socat -T1 - TCP:\(target):7000,connect-timeout=1 | grep -q x"
                try cluster.wait("\(target) echoes") { try cluster.lab.client.run(["sh", "-c", script]).isSuccess }
            }
        }

        /// Moves both addresses to a node that does not lead.
        private func moveToFollower() throws -> (holder: String, leader: String) {
            let status = try cluster.waitUntil("there is a leader", on: "ctl1") { $0.quorum.leader != nil }
            let leader = try #require(status.quorum.leader)
            let holder = try #require(Self.hosts.first { $0 != leader })
            for name in ["VIP", "VIP6"] {
                if status.place(of: name) != holder { try cluster.haven(holder, "resource", "move", name, holder) }
                try cluster.waitUntil("\(name) has moved", on: holder) { $0.place(of: name) == holder }
            }
            try awaitEcho()
            return (holder, leader)
        }

        private func connect(from host: LabHost, to address: String, _ mode: String) throws -> ChildProcess {
            var invocation = try host.invocation(["python3", "-c", Self.client, address, mode])
            invocation.output = .capture(limit: 4096)
            let child = try ChildProcess(invocation)
            try #require(
                try child.wait(until: Clock.monotonic() + TestCluster.patience) { $0.output.text == "connected\n" }
            )
            return child
        }

        private func expect(_ child: ChildProcess, says outcome: String) throws {
            _ = try child.wait(until: Clock.monotonic() + TestCluster.patience) { $0.exit != nil }
            let said = child.output.text
            #expect(said == "connected\n\(outcome)\n", "\(cluster.logs())")
        }

        private func setCarrier(_ state: String, of hosts: [String]) throws {
            for host in hosts {
                let words = ["-n", "hvlab-itvip.switch", "link", "set", "s-\(host)", state]
                let call = Invocation(try #require(Invocation.find("ip")), words)
                try #require(try ChildProcess.run(call, timeout: TestCluster.patience).isSuccess)
            }
        }

        private func failures() throws -> String {
            try cluster.shell("ctl1", "grep 'VIP6\\? failed on' /var/log/haven/havend.log || true")
        }

        @Test
        func `Without carrier the address moves, and after a switch reboot it answers; neither is a failure`() throws {
            let (holder, _) = try moveToFollower()
            try setCarrier("down", of: [holder])
            defer { try? setCarrier("up", of: Self.hosts) }
            try cluster.waitUntil("the address has moved", on: holder) { ![nil, holder].contains($0.place(of: "VIP")) }
            try awaitEcho()
            try setCarrier("down", of: Self.hosts)
            try cluster.wait("the cause is shown") {
                try cluster.haven("ctl1", "why", "VIP").ranges(of: "no carrier").count >= 2
            }
            try setCarrier("up", of: Self.hosts)
            try awaitEcho()
            #expect(try failures() == "")
        }

        @Test
        func `The addresses leave a node whose switch port has carrier but forwards nothing`() throws {
            let (holder, _) = try moveToFollower()
            func setPort(_ state: String) throws {
                let words = ["-n", "hvlab-itvip.switch", "link", "set", "s-\(holder)", "type", "bridge_slave", "state"]
                let call = Invocation(try #require(Invocation.find("ip")), words + [state])
                try #require(try ChildProcess.run(call, timeout: TestCluster.patience).isSuccess)
            }
            try setPort("1")
            defer { try? setPort("3") }
            try cluster.waitUntil("both addresses have moved", on: holder) { status in
                ["VIP", "VIP6"].allSatisfy { ![nil, holder].contains(status.place(of: $0)) }
            }
            try awaitEcho()
            #expect(try cluster.haven(holder, "why", "VIP").contains("cut off"))
            try setPort("3")
            try cluster.wait("the node is ready again") {
                try ["VIP", "VIP6"].allSatisfy { try !cluster.haven(holder, "why", $0).contains("cut off") }
            }
        }

        @Test
        func `A planned move resets waiting clients, also on the holder`() throws {
            let (holder, leader) = try moveToFollower()
            let clients = try [cluster.lab.client, cluster.lab.host(holder)].map {
                try connect(from: $0, to: Self.address, "waits")
            }
            try cluster.haven(holder, "resource", "move", "VIP", leader)
            for client in clients { try expect(client, says: "ended") }
        }

        @Test(arguments: ["leader", "agent"])
        func `A connection outlives an idle leader and the holder's agent`(victim: String) throws {
            let (holder, leader) = try moveToFollower()
            let client = try connect(from: cluster.lab.client, to: Self.address, "talks")
            let before = try #require(cluster.status(holder))
            if victim == "leader" {
                try cluster.lab.power(.off, leader)
                try cluster.waitUntil("another node leads", on: holder) { ![nil, leader].contains($0.quorum.leader) }
            } else {
                // The older process is the supervisor, which restarts the agent.
                try cluster.shell(holder, "kill -KILL $(pgrep --newest --exact havend)")
                try cluster.waitUntil("the agent is back", on: holder) {
                    $0.agent?.incarnation != before.agent?.incarnation && $0.place(of: "VIP") != nil
                }
            }
            try awaitEcho()
            try TestCluster.shell(cluster.lab.client, "touch /run/vip-test-done")
            try expect(client, says: "echoed")
            if victim == "leader" { try cluster.lab.power(.on, leader) }
        }

        @Test
        func `After a power loss the new holder makes waiting clients reset`() throws {
            let (holder, _) = try moveToFollower()
            let addresses = [Self.address, Self.address6]
            let clients = try addresses.map { try connect(from: cluster.lab.client, to: $0, "waits") }
            // Only connections that have lasted for two scans are listed.
            let script = "ss -Htni dport = :7000 | grep -o 'lastsnd:[0-9]*' | awk -F: '$2 >= 2000' | wc -l"
            try cluster.wait("the clients have waited") { try TestCluster.shell(cluster.lab.client, script) == "2\n" }
            try cluster.lab.power(.off, holder)
            for client in clients { try expect(client, says: "ended") }
            try cluster.lab.power(.on, holder)
        }
    }
}
