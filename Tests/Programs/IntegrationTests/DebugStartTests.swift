import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Resources that an operator starts without the cluster.
    @Suite(.serialized, .lab("ithand"), .timeLimit(.minutes(5)))
    struct DebugStartTests {
        /// Runs as long as its file is there.
        private static let agent = """
            #!/bin/sh
            case $1 in
              start) echo "hello from $OCF_RESOURCE_INSTANCE"; : >/run/byhand ;;
              stop) rm -f /run/byhand ;;
              monitor) [ -e /run/byhand ] || exit 7 ;;
              *) exit 3 ;;
            esac

            """

        @Test
        func `A resource is started by hand where the cluster lets it, and taken back`() throws {
            let cluster = try TestCluster.current()
            let place = "/usr/lib/ocf/resource.d"
            for host in cluster.lab.hosts {
                let script = """
                    mkdir -p /run/ocf/haventest && cat >/run/ocf/haventest/byhand && chmod 755 /run/ocf/haventest/byhand
                    mount -t overlay overlay -o ro,lowerdir=/run/ocf:\(place) \(place)
                    """
                try TestCluster.shell(host, script, input: Self.agent)
            }
            try cluster.haven("ctl1", "resource", "create", "Hand", "ocf:haventest:byhand", "--force")
            try cluster.waitUntil("it runs", on: "ctl1") { $0.place(of: "Hand") != nil }
            #expect(try cluster.refused(1, "ctl2", "resource", "debug-start", "Hand").contains("resource disable Hand"))
            try cluster.haven("ctl1", "resource", "disable", "Hand")
            try cluster.waitUntil("it has stopped", on: "ctl1") { $0.resource("Hand")?.state == .stopped }
            #expect(try cluster.refused(1, "ctl2", "resource", "debug-start", "Hand").contains("unmanage Hand"))
            try cluster.haven("ctl1", "resource", "unmanage", "Hand")
            let said = try cluster.haven("ctl2", "resource", "debug-start", "Hand")
            #expect(said.contains("on ctl2 returned: 'ok' (0)\n >  stdout: hello from Hand\n"))
            try cluster.waitUntil("the cluster has seen it", on: "ctl1") { $0.place(of: "Hand") == "ctl2" }
            // Nobody starts it a second time.
            #expect(try cluster.refused(1, "ctl3", "resource", "debug-start", "Hand").contains("started on ctl2"))
            try cluster.haven("ctl1", "resource", "enable", "Hand")
            try cluster.haven("ctl1", "resource", "manage", "Hand")
            try cluster.waitUntil("the cluster runs it", on: "ctl1") {
                $0.resource("Hand").map { $0.state == .started && $0.reason.isEmpty } == true
            }
            let running = cluster.lab.hosts.filter { (try? $0.run(["test", "-e", "/run/byhand"]).isSuccess) == true }
            #expect(running.count == 1)
        }
    }
}
