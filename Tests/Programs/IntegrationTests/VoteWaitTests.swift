import AdminAPI
import Foundation
import Lab
import Processes
import Testing

extension IntegrationTests {
    /// Commands that start a new member return once it votes.
    @Suite(.serialized, .lab("itvote", hosts: 4, isSetUp: false), .timeLimit(.minutes(8)))
    struct VoteWaitTests {
        private static let hosts: [String] = ["ctl1", "ctl2", "ctl3"]
        private static let bootstrap: String =
            "haven cluster bootstrap site ctl1=10.99.1.11 ctl2=10.99.1.12 ctl3=10.99.1.13"

        @Test
        func `Each node can lose its disk as soon as the command for the previous one has returned`() throws {
            let cluster: TestCluster = try formed()
            for host in Self.hosts {
                try wipe(host, cluster)
                try expectVote(of: host, after: Self.bootstrap, on: host, cluster)
            }
            try wipe("ctl1", cluster)
            let token: String = try cluster.haven("ctl2", "cluster", "token", "ctl1")
            try expectVote(of: "ctl1", after: "haven cluster join --start", input: token, on: "ctl1", cluster)
        }

        @Test
        func `An added node and its replacement vote when the command returns`() throws {
            let cluster: TestCluster = try formed()
            try expectVote(of: "ctl4", after: "haven node add ctl4=10.99.1.14 --start", on: "ctl1", cluster)
            try cluster.shell("ctl4", "haven cluster stop && rm -r /var/lib/haven")
            try cluster.waitUntil("ctl4 has left", on: "ctl1") { $0.online == Self.hosts }
            try expectVote(of: "ctl4", after: "haven node replace ctl4 --start", on: "ctl1", cluster)
            try cluster.haven("ctl1", "node", "remove", "ctl4")
        }

        @Test
        func `A member that starts alone gets a warning, and the next one votes`() throws {
            let cluster: TestCluster = try formed()
            try cluster.haven("ctl1", "cluster", "stop", "--all")
            for host in Self.hosts { try cluster.waitForAgentExit(on: host) }
            let output: String = try cluster.shell("ctl1", Self.bootstrap + " 2>&1")
            #expect(output.contains("warning: ctl1 does not vote yet: no quorum; unreachable: ctl2, ctl3"))
            for host in ["ctl2", "ctl3"] { try expectVote(of: host, after: Self.bootstrap, on: host, cluster) }
        }

        /// Bootstraps all hosts at once, which changes nothing on members.
        private func formed() throws -> TestCluster {
            let cluster: TestCluster = try TestCluster.current()
            for host in Self.hosts {
                try cluster.shell(host, "umask 077; echo 7c41e09ab2d35f68c1907e4ba3d25f86 >/etc/haven/bootstrap.secret")
            }
            try cluster.shell("ctl1", "printf '%s\\n' ctl1 ctl2 ctl3 | xargs -P3 -I@ ssh -n @ \(Self.bootstrap)")
            try cluster.waitUntil("all nodes are online", on: "ctl1") { $0.online == Self.hosts }
            return cluster
        }

        private func wipe(_ host: String, _ cluster: TestCluster) throws {
            try cluster.shell(host, "rm /etc/haven/boot.d/havend")
            try cluster.lab.power(.off, host)
            try cluster.lab.power(.on, host)
            try cluster.shell(host, "find /var/lib/haven -mindepth 1 -delete")
        }

        /// Reads the status in the command's shell, so that no time passes in which the node could get its vote.
        private func expectVote(
            of node: String,
            after command: String,
            input: String = "",
            on host: String,
            _ cluster: TestCluster
        ) throws {
            let json: String = try cluster.shell(host, "\(command) >&2; haven status --json", input: input)
            let view: StatusView = try JSONDecoder().decode(StatusView.self, from: Data(json.utf8))
            let voter: QuorumView.Voter = try #require(view.quorum.voters.first { $0.node == node }, "\(command)")
            try #require(view.quorum.isQuorate && voter.isHeard && voter.isForgetful != true, "\(command)")
            try #require(voter.incarnation == view.nodes.first { $0.name == node }?.incarnation, "\(command)")
        }
    }
}
