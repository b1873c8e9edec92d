import AdminAPI
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Clients that stay with their servers, on a whole cluster.
    @Suite(.serialized, .lab("itstick"))
    struct StickTests {
        private static let address = TestCluster.virtualAddress
        private static let nodes = ["ctl1", "ctl2", "ctl3"]

        /// `web` keeps each client at its server, `db` all of them at one; the latter's servers are all backups.
        private func configure(_ cluster: TestCluster) throws -> String {
            try WebServers.start(on: cluster)
            try cluster.createAddress(Self.address)
            let options = ["mode=tcp", "balance=random"]
            try create(cluster, "web", options + ["bind=\(Self.address):80", "stick=on src"])
            try create(cluster, "db", options + ["bind=\(Self.address):5000", "stick=on dst"])
            try create(
                cluster,
                "app",
                ["balance=random", "mode=http", "bind=\(Self.address):81", "stick=on url_param(id)"]
            )
            for (index, name) in Self.nodes.enumerated() {
                let place = "10.99.0.\(11 + index)"
                try cluster.haven("ctl1", "lb", "server", "add", "web", name, "\(place):80", "check")
                try cluster.haven("ctl1", "lb", "server", "add", "app", name, "\(place):80", "check")
                try cluster.haven("ctl1", "lb", "server", "add", "db", name, "\(place):5000", "check", "backup")
            }
            let status = try cluster.waitUntil("the address is somewhere", on: "ctl1") {
                $0.place(of: "VirtualIP") != nil
            }
            try cluster.wait("all services answer") {
                try web(cluster) != nil && database(cluster) != nil && app(cluster) != nil
            }
            return try #require(status.place(of: "VirtualIP"))
        }

        private func create(_ cluster: TestCluster, _ name: String, _ options: [String]) throws {
            let result = try cluster.run("ctl1", ["haven", "lb", "listener", "create", name] + options)
            let isDone = result.isSuccess
            try #require(isDone, "\(result.errors.text)")
        }

        /// The server that answers a new connection to `web`; nil for no answer.
        private func web(_ cluster: TestCluster) throws -> String? {
            try cluster.fetch("http://\(Self.address)/")?.split(separator: " ").last.map(String.init)
        }

        /// Likewise for a session of `app`.
        private func app(_ cluster: TestCluster) throws -> String? {
            try cluster.fetch("http://\(Self.address):81/?id=token")?.split(separator: " ").last.map(String.init)
        }

        /// Likewise for `db`, asked from the client's machine or from a node.
        private func database(_ cluster: TestCluster, from host: String? = nil) throws -> String? {
            let url = "http://\(Self.address):5000/"
            let text: String?
            if let host {
                let result = try cluster.run(host, ["curl", "--silent", "--max-time", "1", url])
                text = result.isSuccess ? result.output.text : nil
            } else {
                text = try cluster.fetch(url)
            }
            return text.flatMap { text in Self.nodes.first { text.contains("\"\($0)\"") } }
        }

        /// All nodes say the same about a listener's only entry; its server.
        private func known(_ cluster: TestCluster, _ listener: String) throws -> String {
            var lines = Set<String>()
            try cluster.wait("all nodes know where clients of \(listener) go") {
                lines = Set(
                    try Self.nodes.map { node in
                        let text = try cluster.haven(node, "lb", "stick", listener)
                        return text.split(separator: "\n").dropFirst().first.map { line in
                            String(line.prefix { $0 != "," })
                        } ?? ""
                    }
                )
                return lines.count == 1 && lines != [""]
            }
            return lines.first?.split(separator: " ").last.map(String.init) ?? ""
        }

        @Test
        func `A client and all writers keep their server while the address goes round and servers come and go`() throws
        {
            let cluster = try TestCluster.current()
            let start = try configure(cluster)
            let home = try #require(try web(cluster))
            let writer = try #require(try database(cluster))
            #expect(try known(cluster, "web") == home)
            #expect(try known(cluster, "db") == writer)
            let session = try known(cluster, "app")
            #expect(try cluster.haven(start, "lb", "stick", "app").contains("  (hidden key) \(session),"))
            for next in Self.nodes.filter({ $0 != start }) + [start] {
                try cluster.haven("ctl1", "resource", "move", "VirtualIP", next)
                for _ in 0..<5 {
                    #expect(try web(cluster) == home && app(cluster) == session)
                    #expect(try database(cluster) == writer)
                }
                #expect(try database(cluster, from: next) == writer)
                #expect(try cluster.haven(next, "lb", "why", "db", "--last", "1").contains(" stick -- "))
            }
            // The writer goes: everybody gets the same other one, and keeps it when the first is back and the address
            // moves.
            try cluster.haven("ctl1", "lb", "server", "maint", "db", writer)
            // The command returns at the commit, before the proxy of the holder uses the change.
            try cluster.wait("another server answers") { try database(cluster).map { $0 != writer } == true }
            let second = try #require(try database(cluster))
            #expect(second != writer)
            #expect(try known(cluster, "db") == second)
            try cluster.haven("ctl1", "lb", "server", "ready", "db", writer)
            let other = try #require(Self.nodes.first { $0 != start })
            try cluster.haven("ctl1", "resource", "move", "VirtualIP", other)
            for _ in 0..<5 { #expect(try database(cluster) == second) }
            // An agent that starts anew, and with it a proxy, is told by the others.
            try cluster.haven(start, "cluster", "stop")
            try cluster.haven(start, "cluster", "start")
            try cluster.waitUntil("the node is back", on: other) { $0.online == Self.nodes }
            try cluster.wait("it has read the configuration again") {
                try cluster.run(start, ["haven", "lb", "stick", "db"]).isSuccess
            }
            #expect(try known(cluster, "db") == second)
            try cluster.haven(other, "resource", "move", "VirtualIP", start)
            #expect(try web(cluster) == home && database(cluster) == second)
            // Operators can let a client go, but not a part of the writers.
            #expect(try cluster.haven(other, "lb", "stick", "web", "--clear", "all").contains("cleared"))
            try cluster.wait("all nodes forget the client") {
                // What was said here before the word of the node that serves it came is older than that word.
                try cluster.haven(other, "lb", "stick", "web", "--clear", "all")
                return try Self.nodes.allSatisfy {
                    try cluster.haven($0, "lb", "stick", "web").contains("web: 0 entries")
                }
            }
            #expect(try cluster.refused(1, other, "lb", "stick", "db", "--clear", "all").contains("lb server maint db"))
            try loseHolder(start == second ? other : start, from: start, writer: second, cluster)
        }

        /// The node that has the address loses its power: who has it next must send all writers where they were.
        private func loseHolder(_ holder: String, from place: String, writer: String, _ cluster: TestCluster) throws {
            if holder != place { try cluster.haven(writer, "resource", "move", "VirtualIP", holder) }
            #expect(try database(cluster) == writer)
            try cluster.lab.power(.off, holder)
            var first: String?
            try cluster.wait("the service answers on another node") {
                first = try database(cluster)
                return first != nil
            }
            #expect(first == writer)
            for _ in 0..<5 { #expect(try database(cluster) == writer) }
        }
    }
}
