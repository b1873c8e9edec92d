import AdminAPI
import ClusterModel
import LoadBalancerModel
import Primitives
import ReplicatedState
import Testing

@Suite
struct ClusterHealthTests {
    /// Three nodes; resources VIP, App, db:a, db:b and db:promoted; listener web with servers a and b.
    private func healthy() throws -> StatusView {
        let voters = ["a", "b", "c"].map { QuorumView.Voter(node: $0, incarnation: 1, isHeard: true, lastHeard: nil) }
        let quorum = QuorumView(isQuorate: true, leader: "a", term: 1, needed: 2, voters: voters)
        var view = StatusView(cluster: "c", answeredBy: "a", version: 1, digest: "", quorum: quorum)
        view.nodes = zip(["a", "b", "c"], 1...).map {
            NodeView(name: $0, id: NodeID($1), addresses: [], state: .online)
        }
        view.resources = ["VIP", "App", "db:a", "db:b", "db:promoted"].map {
            ResourceView(name: $0, agentName: "x", enabled: true, state: .started, node: $0 == "db:b" ? "b" : "a")
        }
        view.resources[0].address = IPAddress("10.0.0.9")
        for (index, home) in [(2, "a"), (3, "b"), (4, nil)] {
            view.resources[index].copy = .init(clone: "db-clone", resource: "db", home: home)
        }
        let bind = try #require(Endpoint("10.0.0.9:80"))
        let servers = ["a", "b"].map { ServerView(name: $0, endpoint: bind, health: .up) }
        view.listeners = [ListenerView(name: "web", binds: [bind], mode: .http, servers: servers)]
        view.fenceDevices = [FenceDeviceView(name: "bmc", agent: "x", targets: ["a"])]
        return view
    }

    private func verdict(_ change: (inout StatusView) -> Void) throws -> String {
        var view = try healthy()
        change(&view)
        let health = ClusterHealth(view)
        return "\(health.level.code) "
            + (health.problems.isEmpty ? health.notes.joined(separator: "; ") : health.summary)
    }

    @Test
    func `A healthy cluster says what runs, whatever advice its warnings give`() throws {
        var view = try healthy()
        view.warnings = ["stonith-enabled=false"]
        let health = ClusterHealth(view)
        #expect(health.level == .ok)
        #expect(health.summary == "3 of 3 nodes online, 5 of 5 resources started, 2 of 2 servers up")
    }

    @Test
    func `A certificate is not to be replaced while the clocks differ`() throws {
        var view = try healthy()
        let expired = Finding(.certificateExpiring, subject: "/a.pem", "it expired; replace it on every node")
        view.findings = [expired, Finding(.clockSkew, subject: "a", node: "b", "its clock is ahead of that of a")]
        let problem = try #require(ClusterHealth(view).problems.first { $0.code == .certificateExpiring })
        #expect(problem.message == "it expired" && problem.remedy?.contains("clocks") == true)
    }

    @Test
    func `Planned states are no problem`() throws {
        #expect(try verdict { $0.nodes[2].standby = true } == "0 c in standby")
        #expect(try verdict { $0.nodes[2].maintenance = true } == "0 c in maintenance")
        #expect(
            try verdict { ($0.resources[1].enabled, $0.resources[1].state) = (false, .stopped) } == "0 App disabled"
        )
        #expect(
            try verdict { ($0.resources[1].managed, $0.resources[1].state) = (false, .stopped) } == "0 App unmanaged"
        )
        #expect(try verdict { $0.resources[3].state = .stopped } == "0 ")
        #expect(try verdict { ($0.resources[4].enabled, $0.resources[4].state) = (false, .stopped) } == "0 ")
        #expect(try verdict { $0.fenceDevices[0].disabled = .byOperator } == "0 fence device bmc disabled")
        #expect(try verdict { $0.listeners[0].servers[0].state = .maint } == "0 a of web out of rotation")
        let replica = try verdict {
            $0.listeners[0].servers[0].health = .down
            $0.listeners[0].servers[0].isWithdrawn = true
        }
        #expect(replica == "0 ")
        let closed = try verdict {
            ($0.resources[0].enabled, $0.resources[0].state) = (false, .stopped)
            $0.listeners[0].servers = []
        }
        #expect(closed == "0 VIP disabled")
    }

    @Test
    func `Degraded but serving is a warning`() throws {
        #expect(try verdict { $0.nodes[2].state = .fenced } == "1 node c is OFFLINE (fenced)")
        let confirmed = try verdict { ($0.nodes[2].state, $0.nodes[2].isConfirmedOff) = (.fenced, true) }
        #expect(confirmed == "1 node c is OFFLINE (confirmed off)")
        #expect(
            try verdict { ($0.nodes[2].state, $0.nodes[2].isUnclean) = (.lost, true) }
                == "1 node c is OFFLINE (UNCLEAN)"
        )
        #expect(try verdict { $0.fenceDevices[0].failure = "secret" } == "1 fence device bmc is failing")
        #expect(try verdict { $0.resources[3].state = .failed } == "1 resource db:b FAILED on b")
        #expect(try verdict { $0.resources[0].state = .starting } == "1 virtual IP VIP is starting on a")
        #expect(try verdict { $0.maintenanceMode = true } == "1 maintenance-mode is on, so nothing is recovered")
        #expect(
            try verdict { $0.add([Finding(.certificateExpiring, "a certificate expires")]) }
                == "1 a certificate expires"
        )
        let failure = ResourceView.Failure(node: "b", count: 1, reason: "secret")
        #expect(try verdict { $0.resources[1].failures = [failure] } == "1 resource App has failed on b")
        let optional = try verdict { ($0.resources[1].state, $0.resources[1].isOptional) = (.stopped, true) }
        #expect(optional == "1 resource App is running nowhere")
        let dependent = try verdict { ($0.resources[1].state, $0.resources[1].disabledDependency) = (.stopped, "X") }
        #expect(dependent == "1 resource App is running nowhere because X is disabled")
        let backup = try verdict {
            $0.listeners[0].servers[0].health = .down
            $0.listeners[0].servers[1].isBackup = true
        }
        #expect(backup == "1 listener web has 1 of 2 servers down (a) and uses a backup")
    }

    @Test(arguments: [
        ("balanced", "a", false), ("balanced", "a, b", true), ("backup", "a", true), ("backup", "b", false),
        ("writer", "a", false), ("writer", "b", true), ("first backup", "a", true),
        ("all backups", "a", false), ("all backups", "a, b", true),
    ])
    func `A failed check warns if clients get no other server`(pool: String, failing: String, warns: Bool) throws {
        let result = try verdict {
            $0.listeners[0].servers[1].isBackup = pool.contains("backup")
            $0.listeners[0].servers[0].isBackup = pool.contains(" backup")
            $0.listeners[0].allBackups = pool == "all backups"
            $0.listeners[0].servers[1].isWriter = pool == "writer"
            for (index, name) in ["a", "b"].enumerated() {
                $0.listeners[0].servers[index].isGoingDown = failing.contains(name)
            }
        }
        #expect(
            result == (warns ? "1 listener web uses only servers that failed their latest check (\(failing))" : "0 ")
        )
    }

    @Test
    func `An outage is critical, and comes first`() throws {
        let minority = try verdict {
            $0.quorum.isQuorate = false
            $0.resources[0].state = .blocked
            for index in 1...2 { $0.quorum.voters[index].isHeard = false }
        }
        #expect(minority == "2 no quorum on a (1 of 3 voters reachable)")
        let both = try verdict { ($0.nodes[2].state, $0.resources[0].state) = (.lost, .blocked) }
        #expect(both == "2 virtual IP VIP is running nowhere; node c is OFFLINE")
        #expect(try verdict { $0.resources[4].state = .stopped } == "2 resource db is promoted nowhere")
        let unfenced = try verdict { ($0.resources[1].state, $0.resources[1].isUnconfirmed) = (.blocked, true) }
        #expect(unfenced == "2 resource App is running nowhere, unless still on a")
        let clone = try verdict { ($0.resources[2].state, $0.resources[3].state) = (.failed, .stopped) }
        #expect(clone == "2 resource db is running nowhere")
        #expect(try verdict { $0.listeners[0].servers = [] } == "2 listener web has no servers")
        #expect(try verdict { $0.listeners[0].failure = "in use" } == "2 listener web is not listening")
        let drained = try verdict {
            $0.listeners[0].servers[0].state = .drain
            $0.listeners[0].servers[1].weight = 0
        }
        #expect(drained == "2 listener web has no server up (0 of 2)")
    }

    @Test
    func `A listener that only routes or responds needs no servers, and only reachable pools count`() throws {
        var pool = ListenerView(name: "api", binds: [], mode: .http)
        pool.isPool = true
        #expect(
            try verdict {
                $0.listeners[0].servers = []
                $0.listeners[0].respondsItself = true
            } == "0 "
        )
        #expect(try verdict { $0.listeners.append(pool) } == "0 ")
        let routed = try verdict {
            ($0.listeners[0].servers, $0.listeners[0].pools) = ([], ["api"])
            $0.listeners.append(pool)
        }
        #expect(routed == "2 pool api has no servers")
    }

    @Test
    func `The summary names at most five problems`() throws {
        #expect(try verdict { $0.faults = (1...8).map(String.init) } == "1 1; 2; 3; 4; 5; and 3 more")
    }

    @Test
    func `The remedy for an absent node follows the evidence, which alone is no problem`() throws {
        var view = try healthy()
        view.quorum.peerFaults = ["c": .peerKeyOutdated]
        #expect(ClusterHealth(view).problems.isEmpty)
        view.nodes[2].state = .lost
        #expect(ClusterHealth(view).problems.first?.remedy?.contains("haven cluster token c") == true)
        view.quorum.peerFaults = nil
        #expect(ClusterHealth(view).problems.first?.remedy?.contains("UDP port 5480") == true)
        view.quorum.isQuorate = false
        view.quorum.isPeerServing = true
        #expect(ClusterHealth(view).problems.first?.cause == QuorumView.peerServingText)
        view.quorum.peerFaults = ["b": .portClosed, "c": .sendBlocked]
        #expect(ClusterHealth(view).problems.first?.remedy?.contains("firewall on a") == true)
    }

    @Test
    func `A lost node is one problem, whatever its servers and links`() throws {
        let text = try verdict {
            $0.nodes[1].state = .fenced
            ($0.listeners[0].servers[1].health, $0.listeners[0].servers[1].isNodeLost) = (.down, true)
            $0.add([Finding(.linkDown, subject: "b", "link 0 to b is down")])
        }
        #expect(text == "1 node b is OFFLINE (fenced)")
    }

    @Test
    func `A problem has a code, a cause and a remedy`() throws {
        var view = try healthy()
        view.listeners[0].failure = "in use"
        let problem = try #require(ClusterHealth(view).problems.first)
        #expect(
            [problem.code.rawValue, problem.cause, problem.remedy] == [
                "not-listening", "in use", "see haven lb status web",
            ]
        )
    }

    @Test
    func `One cause is one problem, and its parts stay available`() throws {
        var view = try healthy()
        view.listeners[0].servers[0].health = .down
        view.listeners = (10..<46).map {
            ListenerView(
                name: "l\($0)",
                binds: view.listeners[0].binds,
                mode: .http,
                servers: view.listeners[0].servers
            )
        }
        view.add(["a", "b", "c"].map(Finding(.certificateExpiring, subject: "/x.pem", "it expires").attributed))
        let health = ClusterHealth(view)
        #expect(
            health.problems.map(\.message) == [
                "the servers on 10.0.0.9 are down for l10, l11, l12 and 33 more", "a, b, c: it expires",
            ]
        )
        #expect(health.findings.count == 39)
    }

    @Test
    func `Maintenance does not hide a dead address`() throws {
        #expect(try verdict { $0.resources[0].managed = false } == "0 VIP unmanaged")
        #expect(
            try verdict { ($0.resources[0].managed, $0.resources[0].state) = (false, .stopped) }
                == "2 virtual IP VIP is running nowhere"
        )
    }

    @Test
    func `A start after repeated failures on its node is an outage, and waiting is not its remedy`() throws {
        func problems(_ index: Int, failures: Int, on node: NodeName = "a") throws -> [String] {
            var view = try healthy()
            view.resources[index].state = .starting
            view.resources[index].failures = [ResourceView.Failure(node: node, count: failures, reason: "exit code 1")]
            return ClusterHealth(view).problems.map {
                "\($0.level) \($0.message); \($0.cause ?? ""); \($0.remedy ?? "")"
            }
        }
        let advice =
            "it keeps failing on a: exit code 1; find the cause in its log on a, then run haven resource cleanup"
        #expect(try problems(1, failures: 2) == ["critical resource App is running nowhere; \(advice) App"])
        #expect(try problems(2, failures: 2) == ["warning resource db:a is not running on a; \(advice) db"])
        let start = ["warning resource App is starting on a; exit code 1; wait with haven status wait"]
        #expect(try problems(1, failures: 1) == start)
        #expect(try problems(1, failures: 3, on: "b") == start)
    }

    @Test
    func `What has failed while unmanaged needs the cluster's control back`() throws {
        var view = try healthy()
        for index in 0...1 { (view.resources[index].managed, view.resources[index].state) = (false, .failed) }
        #expect(
            ClusterHealth(view).problems.map { "\($0.level) \($0.remedy ?? "")" } == [
                "critical haven resource manage VIP",
                "warning remove the cause; to restart it: haven resource manage App",
            ]
        )
    }

    @Test
    func `A fence for quorum that fails has its remedy`() throws {
        var view = try healthy()
        (view.quorum.wantedDead, view.quorum.fencingFailure) = (["b"], "no response")
        #expect(
            ClusterHealth(view).problems.map(\.remedy) == [
                "make sure that b is off, then run haven stonith confirm b --yes"
            ]
        )
    }

    @Test
    func `Only the unintended loss of a service with a single node is a problem`() throws {
        func losing(
            _ kind: SurvivalView.Scenario.Kind,
            _ cause: SurvivalView.Gap.Cause,
            third: NodeView.State = .online
        ) throws -> String {
            var gap = SurvivalView.Gap(cause, "")
            gap.add("VIP")
            return try verdict {
                ($0.survival, $0.nodes[2].state) = (SurvivalView(scenarios: [.init(kind, "a", gaps: [gap])]), third)
            }
        }
        #expect(try losing(.node, .constraint) == "1 VIP would not survive the loss of a")
        #expect(try [losing(.node, .pinned), losing(.nodeWithBMC, .fencing)] == ["0 ", "0 "])
        #expect(try losing(.node, .quorum, third: .fenced) == "1 node c is OFFLINE (fenced)")
    }

    @Test(arguments: [SurvivalView.Gap.Cause.standby, .servers, .constraint], [false, true])
    func `A standby excuses its own gaps for a day`(cause: SurvivalView.Gap.Cause, isLong: Bool) throws {
        var gap = SurvivalView.Gap(cause, "")
        if cause == .servers { gap.node = "c" }
        gap.add("VIP")
        let text = try verdict {
            $0.survival = SurvivalView(scenarios: [.init(.node, "a", gaps: [gap])])
            $0.nodes[2].standby = true
            $0.nodes[2].isLongInactive = isLong ? true : nil
        }
        #expect(text.hasPrefix(isLong || cause == .constraint ? "1 VIP would not survive" : "0 "))
    }

    @Test(arguments: [true, nil])
    func `Only the servers of a critical pool count`(isOptional: Bool?) throws {
        let text = try verdict {
            for index in 0..<2 { $0.listeners[0].servers[index].health = .down }
            $0.listeners[0].isOptional = isOptional
        }
        #expect(text.hasPrefix(isOptional == true ? "0 " : "2 listener web has no server up"))
    }

    @Test
    func `A node that stays off on purpose, and an unprepared one, are named with their cause`() throws {
        var view = try healthy()
        view.nodes[2].state = .fenced
        view.nodes[2].isKeptOff = true
        view.survival = SurvivalView(scenarios: [])
        view.survival?.unprepared = [.init(node: "b", subject: "App", reason: "there is no unit")]
        let problems = ClusterHealth(view).problems
        #expect(problems.first { $0.code == .nodeOffline }?.cause?.contains("stonith-loop-limit") == true)
        #expect(problems.first { $0.code == .standbyUnprepared }?.cause == "there is no unit")
    }

    @Test(arguments: [UInt8(5), 6])
    func `A standby does not excuse the servers of other nodes, once the leader names them`(level: UInt8) throws {
        var gap = SurvivalView.Gap(.servers, "")
        gap.add("web")
        let text = try verdict {
            $0.survival = SurvivalView(scenarios: [.init(.node, "a", gaps: [gap])])
            $0.nodes[2].standby = true
            $0.level = level
        }
        #expect(text.contains("web would not survive") == (level == 6))
    }

    @Test(arguments: [0, 2])
    func `Maintenance excuses only the missing fence of its own node`(index: Int) throws {
        var gap = SurvivalView.Gap(.fencing, "")
        gap.add("VIP")
        let text = try verdict {
            $0.survival = SurvivalView(scenarios: [.init(.node, "a", gaps: [gap])])
            $0.nodes[index].maintenance = true
        }
        #expect(text.hasPrefix(index == 0 ? "0 " : "1 VIP would not survive"))
    }

    @Test(arguments: ["App", "App:promoted", "VIP"])
    func `A resource that keeps failing explains only its own missing failover`(service: String) throws {
        var gap = SurvivalView.Gap(.unready, "")
        gap.add(service)
        let text = try verdict {
            $0.survival = SurvivalView(scenarios: [.init(.node, "a", gaps: [gap])])
            $0.resources[1].state = .starting
            $0.resources[1].failures = [ResourceView.Failure(node: "a", count: 8, reason: "exit code 1")]
        }
        if service == "VIP" {
            #expect(text.hasPrefix("2 resource App is running nowhere") && text.contains("would not survive"))
        } else {
            #expect(text == "2 resource App is running nowhere")
        }
    }

    @Test
    func `Another program on a port is one problem that names it`() throws {
        var view = try healthy()
        view.listeners[0].failure = "in use"
        for node in ["a", "b"] {
            view.add(
                [
                    Finding(.bindFailed, subject: "10.0.0.9:80", "in use"),
                    Finding(.portShared, subject: "web", "nginx listens"),
                ].map { $0.attributed(to: node) }
            )
        }
        #expect(
            ClusterHealth(view).problems.map { [$0.message, $0.cause] } == [
                ["listener web is not listening", "a: nginx listens"]
            ]
        )
    }

    @Test(arguments: [true, false])
    func `The first problem gives the line that confirms a missing node`(isQuorate: Bool) throws {
        var view = try healthy()
        (view.quorum.isQuorate, view.quorum.voters[1].isHeard, view.nodes[1].state) = (isQuorate, false, .lost)
        #expect(ClusterHealth(view).problems.allSatisfy { $0.remedy?.contains("confirm") != true })
        view.quorum.confirmable = ["b"]
        #expect(ClusterHealth(view).problems.first?.remedy?.hasSuffix("haven stonith confirm b --yes") == true)
        view.quorum.peerFaults = ["b": .heardByOthers]
        #expect(ClusterHealth(view).problems.allSatisfy { $0.remedy?.contains("confirm") != true })
    }

    @Test
    func `The loss of one of two nodes is one problem`() throws {
        var view = try healthy()
        view.nodes.removeLast()
        view.quorum.voters.removeLast()
        (view.quorum.isQuorate, view.quorum.voters[1].isHeard, view.nodes[1].state) = (false, false, .lost)
        (view.quorum.wantedDead, view.quorum.fencingFailure) = (["b"], "no fence device for b")
        let health = ClusterHealth(view)
        #expect(health.problems.map(\.code) == [.noQuorum] && health.level == .critical)
        #expect(health.findings.map(\.code) == [.noQuorum, .nodeOffline, .fenceFailing])
        #expect(health.problems[0].cause == "no fence device for b")
        #expect(health.findings.count > health.problems.count)
        #expect(Set(health.entries.map(\.id)).isSuperset(of: health.findings.map(\.id)))
        let remedy = try #require(health.problems[0].remedy)
        #expect(remedy.hasPrefix("check power, network and havend on b") && remedy.hasSuffix("stonith confirm b --yes"))
    }

    @Test(arguments: [(["b"], "b is off and has"), (["b", "c"], "b, c are off and have")])
    func `The remedy for a lost quorum names the nodes to confirm`(nodes: [NodeName], text: String) throws {
        var view = try healthy()
        (view.quorum.isQuorate, view.quorum.confirmable) = (false, nodes)
        #expect(ClusterHealth(view).problems.first?.remedy?.contains("make sure that \(text) no newer data") == true)
    }

    @Test(arguments: [1, 2])
    func `Missing nodes join the lost quorum only if there is one`(missing: Int) throws {
        var view = try healthy()
        view.quorum.isQuorate = false
        for index in 1...missing { (view.quorum.voters[index].isHeard, view.nodes[index].state) = (false, .lost) }
        let expected: [Finding.Code] = missing == 1 ? [.noQuorum] : [.noQuorum, .nodeOffline, .nodeOffline]
        #expect(ClusterHealth(view).problems.map(\.code) == expected)
    }
}
