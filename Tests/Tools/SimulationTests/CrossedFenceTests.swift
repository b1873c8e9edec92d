import AdminAPI
import ClusterModel
import Primitives
import ReplicatedState
import Testing

@testable import Simulation

/// Operators' fences in a pair must leave a node that serves.
@Suite
struct CrossedFenceTests {
    private var site: Site

    init() throws { site = try Site(nodes: 2, onLeader: true) { $0.configuration.properties.fencedNodes = .off } }

    @Test(arguments: [true, false], [0, 0.02, 0.3])
    mutating func `Of two fences at once only one happens`(leaderFirst: Bool, gap: Double) throws {
        let nodes = leaderFirst ? [site.holder, site.others[0]] : [site.others[0], site.holder]
        for (target, sender) in zip(nodes, nodes.reversed()) {
            site.host(target).isHeldDown = true
            SimulatedRequests.submit(.fence(node: "n\(target.rawValue)"), Int(sender.rawValue) - 1, &site.cluster)
            try site.run(gap)
        }
        try site.run(20)
        #expect(site.cluster.fences == 1 && site.cluster.places(of: "solo").count == 1)
    }

    @Test
    mutating func `The last node gives up its own fence`() throws {
        let (leader, other) = (site.holder, site.others[0])
        site.cluster.powerOff(other)
        site.host(other).isHeldDown = true
        SimulatedRequests.submit(.fence(node: "n\(leader.rawValue)"), Int(leader.rawValue) - 1, &site.cluster)
        try site.run(30)
        #expect(
            site.cluster.state.lastFence(of: leader)?.outcome == .failed("cancelled: no other node is left to fence it")
        )
        #expect(site.cluster.places(of: "solo") == [leader] && site.cluster.holdsLease(leader))
    }
}
