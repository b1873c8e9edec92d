import Lab
import Testing

extension IntegrationTests {
    /// A standby is compared with the holder, on real hosts; `make drill-standby` tries many more.
    @Suite(.serialized, .lab("itstandby"))
    struct StandbyCheckTests {
        @Test
        func `What a standby lacks is named until it is provided`() throws {
            let cluster = try TestCluster.current()
            try setUp(cluster)
            func named() throws -> String { try cluster.shell("ctl1", "haven failover check; haven status --brief") }
            try cluster.wait("the standbys are verified") { try !named().contains(" on ctl2") }
            let firewall = "table inet site { chain in { type filter hook input priority 0; tcp dport 8000 drop; }; }"
            for (damage, repair, reason) in [
                ("mv /etc/app/site.pem /etc", "mv /etc/site.pem /etc/app", "there is no file /etc/app/site.pem"),
                ("ip route del default", "ip route add default via 10.99.0.100", "there is no route to 172.16.5.5"),
                ("nft '\(firewall)'", "nft delete table inet site", "its firewall drops TCP port 8000"),
            ] {
                try cluster.shell("ctl2", damage)
                try cluster.wait("\(reason) is named") { try named().contains("after a failover: \(reason)") }
                try cluster.shell("ctl2", repair)
            }
            try cluster.wait("the standbys are verified again") { try !named().contains("after a failover") }
        }

        private func setUp(_ cluster: TestCluster) throws {
            let address = TestCluster.virtualAddress
            for host in cluster.lab.specification.hosts {
                try cluster.shell(
                    host,
                    """
                    mkdir /etc/app; touch /etc/app/site.pem; echo 'certificate = /etc/app/site.pem' >/etc/app/app.conf
                    ip route add default via 10.99.0.100
                    """
                )
            }
            try cluster.shell(
                "ctl1",
                """
                haven property set stonith-enabled=false
                haven resource create VIP IPaddr2 ip=\(address) cidr_netmask=24 --group site --disabled
                haven resource create Web process command='/usr/bin/python3 -m http.server -d /etc/app 8000' --group site
                haven constraint location site prefers ctl1=100
                haven resource enable VIP
                """
            )
            try TestCluster.shell(cluster.lab.client, "ip address add 172.16.5.5/32 dev lo")
            try cluster.wait("a routed client is served") {
                try cluster.fetch("http://\(address):8000/", ["--interface", "172.16.5.5"]) != nil
            }
        }
    }
}
