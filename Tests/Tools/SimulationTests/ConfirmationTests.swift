import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import RequestCore
import Testing

@testable import Simulation

/// `stonith confirm` and `quorum unblock` each do what the situation needs.
@Suite
struct ConfirmationTests {
    private func name(_ node: NodeID) -> NodeName { "n\(node.rawValue)" }

    private func request(_ node: NodeID, unblocks: Bool) -> AdminRequest {
        unblocks ? .unblock(dead: [name(node)]) : .confirmOff(node: name(node))
    }

    private func named(by node: NodeID, _ site: Site) throws -> [NodeName] {
        QuorumOverride.confirmable(core: try #require(site.core(of: node)).previewingStoredLog())
    }

    @Test(arguments: [true, false], [true, false])
    func `Either command recovers a pair, with a branch only after a reboot`(unblocks: Bool, reboots: Bool) throws {
        var site = try Site.unfenced(nodes: 2)
        let last = site.others[0]
        site.cluster.powerOff(site.holder)
        if reboots {
            site.cluster.powerOff(last)
            site.cluster.powerOn(last)
        }
        try site.run(3)
        #expect(try named(by: last, site) == [name(site.holder)])
        #expect(try site.outcome(of: request(site.holder, unblocks: unblocks), on: last) == nil)
        #expect(try site.starts("solo", within: 10) && (site.core(of: last)?.consensus.branch != .origin) == reboots)
    }

    @Test(arguments: [true, false])
    func `Either command releases resources under a quorum, and may be repeated`(unblocks: Bool) throws {
        var site = try Site.unfenced(nodes: 3)
        site.cluster.powerOff(site.holder)
        try site.run(3)
        #expect(try named(by: try #require(site.cluster.leader), site) == [name(site.holder)])
        for node in site.others {
            #expect(try site.outcome(of: request(site.holder, unblocks: unblocks), on: node) == nil)
        }
        #expect(try site.starts("solo", within: 5))
    }

    /// The last node holds back after its boot, so the change is only in its stored log.
    @Test(arguments: [true, false])
    func `A forced branch discards the last node's change only if it has a database`(hasDatabase: Bool) throws {
        var site = try Site(nodes: 2, onLeader: true) { if hasDatabase { $0.addClone(promoted: 1, notifies: false) } }
        let (last, first) = (site.holder, site.others[0])
        site.cluster.leave(first)
        try site.run(5)
        site.cluster.powerOff(first)
        try #require(try site.edit(1, on: last) == nil)
        site.cluster.powerOff(last)
        site.cluster.powerOn(first)
        try site.run(3)
        try #require(try site.outcome(of: request(last, unblocks: false), on: first) == nil)
        try #require(try site.starts("solo", within: 10))
        site.cluster.powerOn(last)
        try site.run(15)
        #expect(site.marker(on: first) == (hasDatabase ? nil : 1) && site.cluster.unfinished == nil)
    }

    @Test(arguments: [1, 200])
    func `The last of three continues once both others are confirmed within two minutes`(gap: Double) throws {
        var site = try Site.unfenced(nodes: 3)
        let (last, other) = (site.others[0], site.others[1])
        for node in [site.holder, other] { site.cluster.powerOff(node) }
        try site.run(3)
        #expect(try site.outcome(of: request(site.holder, unblocks: false), on: last) == nil)
        #expect(try !site.starts("solo", within: Int(gap)))
        #expect(try site.outcome(of: request(other, unblocks: false), on: last) == nil)
        #expect(try site.starts("solo", within: 10) == (gap == 1))
    }

    @Test(arguments: [true, false])
    func `A node that is heard is not confirmed without a quorum either`(unblocks: Bool) throws {
        var site = try Site.unfenced(nodes: 5)
        for node in site.others.dropFirst() { site.cluster.powerOff(node) }
        try site.run(3)
        #expect(try site.outcome(of: request(site.others[0], unblocks: unblocks), on: site.holder) == .refused)
    }
}
