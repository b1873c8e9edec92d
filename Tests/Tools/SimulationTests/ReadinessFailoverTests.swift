import ClusterModel
import Primitives
import ReplicatedState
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

    @Test(arguments: [false, true])
    func `A move is called off while its address still drains`(onLeader: Bool) throws {
        var site = try Site(onLeader: onLeader) { $0.addListener(serving: []) }
        let holder = site.holder
        let address = Resource(
            name: "lone",
            kind: .virtualIP(VirtualIP(address: try #require(IPAddress("10.0.0.77")), prefixLength: 24))
        )
        func prefer(_ score: Score) {
            site.cluster.configure { configuration in
                configuration.locations.removeAll { $0.resource == "lone" }
                if configuration.resource(named: "lone") == nil { configuration.resources.append(address) }
                guard let node = configuration.node(holder)?.name else { return }
                configuration.locations.append(.init(id: "lone-place", resource: "lone", node: node, score: score))
            }
        }
        prefer(.infinity)
        try site.run(2)
        // A simulated drain takes up to 300 ms, so some of these come too late, and the address has to return.
        var calledOff = 0
        for _ in 0..<6 {
            let epoch = site.cluster.state.assignments["lone"]?.epoch
            prefer(.minusInfinity)
            var hasLeft = try site.cluster.run(for: .milliseconds(50)) { $0.places(of: "lone") != [holder] }
            prefer(.infinity)
            hasLeft = try site.cluster.run(for: .seconds(1)) { $0.answering(for: "lone") != [holder] } || hasLeft
            try site.run(1)
            #expect(site.cluster.answering(for: "lone") == [holder] && site.cluster.unfinished == nil)
            if !hasLeft, site.cluster.state.assignments["lone"]?.epoch != epoch { calledOff += 1 }
        }
        #expect(calledOff > 0)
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
