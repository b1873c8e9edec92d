import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import Testing

@testable import Simulation

@Suite
struct SlowDiskTests {
    @Test
    func `A watchdog does not reset a node that leaves after its lease has ended`() throws {
        var site = try Site {
            $0.configuration.fenceDevices = []
            $0.configuration.properties.selfFence = .watchdog
            $0.configuration.properties.watchdogTimeout = 1000
            for node in $0.configuration.nodes { $0.syncTimes[node.id] = .seconds(2) }
        }
        let (leaver, start) = (site.holder, site.cluster.now)
        let host = site.cluster.hosts[Int(leaver.rawValue) - 1]
        site.isolateAll()
        site.cluster.leave(leaver)
        try site.run(10)
        #expect(host.agent == nil && host.isPowered && host.poweredOnAt < start)
    }

    @Test
    func `A watchdog does not reset a node that leaves while its leader cannot grant a lease yet`() throws {
        var site = try Site(onLeader: true) {
            $0.configuration.fenceDevices = []
            $0.configuration.properties.selfFence = .watchdog
            $0.configuration.properties.watchdogTimeout = 1000
            for node in $0.configuration.nodes { $0.syncTimes[node.id] = .seconds(2) }
        }
        let (first, start, hosts) = (site.holder, site.cluster.now, site.cluster.hosts)
        func successor() -> SimulatedHost? {
            hosts.first { $0.id != first && $0.agent?.core.consensus.role == .leader }
        }
        site.cluster.leave(first)
        try site.cluster.run(for: .seconds(40)) { _ in successor() != nil }
        // Its first entry takes longer to commit than its lease and its watchdog last.
        let leaver = try #require(successor())
        site.cluster.leave(leaver.id)
        #expect(try site.cluster.run(for: .seconds(1)) { !leaver.holdsLease(at: $0.now) })
        #expect(leaver.agent?.core.consensus.role == .leader)
        try site.run(15)
        #expect(leaver.agent == nil)
        #expect(hosts.allSatisfy { $0.isPowered && $0.poweredOnAt < start })
    }

    @Test(
        arguments: [
            [150, 150, 150], [2000, 2000, 2000], [0, 2000, 0], [2000, 0, 900], [2000, 0, 2000, 300, 1900],
        ],
        [1, 2] as [UInt64]
    )
    func `Nodes with slow disks replace a dead leader, and fence no other node`(times: [Int], seed: UInt64) throws {
        var site = try Site(nodes: times.count, onLeader: true, seed: seed) { options in
            for (node, time) in zip(options.configuration.nodes, times) {
                options.syncTimes[node.id] = .milliseconds(time)
            }
        }
        site.cluster.powerOff(site.holder)
        #expect(try site.takeover(of: "vip") < 1 + 7 * Double(times.max() ?? 0) / 1000)
        #expect(try site.takeover(of: "solo") < 20)
        #expect(site.cluster.state.fences.keys.sorted() == [site.holder])
    }

    @Test(arguments: [2, 3, 5], [100, 200])
    func `A leader that must be fenced yields to a successor with a slow disk`(nodes: Int, sync: Int) throws {
        var site = try Site(nodes: nodes, onLeader: true) { options in
            for (index, node) in options.configuration.nodes.enumerated().dropFirst() {
                options.syncTimes[node.id] = .milliseconds(index == 1 ? sync : 200)
            }
        }
        let holder = site.holder
        _ = site.cluster.inject(Fault(.failsToStop, at: 0, node: holder, other: holder, length: 60_000, amount: 1000))
        site.cluster.configure { $0.resources[3].enabled = false }
        let term = try #require(site.cluster.leadingHost?.agent?.core.consensus.term)
        try site.cluster.run(for: .seconds(15)) {
            $0.fences == 1 || $0.leader == holder && $0.leadingHost?.agent?.core.consensus.term != term
        }
        #expect(site.cluster.fences == 1)
    }

    @Test(arguments: [1, 2, 3, 5], [false, true])
    func `A stall under all nodes delays a change and stops nothing`(nodes: Int, isFenced: Bool) throws {
        let options = ClusterOptions(ClusterOptions.example(nodes: nodes, fencing: isFenced))
        var cluster = ClusterSimulator(options: options, seed: 1)
        try cluster.run(for: .seconds(15))
        let (leader, starts, version) = (try #require(cluster.leader), cluster.starts, cluster.state.version)
        for node in cluster.voters {
            cluster.stallDisk(of: node, for: .milliseconds(30_000 + 500 * Int(node.rawValue)))
        }
        var changed = cluster.state.configuration
        changed.properties.resourceStickiness = Score(777)
        cluster.change(.configure(expected: version, changed), on: leader)
        try cluster.run(for: .seconds(29))
        #expect(cluster.state.version == version && cluster.leader == leader && cluster.places(of: "vip").count == 1)
        try cluster.run(for: .seconds(10))
        #expect(cluster.state.version == version + 1 && cluster.starts == starts && cluster.fences == 0)
    }

    @Test(arguments: [false, true])
    func `A node whose disk stalls alone hands its virtual IP over`(onLeader: Bool) throws {
        var site = try Site(onLeader: onLeader)
        site.cluster.stallDisk(of: site.holder, for: .seconds(100))
        site.cluster.change(.cleanup(resource: "solo", node: nil), on: try #require(site.cluster.leader))
        #expect(try site.takeover(of: "vip") < 6)
    }

    @Test(arguments: [false, true])
    func `One slow write does not keep a pair's leadership on its idle node`(onLeader: Bool) throws {
        var site = try Site(nodes: 2, onLeader: true)
        try site.run(3)
        let (former, other) = (site.holder, site.others[0])
        site.cluster.change(.move(resource: "vip", to: other), on: former)
        try #require(try site.cluster.run(for: .seconds(5)) { $0.answering(for: "vip") == [other] })
        try site.cluster.run(for: .milliseconds(300))
        site.cluster.stallDisk(of: onLeader ? former : other, for: .milliseconds(900))
        site.cluster.change(.ban(resource: "vip", node: former, for: nil), on: former)
        try site.run(4)
        #expect(site.cluster.leader == former)
        #expect(try site.cluster.run(for: .seconds(6)) { $0.leader == other })
    }
}
