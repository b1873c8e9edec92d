import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Nodes that need entries which the leader has compacted.
    @Suite(.serialized, .lab("itsnap", hosts: 4), .timeLimit(.minutes(8)))
    struct SnapshotCatchUpTests {
        @Test
        func `A node that was down and a new node catch up from a snapshot, and restart from it`() throws {
            let cluster = try TestCluster.current()
            try cluster.haven("ctl1", "property", "set", "stonith-enabled=false")
            try cluster.haven("ctl3", "cluster", "stop")
            try cluster.createAddress(TestCluster.virtualAddress)
            try cluster.waitUntil("the address runs", on: "ctl1") { $0.place(of: "VirtualIP") != nil }
            try compactLogs(of: ["ctl1", "ctl2"], cluster)
            try cluster.haven("ctl3", "cluster", "start")
            try cluster.waitUntil("ctl3 knows the address", on: "ctl3") { $0.place(of: "VirtualIP") != nil }
            try cluster.haven("ctl1", "node", "add", "ctl4", "--start")
            for host in ["ctl3", "ctl4"] {
                try waitUntilAllAreOnline(on: host, cluster)
                try cluster.haven(host, "cluster", "stop")
                try cluster.haven(host, "cluster", "start")
                try waitUntilAllAreOnline(on: host, cluster)
                try cluster.haven(host, "resource", "move", "VirtualIP", host)
                try cluster.waitUntil("\(host) has the address", on: host) { $0.place(of: "VirtualIP") == host }
            }
        }

        /// A stop that leaves resources running takes a snapshot, and a restarted agent has no entry before it.
        private func compactLogs(of hosts: [String], _ cluster: TestCluster) throws {
            try cluster.haven("ctl1", "cluster", "stop", "--all", "--leave-running")
            let query = """
                import sqlite3
                print(*sqlite3.connect("/var/lib/haven/state.db").execute("SELECT count(*) FROM snapshot").fetchone())
                """
            for name in hosts {
                try cluster.waitForAgentExit(on: name)
                try #require(try cluster.shell(name, "python3 -", input: query).hasPrefix("1"))
            }
            for host in hosts { try cluster.haven(host, "cluster", "start") }
            try cluster.waitUntil("they have quorum", on: "ctl1") { $0.quorum.isQuorate }
        }

        private func waitUntilAllAreOnline(on host: String, _ cluster: TestCluster) throws {
            try cluster.waitUntil("four nodes are online", on: host) { view in
                view.quorum.isQuorate && view.nodes.filter { $0.state == .online }.count == 4
            }
        }
    }
}
