import ClusterModel
import Primitives
import Testing

@testable import Simulation

/// One order decides which half fences first.
@Suite
struct FenceRaceTests {
    @Test(arguments: [2, 4], [4, 8])
    func `The leader's half survives slow BMCs`(nodes: Int, seconds: Int) throws {
        var site = try Site(nodes: nodes, onLeader: true) { $0.hardware.powerOffTime = .seconds(seconds) }
        site.cluster.partition([[site.holder] + site.others.dropFirst(nodes / 2), Array(site.others.prefix(nodes / 2))])
        #expect(try site.serves(on: site.holder, for: 25))
        #expect(site.cluster.fences == nodes / 2)
    }

    @Test(arguments: [true, false])
    func `A site's delay is the whole gap, whichever node leads`(onLeader: Bool) throws {
        var site = try Site(nodes: 2, onLeader: onLeader) { $0.hardware.powerOffTime = .seconds(3) }
        let index = Int(site.holder.rawValue) - 1
        site.cluster.configure { $0.fenceDevices[index].delay = 5000 }
        try site.run(1)
        site.isolateAll()
        #expect(try site.cluster.run(for: .seconds(7)) { $0.fences == 1 })
        #expect(try site.serves(on: site.holder, for: 20))
        #expect(site.cluster.fences == 1)
    }

    @Test(arguments: [(1, 10_000), (2, 10_000), (3, 10_000), (1, 12_000), (2, 8000)] as [(UInt64, Milliseconds)])
    func `Overlapping random delays leave the default order in force`(seed: UInt64, other: Milliseconds) throws {
        var site = try Site(nodes: 2, onLeader: true, seed: seed) {
            $0.hardware.powerOffTime = .seconds(8)
            for index in 0..<2 { $0.configuration.fenceDevices[index].longestDelay = index == 0 ? 10_000 : other }
        }
        site.isolateAll()
        #expect(try site.serves(on: site.holder, for: 35))
        #expect(site.cluster.fences == 1)
    }

    @Test(arguments: [3, 12, 18, 29, 64], [true, false])
    func `The order holds after both BMCs were unreachable`(seconds: Int64, hasDelay: Bool) throws {
        var site = try Site(nodes: 2, onLeader: true) { $0.hardware.powerOffTime = .seconds(3) }
        let index = Int(site.holder.rawValue) - 1
        if hasDelay { site.cluster.configure { $0.fenceDevices[index].delay = 5000 } }
        try site.run(1)
        for node in site.cluster.voters { site.host(node).port.outage.bmc = site.cluster.now + seconds * 1_000_000_000 }
        site.isolateAll()
        #expect(try site.serves(on: site.holder, for: Double(seconds) + 25))
        #expect(site.cluster.fences == 1)
    }

    @Test(arguments: [14, 33, 70])
    func `The order holds after both BMCs have rejected logins`(seconds: Int) throws {
        var site = try Site(nodes: 2, onLeader: true) { $0.hardware.powerOffTime = .seconds(3) }
        for node in site.cluster.voters { site.cluster.setController(of: node, fails: true) }
        site.isolateAll()
        try site.run(Double(seconds))
        for node in site.cluster.voters { site.cluster.setController(of: node, fails: false) }
        #expect(try site.serves(on: site.holder, for: 80))
        #expect(site.cluster.fences == 1)
    }

    @Test
    func `The second half does not wait for a node that is off`() throws {
        var site = try Site(nodes: 2, onLeader: true)
        site.cluster.powerOff(site.holder)
        #expect(try site.cluster.run(for: .seconds(2)) { $0.fences == 1 })
    }
}
