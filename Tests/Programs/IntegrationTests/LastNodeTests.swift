import AdminAPI
import Lab
import ReplicatedState
import Testing

extension IntegrationTests {
    /// Two nodes without fence devices, with `last-node-serves`.
    @Suite(.serialized, .lab("itlast", hosts: 2, isSetUp: false), .timeLimit(.minutes(5)))
    struct LastNodeTests {
        private static let address = TestCluster.virtualAddress

        @Test
        func `The survivor serves, also after booting alone, and yields to another host`() throws {
            let cluster = try TestCluster.current()
            try cluster.haven("ctl1", "cluster", "setup", "--start", "--last-node-serves", "pair", "ctl1", "ctl2")
            try cluster.waitUntil("both are online", on: "ctl1") { $0.online.count == 2 }
            try cluster.createAddress(Self.address)
            try cluster.haven("ctl1", "lb", "listener", "create", "page", "bind=\(Self.address):80", "service=metrics")
            try waitUntilServed(cluster)
            let first = try #require(cluster.owners(of: Self.address).first)
            try restoresRoute(on: first, cluster)
            let last = first == "ctl1" ? "ctl2" : "ctl1"

            try cluster.lab.power(.off, first)
            try waitUntilServed(cluster)
            try cluster.lab.power(.off, last)
            try cluster.lab.power(.on, last)
            try waitUntilServed(cluster)
            try cluster.waitUntil("the status shows the claim", on: last) {
                $0.quorum.claimed == ["VirtualIP"] && $0.place(of: "VirtualIP") == last
            }

            try cluster.shell("client", "ip addr add \(Self.address)/32 dev eth0")
            try cluster.wait("the node yields") { try cluster.owners(of: Self.address).isEmpty }
            try cluster.shell("client", "ip addr del \(Self.address)/32 dev eth0")
            try waitUntilServed(cluster)

            try cluster.waitUntil("only the peer's absence is reported", on: last) {
                ClusterHealth($0).level == .warning && !ClusterHealth($0).summary.contains("UNCLEAN")
            }
            try cluster.haven(last, "property", "set", "stonith-timeout=66s", "--wait=60")

            try cluster.lab.power(.on, first)
            try cluster.waitUntil("the peer has joined", on: first) { $0.quorum.isQuorate && $0.online.count == 2 }
            #expect(try cluster.haven(first, "property", "show").contains("66s"))
            try cluster.waitUntil("a leader has taken over", on: last) {
                $0.quorum.isQuorate && $0.quorum.claimed == nil && $0.place(of: "VirtualIP") != nil
            }
            try cluster.wait("one owner is left") { try cluster.owners(of: Self.address).count == 1 }
        }

        private func restoresRoute(on holder: String, _ cluster: TestCluster) throws {
            let route = "198.51.100.0/24 dev eth0 src \(Self.address)"
            let master = "master=/usr/bin/env ip route replace \(route)"
            try cluster.haven(holder, "resource", "notify", "create", "route", "resources=VirtualIP", master)
            for fault in ["true", "ip addr del \(Self.address)/24 dev eth0"] {
                try cluster.shell(holder, fault)
                try cluster.wait("the route is there after: \(fault)") {
                    try cluster.shell(holder, "ip route").contains("198.51.100.0/24")
                }
            }
        }

        private func waitUntilServed(_ cluster: TestCluster) throws {
            let request = "curl -sm1 -o /dev/null -w '%{http_code}' http://\(Self.address)/metrics || true"
            try cluster.wait("a client is served") { try cluster.shell("client", request) == "200" }
        }
    }
}
