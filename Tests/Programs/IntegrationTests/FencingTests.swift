import AdminAPI
import Lab
import Processes
import ReplicatedState
import Testing

extension IntegrationTests {
    /// Power-offs by our own IPMI client, by Debian's fence_ipmilan and by the lab's own outlets.
    @Suite(.serialized, .lab("itfence"))
    struct FencingTests {
        private static let address = TestCluster.virtualAddress

        @Test
        func `A node that lost its power is fenced over IPMI, and what must not run twice starts only then`() throws {
            let cluster = try TestCluster.current()
            try cluster.createIPMIDevices()
            try createWork(cluster)
            let active = try placeTogether(cluster)
            let other = try #require(["ctl1", "ctl2", "ctl3"].first { $0 != active })
            // A fence can take less time than a status query, so the BMC's replies are held back.
            let survivors = ["ctl1", "ctl2", "ctl3"].filter { $0 != active }
            let hold = """
                add table ip hold
                add chain ip hold replies { type filter hook input priority 0; }
                add rule ip hold replies ip saddr \(TestCluster.controllerAddress(active)) drop
                """
            for host in survivors { try cluster.shell(host, "nft '\(hold)'") }
            try cluster.lab.power(.off, active)
            // The address is back while the fence is still under way: it requires a lease alone.
            // It may even be back before the fence is ordered, which waits until no other voter hears the node.
            let early = try cluster.waitUntil("the address is back", on: other) {
                $0.place(of: "VirtualIP").map { $0 != active } == true && $0.fence(of: active) != nil
            }
            for host in survivors { try cluster.shell(host, "nft delete table ip hold") }
            let fence = try #require(early.fence(of: active))
            #expect(fence.outcome == .ordered, "\(fence)")
            #expect(early.place(of: "Database") == nil)
            #expect(early.resource("Database")?.reason.contains("until it is fenced") == true)
            let late = try cluster.waitUntil("the rest is back", on: other) {
                $0.place(of: "Database").map { $0 != active } == true
            }
            #expect(late.fence(of: active)?.outcome == .verified)
            try cluster.waitUntil("the fenced node rejoins by itself", on: active) { $0.online.count == 3 }
            #expect(try cluster.owners(of: Self.address).count == 1)
            #expect(try processes(of: "Database", cluster) == 1)
        }

        @Test
        func `A node that hangs is fenced by its outlet`() throws {
            let cluster = try TestCluster.current()
            try deleteDevices(cluster)
            try cluster.createOutlets()
            try createWork(cluster)
            let active = try placeTogether(cluster)
            let other = try #require(["ctl1", "ctl2", "ctl3"].first { $0 != active })
            let first = try #require(try cluster.lab.host(active).firstProcess)
            try cluster.shell(active, "pkill -STOP -f 'havend -[-]s'")
            let status = try cluster.waitUntil("everything runs elsewhere", on: other) {
                $0.place(of: "Database").map { $0 != active } == true && $0.place(of: "VirtualIP") != nil
            }
            #expect(status.fence(of: active)?.outcome == .verified)
            #expect(!first.isRunning)
            try cluster.waitUntil("the fenced node rejoins by itself", on: active) { $0.online.count == 3 }
            #expect(try processes(of: "Database", cluster) == 1)
        }

        /// Debian's agent finds the BMC by its name.
        @Test(arguments: ["fence_ipmilan", "fence_haven_ipmi"])
        func `An operator fences a node, which comes back`(agent: String) throws {
            let cluster = try TestCluster.current()
            try deleteDevices(cluster)
            let address = agent == "fence_ipmilan" ? { "\($0)-bmc" } : TestCluster.controllerAddress
            try cluster.createIPMIDevices(agent: agent, addressOf: address)
            let checks = try cluster.haven("ctl1", "stonith", "check")
            #expect(checks.contains("ipmi-ctl2: ok in") && checks.contains("ctl2 is on"), "\(checks)")
            let leader = try #require(cluster.status("ctl1")?.quorum.leader)
            let other = try #require(["ctl1", "ctl2", "ctl3"].first { $0 != leader })
            let first = try #require(try cluster.lab.host(other).firstProcess)
            try cluster.haven(leader, "stonith", "fence", other)
            #expect(!first.isRunning)
            let text = try cluster.haven(leader, "status")
            #expect(text.contains("off and verified") && text.contains("requested by an operator"), "\(text)")
            try cluster.waitUntil("it is back", on: other) { $0.online.count == 3 }
            #expect(try cluster.refused(1, leader, "stonith", "fence", "nobody").contains("nobody"))
            // It answers from its own log, which may still be catching up.
            try cluster.wait("it knows how it was fenced") {
                let history = try cluster.haven(other, "stonith", "history", other)
                return history.contains("by ipmi-\(other) from \(leader)") && history.contains("user 0 on")
            }
        }

        @Test
        func `An operator fences the leader, which hands over to the node that does it`() throws {
            let cluster = try TestCluster.current()
            try deleteDevices(cluster)
            try cluster.createIPMIDevices()
            let leader = try #require(cluster.status("ctl1")?.quorum.leader)
            let other = try #require(["ctl1", "ctl2", "ctl3"].first { $0 != leader })
            let first = try #require(try cluster.lab.host(leader).firstProcess)
            try cluster.haven(other, "stonith", "fence", leader)
            #expect(!first.isRunning)
            let history = try cluster.haven(other, "stonith", "history", leader)
            #expect(history.contains("by ipmi-\(leader) from ") && !history.contains("from \(leader)"), "\(history)")
            try cluster.waitUntil("it is back", on: other) { $0.online.count == 3 }
        }

        @Test
        func `A wrong password is told, and what requires the fence stays where it may still run`() throws {
            let cluster = try TestCluster.current()
            try deleteDevices(cluster)
            try createWork(cluster)
            let active = try placeTogether(cluster)
            let other = try #require(["ctl1", "ctl2", "ctl3"].first { $0 != active })
            for host in cluster.lab.hosts {
                try TestCluster.shell(host, "umask 077; printf wrongwrong >/etc/haven-lab/wrong.password")
            }
            try cluster.createIPMIDevices(passwordOf: { _ in "wrong" }, on: other)
            try cluster.lab.power(.off, active)
            // The address needs no fence: it moves when the lease is over, which may be later than the failure.
            let status = try cluster.waitUntil("the failure is told, and the address is elsewhere", on: other) {
                guard case .failed = $0.fence(of: active)?.outcome else { return false }
                return $0.place(of: "VirtualIP").map { $0 != active } ?? false
            }
            #expect(status.resource("Database")?.state == .blocked)
            #expect(status.resource("Database")?.reason.contains(active) == true)
            let text = try cluster.haven(other, "status")
            #expect(text.contains("ipmi-\(active)"), "\(text)")
            #expect(!text.contains("wrongwrong"))
            // With the right one the fence that is tried again succeeds, and then all runs.
            try deleteDevices(cluster, on: other)
            try cluster.createIPMIDevices(on: other)
            try cluster.waitUntil("the database runs", on: other) {
                $0.place(of: "Database").map { $0 != active } == true
            }
            try cluster.waitUntil("all are back", on: other) { $0.online.count == 3 }
        }

        @Test
        func `A BMC that does not answer holds up only what needs it, and is told`() throws {
            let cluster = try TestCluster.current()
            try deleteDevices(cluster)
            try createWork(cluster)
            let active = try placeTogether(cluster)
            let other = try #require(["ctl1", "ctl2", "ctl3"].first { $0 != active })
            // Nothing has these addresses: requests vanish.
            try cluster.createIPMIDevices(addressOf: { "10.99.2.9\($0.suffix(1))" }, on: other)
            try cluster.haven(other, "property", "set", "stonith-timeout=5s")
            try cluster.lab.power(.off, active)
            let early = try cluster.waitUntil("the address is back", on: other) {
                $0.place(of: "VirtualIP").map { $0 != active } == true
            }
            #expect(early.place(of: "Database") == nil)
            let status = try cluster.waitUntil("the failure is told", on: other) {
                if case .failed = $0.fence(of: active)?.outcome { true } else { false }
            }
            #expect(status.quorum.isQuorate && status.online.count == 2)
            #expect(status.resource("Database")?.state == .blocked)
            #expect(try cluster.haven(other, "status").contains("ipmi-\(active)"))
            // The agents that wait for a BMC keep no agent of the cluster from its work.
            try cluster.haven(other, "property", "set", "stonith-timeout=30s")
            try deleteDevices(cluster, on: other)
            try cluster.createIPMIDevices(on: other)
            try cluster.waitUntil("the database runs", on: other) {
                $0.place(of: "Database").map { $0 != active } == true
            }
            try cluster.waitUntil("all are back", on: other) { $0.online.count == 3 }
        }

        private func deleteDevices(_ cluster: TestCluster, on host: String = "ctl1") throws {
            for device in try #require(cluster.status(host)).fenceDevices {
                try cluster.haven(host, "stonith", "delete", device.name)
            }
        }

        /// A virtual IP, which requires a lease, and a process, which requires the fence.
        private func createWork(_ cluster: TestCluster) throws {
            guard try #require(cluster.status("ctl1")).resource("Database") == nil else { return }
            try cluster.createAddress(Self.address)
            try cluster.haven(
                "ctl1",
                "resource",
                "create",
                "Database",
                "process",
                "command=/bin/tail -f /etc/passwd"
            )
        }

        /// Brings both to one node that does not lead and returns its name.
        private func placeTogether(_ cluster: TestCluster) throws -> String {
            let status = try cluster.waitUntil("all is well", on: "ctl1") {
                $0.online.count == 3 && $0.place(of: "VirtualIP") != nil && $0.place(of: "Database") != nil
            }
            let node = try #require(status.online.first { $0 != status.quorum.leader })
            for resource in ["VirtualIP", "Database"] { try cluster.haven("ctl1", "resource", "move", resource, node) }
            try cluster.waitUntil("both run on \(node)", on: "ctl1") {
                $0.place(of: "VirtualIP") == node && $0.place(of: "Database") == node
            }
            return node
        }

        private func processes(of resource: String, _ cluster: TestCluster) throws -> Int {
            try cluster.lab.hosts.reduce(0) { count, host in
                let found = try host.run(["pgrep", "-fc", "^/bin/tail -f /etc/passwd"]).output.text
                return count + (Int(found.prefix { $0 != "\n" }) ?? 0)
            }
        }
    }
}
