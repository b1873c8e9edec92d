import ClusterModel
import Primitives
import ReplicatedState
import Simulation
import Testing

/// The leader has no route to the BMCs.
@Suite
struct DelegatedFenceTests {
    private func site(isDetected: Bool = true, level: UInt8 = ProtocolLevel.newest) throws -> Site {
        for node in (1...3).map({ NodeID($0) }) {
            let site: Site = try Site { options in
                options.bmcOutage = BMCOutage(on: node, isDetected: isDetected)
                options.clusterLevel = level
                for other in options.configuration.nodes where other.id != node { options.levels[other.id] = level }
            }
            if site.cluster.leader == node { return site }
        }
        throw try Site().cluster.failure("the node without a route never leads")
    }

    @Test(arguments: [true, false])
    func `Another node fences at the first attempt`(isDetected: Bool) throws {
        var site: Site = try site(isDetected: isDetected)
        let delegate: NodeID? = site.others.first { $0 != site.cluster.leader }
        site.cluster.powerOff(site.holder)
        // A delegated reading of "off" ends the grace.
        #expect(try site.takeover(of: "solo") < (isDetected ? 2 : 7))
        #expect(site.cluster.state.fences[site.holder]?.means?.node == delegate && site.cluster.fences == 1)
    }

    @Test
    func `A node of the previous release is not asked`() throws {
        var site: Site = try site(level: 4)
        site.cluster.powerOff(site.holder)
        try site.run(8)
        #expect(site.cluster.state.fences[site.holder]?.outcome == .failed("the controller does not answer"))
    }
}
