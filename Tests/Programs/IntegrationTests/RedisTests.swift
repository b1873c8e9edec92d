import AdminAPI
import Foundation
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// A database that replicates, looked after by the agent that distributions ship for it.
    @Suite(.serialized, .lab("itredis"))
    struct RedisTests {
        private static let programs = ["/usr/lib/ocf/resource.d/heartbeat/redis", "/usr/bin/redis-server"]
        private static let isInstalled = programs.allSatisfy(FileManager.default.isExecutableFile)

        /// Nobody answers for names in a lab, and Redis would wait for an answer about "no-such-master".
        private static let settings = """
            sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf
            cat >/etc/redis/redis.conf <<'END'
            bind 0.0.0.0
            protected-mode no
            dir /var/lib/redis
            repl-diskless-sync-delay 0
            END
            """

        @Test(.enabled(if: isInstalled, "needs redis-server and resource-agents"))
        func `Redis replicates, and goes on with its data when the node of the promoted copy loses power`() throws {
            let cluster = try TestCluster.current()
            for host in cluster.lab.hosts { try TestCluster.shell(host, Self.settings) }
            // Real machines take longer to come back than copies to agree; here they would be there again at once.
            try cluster.createOutlets("pcmk_reboot_action=off")
            try cluster.haven(
                "ctl1",
                "resource",
                "create",
                "Redis",
                "ocf:heartbeat:redis",
                "op",
                "monitor",
                "interval=2s",
                "promotable",
                "notify=true"
            )
            try cluster.createAddress(TestCluster.virtualAddress)
            try cluster.haven("ctl1", "constraint", "colocation", "add", "VirtualIP", "with", "Promoted", "Redis-clone")

            let first = try promoted(in: cluster, besides: nil)
            try cluster.wait("both others follow it") { try followers(of: first, in: cluster) == 2 }
            try write("one", in: cluster)

            try cluster.lab.power(.off, first)
            let second = try promoted(in: cluster, besides: first)
            #expect(try ask(["get", "words"], in: cluster) == "one")
            try cluster.wait("the third follows the new one") { try followers(of: second, in: cluster) >= 1 }
            try write("two", in: cluster)

            try cluster.lab.power(.on, first)
            try cluster.wait("the first is back, and follows", within: .seconds(120)) {
                try followers(of: second, in: cluster) == 2
            }
            // The resource agent disconnects all clients once it sees that the replica is in sync.
            var data = ""
            try cluster.wait("the first answers") {
                let said = try cluster.run(first, ["redis-cli", "get", "words"])
                data = said.output.text
                return said.isSuccess
            }
            #expect(data == "two\n")
            let warnings = cluster.status(second)?.warnings ?? ["no status"]
            #expect(!warnings.contains { $0.contains("the notify action of") }, "\(warnings)")
        }

        /// Waits until a copy leads, and the address is there.
        private func promoted(in cluster: TestCluster, besides other: String?) throws -> String {
            let names = cluster.lab.hosts.map(\.name)
            let witness = try #require(names.first { $0 != other })
            let status = try cluster.waitUntil("a copy is promoted", on: witness) {
                guard let place = $0.place(of: "Redis:promoted") else { return false }
                return place != other && $0.place(of: "VirtualIP") == place
            }
            return try #require(status.place(of: "Redis:promoted"))
        }

        /// How many copies have all that the promoted one has, by their own word.
        private func followers(of leader: String, in cluster: TestCluster) throws -> Int {
            try cluster.lab.hosts.filter(\.isOn).count { host in
                let said = try host.run(["redis-cli", "info", "replication"]).output.text
                return said.contains("master_host:\(leader)\r") && said.contains("master_link_status:up\r")
            }
        }

        /// Writes to the address, and waits until every copy that follows has it.
        private func write(_ word: String, in cluster: TestCluster) throws {
            #expect(try ask(["set", "words", word], in: cluster) == "OK")
            try cluster.wait("all copies have it") {
                try cluster.lab.hosts.filter(\.isOn).allSatisfy { host in
                    let said = try host.run(["redis-cli", "get", "words"])
                    // One that is just booting has nothing to say.
                    return !said.isSuccess || said.output.text == word + "\n"
                }
            }
        }

        /// What a client of the address is told.
        private func ask(_ words: [String], in cluster: TestCluster) throws -> String {
            let said = try cluster.lab.client.run(["redis-cli", "-h", TestCluster.virtualAddress] + words)
            return said.output.text.trimmingCharacters(in: .whitespacesAndNewlines)
        }
    }
}
