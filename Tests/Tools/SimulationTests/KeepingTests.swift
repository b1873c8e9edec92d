import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Testing

@testable import NodeCore
@testable import Simulation

/// A healthy node keeps serving without a leader: by pledges, and with `last-node-serves`.
@Suite
struct KeepingTests {
    @Test(arguments: [2, 3, 4, 5], [true, false])
    func `The death of an idle leader pauses nothing`(nodes: Int, fencing: Bool) throws {
        var site = try Site(nodes: nodes) { $0.configuration.properties.stonithEnabled = fencing }
        site.cluster.powerOff(try #require(site.cluster.leader))
        #expect(try site.serves(on: site.holder, for: 8))
        #expect(site.cluster.leader != nil && !site.stopped.contains("app"))
    }

    @Test
    func `Voters with full disks keep the holder serving`() throws {
        var site = try Site(onLeader: true)
        for node in site.others { site.cluster.fillDisk(of: node) }
        site.cluster.change(.cleanup(resource: "app", node: nil), on: site.holder)
        #expect(try site.serves(on: site.holder, for: 20))
        #expect(site.cluster.leader == nil && site.stopped.isEmpty)
    }

    @Test
    func `After two clean leaves the last node serves, and voters that boot unheard need a confirmation`() throws {
        var site = try Site.unfenced(nodes: 3)
        site.cluster.leave(site.others[0])
        #expect(try site.serves(on: site.holder, for: 3))
        site.cluster.leave(site.others[1])
        #expect(try site.serves(on: site.holder, for: 20))
        site.isolateHolder()
        for node in site.others { site.cluster.startAgent(node) }
        #expect(try site.serves(on: site.holder, for: 10))
        site.cluster.powerOff(site.holder)
        #expect(try site.serves(on: nil, for: 3))
        site.cluster.change(.fenceConfirmed(node: site.holder, incarnation: 1), on: try #require(site.cluster.leader))
        #expect(try site.cluster.run(for: .seconds(2)) { $0.answering(for: "vip").count == 1 })
    }

    @Test
    func `The guard's kills spare the start of a claimed address`() throws {
        var site = try Site(nodes: 3) {
            ($0.configuration.properties.stonithEnabled, $0.configuration.properties.lastNodeServes) = (false, true)
            $0.configuration.colocations = []
        }
        for node in site.others + [site.holder] { site.cluster.powerOff(node) }
        site.cluster.powerOn(site.holder)
        let index = try #require(site.cluster.index(of: site.holder))
        let host = site.cluster.hosts[index]
        #expect(try site.cluster.run(for: .seconds(20)) { _ in host.operations.values.contains { $0.isClaim } })
        site.cluster.guardProcesses(index)
        try site.run(0.1)
        #expect(try site.serves(on: site.holder, for: 10))
    }

    @Test
    func `A voter that has returned delays no failover`() throws {
        var site = try Site.unfenced(nodes: 3)
        site.cluster.leave(site.others[0])
        try site.run(3)
        site.cluster.startAgent(site.others[0])
        try site.run(4)
        site.cluster.powerOff(site.holder)
        #expect(try site.takeover(of: "vip") < 0.8)
    }

    @Test(arguments: [true, false])
    func `The last node of two takes over within a second, and keeps the address when its peer returns`(
        onLeader: Bool
    ) throws {
        var site = try Site.unfenced(nodes: 2, onLeader: onLeader, lastNode: true)
        site.cluster.powerOff(site.holder)
        #expect(try site.takeover(of: "vip") < 1)
        #expect(try site.serves(on: site.others[0], for: 20))
        #expect(site.cluster.places(of: "solo").isEmpty)
        site.cluster.powerOn(site.holder)
        #expect(try site.serves(on: site.others[0], for: 15))
        #expect(site.cluster.state.assignments["vip"]?.node == site.others[0])
    }

    @Test(arguments: [true, false])
    func `A node that boots alone serves from its stored configuration, unless it is in standby`(standby: Bool) throws {
        var site = try Site.unfenced(nodes: 3)
        let last = site.others[1]
        site.cluster.configure {
            ($0.properties.lastNodeServes, $0.nodes[Int(last.rawValue) - 1].standby) = (true, standby)
        }
        try site.run(2)
        for node in site.cluster.voters { site.cluster.powerOff(node) }
        site.cluster.powerOn(last)
        try site.run(6)
        #expect(try site.serves(on: standby ? nil : last, for: 20))
    }

    @Test
    func `Isolated nodes have one owner, which is replaced when its agent stalls and which a quorum spares`() throws {
        var site = try Site.unfenced(nodes: 3, lastNode: true)
        site.isolateAll()
        try site.run(1)
        #expect(try site.serves(on: site.holder, for: 18))
        site.cluster.pause(site.holder, for: .seconds(5))
        try site.run(4.4)
        #expect(try site.serves(on: site.others[0], for: 5))
        site.cluster.heal()
        site.cluster.partition([[site.others[0]], [site.holder, site.others[1]]])
        #expect(try site.serves(on: site.others[0], for: 20))
        site.cluster.killAgent(site.others[0])
        try site.run(5)
        let owner = try #require(site.cluster.state.assignments["vip"]?.node)
        #expect(try site.serves(on: owner, for: 5))
    }

    @Test(arguments: [true, false], [8.0, 30])
    func `A start waits for a claimant also after a change of its rule`(isTied: Bool, seconds: Double) throws {
        var site = try Site.unfenced(nodes: 3, lastNode: true)
        let claimant = site.others[0]
        site.isolateAll()
        site.cluster.pause(site.holder, for: .seconds(seconds))
        try site.run(seconds + 1)
        site.cluster.heal()
        site.cluster.partition([[claimant], [site.holder, site.others[1]]])
        #expect(try site.serves(on: claimant, for: 8))
        #expect(try #require(site.cluster.state.assignments["vip"]?.node) != claimant)
        site.cluster.configure {
            if isTied {
                $0.colocations = [.init(id: "with", resource: "vip", with: "solo", score: .infinity)]
            } else {
                $0.resources[0].requires = .fencing
            }
        }
        #expect(try site.serves(on: claimant, for: 8))
        site.cluster.powerOff(claimant)
        site.cluster.change(.fenceConfirmed(node: claimant, incarnation: 1), on: try #require(site.cluster.leader))
        #expect(try site.cluster.run(for: .seconds(5)) { $0.answering(for: "vip").count == 1 })
    }

    @Test(arguments: [true, false], [true, false])
    func `A split pair keeps one owner through a change of the address's rule`(isTied: Bool, onLeader: Bool) throws {
        var site = try Site(nodes: 2, onLeader: onLeader) {
            ($0.configuration.properties.stonithEnabled, $0.configuration.properties.lastNodeServes) = (false, true)
            $0.configuration.colocations = []
        }
        let claimant = site.others[0]
        site.isolateAll()
        site.cluster.pause(site.holder, for: .seconds(20))
        try site.run(21)
        #expect(try site.serves(on: claimant, for: 8))
        let version = site.cluster.state.version
        site.cluster.configure {
            if isTied {
                $0.colocations = [.init(id: "with", resource: "vip", with: "solo", score: .infinity)]
            } else {
                $0.resources[0].requires = .fencing
            }
        }
        #expect(try !site.cluster.run(for: .seconds(20)) { $0.answering(for: "vip").contains(site.holder) })
        #expect(site.cluster.state.version > version)
        site.cluster.heal()
        try site.run(30)
        #expect(site.cluster.answering(for: "vip").count == 1)
    }

    @Test(arguments: [true, false])
    func `A learner probes for a rival while an address lingers on it, and claims nothing`(lingers: Bool) throws {
        let site = try Site.unfenced(nodes: 2, lastNode: true)
        var facts = ClaimFacts(
            node: site.holder,
            state: site.cluster.state,
            wallTime: WallTime(seconds: 0),
            local: LocalPresence(NodeExecutor(node: site.holder, incarnation: 1, session: Random128(high: 1, low: 1))),
            circumstances: NodeCircumstances()
        )
        (facts.isLearner, facts.isInOvertime) = (true, lingers)
        var (claims, effects) = (AddressClaims(), [NodeEffect]())
        claims.review(facts, now: .zero + .seconds(1), into: &effects)
        #expect(effects.contains { if case .probeAddresses = $0 { true } else { false } } == lingers)
        #expect(claims.advice.addresses.isEmpty)
    }

    @Test
    func `An address that is tied to a resource which requires fencing is not taken`() throws {
        var site = try Site(nodes: 2) {
            ($0.configuration.fenceDevices, $0.configuration.properties.lastNodeServes) = ([], true)
        }
        site.cluster.powerOff(site.holder)
        #expect(try site.serves(on: nil, for: 10))
    }

    @Test(arguments: [true, nil])
    func `One of two unfenced nodes starts everything after booting alone`(lastNode: Bool?) throws {
        var site = try Site(nodes: 2) {
            ($0.configuration.properties.stonithEnabled, $0.configuration.properties.lastNodeServes) = (false, lastNode)
        }
        for node in site.cluster.voters { site.cluster.powerOff(node) }
        site.cluster.powerOn(site.others[0])
        try site.run(40)
        #expect(site.cluster.places(of: "app") == (lastNode == nil ? [] : site.others))
    }

    @Test(arguments: [true, false])
    func `Two unfenced nodes restart nothing for a short pause, and fail over no later for that`(onLeader: Bool) throws
    {
        var site = try Site(nodes: 2, onLeader: onLeader) {
            ($0.configuration.properties.stonithEnabled, $0.configuration.properties.lastNodeServes) = (false, true)
        }
        try site.run(6)
        site.cluster.pause(site.holder, for: .milliseconds(2500))
        try site.run(15)
        #expect(!site.stopped.contains("app") && site.cluster.places(of: "app") == [site.holder])
        site.cluster.powerOff(site.holder)
        try site.run(9.5)
        #expect(site.cluster.places(of: "app").isEmpty)
        try site.run(1.5)
        #expect(site.cluster.places(of: "app") == site.others)
    }

    @Test(arguments: [2, 3])
    func `A switch that carries the heartbeats too restarts nothing`(nodes: Int) throws {
        var site = try Site(nodes: nodes, onLeader: true) { $0.configuration.properties.fenceGrace = 5000 }
        site.isolateAll()
        for node in site.cluster.voters { site.cluster.cutCarrier(of: node, for: .seconds(2)) }
        try site.run(2)
        site.cluster.heal()
        try site.run(5)
        #expect(site.stopped.isEmpty && site.cluster.answering(for: "vip") == [site.holder])
    }

    @Test(arguments: [true, false])
    func `A node whose carrier returns does not answer beside its peer`(wasHolder: Bool) throws {
        var site = try Site(nodes: 2, onLeader: true) {
            ($0.configuration.fenceDevices, $0.configuration.colocations) = ([], [])
            $0.configuration.resources.removeAll { !$0.isAddress }
            $0.configuration.orders = nil
            $0.configuration.properties.lastNodeServes = true
        }
        site.isolateAll()
        site.cluster.cutCarrier(of: site.holder, for: .milliseconds(4500))
        if !wasHolder { site.cluster.cutCarrier(of: site.others[0], for: .seconds(4)) }
        try site.run(4.4)
        #expect(site.cluster.answering(for: "vip") == (wasHolder ? site.others : []))
        try site.run(0.5)
        #expect(try site.serves(on: wasHolder ? site.others[0] : site.holder, for: 5))
    }

    @Test
    func `One of two unfenced nodes listens for its peer after its carrier has returned`() throws {
        var site = try Site(nodes: 2, onLeader: true) { $0.configuration.properties.stonithEnabled = false }
        try site.run(6)
        site.isolateAll()
        site.cluster.cutCarrier(of: site.others[0], for: .seconds(12))
        #expect(try site.serves(on: site.holder, for: 13))
        site.cluster.heal()
        #expect(try site.serves(on: site.holder, for: 5))
    }

    @Test(arguments: [true, false], [true, false])
    func `One of two unfenced nodes stays passive while its silent peer answers`(onLeader: Bool, dies: Bool) throws {
        var site = try Site(nodes: 2, onLeader: onLeader) {
            ($0.configuration.properties.stonithEnabled, $0.configuration.properties.lastNodeServes) = (false, true)
        }
        try site.run(6)
        site.isolateAll()
        #expect(try site.serves(on: site.holder, for: 40))
        #expect(site.cluster.places(of: "app") == [site.holder])
        if dies { site.cluster.powerOff(site.holder) } else { site.cluster.heal() }
        // The last answer counts for 2.4 s; an election and 8.9 s for the peer's guard follow.
        try site.run(13)
        #expect(site.cluster.places(of: "app") == (dies ? site.others : [site.holder]))
        #expect(dies || !site.stopped.contains("app"))
    }

    @Test(arguments: [true, false], [true, false])
    func `A taken address stays when its former owner returns early`(onLeader: Bool, hangs: Bool) throws {
        var site = try Site(nodes: 2, onLeader: onLeader) {
            ($0.configuration.fenceDevices, $0.configuration.colocations) = ([], [])
            $0.configuration.resources.removeAll { !$0.isAddress }
            $0.configuration.resources[0].stickiness = .infinity
            $0.configuration.orders = nil
            $0.configuration.properties.lastNodeServes = true
        }
        if hangs {
            site.cluster.pause(site.holder, for: .seconds(5))
        } else {
            site.isolateAll()
            site.cluster.cutCarrier(of: site.holder, for: .seconds(5))
        }
        try site.run(4.99)
        site.cluster.heal()
        #expect(try site.serves(on: site.others[0], for: 15))
        #expect(site.cluster.state.assignments["vip"]?.node == site.others[0])
    }

    @Test
    func `Notify scripts see a claimed address only once it is there, and see its restart`() throws {
        var site = try Site.unfenced(nodes: 2, lastNode: true)
        func state(_ cluster: ClusterSimulator, _ node: NodeID) -> NotifyState? {
            cluster.hosts.first { $0.id == node }?.agent?.core.notifyState(of: "vip", now: .zero)
        }
        let (holder, other) = (site.holder, site.others[0])
        let address = VirtualIP(address: try #require(IPAddress("192.0.2.99")), prefixLength: 24)
        site.cluster.configure { $0.resources[0].kind = .virtualIP(address) }
        #expect(try site.cluster.run(for: .seconds(3)) { state($0, holder) == .backup })
        try site.run(3)
        site.cluster.powerOff(holder)
        #expect(try site.cluster.run(for: .seconds(3)) { state($0, other) == .master })
        let executor = try #require(site.cluster.hosts.first { $0.id == other }?.agent?.core.executor)
        #expect(LocalPresence(executor).suspended.contains("vip"))
    }
}
