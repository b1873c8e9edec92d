import AdminAPI
import Foundation
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// A cluster of Pacemaker and Corosync that runs is carried over.
    @Suite(
        .lab("pcmk", hosts: 2, isSetUp: false),
        .enabled(if: Invocation.find("pacemakerd") != nil && Invocation.find("corosync") != nil, "needs Pacemaker")
    )
    struct PacemakerTests {
        private let cluster: TestCluster
        private var hosts: [String] { cluster.lab.specification.hosts }

        init() throws { cluster = try TestCluster.current() }

        @Test
        func `What a live Pacemaker cluster ran where, Haven runs there after an import`() throws {
            try startPacemaker()
            try configurePacemaker()
            let places = ["VirtualIP": "ctl2", "Catalogue": "ctl1", "Cashier": "ctl1"]
            try cluster.wait("Pacemaker runs everything, and has promoted a copy") {
                let isPromoted = try placesInPacemaker("Scheduler").contains { $0.hasSuffix(" Promoted") }
                return try isPromoted && places.allSatisfy { try placesInPacemaker($0) == [$1] }
            }
            // As an operator does it; see docs/guide/import.md.
            let list = try cluster.shell(
                "ctl1",
                """
                cibadmin --query >/run/cib.xml
                haven import --output /run/cluster.yaml /run/cib.xml /etc/corosync/corosync.conf 2>&1
                """
            )
            #expect(!list.contains("not carried over") && !list.contains("to be corrected"), "\(list)")
            let addresses = try hosts.map { "\($0)=\(try cluster.lab.host($0).address(on: .heartbeat))" }
            let setUp = ["haven", "cluster", "setup", "--start", "shop"] + addresses
            #expect(try cluster.run("ctl1", setUp).isSuccess)
            let plan = try cluster.haven("ctl1", "plan", "-f", "/run/cluster.yaml")
            #expect(plan.contains("VirtualIP would start on ctl2") && plan.contains("Cashier would start on"))
            try cluster.haven("ctl1", "apply", "-f", "/run/cluster.yaml")
            try cluster.waitUntil("Haven leaves the resources to Pacemaker", on: "ctl1") { view in
                view.resources.count { places[$0.name] != nil && $0.reason.contains("Pacemaker") } == places.count
            }
            #expect(try cluster.owners(of: TestCluster.virtualAddress) == ["ctl2"])

            try stopPacemaker()
            // Which copy was the first to say that it can be promoted is chance, here and there.
            try cluster.waitUntil("Haven runs everything where it was", on: "ctl1") { view in
                view.place(of: "Scheduler:promoted") != nil && places.allSatisfy { view.place(of: $0) == $1 }
            }
            #expect(try cluster.owners(of: TestCluster.virtualAddress) == ["ctl2"])
        }

        private func startPacemaker() throws {
            let members = try hosts.enumerated().map { number, host in
                let address = try cluster.lab.host(host).address(on: .heartbeat)
                return "  node {\n    ring0_addr: \(address)\n    name: \(host)\n    nodeid: \(number + 1)\n  }"
            }
            let settings = """
                totem {
                  version: 2
                  cluster_name: shop
                  crypto_cipher: none
                  crypto_hash: none
                }
                nodelist {
                \(members.joined(separator: "\n"))
                }
                quorum {
                  provider: corosync_votequorum
                  two_node: 1
                  wait_for_all: 0
                }

                """
            for host in hosts {
                try cluster.shell(host, "cat >/etc/corosync/corosync.conf", input: settings)
                try cluster.shell(host, "install -d -o hacluster -g haclient /run/crm /var/log/pacemaker")
                let start = "corosync -f & until corosync-quorumtool >/dev/null; do sleep 0.1; done; exec pacemakerd -f"
                try cluster.lab.host(host).start(["sh", "-c", "{ \(start); } >/var/log/pcmk.log 2>&1"]).detach()
            }
            try cluster.wait("Pacemaker has a leader") {
                try cluster.run("ctl1", ["crm_mon", "-1"]).output.text.contains("partition with quorum")
            }
        }

        private func configurePacemaker() throws {
            for (scope, text) in [("resources", Self.resources), ("constraints", Self.constraints)] {
                let script = "cat >/run/new.xml; cibadmin --replace --scope \(scope) --xml-file /run/new.xml"
                try cluster.shell("ctl1", script, input: text)
            }
            // Nothing is started before this is said.
            try cluster.shell("ctl1", "crm_attribute --type crm_config --name stonith-enabled --update false")
        }

        /// Where a resource runs: nodes, with the role behind them where there is one.
        private func placesInPacemaker(_ resource: String) throws -> [String] {
            let text = try cluster.run("ctl1", ["crm_resource", "--resource", resource, "--locate"]).output.text
            return text.split(separator: "\n").compactMap { line in
                line.range(of: "is running on: ").map { line[$0.upperBound...].trimmingCharacters(in: .whitespaces) }
            }
        }

        private func stopPacemaker() throws {
            for host in hosts { try cluster.shell(host, "kill $(pidof pacemakerd)") }
            for host in hosts {
                try cluster.wait("Pacemaker has stopped on \(host)") {
                    try !cluster.run(host, ["pidof", "pacemakerd"]).isSuccess
                }
                try cluster.shell(host, "kill $(pidof corosync)")
            }
        }

        private static let resources = """
            <resources>
              <primitive id="VirtualIP" class="ocf" provider="heartbeat" type="IPaddr2">
                <instance_attributes id="VirtualIP-parameters">
                  <nvpair id="VirtualIP-ip" name="ip" value="\(TestCluster.virtualAddress)"/>
                  <nvpair id="VirtualIP-mask" name="cidr_netmask" value="24"/>
                </instance_attributes>
              </primitive>
              <group id="Shop">
                <primitive id="Catalogue" class="ocf" provider="heartbeat" type="Dummy"/>
                <primitive id="Cashier" class="ocf" provider="heartbeat" type="Dummy"/>
              </group>
              <clone id="Scheduler-clone">
                <meta_attributes id="Scheduler-meta">
                  <nvpair id="Scheduler-promotable" name="promotable" value="true"/>
                </meta_attributes>
                <primitive id="Scheduler" class="ocf" provider="pacemaker" type="Stateful"/>
              </clone>
            </resources>
            """

        private static let constraints = """
            <constraints>
              <rsc_location id="prefer" rsc="VirtualIP" node="ctl2" score="500"/>
              <rsc_colocation id="apart" rsc="Shop" with-rsc="VirtualIP" score="-INFINITY"/>
              <rsc_order id="first" first="VirtualIP" then="Shop" kind="Optional"/>
            </constraints>
            """
    }
}
