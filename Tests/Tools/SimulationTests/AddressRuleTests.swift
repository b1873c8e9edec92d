import ClusterModel
import Primitives
import ReplicatedState
import Testing

@testable import Simulation

/// The way an address moves decides when it falls silent.
@Suite
struct AddressRuleTests {
    /// Three nodes, whose address follows a process that requires fencing, and whose fences take a minute.
    private func tied(_ edit: (inout ClusterOptions) -> Void = { _ in }) throws -> Site {
        var site = try Site(edit)
        site.cluster.configure {
            $0.colocations = [.init(id: "with", resource: "vip", with: "app", score: .infinity)]
            for index in $0.fenceDevices.indices { $0.fenceDevices[index].delay = 60_000 }
        }
        try site.run(1)
        return site
    }

    @Test(arguments: [true, false])
    func `The survivor of a pair serves through a stall while it cannot fence`(onLeader: Bool) throws {
        var site = try Site(nodes: 2, onLeader: onLeader)
        site.cluster.setController(of: site.others[0], fails: true)
        site.cluster.powerOff(site.others[0])
        try site.run(8)
        site.cluster.pause(site.holder, for: .seconds(2))
        #expect(try site.serves(on: site.holder, for: 25))
        #expect(site.stopped.isEmpty)
    }

    @Test
    func `A promoted instance that the guard kills during the last node's stall restarts without a failure`() throws {
        var site = try Site(nodes: 2) {
            $0.addClone(promoted: 1, notifies: false)
            $0.configuration.properties.stonithEnabled = false
            $0.configuration.properties.fenceGrace = 0
            $0.configuration.properties.onFail = .standby
        }
        site.cluster.leave(site.others[0])
        try site.run(3)
        site.cluster.pause(site.holder, for: .seconds(1))
        try site.run(15)
        #expect(site.cluster.state.failures.isEmpty && site.cluster.answering(for: "vip") == [site.holder])
    }

    @Test(arguments: [true, false])
    func `The last of three nodes serves again after a stall`(leaveTogether: Bool) throws {
        var site = try Site.unfenced(nodes: 3, onLeader: true)
        for node in site.others {
            site.cluster.leave(node)
            if !leaveTogether { try site.run(3) }
        }
        try site.run(5)
        site.cluster.pause(site.holder, for: .seconds(2))
        try site.run(2.2)
        #expect(try site.serves(on: site.holder, for: 20))
    }

    @Test(arguments: [WithoutQuorum.stop, .freeze])
    func `An address that waits for a fence answers until no-quorum-policy stops it`(policy: WithoutQuorum) throws {
        var site = try tied { $0.configuration.properties.withoutQuorum = policy }
        site.isolateHolder()
        #expect(try site.serves(on: site.holder, for: 15))
        try site.run(1)
        #expect(try site.serves(on: policy == .freeze ? site.holder : nil, for: 18))
    }

    @Test(arguments: [true, false])
    func `A change to the lease rule waits for a holder that has missed it`(isMissed: Bool) throws {
        var site = try tied()
        if isMissed { site.isolateHolder() }
        site.cluster.configure { $0.colocations = [] }
        try site.run(1)
        site.isolateHolder()
        #expect((isMissed ? 15...21 : 0.4...1).contains(try site.takeover(of: "vip")))
    }

    @Test(arguments: [(2, nil), (2, true), (3, true)] as [(Int, Bool?)], [true, false])
    func `A pause or a restart of 3 s costs nothing`(shape: (Int, Bool?), onLeader: Bool) throws {
        var site = try Site.unfenced(nodes: shape.0, onLeader: onLeader, lastNode: shape.1)
        site.cluster.pause(site.holder, for: .seconds(3))
        #expect(try site.serves(on: site.holder, for: 9))
        site.cluster.killAgent(site.holder)
        #expect(try site.serves(on: site.holder, for: 3))
        site.cluster.startAgent(site.holder)
        #expect(try site.serves(on: site.holder, for: 9))
        #expect(!site.stopped.contains("vip"))
        try site.cluster.expectIdleRates()
    }

    @Test(arguments: [2, 3], [true, false])
    func `With last-node-serves a dead host is replaced in 1 s, and a hung one in 5 s`(
        nodes: Int,
        onLeader: Bool
    ) throws {
        var site = try Site.unfenced(nodes: nodes, onLeader: onLeader, lastNode: true)
        site.cluster.powerOff(site.holder)
        #expect(try site.takeover(of: "vip") < 1)
        site = try Site.unfenced(nodes: nodes, onLeader: onLeader, lastNode: true)
        site.cluster.pause(site.holder, for: .seconds(20))
        #expect((3...5).contains(try site.takeover(of: "vip")))
        #expect(site.cluster.answering(for: "vip").count == 1)
    }

    @Test
    func `Probes end when the quorum is back`() throws {
        var site = try Site.unfenced(nodes: 2, onLeader: true, lastNode: true)
        for step in 0..<6 {
            site.cluster.killAgent(site.others[0])
            try site.run(0.7 + Double(step) * 0.017)
            site.cluster.startAgent(site.others[0])
            try site.run(3)
            try site.cluster.expectIdleRates()
        }
    }

    @Test
    func `A majority serves when the holder dies during the reboot of another node`() throws {
        var site = try Site.unfenced(nodes: 3)
        site.cluster.leave(site.others[1])
        try site.run(3)
        site.cluster.powerOff(site.holder)
        try site.run(3)
        site.cluster.startAgent(site.others[1])
        #expect(try site.takeover(of: "vip") < 5)
    }

    @Test(arguments: [true, false])
    func `An address under a new name waits for the holder of the old one`(deletes: Bool) throws {
        var site = try tied { $0.configuration.properties.withoutQuorum = .freeze }
        let other = VirtualIP(address: try #require(IPAddress("10.0.0.9")), prefixLength: 24)
        site.isolateHolder()
        site.cluster.configure {
            $0.resources.append(Resource(name: "public", kind: $0.resources[0].kind))
            $0.resources[0].kind = .virtualIP(other)
            if deletes { ($0.resources, $0.colocations) = (Array($0.resources.dropFirst()), []) }
        }
        #expect(try !site.cluster.run(for: .seconds(10)) { !$0.places(of: "public").isEmpty })
        site.cluster.heal()
        #expect(try site.cluster.run(for: .seconds(20)) { !$0.places(of: "public").isEmpty })
    }
}
