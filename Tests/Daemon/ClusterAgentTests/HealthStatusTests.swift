import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import Testing

@testable import ClusterAgent

@Suite
struct HealthStatusTests {
    @Test
    func `A status warns of nodes that are ill, where that counts`() throws {
        var node = Node(id: NodeID(1), name: "ctl1", addresses: [])
        node.attributes = ["#health-fan": "red", "#health-cpu": "green"]
        func warnings(_ strategy: NodeHealthStrategy?) throws -> [String] {
            var configuration = ClusterConfiguration(name: "c", nodes: [node])
            configuration.set(.nodeHealthStrategy(strategy))
            let core = NodeCore.first(of: configuration, now: .zero)
            let view = StatusBuilder(core: try #require(core), now: .zero).status(digest: 0)
            return view.warnings.filter { $0.contains("#health") }
        }
        #expect(try warnings(nil).isEmpty)
        #expect(
            try warnings(.migrateOnRed)
                == ["ctl1 is unhealthy (#health-fan=red): its node health score is -INFINITY"]
        )
    }
}
