import AdminAPI
import Foundation
import Lab
import Processes
import TestSupport
import Testing

extension IntegrationTests {
    /// Edits that share a sync of the disk, and are therefore applied in one step.
    @Suite(.serialized, .lab("itedits", isSetUp: false), .timeLimit(.minutes(5)))
    struct ParallelEditTests {
        /// The leader retries an edit that lost while it has yet to store its decisions on the edit that won.
        @Test
        func `Parallel edits on slow disks all succeed, and no agent ends`() throws {
            let cluster = try TestCluster.current()
            let hosts = cluster.lab.hosts.map(\.name)
            let source = try String(contentsOfFile: Checkout.root + "/Tests/Endure/endure/slow_disk.c", encoding: .utf8)
            for host in hosts {
                let script = "gcc -shared -fPIC -o /etc/slow.so -xc -; echo /etc/slow.so >/etc/ld.so.preload"
                try cluster.shell(host, script, input: source)
            }
            try cluster.setUp()
            try cluster.haven("ctl1", "property", "set", "stonith-enabled=false")
            let forEach = "seq 100 111 | xargs -I % "
            try cluster.shell("ctl1", forEach + "haven resource create Address% ip ip=10.99.0.% --disabled --wait")
            for host in hosts { try cluster.shell(host, "truncate --size 150 /etc/sync-delay") }
            let edits = try cluster.run("ctl1", ["sh", "-c", forEach + "-P 4 haven resource enable Address%"])
            for host in hosts {
                let exits = try cluster.shell(host, "grep -E 'critical|agent ended' /var/log/haven/havend.log || :")
                #expect(exits == "")
            }
            try #require(edits.isSuccess, "\(edits.errors.text)")
            try cluster.waitUntil("all addresses run", on: "ctl1") { view in
                (100...111).allSatisfy { view.place(of: "Address\($0)") != nil }
            }
        }
    }
}
