import ClusterModel
import NodeCore
import Primitives
import Recovery
import ReplicatedState
import Simulation
import Testing

/// With `last-node-serves` no node starts an address that answers; the simulator checks S16 throughout.
@Suite
struct OneHolderTests {
    private func pair(isFencing: Bool, onLeader: Bool = false) throws -> Site {
        try Site(nodes: 2, onLeader: onLeader) {
            ($0.configuration.fenceDevices, $0.configuration.colocations) = ([], [])
            ($0.configuration.properties.lastNodeServes, $0.configuration.properties.stonithEnabled) = (true, isFencing)
        }
    }

    @Test
    func `A holder that has lost only its heartbeats keeps the address, and the leader says why`() throws {
        var site = try Site.unfenced(nodes: 3, lastNode: true)
        site.isolateHolder()
        #expect(try site.serves(on: site.holder, for: 30))
        let leader = try #require(site.cluster.leader)
        #expect(site.core(of: leader)?.notices.contains(.blocked("vip", .stillAnswers)) == true)
        site.cluster.heal()
        #expect(try site.serves(on: site.holder, for: 15))
    }

    @Test(arguments: Array(stride(from: 2.9, through: 4.5, by: 0.2)))
    func `A pause that ends with the overtime never leaves two holders`(seconds: Double) throws {
        var site = try Site.unfenced(nodes: 3, lastNode: true)
        site.cluster.pause(site.holder, for: .seconds(seconds))
        site.isolateHolder()
        #expect(try !site.cluster.run(for: .seconds(15)) { $0.answering(for: "vip").count > 1 })
        #expect(site.cluster.answering(for: "vip").count == 1)
    }

    @Test(arguments: [true, false])
    func `The former holder of a pair without heartbeats does not resume after a long pause`(isFencing: Bool) throws {
        var site = try pair(isFencing: isFencing)
        site.isolateAll()
        try site.run(8)
        site.cluster.pause(site.holder, for: .seconds(8))
        try site.run(6)
        #expect(try site.serves(on: site.others[0], for: 30))
    }

    @Test(arguments: [true, false], [true, false])
    func `Only one of a pair yields when the address's network is whole again`(isFencing: Bool, onLeader: Bool) throws {
        var site = try pair(isFencing: isFencing, onLeader: onLeader)
        site.isolateAll()
        site.cluster.impair(site.holder, by: .uplink, for: .seconds(25))
        try site.run(24)
        #expect(site.cluster.answering(for: "vip").count == 2)
        #expect(try !site.cluster.run(for: .seconds(2)) { $0.answering(for: "vip").isEmpty })
        #expect(site.core(of: site.cluster.voters[1])?.notifyState(of: "vip", now: .zero) == .backup)
        #expect(try site.serves(on: site.cluster.voters[0], for: 30))
    }

    @Test
    func `A holder that another node has replaced is no master`() throws {
        var site = try pair(isFencing: true)
        site.isolateAll()
        try site.run(4)
        site.cluster.pause(site.holder, for: .seconds(6))
        try site.run(7)
        #expect(site.core(of: site.holder)?.notifyState(of: "vip", now: .zero) == .backup)
    }

    @Test(arguments: [2, 3])
    func `A hung host loses its address within a second, and does not revive it`(nodes: Int) throws {
        var site = try Site.unfenced(nodes: nodes, lastNode: true)
        site.cluster.hang(site.holder, for: .seconds(2))
        try site.run(1)
        let successor = try #require(site.cluster.answering(for: "vip").first)
        #expect(successor != site.holder)
        #expect(try site.serves(on: successor, for: 2.5))
        // Its preference may then move the address back.
        #expect(try !site.cluster.run(for: .seconds(15)) { $0.answering(for: "vip").count > 1 })
        #expect(site.cluster.answering(for: "vip").count == 1)
    }

    @Test(arguments: [2, 3])
    func `A paused agent costs nothing for three seconds`(nodes: Int) throws {
        var site = try Site.unfenced(nodes: nodes, lastNode: true)
        site.cluster.pause(site.holder, for: .seconds(3))
        #expect(try site.serves(on: site.holder, for: 15))
    }

    private func sharing(maximum: Int? = nil) throws -> Site {
        let address = try #require(IPAddress("192.0.2.30"))
        var site = try Site.unfenced(nodes: 3)
        site.cluster.configure {
            let virtual = VirtualIP(address: address, prefixLength: 32, interface: "lo")
            $0.resources.append(Resource(name: "shared", kind: .virtualIP(virtual)))
            var clone = ResourceClone(of: "shared")
            clone.maximum = maximum
            $0.clones = [clone]
        }
        try site.run(3)
        return site
    }

    private func sharers(_ cluster: borrowing ClusterSimulator) -> [NodeID] {
        var nodes: [NodeID] = []
        for node in cluster.voters { nodes += cluster.answering(for: "shared:n\(node.rawValue)") }
        return nodes
    }

    @Test
    func `An address for all nodes needs no quorum, and follows standby and stop`() throws {
        var site = try sharing()
        site.cluster.configure { $0.nodes[2].standby = true }
        try site.run(3)
        let serving = Array(site.cluster.voters.prefix(2))
        site.isolateAll()
        #expect(try !site.cluster.run(for: .seconds(40)) { sharers($0) != serving })
        site.cluster.leave(serving[0])
        site.cluster.powerOff(serving[1])
        site.cluster.powerOn(serving[1])
        try site.run(8)
        #expect(sharers(site.cluster) == [serving[1]])
    }

    @Test
    func `A disabled address in maintenance outlasts a restart of its agent`() throws {
        var site = try Site.unfenced(nodes: 3, lastNode: true)
        site.cluster.configure { $0.properties.maintenanceMode = true }
        try site.run(1)
        site.cluster.configure { $0.resources[0].enabled = false }
        try site.run(1)
        site.cluster.killAgent(site.holder)
        site.cluster.startAgent(site.holder)
        #expect(try site.serves(on: site.holder, for: 20))
    }

    @Test
    func `An address for some nodes ends with their leases`() throws {
        var site = try sharing(maximum: 2)
        #expect(sharers(site.cluster).count == 2)
        site.isolateAll()
        try site.run(2)
        #expect(sharers(site.cluster) == [])
    }
}
