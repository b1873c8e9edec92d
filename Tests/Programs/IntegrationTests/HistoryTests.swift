import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// What leaders decided and why, as operators ask for it later.
    @Suite(.serialized, .lab("ithist"), .timeLimit(.minutes(5)))
    struct HistoryTests {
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
            let lines = try cluster.haven(leader, "history").split(separator: "\n")
            #expect(lines.first?.contains("VirtualIP started on ") == true)
            let line = try #require(lines.first { $0.contains(loss) })
            #expect(line.hasSuffix(": \(leader) is lost"))
            let number = try #require(line.split(separator: " ").first.map(String.init))
            try cluster.haven(leader, "history", "show", number, "--save", "/tmp/decision.json")
            let replayed = try cluster.shell(leader, "HAVEN_SOCKET=/none haven replay /tmp/decision.json")
            #expect(replayed.contains(loss) && replayed.contains("\(leader): -INFINITY - is lost"))
        }
    }
}
