import ClusterModel
import Primitives
import ReplicatedState
import Simulation
import Testing

/// The node that serves leads, and wins fence races and merges.
@Suite
struct ServingNodeTests {
    @Test(arguments: [true, false])
    func `In a pair leadership follows the resources once, and the address never pauses`(fencing: Bool) throws {
        var site: Site = try Site(nodes: 2, onLeader: true) {
            $0.configuration.properties.stonithEnabled = fencing
        }
        try site.run(3)
        let other: NodeID = site.others[0]
        try #require(site.cluster.leader == site.holder)
        site.cluster.change(.move(resource: "vip", to: other), on: site.holder)
        try #require(try site.cluster.run(for: .seconds(5)) { $0.answering(for: "vip") == [other] })
        var leaders: [NodeID] = [site.holder]
        let paused: Bool = try site.cluster.run(for: .seconds(20)) { cluster in
            if let leader: NodeID = cluster.leader, leader != leaders.last { leaders.append(leader) }
            return cluster.answering(for: "vip") != [other]
        }
        #expect(!paused && leaders == [site.holder, other])
    }

    @Test(arguments: [true, false])
    func `Leadership leaves a witness or a standby node, unless only that node reaches all`(isWitness: Bool) throws {
        var site: Site = try Site()
        let idle: NodeID = try #require(site.cluster.leader)
        let index: Int = Int(idle.rawValue) - 1
        site.cluster.configure {
            if isWitness { $0.nodes[index].role = .witness } else { $0.nodes[index].standby = true }
        }
        try site.run(4)
        #expect(site.cluster.leader == site.holder)
        site.cluster.partition(site.cluster.voters.filter { $0 != idle }.map { [$0] })
        try #require(try site.cluster.run(for: .seconds(7)) { $0.leader == idle })
        #expect(try !site.cluster.run(for: .seconds(15)) { $0.leader != idle })
        try site.heal(after: 0)
        #expect(site.cluster.leader == site.holder && site.cluster.fences == 0)
    }

    /// Splits a pair just after its leader has become unable to serve.
    private func split(fencing: Bool, byStandby: Bool, leader: UInt8) throws -> (Site, survivor: NodeID) {
        var site: Site = try Site(nodes: 2, onLeader: true) {
            $0.configuration.properties.stonithEnabled = fencing
        }
        for name in ["vip", "solo"] {
            try site.run(3)
            site.cluster.change(.move(resource: name, to: NodeID(leader)), on: try #require(site.cluster.leader))
        }
        try site.run(4)
        if byStandby {
            site.cluster.configure { $0.nodes[Int(leader) - 1].standby = true }
            try site.run(0.5)
        } else {
            site.cluster.cutCarrier(of: NodeID(leader), for: .seconds(3))
        }
        try #require(site.cluster.leader == NodeID(leader))
        site.isolateAll()
        return (site, NodeID(3 - leader))
    }

    @Test(arguments: [true, false], [1, 2] as [UInt8])
    func `A leader in standby or without carrier loses the fence race`(byStandby: Bool, leader: UInt8) throws {
        var (site, survivor): (Site, NodeID) = try split(fencing: true, byStandby: byStandby, leader: leader)
        try site.run(23)
        #expect(site.cluster.fences == 1 && site.cluster.leader == survivor)
        #expect(site.cluster.answering(for: "vip") == [survivor])
    }

    @Test
    func `A node in standby does not wait to fence a peer that is off`() throws {
        var (site, peer): (Site, NodeID) = try split(fencing: true, byStandby: true, leader: 1)
        site.cluster.powerOff(peer)
        #expect(try site.cluster.run(for: .seconds(5)) { $0.fences == 1 })
    }

    @Test(arguments: [true, false], [1, 2] as [UInt8])
    func `A leader in standby or without carrier loses the merge`(byStandby: Bool, leader: UInt8) throws {
        var (site, survivor): (Site, NodeID) = try split(fencing: false, byStandby: byStandby, leader: leader)
        try site.run(25)
        try #require(site.cluster.holdsLease(NodeID(leader)))
        site.cluster.heal()
        #expect(try !site.cluster.run(for: .seconds(15)) { !$0.holdsLease(survivor) })
        #expect(site.cluster.unfinished == nil)
    }
}
