import AdminAPI
import Foundation
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Heartbeat addresses that change, on a cluster with a single link.
    @Suite(.serialized, .lab("itreaddress", isSetUp: false))
    struct NodeAddressTests {
        private static let hosts = ["ctl1", "ctl2", "ctl3"]

        /// The address of a host after so many changes.
        private func address(_ host: String, _ generation: Int) -> String {
            "10.99.1.\(generation + 1)\(host.suffix(1))"
        }

        private func ip(_ cluster: TestCluster, _ verb: String, _ host: String, _ generation: Int) throws {
            // Without promote_secondaries the kernel removes the new address with the old one.
            try cluster.shell(host, "echo 1 >/proc/sys/net/ipv4/conf/eth1/promote_secondaries")
            try cluster.shell(host, "ip address \(verb) \(address(host, generation))/24 dev eth1")
        }

        private func change(_ cluster: TestCluster, _ hosts: [String], to generation: Int, on node: String) throws {
            let words = ["haven", "node", "address"] + hosts.map { "\($0)=\(address($0, generation))" }
            try cluster.wait("the new addresses are reported and taken") { try cluster.run(node, words).isSuccess }
        }

        private func waitForLinks(_ cluster: TestCluster, of host: String, from generation: Int) throws {
            try cluster.wait("the links of \(host) use its new address") {
                let links = cluster.status(host)?.links ?? []
                let local = address(host, generation)
                return links.count == 2 && links.allSatisfy { $0.state == .up && "\($0.local)" == local }
            }
        }

        @Test
        func `Addresses change while nodes run, and while they are stopped`() throws {
            let cluster = try TestCluster.current()
            try withMistypedAddresses(cluster)
            let nodes = Self.hosts.map { "\($0)=\(address($0, 0))" }
            let setup = try cluster.run("ctl1", ["haven", "cluster", "setup", "--start", "--name", "moving"] + nodes)
            try #require(setup.isSuccess, "\(setup.errors.text)")
            #expect(!setup.errors.text.contains("does not have"))
            try cluster.waitUntil("all nodes are online", on: "ctl1") { $0.online.count == 3 }
            try cluster.wait("an address that the node lacks is refused") {
                let words = ["haven", "node", "address", "ctl2=10.99.1.99"]
                return try cluster.run("ctl1", words).errors.text.contains("ctl2 does not have the address")
            }
            let own = try cluster.refused(1, "ctl1", "resource", "create", "Own", "IPaddr2", "ip=10.99.0.12")
            #expect(own.contains("is an address of node ctl2"))
            try whileRunning(cluster)
            try overFallbackLinks(cluster)
            try whileStopped(cluster)
        }

        /// The local node is listed last, and could bind the addresses of the other.
        private func withMistypedAddresses(_ cluster: TestCluster) throws {
            let script: String = """
                echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind
                haven cluster setup typo ctl2=10.99.1.92,10.99.0.12 ctl1=10.99.1.11,10.99.0.91 2>&1
                echo 0 >/proc/sys/net/ipv4/ip_nonlocal_bind
                haven cluster destroy --all
                """
            let output: String = try cluster.shell("ctl1", script)
            #expect(output.contains("ctl1 does not have the address 10.99.0.91 (it has 10.99.0.11, 10.99.1.11"))
            #expect(output.contains("ctl2 does not have the address 10.99.1.92 (it has 10.99.0.12, 10.99.1.12"))
        }

        /// The cluster file has left `heartbeat-fallback` on, and a starting agent knows the links without its log.
        private func overFallbackLinks(_ cluster: TestCluster) throws {
            try cluster.haven("ctl3", "cluster", "stop")
            try cluster.shell("ctl3", "ip link set eth1 down")
            try cluster.haven("ctl3", "cluster", "start")
            try cluster.waitUntil("it joins over the service network", on: "ctl3") { status in
                status.quorum.isQuorate && status.links?.count(where: { $0.isFallback == true }) == 2
            }
            try cluster.shell("ctl3", "ip link set eth1 up")
            try waitForLinks(cluster, of: "ctl3", from: 1)
            try cluster.haven("ctl1", "property", "set", "heartbeat-fallback=false")
            try cluster.wait("the links are gone") { try !cluster.haven("ctl3", "link", "status").contains("fallback") }
        }

        private func whileRunning(_ cluster: TestCluster) throws {
            try cluster.createAddress(TestCluster.virtualAddress)
            let before = try cluster.waitUntil("it runs", on: "ctl1") { $0.place(of: "VirtualIP") != nil }
            func disturbances() throws -> [String] {
                let script = "grep -cE 'lease ended|is lost|in term|goes to' /var/log/haven/havend.log || true"
                return try Self.hosts.map { try cluster.shell($0, script) }
            }
            let counts = try disturbances()
            for host in Self.hosts { try ip(cluster, "add", host, 1) }
            let leader = try #require(before.quorum.leader)
            try change(cluster, [leader], to: 1, on: "ctl2")
            let nodes = Self.hosts.map { "{name: \($0), addresses: [\(address($0, 1))]}" }.joined(separator: ", ")
            let file = """
                cluster: moving
                nodes: [\(nodes)]
                resources:
                  - {name: VirtualIP, agent: IPaddr2, parameters: {ip: \(TestCluster.virtualAddress), cidr_netmask: 24}}
                """
            try cluster.shell("ctl3", "haven apply -f -", input: file)
            for host in Self.hosts { try waitForLinks(cluster, of: host, from: 1) }
            for host in Self.hosts { try ip(cluster, "del", host, 0) }
            for host in Self.hosts {
                try cluster.wait("\(host) has closed the former sockets") {
                    try !cluster.shell(host, "ss -Huan sport = 5480").contains("10.99.1.1")
                }
            }
            let after = try cluster.waitUntil("all are online", on: "ctl1") { $0.online.count == 3 }
            #expect(after.place(of: "VirtualIP") == before.place(of: "VirtualIP") && after.fences.isEmpty)
            #expect(try disturbances() == counts, "\(cluster.logs())")
        }

        /// The stopped node misses both its own new address and that of the leader.
        private func whileStopped(_ cluster: TestCluster) throws {
            try cluster.haven("ctl3", "cluster", "stop")
            let status = try cluster.waitUntil("another node leads", on: "ctl1") {
                $0.quorum.leader == "ctl1" || $0.quorum.leader == "ctl2"
            }
            let leader = try #require(status.quorum.leader)
            for host in [leader, "ctl3"] { try ip(cluster, "add", host, 2) }
            try change(cluster, [leader, "ctl3"], to: 2, on: leader)
            try cluster.wait("the running nodes use the new address") {
                cluster.status(leader)?.links?.contains { "\($0.local)" == address(leader, 2) } == true
            }
            for host in [leader, "ctl3"] { try ip(cluster, "del", host, 1) }
            #expect(
                try cluster.refused(1, "ctl3", "node", "address", "--local", "ctl3=10.99.1.99").contains("not have")
            )
            try cluster.haven("ctl3", "node", "address", "--local", "ctl3=\(address("ctl3", 2))")
            try cluster.haven("ctl3", "cluster", "start")
            try cluster.waitUntil("it is back", on: leader) { $0.online.count == 3 }
            try waitForLinks(cluster, of: "ctl3", from: 2)
            try cluster.wait("its identity has the configured addresses") {
                try !cluster.shell("ctl3", "cat /var/lib/haven/identity.json").contains("pendingAddresses")
            }
        }
    }
}
