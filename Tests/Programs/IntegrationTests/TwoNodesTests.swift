import AdminAPI
import Foundation
import Lab
import Processes
import ReplicatedState
import TestSupport
import Testing

extension IntegrationTests {
    /// Types the page "Two nodes", and cuts the mains of each set-up's holder.
    @Suite(.serialized, .timeLimit(.minutes(5)))
    struct TwoNodesTests {
        /// The page's block of commands that contains a text, with the lab's names and addresses.
        private func commands(with text: String) throws -> String {
            let replacements = [
                ("192.168.0.20", "10.99.1.13"), ("192.168.0.", "10.99.1."), ("192.168.100.", "10.99.0."),
                ("10.0.9.", "10.99.2."), ("/root/", "/etc/haven-lab/"), ("controller", "ctl"), ("witness1", "ctl3"),
            ]
            return try GuidePage(name: "two-nodes", replacements: replacements).commands(with: text)
        }

        @Test(.lab("itpair", hosts: 2, isSetUp: false))
        func `An address needs no BMC, and the survivor's container is healthy`() throws {
            let cluster = try TestCluster.current()
            try cluster.shell("ctl1", try commands(with: "--last-node-serves"))
            let holder = try #require(cluster.owners(of: TestCluster.virtualAddress).first)
            let survivor = holder == "ctl1" ? "ctl2" : "ctl1"
            try cluster.lab.power(.off, holder)
            try cluster.waitUntil("the survivor serves", on: survivor) {
                $0.quorum.isLastOfPair == true && $0.place(of: "VirtualIP") == survivor
            }
            try cluster.shell("client", "ping -c 1 -w 30 \(TestCluster.virtualAddress)")
            #expect(try cluster.refused(3, survivor, "why", "VirtualIP").contains("this node serves VirtualIP"))
            try cluster.shell(survivor, Checkout.root + "/packaging/container/health")
        }

        @Test(.lab("itwitness", isSetUp: false))
        func `With a witness and a dead BMC, the address moves and data waits for the confirmation`() throws {
            let cluster = try TestCluster.current()
            try cluster.shell("ctl1", try commands(with: "--witness"))
            try cluster.shell(
                "ctl1",
                """
                haven resource create Data process 'command=/bin/sleep 1000'
                for name in VirtualIP Data; do haven constraint location $name prefers ctl1=INFINITY --wait; done
                """
            )
            try cluster.waitUntil("ctl1 runs both", on: "ctl2") {
                $0.place(of: "VirtualIP") == "ctl1" && $0.place(of: "Data") == "ctl1"
            }
            for host in ["ctl2", "ctl3"] {
                try cluster.shell(host, "ip route add blackhole \(TestCluster.controllerAddress("ctl1"))")
            }
            try cluster.lab.power(.off, "ctl1")
            let status = try cluster.waitUntil("the status asks for a confirmation", on: "ctl2") {
                $0.place(of: "VirtualIP") == "ctl2" && $0.fence(of: "ctl1") != nil
                    && ClusterHealth($0).problems.contains { $0.remedy?.contains("stonith confirm ctl1") == true }
            }
            #expect(status.resource("Data")?.state == .blocked)
            try cluster.shell("ctl2", try commands(with: "stonith confirm"))
            try cluster.waitUntil("the data has moved", on: "ctl2") { $0.place(of: "Data") == "ctl2" }
        }

        @Test(.lab("itchoice", hosts: 2, isSetUp: false))
        func `The set-up of a pair names swapped addresses, and points to the page`() throws {
            let cluster = try TestCluster.current()
            let errors = try cluster.refused(1, "ctl1", "cluster", "setup", "c", "ctl1=10.99.1.12", "ctl2=10.99.1.11")
            #expect(errors.contains("ctl1 is this host, but its address is given for ctl2"), "\(errors)")
            let result = try cluster.run("ctl1", ["haven", "cluster", "setup", "pair", "ctl1", "ctl2"])
            #expect(result.isSuccess && result.errors.text.contains("docs/guide/two-nodes.md"), "\(result.errors.text)")
        }
    }
}
