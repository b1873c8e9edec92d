import ClusterModel
import Primitives
import Testing

@testable import NodeCore
@testable import Recovery
@testable import Simulation

@Suite
struct RemovedNodeTests {
    @Test
    func `A leader repeats no instructions to a node that was heard while it was removed`() throws {
        var site = try Site(onLeader: true) {
            for node in $0.configuration.nodes { $0.syncTimes[node.id] = .milliseconds(100) }
        }
        let (leader, removed) = (site.cluster.hosts[Int(site.holder.rawValue) - 1], site.others[0])
        site.cluster.leave(removed)
        try site.run(5)
        site.cluster.configure { configuration in
            configuration.nodes.removeAll { $0.id == removed }
            configuration.fenceDevices.removeAll { $0.targets.keys.contains("n\(removed.rawValue)") }
        }
        // It returns before the removal is committed, so the failure detector never reports its loss.
        site.cluster.startAgent(removed)
        #expect(try site.cluster.run(for: .seconds(1)) { _ in leader.agent?.core.recovery?.present(removed) != nil })
        #expect(try site.cluster.run(for: .seconds(3)) { _ in leader.agent?.core.isPeer(removed) == false })
        site.cluster.powerOff(removed)
        site.cluster.configure { $0.properties.resourceStickiness = Score(7) }
        try site.run(5)
        let recovery = try #require(leader.agent?.core.recovery)
        #expect(recovery.nodes.values.allSatisfy { $0.sent?.answered == true })
        try site.cluster.expectIdleRates()
    }
}
