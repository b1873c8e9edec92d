import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// What leaders decided and why, as operators ask for it later.
    @Suite(.serialized, .lab("ithist"), .timeLimit(.minutes(5)))
    struct HistoryTests {
        private func decisions(_ cluster: TestCluster, _ node: String) throws -> [Substring] {
            try cluster.haven(node, "history").split(separator: "\n").filter { $0.first?.isNumber == true }
        }

        @Test
        func `What leaders decided is known after their loss, and is decided again without a cluster`() throws {
            let cluster = try TestCluster.current()
            try cluster.createAddress(TestCluster.virtualAddress)
            let status = try cluster.waitUntil("it is there", on: "ctl1") { $0.place(of: "VirtualIP") != nil }
            let leader = try #require(status.quorum.leader)
            if status.place(of: "VirtualIP") != leader {
                try cluster.haven("ctl1", "resource", "move", "VirtualIP", leader)
            }
            try cluster.wait("the start is known") {
                try cluster.haven(leader, "history", "VirtualIP").contains("VirtualIP started on ")
            }
            try cluster.haven(leader, "resource", "disable", "VirtualIP")
            try cluster.wait("the stop is a decision") {
                try decisions(cluster, leader).last?.contains("VirtualIP stopped on \(leader)") == true
            }
            try cluster.haven(leader, "resource", "enable", "VirtualIP")
            try cluster.wait("the start is a decision") {
                try decisions(cluster, leader).last?.contains("VirtualIP started on ") == true
            }
            let enabled = try cluster.waitUntil("it is there again", on: leader) { $0.place(of: "VirtualIP") != nil }
            if enabled.place(of: "VirtualIP") != leader {
                try cluster.haven(leader, "resource", "move", "VirtualIP", leader)
            }
            let assignments = "grep -c 'VirtualIP is assigned to \(leader)' /var/log/haven/havend.log"
            let logged = try cluster.shell(leader, assignments)
            try cluster.lab.power(.off, leader)
            let other = leader == "ctl1" ? "ctl2" : "ctl1"
            try cluster.waitUntil("it is elsewhere", on: other) {
                $0.place(of: "VirtualIP").map { $0 != leader } == true
            }
            let loss = "VirtualIP failed over from \(leader) to "
            try cluster.wait("the loss is known") { try cluster.haven(other, "history").contains(loss) }
            #expect(try cluster.run(other, ["haven", "history"]).errors.text.contains("no response from \(leader)"))
            try cluster.lab.power(.on, leader)
            try cluster.waitUntil("it is back", on: other) { $0.online.count == 3 }
            // That was the word of the new leader; the one that is back answers from what it hears itself.
            try cluster.wait("it knows of its loss") { try cluster.haven(leader, "history").contains(loss) }
            try cluster.wait("it has the summary of its loss") {
                try cluster.haven(leader, "history").split(separator: "\n").contains {
                    $0.contains("failover: \(leader) was lost; detected ") && $0.contains("; VIP answered ")
                }
            }
            let history = try cluster.haven(leader, "history")
            #expect(history.contains("root on \(leader) changed the configuration"))
            #expect(history.ranges(of: "resource VirtualIP added").count == 1)
            #expect(try cluster.shell(leader, assignments) == logged, "replayed entries were logged")
            let lines = try decisions(cluster, leader)
            #expect(lines.first?.contains("VirtualIP started on ") == true)
            let line = try #require(lines.first { $0.contains(loss) })
            #expect(line.hasSuffix(": \(leader) is lost"))
            let number = try #require(line.split(separator: " ").first.map(String.init))
            // The file is on the lab host.
            try cluster.haven(leader, "history", "show", number, "--save", "/tmp/decision.json")
            let replayed = try cluster.shell(leader, "HAVEN_SOCKET=/none haven replay /tmp/decision.json")
            #expect(replayed.contains(loss) && replayed.contains("\(leader): -INFINITY - is lost"))
        }
    }
}
