import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent

/// What `haven why` says beside the decision.
@Suite
struct PlacementAnswerTests {
    /// What a leader says of a resource of its own node, after a change of the configuration.
    private func answer(
        for name: String = "app",
        _ change: (inout ClusterConfiguration) -> Void
    ) throws -> PlacementView {
        var leader = try #require(LoneLeader())
        var wanted = leader.core.state.configuration
        wanted.resources = [Resource(name: "app", kind: .process(ProcessSpecification(command: ["/bin/app"])))]
        change(&wanted)
        let origin = RequestOrigin(id: Random128(high: 1, low: 1), node: NodeID(1), uid: 0)
        leader.feed(.change(.configure(expected: leader.core.state.version, wanted), origin))
        for _ in 0..<20 { leader.wait() }
        #expect(leader.core.state.version > 0 && leader.core.state.assignments.isEmpty)
        var view: PlacementView?
        if case .placement(let answer) = PlacementAnswer(core: leader.core).answer(name) { view = answer }
        return try #require(view)
    }

    @Test
    func `What is left to the operator is not started, and why says so`() throws {
        let unmanaged = try answer { $0.resources[0].managed = false }
        #expect(unmanaged.obstacle == "is unmanaged: it has is-managed=false (haven resource manage app)")
        let still = try answer { $0.properties.maintenanceMode = true }
        let reason = "the cluster is in maintenance (haven property set maintenance-mode=false)"
        #expect(still.obstacle == "is unmanaged: \(reason)")
        let node = try answer { $0.nodes[0].maintenance = true }
        #expect(
            node.node == nil && node.candidates.map(\.terms) == [["is in maintenance and accepts no new resources"]]
        )
    }

    @Test
    func `A group is explained member by member`() throws {
        let view = try answer(for: "shop") {
            $0.resources.append(Resource(name: "web", kind: $0.resources[0].kind))
            $0.groups = [ResourceGroup(name: "shop", resources: ["app", "web"])]
            $0.properties.maintenanceMode = true
        }
        #expect(view.resource == "app" && view.copies?.map(\.resource) == ["web"])
    }

    @Test(arguments: ["app", "db:promoted"])
    func `A hold is shown with its reason and the time that is left`(unit: String) throws {
        var leader = try #require(LoneLeader())
        var wanted = leader.core.state.configuration
        wanted.resources = [
            Resource(name: "app", kind: .process(ProcessSpecification(command: ["/bin/app"]))),
            Resource(name: "db", kind: .ocf(OCFSpecification(provider: "pacemaker", type: "Stateful"))),
        ]
        wanted.clones = [ResourceClone(of: "db", promoted: 1)]
        let origin = RequestOrigin(id: Random128(high: 1, low: 1), node: NodeID(1), uid: 0)
        leader.feed(.change(.configure(expected: leader.core.state.version, wanted), origin))
        for _ in 0..<20 { leader.wait() }
        var health = HealthReport()
        let end = Duration.seconds(leader.core.wallTime.seconds + 30)
        health.holds = [Hold(.recentFailure, on: NodeID(1), unit, for: end), Hold(.recheck, on: NodeID(1), "other")]
        leader.feed(.health(health))
        var terms: [String] = []
        if case .placement(let view) = PlacementAnswer(core: leader.core).answer(unit) {
            terms = view.candidates.flatMap(\.terms)
        }
        let expected = "on hold for 30s: it has failed recently, so nothing returns to it without need"
        #expect(terms.filter { $0.hasPrefix("on hold") } == [expected])
    }
}
