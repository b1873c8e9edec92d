import AdminAPI
import ClusterModel
import Foundation
import Lab
import Processes
import ReplicatedState
import Testing

extension IntegrationTests {
    /// The constraints of PostgreSQL Automatic Failover with a small agent, and a fence device without a host list.
    @Suite(.serialized, .lab("itswitch", hosts: 2, isSetUp: false), .timeLimit(.minutes(5)))
    struct SwitchoverTests {
        /// It validates itself as pgsqlms does, and its demotion lasts while the file `hold` exists.
        private static let agent = """
            #!/bin/sh
            cd /run/resource-agents
            [ "$1" = meta-data ] && exec echo '<resource-agent name="Primary"><parameters/><actions>
              <action name="promote"/><action name="demote"/><action name="notify"/></actions></resource-agent>'
            [ "$(crm_resource -r "$OCF_RESOURCE_INSTANCE" --meta --get-parameter notify)" = true ] || exit 5
            case $1 in
              start) echo 0 >role; crm_master -l reboot -v 1;;
              promote) echo 8 >role;;
              demote) : >demoting; while [ -e hold ]; do sleep 0.05; done; echo 0 >role;;
              stop) rm -f role;;
              monitor) exit "$(cat role 2>/dev/null || echo 7)";;
            esac

            """

        @Test
        func `The address outlasts a demotion, and a device that named its nodes fences one of two`() throws {
            let cluster = try TestCluster.current()
            try setUp(cluster)
            let first = try primary(in: cluster, on: "ctl1")
            let second = first == "ctl1" ? "ctl2" : "ctl1"

            try cluster.shell(first, "touch /run/resource-agents/hold; haven node standby \(first) >/dev/null 2>&1 &")
            try cluster.wait("the demotion has begun") {
                try cluster.run(first, ["test", "-e", "/run/resource-agents/demoting"]).isSuccess
            }
            #expect(try cluster.owners(of: TestCluster.virtualAddress) == [first])
            try cluster.shell(first, "rm /run/resource-agents/hold")
            #expect(try primary(in: cluster, on: first, besides: first) == second)
            try cluster.haven(first, "node", "unstandby", first)
            try waitUntilReplicaIsRecorded(on: first, cluster)

            try cluster.waitUntil("the device has named both nodes", on: first) {
                $0.fenceDevices.map(\.targets) == [["ctl1", "ctl2"], []] && $0.fenceDevices[1].failure != nil
            }
            let text = try cluster.haven(first, "status")
            #expect(
                text.contains("for ctl1 ctl2 (queried)") && text.contains("bmc (fence_haven_ipmi) for no node"),
                "\(text)"
            )
            try cluster.lab.power(.off, second)
            #expect(try primary(in: cluster, on: first, besides: second) == first)
            #expect(cluster.status(first)?.fence(of: second)?.outcome == .verified)
        }

        private func setUp(_ cluster: TestCluster) throws {
            let place = "/usr/lib/ocf/resource.d"
            let install = """
                mkdir -p /run/ocf/lab && cat >/run/ocf/lab/Primary && chmod 755 /run/ocf/lab/Primary
                mount -t overlay overlay -o ro,lowerdir=/run/ocf:\(place) \(place)
                """
            for host in cluster.lab.hosts { try TestCluster.shell(host, install, input: Self.agent) }
            try cluster.haven("ctl1", "cluster", "setup", "--start", "pair", "ctl1", "ctl2")
            try cluster.waitUntil("both are online", on: "ctl1") {
                $0.online.count == 2 && $0.level == ProtocolLevel.newest
            }
            let bmc =
                "haven stonith create bmc fence_haven_ipmi ip=10.99.2.99 username=haven password=@/etc/haven-lab/ctl1.password"
            #expect(
                try cluster.refused(1, "ctl1", "stonith", "create", "x", "fence_haven_ipmi", "ip=10.99.2.99").contains(
                    "controls one host"
                )
            )
            try cluster.shell(
                "ctl1",
                """
                haven stonith create outlets fence_lab_pdu ip=pdu pcmk_reboot_action=off
                \(bmc) --force
                haven resource create db ocf:lab:Primary op notify timeout=60s op demote timeout=120s promotable notify=true
                haven resource create ip ocf:heartbeat:IPaddr2 ip=\(TestCluster.virtualAddress) cidr_netmask=24
                haven constraint colocation add ip with master db-clone INFINITY
                haven constraint order promote db-clone then start ip symmetrical=false kind=Mandatory
                haven constraint order demote db-clone then stop ip symmetrical=false kind=Mandatory
                """
            )
        }

        /// A replica that has not run beside the primary is stale, and is not promoted when the primary is lost.
        private func waitUntilReplicaIsRecorded(on node: String, _ cluster: TestCluster) throws {
            for host in cluster.lab.hosts {
                try cluster.waitUntil("the replica runs", on: host.name) { $0.place(of: "db:\(node)") == node }
            }
            // The leader proposes the record when it sees the replica, so a later change commits after it.
            try cluster.haven(node, "node", "attribute", node, "replica=running")
        }

        /// Waits until an instance is promoted and has the address.
        private func primary(in cluster: TestCluster, on host: String, besides other: String? = nil) throws -> String {
            let status = try cluster.waitUntil("an instance is promoted", on: host) { status in
                status.place(of: "db:promoted").map { $0 != other && status.place(of: "ip") == $0 } == true
            }
            return try #require(status.place(of: "db:promoted"))
        }
    }
}
