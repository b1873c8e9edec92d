import AdminAPI
import Lab
import TestSupport
import Testing

extension IntegrationTests {
    /// Three nodes with fence devices that were stopped in turn (RULE 4.2-f).
    @Suite(.serialized, .lab("itpowercut"))
    struct PowerCutTests {
        @Test
        func `The last voter waits only after a boot, and a majority comes up without it`() throws {
            let cluster = try TestCluster.current()
            for node in ["ctl1", "ctl2", "ctl3"] {
                try cluster.shell(
                    "ctl1",
                    "haven stonith create ipmi-\(node) fence_haven_ipmi ip=\(node)-bmc username=haven "
                        + "password=@/etc/haven-lab/\(node).password pcmk_host_list=\(node)"
                )
            }
            try cluster.haven("ctl1", "property", "set", "stonith-action=off", "startup-fence-grace=5s")
            try cluster.createAddress(TestCluster.virtualAddress)
            for (node, left) in [("ctl1", 2), ("ctl2", 1)] {
                try cluster.haven(node, "cluster", "stop", "--force")
                try cluster.waitUntil("\(left) voters are left", on: "ctl3") { $0.quorum.voters.count == left }
            }
            try cluster.haven("ctl3", "cluster", "stop", "--force")
            try cluster.waitForAgentExit(on: "ctl3")
            try cluster.haven("ctl3", "cluster", "start")
            try cluster.waitUntil("a restarted agent serves", on: "ctl3") { $0.place(of: "VirtualIP") == "ctl3" }
            #expect(try cluster.haven("ctl3", "why", "VirtualIP").contains("It fails over after the lease"))
            try cluster.lab.power(.off, "ctl3")
            try cluster.lab.power(.on, "ctl3")
            try cluster.waitUntil("it waits after a boot", on: "ctl3") {
                $0.quorum.mayHaveContinued == ["ctl1", "ctl2"]
            }
            try cluster.lab.power(.off, "ctl3")
            for node in ["ctl1", "ctl2"] { try cluster.haven(node, "cluster", "start") }
            try cluster.waitUntil("the majority serves", on: "ctl2") {
                $0.quorum.isQuorate && $0.online.count == 2 && ["ctl1", "ctl2"].contains($0.place(of: "VirtualIP"))
            }
            try cluster.lab.power(.on, "ctl3")
            try cluster.waitUntil("all vote again", on: "ctl2") { $0.online.count == 3 && $0.quorum.voters.count == 3 }
        }
    }
}
