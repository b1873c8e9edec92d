import AdminAPI
import Foundation
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Agents beside an operator who saves and reloads the firewall.
    @Suite(.serialized, .lab("itruleset"))
    struct SavedRulesetTests {
        private static let address = TestCluster.virtualAddress

        /// The ruleset's generation after one transaction of this function's own.
        private func generation(_ host: String, _ cluster: TestCluster) throws -> Int {
            let echo = try cluster.shell(host, "nft --echo --handle 'add table ip probe; delete table ip probe'")
            return try #require(echo.firstMatch(of: /new generation (\d+)/).flatMap { Int($0.1) }, "\(echo)")
        }

        private func ping(_ cluster: TestCluster, count: Int = 1) throws -> Bool {
            try cluster.lab.client.run(["ping", "-c", "\(count)", "-i", "0.1", "-W", "1", Self.address]).isSuccess
        }

        private func holder(_ cluster: TestCluster) throws -> String {
            try #require(
                try cluster.waitUntil("the VIP runs", on: "ctl1") { $0.place(of: "VIP") != nil }.place(of: "VIP")
            )
        }

        @Test
        func `Renewals commit nothing, and a saved ruleset loads without granting a lease`() throws {
            let cluster = try TestCluster.current()
            try cluster.haven("ctl1", "property", "set", "stonith-enabled=false")
            try cluster.createAddress(Self.address, named: "VIP")
            // A busy host can cost the node its lease, which is a change; one quiet period is the evidence.
            try cluster.wait("the VIP answers over several leases in one generation") {
                let active = try holder(cluster)
                let before = try generation(active, cluster)
                return try ping(cluster, count: 15) && ping(cluster) && generation(active, cluster) == before + 1
                    && cluster.owners(of: Self.address) == [active]
            }
            for host in ["ctl1", "ctl2", "ctl3"] {
                try cluster.shell(host, "nft list ruleset >/run/saved.nft && nft -f /run/saved.nft")
                try cluster.wait("\(host) restores its tables") {
                    try cluster.shell(host, "cat /var/log/haven/havend.log").contains("they were restored")
                }
            }
            try cluster.wait("the VIP answers again") { try ping(cluster) }

            var active = ""
            try cluster.wait("the holder is frozen after its lease was saved") {
                active = try holder(cluster)
                let saved = try cluster.shell(active, "nft list ruleset | tee /run/saved.nft")
                try cluster.shell(active, "kill -STOP $(pidof havend haven-guard)")
                if saved.contains("2s240ms expires"), try cluster.owners(of: Self.address).contains(active) {
                    return true
                }
                try cluster.shell(active, "kill -CONT $(pidof havend haven-guard)")
                return false
            }
            // The saved lease is made to last, so that its expiry cannot explain the silence.
            try cluster.shell(active, "sed -i -E 's/2s240ms expires [0-9a-z]+/1h expires 1h/' /run/saved.nft")
            for first in ["", "flush ruleset"] {
                try cluster.shell(active, "{ echo '\(first)'; cat /run/saved.nft; } | nft -f -")
                #expect(try !cluster.lab.host(active).run(["ping", "-c", "1", "-W", "1", Self.address]).isSuccess)
            }
            try cluster.shell(active, "kill -CONT $(pidof havend haven-guard)")
            try cluster.waitUntil("the node is back", on: active) { $0.online.count == 3 }
            try cluster.wait("one node has the VIP") {
                try cluster.owners(of: Self.address).count == 1 && ping(cluster)
            }
        }
    }
}
