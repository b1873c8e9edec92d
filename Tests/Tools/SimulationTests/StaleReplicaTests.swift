import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import Testing

@testable import Simulation

/// Which instance is promoted when the agent offers all alike.
@Suite
struct StaleReplicaTests {
    private let role = UnitName.promoted(of: ClusterOptions.copied)
    private let n1 = NodeID(1)
    private let n2 = NodeID(2)
    private let n3 = NodeID(3)
    private var site: Site

    /// n3 is the primary, and ties go to n1.
    init() throws {
        site = try Site {
            ($0.checksDevices, $0.configuration.properties.fencedNodes) = (true, .off)
            $0.configuration.properties.startupFenceGrace = 5000
            $0.addClone(promoted: 1, notifies: false)
            $0.configuration.colocations.removeLast()
        }
        try standby(true, n1, n2)
        try standby(false, n1, n2)
        try #require(site.cluster.places(of: role) == [n3])
    }

    @Test(arguments: [true, false])
    mutating func `A replica that was in standby waits for the primary, or for an operator`(returns: Bool) throws {
        try standby(true, n1, n2)
        try powerOff(n3)
        try standby(false, n1, n2)
        #expect(try !site.starts(role, within: 10))
        let leader = try #require(site.cluster.leader)
        #expect(site.core(of: leader)?.notices.contains(.blocked(role, .mayBeStale(n3))) == true)
        if returns { site.boot(n3) } else { #expect(try site.outcome(of: .confirmOff(node: "n3"), on: n1) == nil) }
        #expect(try site.starts(role, within: 10) && site.cluster.places(of: role).contains(n3) == returns)
    }

    @Test
    mutating func `A replica that ran beside the primary replaces it at once`() throws {
        try standby(true, n1)
        try powerOff(n3)
        #expect(site.cluster.places(of: role) == [n2])
    }

    @Test
    mutating func `After a write-off, the replica that stopped last is promoted`() throws {
        for node in [n1, n2, n3] { try powerOff(node) }
        site.boot(n1, n2)
        try #require(try site.starts("solo", within: 20) && !site.starts(role, within: 10))
        #expect(try site.outcome(of: .confirmOff(node: "n3"), on: n1) == nil)
        #expect(try site.starts(role, within: 10) && site.cluster.places(of: role) == [n2])
    }

    @Test
    mutating func `After a power cut, the last primary is promoted`() throws {
        for node in [n1, n2, n3] { site.cluster.powerOff(node) }
        site.boot(n1, n2, n3)
        #expect(try site.starts(role, within: 10) && site.cluster.places(of: role) == [n3])
    }

    @Test
    mutating func `A newer instance that may not be promoted holds up the others only for its turn`() throws {
        try standby(true, n1, n2)
        try standby(true, n3)
        site.cluster.configure {
            var ban = LocationRule(
                id: "ban",
                resource: ClusterOptions.copied,
                rule: .defined("old"),
                score: .minusInfinity
            )
            ban.role = .promoted
            $0.locationRules?.append(ban)
            $0.nodes[2].attributes = ["old": "1"]
            for index in $0.nodes.indices { $0.nodes[index].standby = false }
        }
        #expect(try site.starts(role, within: 6) && site.cluster.places(of: role) != [n3])
    }

    @Test(arguments: [true, false])
    mutating func `A replica in maintenance counts only if it has kept running`(isStopped: Bool) throws {
        try standby(true, n1)
        site.cluster.configure { $0.nodes[1].maintenance = true }
        try site.run(3)
        if isStopped { site.host(n2).active[UnitName.copy(of: ClusterOptions.copied, on: "n2")] = nil }
        try powerOff(n3)
        site.cluster.configure { $0.nodes[1].maintenance = false }
        #expect(try site.starts(role, within: 10) != isStopped)
    }

    @Test
    mutating func `The status names the node that the agent waits for, and a confirmation ends that wait`() throws {
        let batch = AttributeBatch(node: n3, life: Random128(high: 1, low: 1), number: 1)
        let changes = [AttributeChange(.cluster, "web_REPL_INFO", "n3"), AttributeChange(.cluster, "other", "n1")]
        site.cluster.change(.attributes(changes, batch), on: try #require(site.cluster.leader))
        site.cluster.configure { $0.locationRules = nil }
        try site.run(3)
        try standby(true, n3)
        #expect(
            site.core(of: try #require(site.cluster.leader))?.notices.contains(.blocked(role, .mayBeStale(n3))) == true
        )
        try powerOff(n3)
        try standby(false, n3)
        let leader = try #require(site.cluster.leader)
        #expect(site.core(of: leader)?.notices.contains(.blocked(role, .mayBeStale(n3))) == true)
        #expect(try site.outcome(of: .confirmOff(node: "n3"), on: n1) == nil)
        #expect(site.cluster.state.recorded?.cluster == ["other": "n1"])
    }

    private mutating func standby(_ isOn: Bool, _ nodes: NodeID...) throws {
        site.cluster.configure { configuration in
            for node in nodes { configuration.nodes[Int(node.rawValue) - 1].standby = isOn }
        }
        try site.run(3)
    }

    private mutating func powerOff(_ node: NodeID) throws {
        site.cluster.powerOff(node)
        site.host(node).isHeldDown = true
        try site.run(10)
    }
}
