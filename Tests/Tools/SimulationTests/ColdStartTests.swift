import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import Testing

@testable import Simulation

/// A majority comes up without the node that stopped last, which then must not serve beside it (RULE 4.2-f).
@Suite
struct ColdStartTests {
    private let n1 = NodeID(1)
    private let n2 = NodeID(2)
    private let last = NodeID(3)

    /// Three nodes that were shut down in turn; the last one took a change alone.
    private func stopped(
        action: FencedNodes = .off,
        takesChange: Bool = true,
        _ edit: (inout ClusterOptions) -> Void = { _ in }
    ) throws -> Site {
        var site = try Site {
            ($0.checksDevices, $0.configuration.fenceDevices) = (true, [])
            $0.configuration.properties.startupFenceGrace = 5000
            $0.configuration.properties.fencedNodes = action
            edit(&$0)
        }
        // Through the log, which a node without a leader does not replay.
        site.cluster.configure { $0.fenceDevices = $0.nodes.map(ClusterOptions.device) }
        try site.run(1)
        for node in [n1, n2, last] {
            if node == last, takesChange {
                try #require(try site.edit(1, on: last) == nil && site.core(of: last)?.consensus.voters == [last])
            }
            site.cluster.leave(node)
            try site.run(3)
            site.cluster.powerOff(node)
            site.host(node).isHeldDown = true
        }
        return site
    }

    @Test(arguments: [false, true])
    func `The majority serves, and the last voter neither serves beside it nor stops it`(isPlanted: Bool) throws {
        var site = try stopped { $0.faults.leadAfterBoot = isPlanted }
        site.boot(n1, n2)
        try site.run(4)
        #expect(site.cluster.fences == 0 && site.core(of: n2)?.coldStartWait == .bypass([last]))
        try #require(try site.starts("solo", within: 15))
        site.cluster.partition([[n1, n2], [last]])
        site.boot(last)
        if isPlanted {
            let failure = #expect(throws: SimulationFailure.self) { try site.run(10) }
            #expect(failure?.reason.hasPrefix("S1") == true)
            return
        }
        try site.run(10)
        #expect(site.core(of: last)?.coldStartWait == .others([n1, n2]))
        let branch = try #require(site.core(of: n2)?.consensus.branch)
        #expect(site.core(of: last)?.stateDiscarded(for: branch) != nil)
        try site.heal(after: 0)
        #expect(site.core(of: last)?.consensus.branch == branch && site.cluster.state.bypassed == nil)
        #expect(site.cluster.unfinished(without: []) == nil)
    }

    @Test(arguments: [false, true])
    func `A rebooted node gets time to bring its log`(majorityFlaps: Bool) throws {
        var site = try stopped(action: .reboot) { $0.bootDelay = 60_000_000_000...60_000_000_000 }
        site.boot(n1, n2)
        site.host(last).isHeldDown = false
        if majorityFlaps {
            try site.run(15)
            site.cluster.partition([[n1], [n2, last]])
            try site.heal(after: 3)
        }
        #expect(try site.starts("solo", within: 80))
        #expect(site.cluster.fences == 1 && site.cluster.observer.histories.count == 1)
    }

    @Test
    func `A shrunken voter set saves its changes even if the winner counts as many`() throws {
        var site = try Site { $0.checksDevices = true }
        site.cluster.leave(n1)
        try site.run(3)
        try #require(try site.edit(1, on: last) == nil)
        let core = try #require(site.core(of: last))
        let changes = try #require(core.state.operatorChanges)
        let winner = BranchMark(id: 7, generation: 1, base: changes, founder: n1, founderLed: false)
        #expect(core.consensus.voters.count == 2 && core.stateDiscarded(for: winner) != nil)
    }

    @Test
    func `Nothing starts until the fence works`() throws {
        var site = try stopped()
        site.cluster.setController(of: last, fails: true)
        site.boot(n1, n2)
        #expect(try !site.starts("solo", within: 15) && site.core(of: n2)?.quorumFencingFailure != nil)
        site.cluster.setController(of: last, fails: false)
        #expect(try site.starts("solo", within: 30))
    }

    @Test(arguments: [true, false])
    func `A promotion waits until the last node returns or is written off`(returns: Bool) throws {
        var site = try stopped { $0.addClone(promoted: 1, notifies: returns) }
        let role = UnitName.promotions(of: ClusterOptions.copied, 1)[0]
        site.boot(n1, n2)
        try #require(try site.starts("solo", within: 20))
        #expect(try !site.starts(role, within: 5))
        let leader = try #require(site.cluster.leader)
        #expect(site.core(of: leader)?.notices.contains(.blocked(role, .mayBeStale(last))) == true)
        if returns { site.boot(last) } else { #expect(try site.outcome(of: .confirmOff(node: "n3"), on: n1) == nil) }
        #expect(try site.starts(role, within: 10))
        #expect(site.cluster.places(of: UnitName.copy(of: ClusterOptions.copied, on: "n3")) == (returns ? [last] : []))
    }

    @Test(arguments: [false, true])
    func `A promotion also waits while the last node's instance does not start`(isInStandby: Bool) throws {
        var site = try stopped { $0.addClone(promoted: 1, notifies: false) }
        let role = UnitName.promotions(of: ClusterOptions.copied, 1)[0]
        site.boot(n1, n2)
        try #require(try site.starts("solo", within: 20))
        if isInStandby { site.cluster.configure { $0.nodes[2].standby = true } }
        try site.run(1)
        site.boot(last)
        let fault = Fault(.failsToStart, at: 0, node: last, other: last, length: 60_000, amount: 1000)
        if !isInStandby { _ = site.cluster.inject(fault) }
        #expect(try !site.starts(role, within: 15) && site.cluster.holdsLease(last))
        site.cluster.leave(last)
        try site.run(5)
        #expect(try site.outcome(of: .confirmOff(node: "n3"), on: n1) == nil && site.starts(role, within: 10))
    }

    @Test
    func `A second power cut does not stop a majority with the bypassed node`() throws {
        var site = try stopped()
        site.boot(n1, n2)
        try #require(try site.starts("solo", within: 20))
        try site.run(3)
        for node in [n1, n2] { site.cluster.powerOff(node) }
        site.boot(n2, last)
        #expect(try site.starts("solo", within: 30))
    }

    @Test(arguments: [true, false])
    func `A confirmation on any node of the majority replaces the wait and the fences`(onCoordinator: Bool) throws {
        var site = try stopped { $0.configuration.properties.startupFenceGrace = 60_000 }
        site.boot(n1, n2)
        try site.run(2)
        #expect(try site.outcome(of: .confirmOff(node: "n3"), on: onCoordinator ? n2 : n1) == nil)
        #expect(
            try site.starts("solo", within: 10) && site.cluster.fences == 0 && site.cluster.state.bypassed == [last]
        )
    }

    @Test(arguments: [true, false])
    func `The last node of a fenced pair waits after a boot while its peer is on and silent`(confirms: Bool) throws {
        var site = try Site(nodes: 2, onLeader: true)
        let (own, peer) = (site.holder, site.others[0])
        site.cluster.leave(peer)
        try site.run(5)
        site.cluster.powerOff(own)
        site.boot(own)
        #expect(try !site.starts("solo", within: 10) && site.core(of: own)?.coldStartWait == .others([peer]))
        if confirms {
            #expect(try site.outcome(of: .confirmOff(node: "n\(peer.rawValue)"), on: own) == nil)
        } else {
            site.cluster.powerOff(peer)
        }
        #expect(try site.starts("solo", within: 15) && site.core(of: own)?.consensus.branch == .origin)
    }

    @Test
    func `A branch that never served does not stop one that does`() throws {
        var site = try stopped(takesChange: false)
        site.boot(n1, n2)
        try site.cluster.run(for: .seconds(15)) { $0.observer.histories.count == 2 }
        site.cluster.partition([[n1, last], [n2]])
        site.cluster.powerOff(n2)
        site.host(n2).isHeldDown = true
        site.boot(last)
        try #require(try site.starts("solo", within: 20))
        site.cluster.heal()
        site.boot(n2)
        try site.run(10)
        #expect([n1, n2, last].allSatisfy { site.core(of: $0)?.consensus.branch == .origin })
        #expect(site.cluster.unfinished(without: []) == nil)
    }

    @Test
    func `The last voter serves alone once the others read off, and needs no BMC to restart its agent`() throws {
        var site = try stopped()
        site.cluster.setController(of: n1, fails: true)
        site.boot(last)
        #expect(try !site.starts("solo", within: 10))
        #expect(site.core(of: last)?.consensus.objectionToActingAlone(confirmed: NodeSet([n1, n2])) == nil)
        site.cluster.setController(of: n1, fails: false)
        #expect(try site.starts("solo", within: 10))
        site.cluster.setController(of: n1, fails: true)
        site.cluster.killAgent(last)
        site.cluster.startAgent(last)
        try site.run(2)
        #expect(site.cluster.leader == last && site.cluster.fences == 0)
    }

    @Test(arguments: [false, true])
    func `A majority that boots again fences a bypassed node that serves unheard`(isWrittenOff: Bool) throws {
        var site = try stopped()
        site.boot(n1, n2)
        try #require(try site.starts("solo", within: 20))
        if isWrittenOff { try #require(try site.outcome(of: .confirmOff(node: "n3"), on: n1) == nil) }
        try site.run(2)
        for node in [n1, n2] { site.cluster.powerOff(node) }
        site.cluster.partition([[n1, n2], [last]])
        site.boot(last)
        try #require(try site.starts("solo", within: 10))
        site.boot(n1, n2)
        try site.run(20)
        #expect([[n1], [n2]].contains(site.cluster.places(of: "solo")))
    }

    @Test(arguments: [true, false])
    func `A new branch serves only once the majority is on it`(founderRestarts: Bool) throws {
        var site = try stopped()
        site.boot(n1, n2)
        try site.cluster.run(for: .seconds(15)) { $0.observer.histories.count == 2 }
        site.cluster.partition([[n1, last], [n2]])
        if founderRestarts {
            site.cluster.killAgent(n2)
            site.cluster.startAgent(n2)
        }
        #expect(try !site.starts("solo", within: 10))
        site.cluster.heal()
        #expect(try site.starts("solo", within: 15) && site.cluster.state.bypassed == [last])
    }
}

extension Site {
    func host(_ node: NodeID) -> SimulatedHost { cluster.hosts[Int(node.rawValue) - 1] }

    mutating func boot(_ nodes: NodeID...) {
        for node in nodes {
            host(node).isHeldDown = false
            cluster.powerOn(node)
        }
    }

    mutating func starts(_ name: ResourceName, within seconds: Int) throws -> Bool {
        try cluster.run(for: .seconds(seconds)) { !$0.places(of: name).isEmpty }
    }
}
