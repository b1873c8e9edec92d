import ClusterModel
import Primitives
import Simulation
import Testing

/// A pair with `last-node-serves` behind a switch that answers broadcast ARP from a cache.
@Suite
struct ARPCacheTests {
    private func pair(onLeader: Bool) throws -> Site {
        try Site(nodes: 2, onLeader: onLeader) {
            ($0.configuration.fenceDevices, $0.configuration.colocations) = ([], [])
            $0.configuration.properties.lastNodeServes = true
            $0.hardware.cachesARP = true
        }
    }

    @Test(arguments: [true, false])
    func `The survivor takes the address of a dead holder, and keeps it`(onLeader: Bool) throws {
        var site = try pair(onLeader: onLeader)
        let survivor = site.others[0]
        site.cluster.powerOff(site.holder)
        #expect(try site.takeover(of: "vip") <= 1.1)
        try site.run(0.1)
        #expect(try site.serves(on: survivor, for: 10))
        #expect((3...10).contains(site.cluster.peakARPRate(of: survivor)))
    }

    @Test(arguments: [true, false])
    func `A holder without heartbeats stays the only owner until it dies`(onLeader: Bool) throws {
        var site = try pair(onLeader: onLeader)
        let nodes = site.cluster.voters
        site.isolateHolder()
        #expect(try site.serves(on: site.holder, for: 10))
        site.cluster.powerOff(site.holder)
        #expect(try site.takeover(of: "vip") <= 1.1)
        for node in nodes { #expect((1...10).contains(site.cluster.peakARPRate(of: node))) }
    }
}
