import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import Testing

@testable import Simulation

/// One of two nodes takes changes alone, and keeps serving when the branches meet (RULE 4.2-e).
@Suite
struct PairBranchTests {
    private func pair(_ edit: (inout ClusterOptions) -> Void) throws -> Site {
        var site = try Site(nodes: 2, onLeader: true) {
            $0.faults = NodeFaults()
            ($0.configuration.fenceDevices, $0.configuration.colocations, $0.configuration.orders) = ([], [], nil)
            $0.configuration.resources[0].stickiness = .infinity
            $0.configuration.properties.lastNodeServes = true
            edit(&$0)
        }
        try site.run(6)
        return site
    }

    private func keepalived(level: UInt8 = ProtocolLevel.newest) throws -> Site {
        try pair {
            $0.configuration.resources.removeAll { !$0.isAddress }
            ($0.clusterLevel, $0.levels) = (level, [NodeID(1): level, NodeID(2): level])
        }
    }

    /// Without an address, so that no probe shows a partitioned node that its peer serves.
    private func blind(fencing: Bool) throws -> Site {
        try pair {
            $0.configuration.resources.removeAll { $0.name != "solo" }
            $0.configuration.properties.stonithEnabled = fencing
        }
    }

    @Test(arguments: [true, false], [true, false])
    func `The survivor takes a change, and its peer returns without a pause`(wasHolder: Bool, reboots: Bool) throws {
        var site = try keepalived()
        let (last, dead) = wasHolder ? (site.holder, site.others[0]) : (site.others[0], site.holder)
        site.cluster.powerOff(dead)
        if reboots { site.reboot(last) }
        try site.run(30)
        #expect(site.core(of: last)?.isLastOfPair == true && site.core(of: last)?.consensus.branch == .origin)
        site.submit(1, on: last)
        #expect(try site.keepsAddress(on: last, for: 0.5) && site.marker(on: last) == 1)
        #expect(try site.keepsAddress(on: last, for: 15))
        #expect(site.core(of: last)?.notices.isEmpty == true)
        site.cluster.powerOn(dead)
        #expect(try site.keepsAddress(on: last, for: 15))
        #expect(site.marker(on: dead) == 1 && site.isReunited)
    }

    @Test(arguments: [true, false])
    func `The survivor keeps a claimed address through its first change`(renames: Bool) throws {
        var site = try keepalived()
        let last = site.others[0]
        site.cluster.powerOff(site.holder)
        try site.run(10)
        var wanted = try #require(site.core(of: last)?.state.configuration)
        if renames { wanted.resources[0].name = "new" } else { wanted.properties.maintenanceMode = true }
        try #require(try site.outcome(of: .edit(.replaceAll(wanted), expected: nil), on: last) == nil)
        try site.run(15)
        #expect(site.cluster.answering(for: renames ? "new" : "vip") == [last])
    }

    @Test
    func `A change that was on its way when the peer died succeeds`() throws {
        var site = try keepalived()
        site.cluster.powerOff(site.others[0])
        #expect(try site.edit(1, on: site.holder) == nil)
    }

    @Test
    func `Without heartbeats only the node that serves takes changes`() throws {
        var site = try keepalived()
        site.isolateAll()
        try site.run(2)
        #expect(try site.edit(1, on: site.others[0]) == .noQuorum)
        #expect(try site.edit(2, on: site.holder) == nil)
        site.cluster.heal()
        #expect(try site.keepsAddress(on: site.holder, for: 10))
        #expect(site.marker(on: site.others[0]) == 2 && site.isReunited)
    }

    @Test
    func `A peer of protocol level 5 joins the survivor`() throws {
        var site = try keepalived(level: 5)
        let last = site.others[0]
        site.cluster.powerOff(site.holder)
        site.cluster.install(level: ProtocolLevel.newest, on: last)
        site.reboot(last)
        try site.run(10)
        #expect(try site.edit(1, on: last) == nil)
        site.cluster.powerOn(site.holder)
        #expect(try site.keepsAddress(on: last, for: 15))
        #expect(site.marker(on: site.holder) == 1 && site.isReunited)
    }

    @Test
    func `Nothing that requires fencing starts on the branch until the peer is confirmed off`() throws {
        var site = try blind(fencing: true)
        site.cluster.powerOff(site.others[0])
        site.reboot(site.holder)
        try site.run(6)
        #expect(try site.edit(1, on: site.holder) == nil)
        try site.run(25)
        #expect(site.cluster.places(of: "solo").isEmpty)
        site.cluster.change(.fenceConfirmed(node: site.others[0], incarnation: 1), on: site.holder)
        try site.run(3)
        #expect(site.cluster.places(of: "solo") == [site.holder])
    }

    @Test(arguments: [true, false], [true, false])
    func `A node that boots unheard yields to a changed branch, and keeps its changes aside`(
        fencing: Bool,
        leaves: Bool
    ) throws {
        var site = try blind(fencing: fencing)
        let idle = site.others[0]
        if leaves { site.cluster.leave(idle) }
        try site.run(3)
        site.isolateAll()
        site.reboot(idle)
        try site.run(35)
        try #require(try site.edit(1, on: idle) == nil && site.edit(2, on: site.holder) == nil)
        let winner = try #require(site.core(of: site.holder)?.consensus.branch)
        #expect(site.core(of: idle)?.stateDiscarded(for: winner) != nil)
        site.cluster.heal()
        let holder = site.holder
        #expect(try !site.cluster.run(for: .seconds(15)) { !$0.places(of: "solo").contains(holder) })
        #expect(site.marker(on: idle) == 2 && site.isReunited)
    }

    @Test(arguments: [true, false])
    func `After a power cut the first node to boot discards no changes unless it has its own`(edits: Bool) throws {
        var site = try keepalived()
        site.cluster.powerOff(site.others[0])
        try #require(try site.edit(1, on: site.holder) == nil)
        site.cluster.powerOff(site.holder)
        site.cluster.powerOn(site.others[0])
        try site.run(15)
        if edits { try #require(try site.edit(2, on: site.others[0]) == nil) }
        site.cluster.powerOn(site.holder)
        if edits { #expect(try site.keepsAddress(on: site.others[0], for: 15)) } else { try site.run(15) }
        #expect(site.marker(on: site.holder) == (edits ? 2 : 1) && site.isReunited)
    }

    @Test
    func `A claim behind dead ports does not outrank the change of a holder that has rebooted`() throws {
        var site = try keepalived()
        let (idle, never) = (site.others[0], ClusterSimulator.never)
        site.host(idle).port.outage = .init(heartbeats: never, service: never)
        try site.run(5)
        try #require(try site.edit(1, on: site.holder) == nil)
        site.reboot(site.holder)
        try site.run(10)
        site.host(idle).port.outage = .init(service: site.cluster.now + 3_000_000_000)
        try site.run(15)
        #expect(site.marker(on: site.holder) == 1 && site.marker(on: idle) == 1 && site.isReunited)
    }

    @Test
    func `A holder that has hung does not count as serving`() throws {
        var site = try keepalived()
        site.cluster.pause(site.holder, for: .seconds(15))
        try site.run(10)
        try #require(try site.edit(1, on: site.others[0]) == nil)
        #expect(try site.keepsAddress(on: site.others[0], for: 20))
        #expect(site.isReunited)
    }
}

extension Site {
    fileprivate var isReunited: Bool {
        cluster.members.allSatisfy {
            core(of: $0).map { $0.consensus.isQuorate && $0.consensus.voters.count == 2 } == true
        }
    }

    fileprivate mutating func reboot(_ node: NodeID) {
        cluster.powerOff(node)
        cluster.powerOn(node)
    }

    fileprivate mutating func keepsAddress(on node: NodeID, for seconds: Double) throws -> Bool {
        try !cluster.run(for: .seconds(seconds)) { $0.answering(for: "vip") != [node] }
    }
}
