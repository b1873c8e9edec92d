import AdminAPI
import Foundation
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Planned stops while clients are served.
    @Suite(.serialized, .lab("itplanned"))
    struct PlannedWorkTests {
        private static let address = TestCluster.virtualAddress

        /// Answers a POST after 100 ms, and a GET of /hang never; a stop cuts the requests under way.
        private static let server = """
            import http.server, select
            class Handler(http.server.BaseHTTPRequestHandler):
                def do_GET(self): open('/run/hanging', 'w'); select.select([], [], [], 3600)
                def do_POST(self):
                    self.rfile.read(int(self.headers['Content-Length'])); select.select([], [], [], 0.1)
                    self.send_response(200); self.send_header('Content-Length', '0'); self.end_headers()
                def log_message(self, *words): pass
            http.server.ThreadingHTTPServer(('', 8000), Handler).serve_forever()
            """

        /// Sends 20 POSTs a second while /run/load exists, and writes a line for each.
        private static let client = """
            import os, select, threading, urllib.request
            def post():
                try: line = str(urllib.request.urlopen('http://\(address)/', b'x', 20).status)
                except Exception as error: line = repr(error)
                os.write(1, (line + '\\n').encode())
            while os.path.exists('/run/load'): threading.Thread(target=post).start(); select.select([], [], [], 0.05)
            """

        private func configure(_ cluster: TestCluster) throws {
            if cluster.status("ctl1")?.resource("VirtualIP") != nil { return }
            for host in cluster.lab.hosts { try cluster.shell(host.name, "cat >/run/api.py", input: Self.server) }
            try cluster.createAddress(Self.address)
            try cluster.shell(
                "ctl1",
                """
                haven resource create API process command='/usr/bin/python3 /run/api.py' clone
                haven lb listener create api bind=\(Self.address):80 mode=http
                for n in 1 2 3; do haven lb server add api s$n 10.99.0.1$n:8000 check inter 200ms resource API node ctl$n; done
                """
            )
        }

        /// Waits until all servers are up; returns the holder of the address.
        @discardableResult
        private func settle(_ cluster: TestCluster) throws -> String {
            try cluster.wait("all proxies have all servers up") {
                try cluster.haven("ctl1", "lb", "status", "--all").ranges(of: "L4OK").count == 9
                    && !cluster.haven("ctl1", "lb", "status", "--all").contains("DOWN")
            }
            let status = try cluster.waitUntil("everything runs", on: "ctl1") {
                $0.resources.allSatisfy { $0.state == .started }
            }
            return try #require(status.place(of: "VirtualIP"))
        }

        /// The results other than 200 of the requests that are sent before, during and after some work.
        private func failures(_ cluster: TestCluster, during work: () throws -> Void) throws -> [String] {
            let host = cluster.lab.client
            func results() throws -> [String] {
                try TestCluster.shell(host, "cat /run/results").split(separator: "\n").map(String.init)
            }
            try TestCluster.shell(host, "cat >/run/load; : >/run/results", input: Self.client)
            let load = try host.start(["sh", "-c", "exec python3 /run/load >>/run/results"])
            defer { _ = try? load.stop(.kill) }
            try cluster.wait("requests are answered") { try results().count >= 5 }
            try work()
            let count = try results().count
            try cluster.wait("more requests are answered") { try results().count >= count + 10 }
            try TestCluster.shell(host, "rm /run/load")
            try cluster.wait("all requests have ended") {
                load.progress()
                return load.exit != nil
            }
            return try results().filter { $0 != "200" }
        }

        private func processes(_ cluster: TestCluster) throws -> [String] {
            try cluster.lab.hosts.map { try cluster.shell($0.name, "pgrep -f '^/usr/bin/python3 /run/api.py' || true") }
        }

        @Test
        func `Standby of the holder and a rolling restart lose no request`() throws {
            let cluster = try TestCluster.current()
            try configure(cluster)
            let holder = try settle(cluster)
            let failed = try failures(cluster) {
                try cluster.haven("ctl1", "node", "standby", holder)
                try cluster.waitUntil("\(holder) runs nothing", on: "ctl1") {
                    $0.place(of: "VirtualIP") != nil && !$0.resources.contains { $0.node == holder }
                }
                try cluster.haven("ctl1", "node", "unstandby", holder)
                try settle(cluster)
                let before = try processes(cluster)
                try cluster.haven("ctl2", "resource", "restart", "API-clone", "--wait", "60")
                #expect(try Set(processes(cluster)).isDisjoint(with: before + [""]))
            }
            #expect(failed == [], "\(cluster.logs())")
        }

        @Test
        func `A request in flight delays a stop until --now`() throws {
            let cluster = try TestCluster.current()
            try configure(cluster)
            try cluster.haven("ctl1", "property", "set", "drain-timeout=4m")
            try settle(cluster)
            let before = try processes(cluster)
            let request = try cluster.lab.client.start(["curl", "--silent", "http://\(Self.address)/hang"])
            defer { _ = try? request.stop(.kill) }
            var hanging: String?
            try cluster.wait("a server has the request") {
                hanging = try cluster.lab.hosts.first { try $0.run(["test", "-e", "/run/hanging"]).isSuccess }?.name
                return hanging != nil
            }
            let busy = try #require(hanging)
            #expect(
                try cluster.run("ctl1", ["haven", "resource", "restart", "API", busy, "--wait", "1"]).isSuccess == false
            )
            #expect(try cluster.haven("ctl1", "lb", "status").contains("withdrawn for a planned stop"))
            #expect(try processes(cluster) == before)
            try cluster.haven("ctl3", "resource", "restart", "API", busy, "--now", "--wait", "30")
            #expect(try zip(processes(cluster), before).count { $0 != $1 } == 1)

            try cluster.haven("ctl1", "resource", "disable", "API", "--now")
            #expect(try cluster.refused(1, "ctl1", "resource", "restart", "API").contains("API is not running"))
            try cluster.haven("ctl1", "resource", "enable", "API")
            try settle(cluster)
            try cluster.haven("ctl1", "resource", "unmanage", "API")
            #expect(try cluster.refused(1, "ctl1", "resource", "restart", "API").contains("is unmanaged"))
            try cluster.haven("ctl1", "resource", "manage", "API")
        }
    }
}
