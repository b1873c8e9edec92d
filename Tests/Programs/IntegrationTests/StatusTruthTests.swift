import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    @Suite(.serialized, .lab("ittruth"), .timeLimit(.minutes(4)))
    struct StatusTruthTests {
        @Test
        func `Status and its check follow a node that stops, one that is fenced, and the loss of quorum`() throws {
            let cluster = try TestCluster.current()
            try WebServers.start(on: cluster)
            try cluster.createAddress(TestCluster.virtualAddress)
            try cluster.haven("ctl1", "lb", "listener", "create", "web", "bind=10.99.0.30:80", "mode=http")
            try cluster.haven("ctl1", "lb", "listener", "set", "web", "http-request=deny if { src 192.0.2.1 }")
            try expectCheck(cluster, 2, "listener web has no servers")
            try cluster.haven("ctl1", "lb", "server", "add", "web", "ctl1", "10.99.0.11:5000")
            try cluster.waitUntil("the address runs", on: "ctl1") { $0.place(of: "VirtualIP") != nil }
            try cluster.haven("ctl1", "resource", "move", "VirtualIP", "ctl2")
            try expectCheck(cluster, 0, "HAVEN OK - 3 of 3 nodes online")
            try cluster.wait("a client is served") { try cluster.fetch("http://10.99.0.30/") != nil }
            try expect(cluster, ["lb", "status"], "Seen by ctl2, which holds 10.99.0.30\n")
            try expect(cluster, ["lb", "why", "web"], "Seen by ctl2, which holds", " ctl1 10.99.0.100:")

            try cluster.haven("ctl3", "cluster", "stop")
            try expect(cluster, ["status"], "OFFLINE: [ ctl3 ]", "ctl3: stopped cleanly")
            try expectCheck(cluster, 1, "node ctl3 is OFFLINE (stopped)")
            try cluster.haven("ctl3", "cluster", "start")
            try expect(cluster, ["quorum", "status"], "Votes: 3 of 3 heard")

            try cluster.lab.power(.off, "ctl3")
            try expect(cluster, ["status"], "OFFLINE: [ ctl3 ]", "ctl3: UNCLEAN (offline)")
            try cluster.confirmOff("ctl3", on: "ctl1")
            // It loses its vote once the others can fence each other.
            try cluster.createOutlets(for: ["ctl1", "ctl2"])
            try expect(cluster, ["quorum", "status"], "Votes: 2 of 2 heard", "ctl3: OFFLINE, fenced")
            try cluster.haven("ctl1", "stonith", "delete", "outlets")

            try cluster.haven("ctl1", "resource", "move", "VirtualIP", "ctl1")
            try cluster.lab.power(.off, "ctl2")
            try expectCheck(cluster, 2, "no quorum on ctl1")
            // A restarted agent has applied none of its log yet.
            try cluster.lab.power(.off, "ctl1")
            try cluster.lab.power(.on, "ctl1")
            try expect(
                cluster,
                ["status"],
                "OFFLINE: [ ctl2 ctl3 ]",
                "Fenced: [ ctl3 ]",
                "IPaddr2): UNKNOWN - no quorum"
            )
            try expect(cluster, ["lb", "status"], "loads the current listeners once there is a leader")
        }

        private func expect(_ cluster: TestCluster, _ command: [String], _ parts: String...) throws {
            var text = ""
            try cluster.wait("\(parts) in: \(text)") {
                text = try cluster.run("ctl1", ["haven"] + command).output.text
                return parts.allSatisfy(text.contains)
            }
        }

        private func expectCheck(_ cluster: TestCluster, _ code: Int32, _ part: String) throws {
            var text = ""
            try cluster.wait("\(code) with \(part): \(text)") {
                let result = try cluster.run("ctl1", ["haven", "status", "--check"])
                text = result.output.text
                return result.exit == .exited(code: code) && text.contains(part)
            }
        }
    }
}
