import AdminAPI
import Foundation
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Resources that run on all nodes at once, with agents that are run unmodified.
    @Suite(.serialized, .lab("itclone"))
    struct CloneTests {
        @Test
        func `A copy runs on every node, and the resource on one again when the clone is taken back`() throws {
            let cluster = try TestCluster.current()
            try cluster.haven(
                "ctl1",
                "resource",
                "create",
                "App",
                "process",
                "command=/bin/tail -f /etc/hostname",
                "clone"
            )
            func processes() throws -> [String] {
                try cluster.lab.hosts.filter { host in
                    try host.run(["pgrep", "-f", "^/bin/tail -f /etc/hostname"]).isSuccess
                }.map(\.name)
            }
            try cluster.waitUntil("there are three", on: "ctl2") { status in
                ["ctl1", "ctl2", "ctl3"].allSatisfy { name in status.place(of: "App:" + name) == name }
            }
            #expect(try processes() == ["ctl1", "ctl2", "ctl3"])
            let text = try cluster.haven("ctl3", "status")
            #expect(text.contains("  Clone Set: App-clone [App]:\n    Started: [ ctl1 ctl2 ctl3 ]\n"), "\(text)")

            try cluster.shell("ctl2", "pkill -9 -f '^/bin/tail -f /etc/hostname'")
            try cluster.waitUntil("the copy that died is back", on: "ctl1") {
                $0.resource("App:ctl2")?.failures.isEmpty == false && $0.place(of: "App:ctl2") == "ctl2"
            }
            #expect(try processes().count == 3)

            try cluster.haven("ctl1", "resource", "unclone", "App")
            let status = try cluster.waitUntil("it runs as one", on: "ctl2") { $0.place(of: "App") != nil }
            let place = try #require(status.place(of: "App"))
            #expect(try processes() == [place])
            try cluster.haven("ctl1", "resource", "delete", "App")
            try cluster.wait("it is stopped") { try processes().isEmpty }
        }

        @Test(.enabled(if: hasStateful, "needs the package pacemaker-resource-agents"))
        func `Copies follow two promoted ones, and stop only once what replaces them runs`() throws {
            let cluster = try TestCluster.current()
            try cluster.shell(
                "ctl1",
                """
                set -e
                haven resource create Disk ocf:pacemaker:Stateful promotable promoted-max=2
                haven resource create Mount ocf:heartbeat:Dummy meta target-role=Stopped clone
                haven resource create Spare ocf:heartbeat:Dummy meta target-role=Stopped
                haven constraint colocation add Mount with Promoted Disk
                haven resource enable Mount
                """
            )
            func hosts(_ test: String) throws -> [String] {
                try cluster.lab.hosts.filter { try $0.run(["sh", "-c", test]).isSuccess }.map(\.name)
            }
            func mounted() throws -> [String] { try hosts("test -e /run/resource-agents/Dummy-Mount.state") }
            try cluster.wait("there is one beside each") {
                try mounted().count == 2 && mounted() == hosts("grep -qx Promoted /run/Stateful-Disk.state")
            }
            let place = try #require(try mounted().first)
            try cluster.shell(
                "ctl1",
                "haven constraint order start Spare then stop Mount && haven resource disable Mount"
            )
            try cluster.wait("the order is named") {
                try cluster.haven("ctl2", "why", "Mount:\(place)").contains("waits for Spare (constraint order-Spare-")
            }
            #expect(try mounted().count == 2)
            try cluster.haven("ctl1", "resource", "enable", "Spare")
            try cluster.wait("they are stopped") { try mounted().isEmpty }
            for name in ["Mount", "Spare", "Disk"] { try cluster.haven("ctl1", "resource", "delete", name) }
        }

        @Test
        func `Copies that differ know their numbers, and those of a node in standby go elsewhere`() throws {
            let cluster = try TestCluster.current()
            try cluster.haven(
                "ctl1",
                "resource",
                "create",
                "Worker",
                "process",
                "command=/bin/sleep 4713",
                "clone",
                "globally-unique=true",
                "clone-max=4",
                "clone-node-max=2"
            )
            /// The copies that run on each node, by what their processes know.
            func copies() throws -> [[String]] {
                let script =
                    "for pid in $(pgrep -x -f '/bin/sleep 4713'); do tr '\\0' '\\n' </proc/$pid/environ; done"
                return try ["ctl1", "ctl2", "ctl3"].map { host in
                    try cluster.shell(host, script).split(separator: "\n").filter { $0.hasPrefix("HAVEN_RESOURCE=") }
                        .map { String($0.dropFirst("HAVEN_RESOURCE=".count)) }.sorted()
                }
            }
            let all = (0..<4).map { "Worker:\($0)" }
            try cluster.waitUntil("there are four", on: "ctl2") { status in
                all.allSatisfy { status.place(of: $0) != nil }
            }
            var found = try copies()
            #expect(found.joined().sorted() == all && found.allSatisfy { (1...2).contains($0.count) }, "\(found)")
            try cluster.haven("ctl1", "node", "standby", "ctl1")
            try cluster.waitUntil("they left ctl1", on: "ctl2") { status in
                all.allSatisfy { status.place(of: $0).map { $0 != "ctl1" } == true }
            }
            found = try copies()
            #expect(found.joined().sorted() == all && found.map(\.count) == [0, 2, 2], "\(found)")
            let text = try cluster.haven("ctl3", "status")
            #expect(text.contains("  Clone Set: Worker-clone [Worker] (unique):\n    Worker:0"), "\(text)")
            try cluster.haven("ctl1", "node", "unstandby", "ctl1")
            try cluster.haven("ctl1", "resource", "delete", "Worker")
            try cluster.wait("they are stopped") { try copies().joined().isEmpty }
        }

        @Test(.enabled(if: hasStateful, "needs the package pacemaker-resource-agents"))
        func `One copy is promoted, its address follows, and both move when its node loses power`() throws {
            let cluster = try TestCluster.current()
            try cluster.createOutlets()
            try cluster.haven(
                "ctl1",
                "resource",
                "create",
                "DB",
                "ocf:pacemaker:Stateful",
                "op",
                "monitor",
                "interval=1s",
                "promotable"
            )
            try cluster.createAddress(TestCluster.virtualAddress)
            try cluster.haven("ctl1", "constraint", "colocation", "add", "VirtualIP", "with", "Promoted", "DB-clone")
            func roles() throws -> [String] {
                try cluster.lab.hosts.filter(\.isOn).map { host in
                    let state = try host.run(["cat", "/run/Stateful-DB.state"]).output.text
                    return String(state.prefix { $0 != "\n" })
                }
            }
            // Whoever cannot say where it wants to be promoted is given half a minute.
            let before = try cluster.waitUntil("one is promoted", on: "ctl2") {
                $0.place(of: "DB:promoted") != nil && $0.place(of: "VirtualIP") == $0.place(of: "DB:promoted")
            }
            let first = try #require(before.place(of: "DB:promoted"))
            #expect(try roles().sorted() == ["Promoted", "Unpromoted", "Unpromoted"])
            let text = try cluster.haven("ctl1", "status")
            #expect(text.contains("    Promoted: [ \(first) ]\n    Unpromoted: [ "), "\(text)")

            let witness = try #require(["ctl1", "ctl2", "ctl3"].first { $0 != first })
            try cluster.lab.power(.off, first)
            try cluster.waitUntil("another one is promoted", on: witness) {
                guard let place = $0.place(of: "DB:promoted") else { return false }
                return place != first && $0.place(of: "VirtualIP") == place
            }
            try cluster.waitUntil("the node is back, unpromoted", on: witness) {
                $0.online.count == 3 && $0.place(of: "DB:\(first)") == first
            }
            #expect(try roles().sorted() == ["Promoted", "Unpromoted", "Unpromoted"])

            try cluster.haven(witness, "resource", "move", "DB-clone", first)
            #expect(cluster.status(witness)?.place(of: "DB:promoted") == first)
            #expect(try roles().sorted() == ["Promoted", "Unpromoted", "Unpromoted"])
        }

        static let hasStateful = FileManager.default.isExecutableFile(
            atPath: "/usr/lib/ocf/resource.d/pacemaker/Stateful"
        )
    }
}
