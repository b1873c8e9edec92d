import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// The virtual IP follows the node that can serve, and all nodes give the same verdict.
    @Suite(.lab("itserve"))
    struct ServingTests {
        @Test
        func `The address goes to the only node with a certificate`() throws {
            let (cluster, address) = (try TestCluster.current(), TestCluster.virtualAddress)
            func expectVerdict(_ level: String, _ text: String) throws {
                for host in cluster.lab.specification.hosts {
                    try cluster.wait("\(host) says \(level) and \(text)") {
                        let output = try cluster.shell(host, "haven status --brief")
                        return output.contains("Health: \(level)") && output.contains(text)
                    }
                }
            }
            try cluster.haven("ctl1", "property", "set", "stonith-enabled=false")
            try cluster.createAddress(address)
            try cluster.haven("ctl1", "resource", "move", "VirtualIP", "ctl2", "--wait")
            try cluster.shell(
                "ctl1",
                "haven lb listener create api bind=\(address):443 mode=http monitor-uri=/ crt=/run/a.pem"
            )
            try expectVerdict("CRITICAL", "[not-listening] listener api")
            #expect(try cluster.owners(of: address) == ["ctl2"])

            try cluster.shell(
                "ctl3",
                "openssl req -x509 -newkey ed25519 -nodes -days 90 -subj /CN=a -keyout /run/a.key -out /run/a.pem"
            )
            try cluster.waitUntil("ctl3 has the address", on: "ctl1") { $0.place(of: "VirtualIP") == "ctl3" }
            try expectVerdict("WARNING", "ctl2 could not serve api")
            #expect(try cluster.shell("ctl1", "haven why VirtualIP").contains("cannot serve api (/run/a.pem"))
            #expect(try cluster.shell("ctl1", "haven history").contains("VirtualIP cannot run on ctl2"))
            #expect(try cluster.refused(1, "ctl1", "resource", "move", "VirtualIP", "ctl1").contains("is not ready"))

            try cluster.haven("ctl1", "resource", "delete", "VirtualIP", "--force")
            try expectVerdict("CRITICAL", "[address-unassigned]")
        }
    }
}
