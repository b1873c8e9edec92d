import AdminAPI
import Testing

extension IntegrationTests {
    /// What becomes of a node's fence device and constraints when its host is replaced or removed.
    @Suite(.serialized, .lab("itreplace"))
    struct NodeReplacementTests {
        @Test
        func `A replaced node keeps its settings, a move heeds them, and a removal lists them`() throws {
            let cluster = try TestCluster.current()
            try cluster.createAddress(TestCluster.virtualAddress)
            try cluster.shell(
                "ctl1",
                """
                set -e
                haven stonith create ipmi3 fence_haven_ipmi ip=10.99.2.203 username=haven \
                    password=@/etc/haven-lab/ctl3.password pcmk_host_list=ctl3
                haven resource move VirtualIP ctl1
                haven constraint location VirtualIP prefers ctl3=10
                """
            )
            #expect(try cluster.refused(1, "ctl1", "node", "replace", "ctl3").contains("ctl3 is running"))
            try cluster.shell("ctl3", "haven cluster stop && rm -r /var/lib/haven")
            try cluster.waitUntil("ctl3 has left", on: "ctl1") { $0.online.count == 2 }
            // Without an address in the command, only the name is tried.
            let shell: String = #"--rsh sh -c '[ $0 != ctl3 ] || exit 255; exec ssh $0 "$@"'"#
            let failed: String = try cluster.shell("ctl1", "! haven node replace ctl3 \(shell) 2>&1")
            #expect(failed.contains("ctl3 keeps its settings"), "\(failed)")
            let replaced: String =
                try cluster.shell("ctl1", "haven node replace ctl3=10.99.0.13 --start --wait \(shell) 2>&1")
            #expect(replaced.contains("so 10.99.0.13 is used") && !replaced.contains("does not have"), "\(replaced)")
            try cluster.waitUntil("the new host is online", on: "ctl1") { $0.online.count == 3 }

            try cluster.haven("ctl1", "resource", "move", "VirtualIP")
            #expect(cluster.status("ctl1")?.place(of: "VirtualIP") == "ctl3")

            let output = try cluster.haven("ctl1", "node", "remove", "ctl3")
            #expect(output.contains("- fence device ipmi3") && output.contains("- location location-VirtualIP-ctl3"))
        }
    }
}
