import ClusterModel
import Primitives
import ReplicatedState
import Simulation
import Testing

/// A fence device reads "off" in a check.
@Suite
struct MisreadingTests {
    @Test(arguments: [2, 3], [false, true])
    func `No node uses a device that one node saw misread`(nodes: Int, onLeader: Bool) throws {
        var site: Site = try Site(nodes: nodes, onLeader: onLeader)
        let reader: NodeID = site.others.first { $0 != site.cluster.leader } ?? site.others[0]
        site.cluster.checkDevices(of: site.holder, on: reader, readsOff: true)
        try site.run(4)
        site.cluster.powerOff(site.holder)
        try site.run(25)
        #expect(site.cluster.fences == 0 && site.cluster.places(of: "solo").isEmpty)
    }

    @Test(arguments: ["repaired", "dying", "stalled", "old"])
    func `The device stays in use`(cause: String) throws {
        var site: Site = try Site { options in
            guard cause == "old" else { return }
            options.clusterLevel = 5
            options.levels[NodeID(1)] = 5
        }
        let reader: NodeID = try #require(site.others.first { $0 != site.cluster.leader })
        site.cluster.checkDevices(of: site.holder, on: reader, readsOff: true)
        try site.run(["dying", "stalled"].contains(cause) ? 0.5 : 4)
        #expect(site.cluster.state.lacksFencing(site.holder) == (cause == "repaired"))
        if cause == "repaired" {
            site.cluster.checkDevices(of: site.holder, on: reader, readsOff: false)
            try site.run(4)
        } else if cause == "stalled" {
            site.cluster.pause(reader, for: .seconds(4))
            try site.run(0.5)
        }
        site.cluster.powerOff(site.holder)
        _ = try site.takeover(of: "solo")
        #expect(site.cluster.fences == 1 && site.cluster.state.misreadings == nil)
    }
}
