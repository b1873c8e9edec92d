import AdminAPI
import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Testing

@testable import Simulation

/// Compares the forecasts of `haven failover check` with what the simulated cluster then does.
@Suite
struct SurvivalTests {
    enum Setup: CaseIterable {
        case fenced, withoutDevices, unfenced, lastNodeServes, frozen

        func apply(to configuration: inout ClusterConfiguration) {
            if self == .withoutDevices || self == .lastNodeServes { configuration.fenceDevices = [] }
            if self == .unfenced { configuration.properties.stonithEnabled = false }
            if self == .lastNodeServes { configuration.properties.lastNodeServes = true }
            if self == .frozen { configuration.properties.withoutQuorum = .freeze }
        }
    }

    private func cluster(nodes: Int, _ setup: Setup = .fenced) throws -> ClusterSimulator {
        var options = ClusterOptions(ClusterOptions.example(nodes: nodes))
        // A lost node must not return.
        options.bootDelay = 100_000_000_000...100_000_000_000
        setup.apply(to: &options.configuration)
        var cluster = ClusterSimulator(options: options, seed: 1)
        try cluster.run(for: .seconds(8))
        return cluster
    }

    private func forecast(_ cluster: ClusterSimulator) throws -> [SurvivalView.Scenario] {
        let core = try #require(cluster.leadingHost?.agent?.core)
        var network = ClusterNetwork(try #require(IPAddress("198.51.100.77")), prefix: 26)
        network.peers = Set(cluster.members).subtracting([core.id])
        return SurvivalCheck(core: core, networks: [network]).view.scenarios
    }

    @Test(arguments: [2, 3], Setup.allCases)
    func `Exactly the predicted services end`(nodes: Int, setup: Setup) throws {
        let scenarios = try forecast(try cluster(nodes: nodes, setup))
        #expect(scenarios.map(\.title).contains("network 198.51.100.64/26") && scenarios.count > nodes)
        for scenario in scenarios {
            var cluster = try cluster(nodes: nodes, setup)
            if scenario.kind == .network {
                cluster.partition(cluster.members.map { [$0] })
            } else {
                for node in cluster.members
                where ("n\(node.rawValue)" == scenario.subject) != (scenario.kind == .allButOne) {
                    cluster.setController(of: node, fails: scenario.kind == .nodeWithBMC)
                    cluster.powerOff(node)
                }
            }
            try cluster.run(for: .seconds(35))
            let ended =
                ["vip", "front"].filter { cluster.answering(for: $0).isEmpty }
                + ["app", "solo"].filter { cluster.places(of: $0).isEmpty }
            #expect(Set(scenario.gaps.flatMap(\.services)) == Set(ended), "\(scenario)")
        }
    }

    @Test
    func `A resource that keeps failing does not count as running`() throws {
        var cluster = try cluster(nodes: 2)
        let holder = try #require(cluster.places(of: "solo").first)
        cluster.change(.ban(resource: "solo", node: NodeID(3 - holder.rawValue), for: nil), on: holder)
        func notRunning() throws -> [String] {
            SurvivalCheck(core: try #require(cluster.leadingHost?.agent?.core)).view.notRunning
        }
        for _ in 0..<3 {
            try cluster.run(for: .seconds(3))
            #expect(try notRunning().isEmpty)
            cluster.killProcess("solo")
        }
        try cluster.run(for: .milliseconds(300))
        #expect(try notRunning() == ["solo"])
    }

    @Test
    func `A ban, a standby and a pin each have their own cause`() throws {
        var cluster = try cluster(nodes: 2)
        let holder = try #require(cluster.places(of: "solo").first)
        let other = NodeID(3 - holder.rawValue)
        func gap() throws -> String? {
            try cluster.run(for: .seconds(4))
            let gaps = try forecast(cluster)[Int(holder.rawValue) - 1].gaps
            return gaps.first { $0.services.contains("solo") }.map { "\($0.cause): \($0.remedy ?? "")" }
        }
        #expect(try gap() == nil)
        cluster.change(.ban(resource: "solo", node: other, for: nil), on: try #require(cluster.leader))
        #expect(try gap() == "constraint: haven resource clear solo")
        cluster.change(.clear(resource: "solo", node: nil), on: try #require(cluster.leader))
        #expect(try gap() == nil)
        cluster.configure { $0.nodes[Int(other.rawValue) - 1].standby = true }
        #expect(try gap() == "standby: haven node unstandby n\(other.rawValue)")
        cluster.configure { $0.resources[3].isPinned = true }
        #expect(try gap() == "pinned: ")
    }

    @Test(arguments: [false, true])
    func `A standby is the cause unless that node is excluded too`(isExcluded: Bool) throws {
        var cluster = try cluster(nodes: 3)
        cluster.configure {
            $0.nodes[0].standby = true
            for node in isExcluded ? ["n1", "n3"] : ["n3"] {
                $0.locations.append(.init(id: "not-\(node)", resource: "solo", node: node, score: .minusInfinity))
            }
        }
        try cluster.run(for: .seconds(6))
        let remedy = try #require(try forecast(cluster)[1].gaps.first { $0.services.contains("solo") }?.remedy)
        #expect(remedy.hasPrefix(isExcluded ? "haven constraint delete not-n3" : "haven node unstandby n1"))
    }

    @Test
    func `A failing node check on the last node is the cause`() throws {
        var cluster = try cluster(nodes: 2, .lastNodeServes)
        let holder = Int(try #require(cluster.places(of: "vip").first).rawValue) - 1
        for index in cluster.hosts.indices {
            var health = HealthReport()
            (health.readiness.version, health.readiness.checks.failed) = (0, index == holder ? [] : ["web"])
            cluster.feed(index, .health(health))
        }
        cluster.configure {
            $0.checks = [NodeCheck(name: "web", resources: ["vip"])]
            $0.checks?[0].command = ["/bin/true"]
        }
        try cluster.run(for: .seconds(4))
        let gap = try forecast(cluster)[holder].gaps.first { $0.services.contains("vip") }
        #expect(gap?.remedy == "repair what web checks")
    }

    @Test
    func `A command is advised only if it would keep the service running`() throws {
        var cluster = try cluster(nodes: 2)
        let holder = try #require(cluster.places(of: "solo").first)
        let other = NodeID(3 - holder.rawValue)
        cluster.change(.ban(resource: "solo", node: other, for: nil), on: try #require(cluster.leader))
        try cluster.run(for: .seconds(2))
        cluster.configure {
            $0.locations.append(.init(id: "not", resource: "solo", node: "n\(other.rawValue)", score: .minusInfinity))
        }
        try cluster.run(for: .seconds(2))
        let gaps = try forecast(cluster)[Int(holder.rawValue) - 1].gaps
        #expect(gaps.first { $0.services.contains("solo") }?.remedy == "see haven why solo")
    }

    @Test(arguments: [false, true])
    func `Claims are advised only for an address that could be claimed`(hasDependent: Bool) throws {
        var cluster = try cluster(nodes: 3)
        cluster.configure {
            $0.resources.removeAll { $0.name == "front" }
            $0.colocations = hasDependent ? [.init(id: "with", resource: "app", with: "vip", score: .infinity)] : []
        }
        try cluster.run(for: .seconds(6))
        let idle = try #require(cluster.members.first { !cluster.places(of: "vip").contains($0) })
        let row = try #require(try forecast(cluster).first { $0.title == "all nodes but n\(idle.rawValue)" })
        let remedy = try #require(row.gaps.first { $0.services.contains("vip") }?.remedy)
        #expect(remedy.contains("last-node-serves") == !hasDependent)
    }

    @Test
    func `A reached port outlasts a restart of all nodes, and no refresh`() throws {
        var cluster = try cluster(nodes: 2)
        let address = try #require(cluster.state.configuration.resource(named: "vip")?.virtualAddress)
        let (bound, unbound) = (Endpoint(address: address, port: 80), Endpoint(address: address, port: 81))
        cluster.configure { $0.listeners = [Listener(name: "web", binds: [bound], mode: .tcp)] }
        try cluster.run(for: .seconds(2))
        let refresh = cluster.state.probes?.request(for: "vip") ?? 0
        let ports = [bound, unbound].map {
            ReachedPort(node: NodeID(2), address: "vip", endpoint: $0, refresh: refresh)
        }
        var (health, checks) = (HealthReport(), TakeoverChecks())
        checks.reached = ports
        health.takeover = checks
        cluster.feed(1, .health(health))
        try cluster.run(for: .seconds(1))
        for node in cluster.members { cluster.powerOff(node) }
        for node in cluster.members { cluster.powerOn(node) }
        try cluster.run(for: .seconds(8))
        var state = try #require(cluster.leadingHost?.agent?.core.state)
        #expect(state.reachedPorts == [ports[0]] && state.change(recording: ports) == nil)
        state.probes = ProbeLedger()
        state.probes?.requests["vip"] = refresh + 1
        #expect(state.change(recording: ports) == .portsReached([]))
    }

    @Test(arguments: [2, 3], [false, true])
    func `What a standby lacks is named, and ends the service if no other node is left`(
        nodes: Int,
        isCertain: Bool
    )
        throws
    {
        var cluster = try cluster(nodes: nodes)
        let holder = try #require(cluster.places(of: "solo").first)
        let standby = try #require(cluster.members.first { $0 != holder })
        var (health, checks) = (HealthReport(), TakeoverChecks())
        let found = ["solo": "there is no unit"]
        (checks.missing, checks.unverified) = isCertain ? (found, [:]) : ([:], found)
        (health.takeover, health.readiness.version) = (checks, 0)
        cluster.feed(Int(standby.rawValue) - 1, .health(health))
        try cluster.run(for: .seconds(1))
        let view = SurvivalCheck(core: try #require(cluster.leadingHost?.agent?.core)).view
        let listed = [SurvivalView.Check(node: "n\(standby.rawValue)", subject: "solo", reason: "there is no unit")]
        #expect(view.unprepared == (isCertain ? listed : nil) && view.notVerified == (isCertain ? nil : listed))
        let reasons = view.scenarios[Int(holder.rawValue) - 1].gaps.map(\.reason)
        #expect(
            reasons == (isCertain && nodes == 2 ? ["solo cannot run on n\(standby.rawValue): there is no unit"] : [])
        )
        cluster.configure { $0.resources[3].isPinned = true }
        try cluster.run(for: .seconds(1))
        #expect(SurvivalCheck(core: try #require(cluster.leadingHost?.agent?.core)).view.unprepared == nil)
        // The check forbids no start.
        cluster.change(.move(resource: "solo", to: standby), on: try #require(cluster.leader))
        try cluster.run(for: .seconds(4))
        #expect(cluster.places(of: "solo") == [standby])
    }
}
