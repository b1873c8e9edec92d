import AdminAPI
import FoundationEssentials
import Lab
import Testing

extension IntegrationTests {
    /// `haven failover test` beside a clone that is promoted on every node.
    @Suite(.serialized, .lab("itfailover"))
    struct FailoverCommandTests {
        private struct Report: Decodable {
            struct Measurement: Decodable {
                var listener: String?
                var requests: Int
                var failed: Int
            }

            var stops: [String]
            var unmeasured: [[String: String]]
            var away: [Measurement]
            var back: [Measurement]
        }

        @Test
        func `A fence and a power loss are measured through every listener, and the node comes back`() throws {
            let cluster = try TestCluster.current()
            try setUp(cluster)
            let before = try cluster.waitUntil("everything runs", on: "ctl1") { status in
                status.resources.count == 7 && status.resources.allSatisfy { $0.state == .started }
                    && status.listeners.flatMap(\.servers).allSatisfy { $0.health == .up }
            }
            let victim = try #require(before.place(of: "VirtualIP"))
            let other = try #require(before.online.first { $0 != victim })
            let output = try cluster.haven(other, "failover", "test", "--fault", "fence", "--yes", "--json")
            let report = try JSONDecoder().decode(Report.self, from: Data(output.utf8))
            #expect(report.stops.count == 1 && report.stops[0].hasPrefix("db:promoted"))
            #expect(report.unmeasured.map { $0["listener"] } == ["empty"])
            for phase in [report.away, report.back] {
                #expect(phase.map(\.listener) == ["web"] && phase[0].requests > phase[0].failed, "\(output)")
            }
            let after = try #require(cluster.status(other))
            #expect(after.fence(of: victim) != nil && after.place(of: "VirtualIP") == victim)
            #expect(after.resources.allSatisfy { $0.state == .started })

            // Without fencing, only the test itself can power the node on again.
            try cluster.haven(other, "property", "set", "stonith-enabled=false")
            let text = try cluster.haven(other, "failover", "test", victim, "--fault", "power", "--yes")
            #expect(text.contains("Summary of the power loss of \(victim)") && text.contains("failback:"), "\(text)")
            #expect(try cluster.haven(other, "history").contains("VirtualIP failed over from \(victim)"))
        }

        private func setUp(_ cluster: TestCluster) throws {
            let address = TestCluster.virtualAddress
            try WebServers.start(on: cluster)
            try cluster.createAddress(address)
            try cluster.shell(
                "ctl1",
                """
                set -e
                haven resource create db ocf:pacemaker:Stateful promotable promoted-max=3
                haven lb listener create web bind=\(address):80 mode=http
                haven lb listener create empty bind=\(address):81 mode=tcp
                for n in 1 2 3; do
                  haven lb server add web ctl$n 10.99.0.1$n:80 check inter 200ms
                  haven stonith create ipmi$n fence_haven_ipmi ip=10.99.2.20$n username=haven \
                    password=@/etc/haven-lab/ctl$n.password pcmk_host_list=ctl$n
                done
                """
            )
        }
    }
}
