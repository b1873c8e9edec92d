import AdminAPI
import ClusterModel
import Lab
import Processes
import Testing

/// What `haven quorum status` says in the situations of the table in docs/guide/quorum.md.
///
/// One story for each size of cluster: each situation begins where the one before ended.
extension IntegrationTests {
    @Suite(.serialized, .lab("itquorum2", hosts: 2, isSetUp: false), .timeLimit(.minutes(5)))
    struct QuorumOfTwoTests {
        @Test
        func `One of two says why it does not decide, and what would restore the quorum`() throws {
            let cluster = try TestCluster.current()
            try cluster.haven("ctl1", "cluster", "setup", "--start", "pair", "ctl1", "ctl2")
            try cluster.waitForVoters(["ctl1", "ctl2"])
            try cluster.createAddress(TestCluster.virtualAddress)
            try noDevice(cluster, losesLeader: false)
            try noDevice(cluster, losesLeader: true)
            try coldStart(cluster)
            try silentDevice(cluster)
            try cutLink(cluster)
            try cleanLeaves(cluster)
        }

        /// The survivor keeps what it has, and takes nothing.
        private func noDevice(_ cluster: TestCluster, losesLeader: Bool) throws {
            let (leader, follower): (String, String) = losesLeader ? ("ctl1", "ctl2") : ("ctl2", "ctl1")
            let (lost, survivor) = losesLeader ? (leader, follower) : (follower, leader)
            try cluster.haven(survivor, "resource", "move", "VirtualIP", leader)
            try cluster.waitUntil("leadership follows the address", on: survivor) {
                $0.place(of: "VirtualIP") == leader && $0.quorum.leader == leader && $0.quorum.isQuorate
            }
            try cluster.lab.power(.off, lost)
            try cluster.waitUntilSaid(
                ["Quorate: NO", TestCluster.half, "They cannot be powered off: no fence device for \(lost)"],
                by: survivor
            )
            try cluster.wait("only a survivor that leads has the address") {
                try cluster.owners(of: TestCluster.virtualAddress) == (losesLeader ? [] : [survivor])
            }
            try cluster.lab.power(.on, lost)
            try cluster.waitForVoters(["ctl1", "ctl2"])
            try cluster.wait("the address is served") {
                try cluster.owners(of: TestCluster.virtualAddress).count == 1
            }
        }

        /// Both are off, and one is started.
        private func coldStart(_ cluster: TestCluster) throws {
            try cluster.lab.power(.off, "ctl2")
            try cluster.lab.power(.off, "ctl1")
            try cluster.lab.power(.on, "ctl1")
            let text = try cluster.waitUntilSaid(
                [
                    "Quorate: NO", "1 more of these must be reachable for quorum: ctl2 (never heard)",
                    "This node has restarted and its new incarnation is not registered yet",
                ],
                by: "ctl1"
            )
            #expect(!text.contains("Only half of the voters"), "\(text)")
            try cluster.lab.power(.on, "ctl2")
            try cluster.waitForVoters(["ctl1", "ctl2"])
        }

        /// The way to the power outlets is cut: requests vanish, and the fence waits until the way is there again.
        private func silentDevice(_ cluster: TestCluster) throws {
            try cluster.createOutlets(for: ["ctl1", "ctl2"], "login_timeout=3")
            // A fenced machine is switched on again; here its agent does not start by itself.
            try cluster.shell("ctl2", "chmod a-x /etc/haven/boot.d/havend")
            let rule = "chain output { type filter hook output priority 0; tcp dport 8470 drop; }"
            try cluster.shell("ctl1", "nft -f -", input: "table inet outage { \(rule); }")
            try cluster.lab.power(.off, "ctl2")
            try cluster.waitUntilSaid(["Quorate: NO", TestCluster.half, "ctl2: being fenced"], by: "ctl1")
            let failure = "They cannot be powered off: the fence devices of ctl2 do not respond: outlets: "
            try cluster.waitUntilSaid(["Quorate: NO", TestCluster.half, failure], by: "ctl1")
            try cluster.shell("ctl1", "nft delete table inet outage")
            try cluster.waitUntilSaid(["Quorate: yes", "Votes: 1 of 1 heard, 1 needed"], by: "ctl1")
            try cluster.wait("it is switched on again") { try cluster.lab.host("ctl2").isOn }
            try cluster.haven("ctl2", "cluster", "start")
            try cluster.shell("ctl2", "chmod a+x /etc/haven/boot.d/havend")
            try cluster.waitForVoters(["ctl1", "ctl2"])
        }

        /// Each could power the other off, and the one that leads is left alone with that for a while.
        private func cutLink(_ cluster: TestCluster) throws {
            let leader = try #require(cluster.status("ctl1")?.quorum.leader)
            let other = leader == "ctl1" ? "ctl2" : "ctl1"
            let machine = try #require(try cluster.lab.host(other).firstProcess)
            try cluster.lab.partition([[leader], [other]])
            try cluster.waitUntilSaid(["Quorate: yes", "Votes: 1 of 1 heard, 1 needed"], by: leader)
            #expect(!machine.isRunning)
            try cluster.lab.heal()
            try cluster.waitForVoters(["ctl1", "ctl2"])
        }

        private func cleanLeaves(_ cluster: TestCluster) throws {
            try cluster.haven("ctl2", "cluster", "stop")
            try cluster.waitUntilSaid(["Quorate: yes", "Votes: 1 of 1 heard, 1 needed"], by: "ctl1")
            try cluster.haven("ctl1", "cluster", "stop")
            try cluster.haven("ctl2", "cluster", "start")
            try cluster.waitUntilSaid(
                ["Quorate: NO", "1 more of these must be reachable for quorum: ctl1 (never heard)"],
                by: "ctl2"
            )
            try cluster.haven("ctl1", "cluster", "start")
            try cluster.waitForVoters(["ctl1", "ctl2"])
        }
    }

    @Suite(.serialized, .lab("itquorum3", hosts: 3, isSetUp: false), .timeLimit(.minutes(5)))
    struct QuorumWithWitnessTests {
        @Test
        func `Two members and a witness lose a member, and then the link between the members, and go on`() throws {
            let cluster = try TestCluster.current()
            let all = ["ctl1", "ctl2", "ctl3"]
            try cluster.haven(
                "ctl1",
                "cluster",
                "setup",
                "--start",
                "--witness",
                "ctl3",
                "--name",
                "trio",
                "ctl1",
                "ctl2",
                "ctl3"
            )
            try cluster.waitForVoters(all)
            #expect(cluster.status("ctl1")?.nodes.map(\.role) == [.member, .member, .witness])
            try cluster.createAddress(TestCluster.virtualAddress)
            let status = try cluster.waitUntil("it is served", on: "ctl3") { $0.place(of: "VirtualIP") != nil }
            let lost = try #require(status.place(of: "VirtualIP"))
            let other = lost == "ctl1" ? "ctl2" : "ctl1"
            try cluster.lab.power(.off, lost)
            try cluster.waitUntil("the other member serves it", on: other) { $0.place(of: "VirtualIP") == other }
            for host in [other, "ctl3"] {
                try cluster.waitUntilSaid(["Quorate: yes", "Votes: 2 of 3 heard", "\(lost): MISSING"], by: host)
            }
            try cluster.lab.power(.on, lost)
            try cluster.waitForVoters(all)
            let leader = try #require(cluster.status(other)?.quorum.leader)
            try cluster.lab.power(.off, "ctl3")
            for host in ["ctl1", "ctl2"] {
                try cluster.waitUntilSaid(["Quorate: yes", "Votes: 2 of 3 heard", "ctl3: MISSING"], by: host)
            }
            if leader == "ctl3" {
                // Leases end before a successor is elected, and the address is set up anew after it has a quorum.
                try cluster.waitUntil("a member leads", on: other) { [lost, other].contains($0.quorum.leader) }
                try cluster.wait("the address is where it was") {
                    try cluster.owners(of: TestCluster.virtualAddress) == [other]
                }
            } else {
                #expect(try cluster.owners(of: TestCluster.virtualAddress) == [other])
            }
            try cluster.lab.power(.on, "ctl3")
            try cluster.waitForVoters(all)
            try cut("ctl1", "ctl2", cluster)
            for (host, peer) in [("ctl1", "ctl2"), ("ctl2", "ctl1")] {
                try cluster.waitUntilSaid(
                    ["Quorate: yes", "Leader: ctl3", "Votes: 2 of 3 heard, 2 needed", "\(peer): MISSING"],
                    by: host
                )
            }
            let cutApart = try #require(cluster.status("ctl3"))
            #expect(cutApart.fences.isEmpty && cutApart.online == all)
            // It moves if its node did not hear who led until then.
            try cluster.wait("one member has the address") {
                try cluster.owners(of: TestCluster.virtualAddress).count == 1
            }
        }

        /// Neither hears the other, on any network.
        private func cut(_ one: String, _ other: String, _ cluster: TestCluster) throws {
            for (host, from) in [(one, other), (other, one)] {
                let peer = try cluster.lab.host(from)
                let rule = "ip saddr { \(peer.address(on: .service)), \(peer.address(on: .heartbeat)) } drop"
                let chain = "chain input { type filter hook input priority 0; \(rule); }"
                try cluster.shell(host, "nft -f -", input: "table inet cut { \(chain); }")
            }
        }
    }

    @Suite(.serialized, .lab("itquorum4", hosts: 4, isSetUp: false), .timeLimit(.minutes(5)))
    struct QuorumOfFourTests {
        private static let all = ["ctl1", "ctl2", "ctl3", "ctl4"]

        @Test
        func `Of two halves the one with the leader goes on once the other is off, and neither without fencing`() throws
        {
            let cluster = try TestCluster.current()
            try cluster.haven("ctl1", "cluster", "setup", "--start", "four", "ctl1", "ctl2", "ctl3", "ctl4")
            try cluster.waitForVoters(Self.all)
            try cluster.haven("ctl1", "property", "set", "stonith-enabled=false")
            let (leader, others) = try cutIntoHalves(cluster)
            try cluster.waitUntilSaid(
                ["Quorate: NO", TestCluster.half, "They cannot be powered off: stonith-enabled=false"],
                by: leader
            )
            // The half without a leader has chosen a holder.
            try cluster.wait("one of \(others) says that it is half") {
                try others.contains { try cluster.quorumStatus($0).contains(TestCluster.half) }
            }
            try cluster.lab.heal()
            try cluster.waitForVoters(Self.all)

            // The fence waits long enough to be seen.
            try cluster.createOutlets(for: Self.all, "pcmk_delay_base=2s")
            try cluster.haven("ctl1", "property", "set", "stonith-enabled=true")
            let machines = try Self.all.map { ($0, try #require(try cluster.lab.host($0).firstProcess)) }
            let (second, victims) = try cutIntoHalves(cluster)
            let fencing = "\(victims.joined(separator: ", ")): being fenced"
            try cluster.waitUntilSaid(["Quorate: NO", TestCluster.half, fencing], by: second)
            try cluster.waitUntilSaid(["Quorate: yes"], by: second)
            #expect(machines.filter { !$0.1.isRunning }.map(\.0) == victims)
            try cluster.lab.heal()
            try cluster.waitForVoters(Self.all)
            try loseLeaderAndOneMore(cluster)
        }

        /// The others choose one that powers the lost ones off, and then a leader.
        private func loseLeaderAndOneMore(_ cluster: TestCluster) throws {
            let leader = try #require(cluster.status("ctl1")?.quorum.leader)
            let rest = Self.all.filter { $0 != leader }
            for host in [leader, rest[0]] { try cluster.lab.power(.off, host) }
            let others = Array(rest.dropFirst())
            try cluster.wait("one of \(others) says that it is half") {
                try others.contains { try cluster.quorumStatus($0).contains(TestCluster.half) }
            }
            for host in others { try cluster.waitUntilSaid(["Quorate: yes"], by: host) }
        }

        /// The leader with the lowest other node, which so have every right of way, and the rest.
        private func cutIntoHalves(_ cluster: TestCluster) throws -> (leader: String, others: [String]) {
            let leader = try #require(cluster.status("ctl1")?.quorum.leader)
            let rest = Self.all.filter { $0 != leader }
            try cluster.lab.partition([[leader, rest[0]], Array(rest.dropFirst())])
            return (leader, Array(rest.dropFirst()))
        }
    }
}

extension TestCluster {
    /// What a node says that has half of the voters.
    fileprivate static let half =
        "Only half of the voters are reachable: resources keep running, but nothing is started or moved."

    /// The text of `haven quorum status`; empty while no agent answers.
    fileprivate func quorumStatus(_ host: String) throws -> String {
        try run(host, ["haven", "quorum", "status"]).output.text
    }

    /// Waits until `haven quorum status` on a node says all of this; returns the text.
    @discardableResult
    fileprivate func waitUntilSaid(_ parts: [String], by host: String) throws -> String {
        var last = ""
        try wait("\(host) says \(parts), not:\n\(last)") {
            last = try quorumStatus(host)
            return parts.allSatisfy { last.contains($0) }
        }
        return last
    }

    /// All of them are online, and vote as they run.
    fileprivate func waitForVoters(_ names: [String]) throws {
        for host in names {
            try waitUntil("\(names.joined(separator: ", ")) vote, seen by \(host)", on: host) { view in
                guard view.quorum.isQuorate, view.quorum.voters.map(\.node) == names else { return false }
                return view.quorum.voters.allSatisfy { voter in
                    let node = view.nodes.first { $0.name == voter.node }
                    return node?.state == .online && node?.incarnation == voter.incarnation
                }
            }
        }
    }
}
