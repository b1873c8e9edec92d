import Lab
import Testing

@testable import Tour

extension IntegrationTests {
    @Suite(.serialized, .lab("itowners"))
    struct OwnerWatchTests {
        @Test
        func `A host is a second owner exactly while its kernel sends from the address`() throws {
            let cluster = try TestCluster.current()
            let address = "10.99.0.77"
            try cluster.shell(
                "ctl1",
                """
                nft 'add table ip test; add chain ip test out { type filter hook postrouting priority 0; }'
                nft add rule ip test out ip saddr \(address) drop
                """
            )
            for host in ["ctl1", "ctl2"] { try cluster.shell(host, "ip address add \(address)/24 dev eth0") }
            let watch = OwnerWatch(cluster.lab, address: address, countsSilent: false)
            watch.begin()
            defer { watch.end() }
            try cluster.wait("ctl2 is the only owner") { watch.owners == ["ctl2"] }
            #expect(watch.overlaps.isEmpty)
            try cluster.shell("ctl1", "nft delete table ip test")
            try cluster.wait("both are owners") { watch.overlaps.first?.hosts == ["ctl1", "ctl2"] }
        }
    }
}
