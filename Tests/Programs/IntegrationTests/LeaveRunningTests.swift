import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Services and addresses enter and leave the cluster's control while they run.
    @Suite(.lab("itleave"))
    struct LeaveRunningTests {
        @Test
        func `An address and a process survive adoption, a stop of the cluster and their deletion`() throws {
            let (cluster, address) = (try TestCluster.current(), TestCluster.virtualAddress)
            func processes() throws -> [String] {
                try cluster.lab.specification.hosts.map { try cluster.shell($0, "pgrep -fx '/bin/sleep 86400' || :") }
            }
            func waitForAdoption() throws {
                try cluster.waitUntil("both run on ctl3", on: "ctl1") {
                    $0.place(of: "VirtualIP") == "ctl3" && $0.place(of: "Job") == "ctl3"
                }
            }
            try cluster.haven("ctl1", "property", "set", "stonith-enabled=false")
            try cluster.shell("ctl3", "ip address add \(address)/24 dev eth0")
            try cluster.createAddress(address)
            try cluster.haven("ctl1", "resource", "create", "Job", "process", "command=/bin/sleep 86400")
            try cluster.haven("ctl1", "constraint", "colocation", "add", "Job", "with", "VirtualIP", "--wait")
            try waitForAdoption()
            let before = try processes()
            func expectUndisturbed(_ comment: Comment) throws {
                #expect(try processes() == before && cluster.owners(of: address) == ["ctl3"], comment)
                try TestCluster.shell(cluster.lab.client, "ping -c1 -w30 \(address)")
            }

            try cluster.haven("ctl1", "cluster", "stop", "--all", "--leave-running")
            try expectUndisturbed("without agents")
            // As after a long pause, when the grace of the last lease has ended.
            try cluster.shell("ctl3", "rm /run/haven/lease && haven cluster start")
            try cluster.wait("the guard runs") { try cluster.run("ctl3", ["pidof", "haven-guard"]).isSuccess }
            try expectUndisturbed("without quorum")
            for host in ["ctl1", "ctl2"] { try cluster.haven(host, "cluster", "start") }
            try waitForAdoption()
            try expectUndisturbed("after the adoption")

            try cluster.haven("ctl1", "cluster", "stop", "--all", "--leave-running")
            for host in ["ctl1", "ctl2"] { try cluster.haven(host, "cluster", "start") }
            try cluster.wait("the others wait for ctl3") {
                try cluster.shell("ctl1", "haven status || :").contains("was left running on ctl3")
            }
            #expect(try cluster.refused(1, "ctl1", "node", "remove", "ctl3").contains("left running on ctl3"))
            try cluster.haven("ctl3", "cluster", "start")
            try waitForAdoption()
            try expectUndisturbed("after a late start of their node")

            for name in ["Job", "VirtualIP"] {
                try cluster.haven("ctl1", "resource", "unmanage", name)
                try cluster.haven("ctl1", "resource", "delete", name, "--wait")
            }
            try cluster.haven("ctl1", "cluster", "stop", "--all")
            try expectUndisturbed("after the deletion")
        }
    }
}
