import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Monitors by role, `on-fail` of start and stop, and the messages of an agent.
    @Suite(.serialized, .lab("itpolicy"))
    struct OperationPolicyTests {
        /// Records its calls in /run/NAME.calls; an action fails while /run/NAME.ACTION exists.
        private static let agent = """
            #!/bin/sh
            . ${OCF_ROOT}/lib/heartbeat/ocf-shellfuncs
            base=/run/$OCF_RESOURCE_INSTANCE
            role=$(cat $base.role 2>/dev/null)
            echo "$1 $role $OCF_RESKEY_CRM_meta_interval $OCF_CHECK_LEVEL" >>$base.calls
            if [ -e $base.$1 ]; then ocf_log err "login with $OCF_RESKEY_password refused"; exit 1; fi
            case $1 in
              start) echo unpromoted >$base.role; ocf_is_ms && ocf_promotion_score -v 5; exit 0 ;;
              promote) echo promoted >$base.role ;;
              demote) echo unpromoted >$base.role ;;
              stop) rm -f $base.role ;;
              monitor) case $role in promoted) exit 8 ;; unpromoted) exit 0 ;; *) exit 7 ;; esac ;;
              *) exit 3 ;;
            esac

            """

        private func create(_ name: String, _ words: String) throws -> TestCluster {
            let cluster = try TestCluster.current()
            let place = "/usr/lib/ocf/resource.d"
            let script = """
                [ ! -e /run/ocf ] || exit 0
                mkdir -p /run/ocf/haventest && cat >/run/ocf/haventest/policy && chmod 755 /run/ocf/haventest/policy
                mount -t overlay overlay -o ro,lowerdir=/run/ocf:\(place) \(place)
                """
            for host in cluster.lab.hosts { try TestCluster.shell(host, script, input: Self.agent) }
            try cluster.shell("ctl1", "haven resource create \(name) ocf:haventest:policy --force \(words)")
            return cluster
        }

        private func calls(_ cluster: TestCluster, _ name: String, on hosts: [String]? = nil) throws -> [Substring] {
            try (hosts ?? cluster.lab.hosts.map(\.name)).flatMap { host in
                try cluster.shell(host, "cat /run/\(name).calls 2>/dev/null || true").split(separator: "\n")
            }
        }

        @Test
        func `Each role is monitored with its own settings`() throws {
            let words = "op monitor interval=700ms monitor role=Promoted interval=300ms OCF_CHECK_LEVEL=10"
            let cluster = try create("db", words + " promotable promoted-node-max=1")
            try cluster.wait("both monitors run") {
                let all = try calls(cluster, "db")
                return all.count { $0 == "monitor promoted 300 10" } >= 5 && all.contains("monitor unpromoted 700 0")
            }
            try cluster.haven("ctl1", "resource", "delete", "db")
        }

        @Test
        func `A failed start with on-fail=stop shows the agent's error and waits for a cleanup`() throws {
            for host in try TestCluster.current().lab.hosts { try TestCluster.shell(host, "touch /run/app.start") }
            let cluster = try create("app", "password=hunter2 op start on-fail=stop")
            try cluster.wait("the status quotes the agent") {
                try cluster.haven("ctl2", "status").contains("(login with **** refused)")
            }
            #expect(cluster.logs().contains("app (start): login with **** refused"))
            #expect(!cluster.logs().contains("hunter2"))
            try cluster.wait("it waits for an operator") { try cluster.haven("ctl2", "status").contains("cleanup") }
            for host in cluster.lab.hosts { try TestCluster.shell(host, "rm /run/app.start") }
            #expect(try calls(cluster, "app").count { $0.hasPrefix("start") } == 1)
            try cluster.haven("ctl1", "resource", "cleanup", "app")
            try cluster.waitUntil("it starts", on: "ctl1") { $0.place(of: "app") != nil }
        }

        @Test
        func `A failed stop with on-fail=block is retried, and no node is fenced`() throws {
            let cluster = try create("data", "op stop on-fail=block")
            let started = try cluster.waitUntil("it runs", on: "ctl1") { $0.place(of: "data") != nil }
            let node = try #require(started.place(of: "data"))
            try cluster.shell(node, "touch /run/data.stop")
            try cluster.haven("ctl1", "resource", "disable", "data")
            try cluster.wait("the stop is retried") {
                try calls(cluster, "data", on: [node]).count { $0.hasPrefix("stop unpromoted") } >= 2
            }
            #expect(cluster.status("ctl1")?.resource("data")?.node == node)
            try cluster.shell(node, "rm /run/data.stop")
            let end = try cluster.waitUntil("it stops", on: "ctl1") { $0.resource("data")?.node == nil }
            #expect(end.fences.isEmpty && end.online.count == 3)
        }
    }
}
