import ClusterModel
import Primitives
import Simulation
import Testing

@Suite
struct ReadinessFailoverTests {
    @Test(arguments: [false, true])
    func `An address goes once to the node that serves most, without waiting for a drain`(onLeader: Bool) throws {
        var site = try Site(onLeader: onLeader) {
            $0.reportsReadiness = true
            $0.addListener(serving: ["app"])
        }
        site.cluster.stallDrains(on: site.holder)
        site.cluster.breakListeners(["a"], on: site.others[0], for: .seconds(5))
        try site.run(1)
        #expect(site.stopped.isEmpty)
        site.cluster.breakListeners(["a", "b"], on: site.holder, for: .seconds(4))
        #expect(try site.takeover(of: "vip") < 0.5)
        try site.run(10)
        #expect(site.cluster.places(of: "vip") == [site.others[1]] && site.cluster.unfinished == nil)
    }

    @Test
    func `A fault of all nodes stops nothing`() throws {
        var site = try Site { $0.reportsReadiness = true }
        for node in site.others + [site.holder] {
            site.cluster.breakListeners(["a"], on: node, for: .seconds(60))
            try site.run(1)
        }
        #expect(site.stopped.isEmpty)
    }
}
