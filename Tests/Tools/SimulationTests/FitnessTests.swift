import AdminAPI
import ClusterModel
import LoadBalancerModel
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Testing

@testable import Simulation

/// The readers of a node's fitness, in a pair whose agents run their checks and probes.
@Suite
struct FitnessTests {
    private func pair(_ edit: (inout ClusterOptions) -> Void = { _ in }) throws -> Site {
        try Site(nodes: 2, onLeader: true) {
            $0.reportsReadiness = true
            edit(&$0)
        }
    }

    private func gaps(losing node: NodeID, _ site: Site) throws -> [String] {
        let view = SurvivalCheck(core: try #require(site.cluster.leadingHost?.agent?.core)).view
        return view.scenarios[Int(node.rawValue) - 1].gaps.map(\.reason)
    }

    @Test
    func `A leader whose probes fail loses the fence race`() throws {
        var site = try pair()
        site.cluster.impair(site.holder, by: .uplink, for: .seconds(60))
        try site.run(10)
        site.cluster.configure { $0.resources[3].priority = Score(9) }
        try site.run(5)
        try #require(site.cluster.leader == site.holder)
        site.isolateAll()
        try site.run(23)
        #expect(site.cluster.fences == 1 && site.cluster.leader == site.others[0])
    }

    @Test
    func `The forecast names a standby that is cut off, and not its pools as well`() throws {
        var site = try pair { $0.addCheckedListener("api") }
        site.cluster.impair(site.others[0], by: .uplink, for: .seconds(60))
        try site.run(20)
        #expect(try gaps(losing: site.holder, site) == ["n\(site.others[0].rawValue) is cut off from its network"])
    }

    @Test
    func `A check with exact clocks leaves the wrong rates to later checks`() throws {
        var site = try pair()
        for host in site.cluster.hosts { host.clock.setRate(50_000, at: site.cluster.now) }
        try site.cluster.withExactClocks { cluster in
            #expect(cluster.hosts.map(\.clock.ratePartsPerMillion) == [0, 0])
        }
        #expect(site.cluster.hosts.map(\.clock.ratePartsPerMillion) == [50_000, 50_000])
    }

    @Test
    func `A flapping node is on hold, but the forecast can use it`() throws {
        var site = try pair()
        let name = "n\(site.holder.rawValue)"
        site.cluster.configure { $0.locations = [.init(id: "home", resource: "vip", node: name, score: Score(1000))] }
        for _ in 0..<2 {
            site.cluster.cutCarrier(of: site.holder, for: .seconds(1))
            try site.run(3)
        }
        let leader = try #require(site.cluster.leadingHost)
        let core = try #require(leader.agent?.core)
        let hold = try #require(core.holds(on: "vip", now: leader.clock.local(site.cluster.now)).first)
        #expect(hold.cause == .flapping && hold.node == site.holder)
        #expect((28...29).contains(try #require(hold.end) - core.wallTime.seconds))
        #expect(try site.cluster.answering(for: "vip") == site.others && gaps(losing: site.others[0], site) == [])
    }

    @Test(arguments: [false, true])
    func `A node with a full disk hands over only if it cannot serve`(fails: Bool) throws {
        var site = try pair { $0.addCheckedListener("api") }
        site.cluster.fillDisk(of: site.holder)
        site.cluster.provokeWrites()
        if fails { site.cluster.impair(site.holder, by: .proxy, for: .seconds(60)) }
        // Without a leader, the peer may be the last to fence.
        try site.run(45)
        #expect(
            site.cluster.answering(for: "vip") == (fails ? site.others : [site.holder])
        )
    }

    @Test
    func `A missed check on the standby delays neither a claim nor a move from a dead proxy`() throws {
        for losesPower in [false, true] {
            var site = try pair {
                ($0.configuration.fenceDevices, $0.configuration.colocations) = ([], [])
                $0.configuration.properties.lastNodeServes = true
                $0.addCheckedListener("api")
                $0.configuration.checks = [NodeCheck(name: "probe", resources: ["vip"])]
                $0.configuration.checks?[0].command = ["/bin/probe"]
                $0.configuration.checks?[0].timeout = 30_000
            }
            site.cluster.impair(
                site.others[0],
                by: losesPower ? .nodeCheck : .servers,
                for: .seconds(losesPower ? 2 : 4)
            )
            try site.run(4)
            if losesPower {
                site.cluster.powerOff(site.holder)
            } else {
                site.cluster.impair(site.holder, by: .proxy, for: .seconds(60))
            }
            #expect(try site.takeover(of: "vip") < 1.5)
        }
    }

    @Test
    func `A server that runs with the address is no fault of the standby`() throws {
        var site = try pair {
            $0.addCheckedListener("api")
            $0.configuration.listeners[0].servers = [Server(name: "app", host: "localhost", port: 80)]
            $0.configuration.listeners[0].servers[0].check = ServerCheck()
        }
        try site.run(15)
        let standby = try #require(site.cluster.leadingHost?.agent?.core.reports[site.others[0]]?.health)
        #expect(standby.readiness.listeners["vip"]?.failed == ["api"])
        #expect(try site.stopped.isEmpty && gaps(losing: site.holder, site) == [])
    }

    @Test(arguments: PlantedBug.readiness.indices)
    func `Both invariants catch their planted bug`(index: Int) throws {
        let bug = PlantedBug.readiness[index]
        let seed = try #require(
            (1...UInt64(bug.seeds)).first { bug.run($0)?.reason.hasPrefix(bug.expected[0]) == true }
        )
        #expect(bug.run(seed, isPlanted: false) == nil)
    }
}
