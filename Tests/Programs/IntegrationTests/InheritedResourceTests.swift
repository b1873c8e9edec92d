import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Resources that a killed agent leaves running, and that its successor's snapshot lacks or defines otherwise.
    @Suite(.serialized, .lab("itheir"), .timeLimit(.minutes(8)))
    struct InheritedResourceTests {
        @Test
        func `A resource that is deleted while its agent is down is stopped`() throws {
            let cluster = try prepared()
            let holder = try create("App", "process command='/bin/sleep 1000'", cluster)
            try withoutAgent(on: holder, cluster) { try cluster.haven($0, "resource", "delete", "App") }
            try cluster.wait("its process ends") {
                try !cluster.run(holder, ["pgrep", "-f", "^/bin/sleep 1000"]).isSuccess
            }
        }

        @Test
        func `A resource whose parameters have changed is stopped before it starts elsewhere`() throws {
            let cluster = try prepared()
            _ = try create("Job", "ocf:heartbeat:Dummy state=/run/first", cluster)
            // This stop takes a snapshot.
            try cluster.haven("ctl1", "cluster", "stop", "--all", "--leave-running")
            for host in cluster.lab.hosts { try cluster.waitForAgentExit(on: host.name) }
            for host in cluster.lab.hosts { try cluster.haven(host.name, "cluster", "start") }
            try cluster.waitUntil("it is adopted", on: "ctl1") { $0.online.count == 3 && $0.place(of: "Job") != nil }
            try cluster.haven("ctl1", "resource", "update", "Job", "state=/run/second", "--wait")
            let holder = try #require(cluster.status("ctl1")?.place(of: "Job"))
            try cluster.shell(holder, "test -e /run/second")
            try withoutAgent(on: holder, cluster) { try cluster.haven($0, "resource", "ban", "Job", holder) }
            try cluster.waitUntil("it has moved", on: "ctl1") { ($0.place(of: "Job") ?? holder) != holder }
            #expect(try cluster.shell(holder, "find /run -maxdepth 1 -name second") == "")
        }

        /// A cluster that waits for a lost node, and neither fences it nor gives its resources away.
        private func prepared() throws -> TestCluster {
            let cluster = try TestCluster.current()
            if try #require(cluster.status("ctl1")).fenceDevices.isEmpty { try cluster.createIPMIDevices() }
            try cluster.haven("ctl1", "property", "set", "fence-grace=5m")
            return cluster
        }

        /// Returns the node on which the resource starts.
        private func create(_ name: String, _ definition: String, _ cluster: TestCluster) throws -> String {
            try cluster.shell("ctl1", "haven resource create \(name) \(definition) --wait")
            return try #require(cluster.status("ctl1")?.place(of: name))
        }

        /// Kills an agent and delays its restart; `body` gets another node.
        private func withoutAgent(on host: String, _ cluster: TestCluster, _ body: (String) throws -> Void) throws {
            let other = host == "ctl1" ? "ctl2" : "ctl1"
            try cluster.shell(host, "pkill -STOP -o -x havend; pkill -KILL -f 'haven[d] --state'")
            try cluster.waitUntil("\(host) is lost", on: other) { $0.quorum.isQuorate && $0.state(of: host) == .lost }
            try body(other)
            try cluster.shell(host, "pkill -CONT -o -x havend")
            try cluster.waitUntil("\(host) is back", on: other) { $0.state(of: host) == .online }
        }
    }
}
