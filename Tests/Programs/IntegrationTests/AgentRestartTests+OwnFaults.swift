import AdminAPI
import Lab
import Processes
import TestSupport
import Testing

/// Faults of the agent and its surroundings that must cost no service.
extension IntegrationTests.AgentRestartTests {
    /// A cluster that serves HTTP on a virtual IP on ctl1.
    private struct Site {
        let cluster: TestCluster
        let address: String = TestCluster.virtualAddress

        init() throws {
            cluster = try TestCluster.current()
            if cluster.status("ctl1")?.resource("VirtualIP") == nil {
                try cluster.haven("ctl1", "property", "set", "stonith-enabled=false")
                try cluster.createAddress(address)
                try run("haven lb listener create origin bind=10.99.0.13:81 mode=http monitor-uri=/")
                try run("haven lb listener create site bind=\(address):80 mode=http")
                try run("haven lb server add site origin 10.99.0.13:81 check inter 500 fall 2")
            }
            try cluster.wait("the address is on ctl1") {
                try cluster.run("ctl1", ["haven", "resource", "move", "VirtualIP", "ctl1", "--wait"]).isSuccess
            }
            try waitForService(on: "ctl1")
        }

        @discardableResult
        func run(_ script: String) throws -> String { try cluster.shell("ctl1", script) }

        func waitForService(on host: String) throws {
            func state() -> String {
                let resource = cluster.status(host)?.resource("VirtualIP").map { "\($0.state): \($0.reason)" }
                return "the address is on \((try? cluster.owners(of: address)) ?? []) and \(resource ?? "unknown")"
            }
            try cluster.wait("\(host) serves; \(state())") {
                try cluster.owners(of: address) == [host] && cluster.fetch("http://\(address)/", ["--fail"]) != nil
            }
        }

        func waitForStatus(_ text: String, isShown: Bool = true) throws {
            try cluster.wait("the status \(isShown ? "shows" : "drops") \(text)") {
                let output = try run("haven status --brief || true")
                return output.contains("Health:") && output.contains(text) == isShown
            }
        }
    }

    @Test
    func `Killed agents do not start in safe mode`() throws {
        let cluster = try TestCluster.current()
        let before = try cluster.shell("ctl2", "cksum /run/haven/crashes")
        for _ in 0..<3 {
            try cluster.shell("ctl2", "kill -KILL $(pgrep -f '[h]avend --state')")
            try cluster.waitUntil("ctl2 is back", on: "ctl2") { $0.online.count == 3 }
        }
        #expect(try cluster.shell("ctl2", "cksum /run/haven/crashes") == before)
    }

    @Test
    func `A stall of the agent does not use up the time for sending a request`() throws {
        let site = try Site()
        // The interim response shows that the agent has begun to read. The stall is longer than the time limit.
        let client = """
            import socket, subprocess, time
            agent = socket.socket(socket.AF_UNIX)
            agent.connect("/run/haven/agent.sock")
            agent.sendall(b"POST /v1/request HTTP/1.1\\r\\nHost: a\\r\\nExpect: 100-continue\\r\\n")
            agent.sendall(b"Content-Length: 2\\r\\n\\r\\n")
            print(agent.recv(4096).split()[1].decode())
            subprocess.run(["pkill", "-STOP", "-f", "havend --state"])
            time.sleep(11)
            subprocess.run(["pkill", "-CONT", "-f", "havend --state"])
            with socket.socket(socket.AF_UNIX) as other:
                other.connect("/run/haven/agent.sock")
                other.sendall(b"GET / HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n")
                other.recv(4096)
            agent.sendall(b"{}")
            print(agent.recv(4096).split()[1].decode())
            """
        #expect(try site.cluster.shell("ctl2", "python3 -", input: client) == "100\n400\n")
        try site.cluster.waitUntil("ctl2 is back", on: "ctl2") { $0.online.count == 3 }
    }

    @Test
    func `Addresses move while the thread for other resources is blocked`() throws {
        let site = try Site()
        // Opening a FIFO without a reader blocks like a hung mount.
        try site.cluster.shell("ctl2", "mkfifo /var/log/haven/Stuck.log")
        try site.run("haven resource create Stuck process command='/bin/sleep 1000' clone")
        try site.waitForStatus("ctl2: the agent's thread resources is blocked")
        try site.run("haven resource ban VirtualIP ctl1")
        try site.waitForService(on: "ctl3")
        try site.run("haven resource ban VirtualIP ctl3")
        try site.waitForService(on: "ctl2")
        try site.cluster.shell("ctl2", "setsid -f cat /var/log/haven/Stuck.log >/dev/null 2>&1")
        try site.waitForStatus("worker-stalled", isShown: false)
        try site.run("haven resource clear VirtualIP; haven resource delete Stuck")
    }

    @Test
    func `A firewalld reload moves nothing, and the same rules otherwise do`() throws {
        let site = try Site()
        func dropNewConnections(table: String) throws {
            let chain = "chain out { type filter hook output priority 9; tcp flags syn / syn,ack drop; }"
            try site.cluster.shell("ctl1", "nft -f -", input: "table inet \(table) {\n\(chain)\n}\n")
        }
        try dropNewConnections(table: "firewalld_policy_drop")
        try site.waitForStatus("no-server-up")
        letTimePass(.seconds(4))
        #expect(try site.cluster.owners(of: site.address) == ["ctl1"])
        try site.run("nft delete table inet firewalld_policy_drop")
        try site.waitForService(on: "ctl1")
        try dropNewConnections(table: "mistake")
        try site.cluster.wait("the address leaves") { try !site.cluster.owners(of: site.address).contains("ctl1") }
        try site.run("nft delete table inet mistake")
    }

    #if DEBUG
    @Test
    func `A trap in the scheduler leads to safe mode, which serves and takes the rollback`() throws {
        let site = try Site()
        try site.run("haven resource create App process command='/bin/sleep 1001' clone --wait")
        try site.run("haven node attribute ctl3 planted-trap=armed")
        let process = try site.run("pgrep -f '^/bin/sleep 1001'")
        let good = try #require(site.cluster.status("ctl1")).version
        try site.run("timeout 10 haven constraint location VirtualIP rule score=1 defined planted-trap || true")
        try site.waitForStatus("of the configuration crashes with signal")
        // A former leader may still be in its restart back-off, which this suite's earlier kills have lengthened.
        for host in ["ctl1", "ctl2", "ctl3"] {
            try site.cluster.waitUntil("all agents are back", on: host) { $0.online.count == 3 }
        }
        try site.waitForService(on: "ctl1")
        try site.run("haven resource ban VirtualIP ctl1; haven config rollback \(good) --dry-run")
        #expect(try site.cluster.refused(1, "ctl2", "why", "VirtualIP").contains("safe mode"))
        #expect(try site.cluster.owners(of: site.address) == ["ctl1"])
        try site.run("haven resource ban VirtualIP ctl2; haven config rollback \(good) --yes")
        try site.waitForService(on: "ctl3")
        try site.waitForStatus("safe-mode", isShown: false)
        #expect(try site.run("pgrep -f '^/bin/sleep 1001'") == process)
        try site.run("haven resource clear VirtualIP")
    }
    #endif
}
