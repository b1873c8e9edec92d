import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState
import Testing

@testable import ClusterAgent

/// What an agent finds in its snapshot about the resources that its predecessor ran.
@Suite
struct RedefinitionSnapshotTests {
    private func configure(_ leader: inout LoneLeader, _ edit: (inout ClusterConfiguration) -> Void) {
        var wanted = leader.core.state.configuration
        edit(&wanted)
        let version = leader.core.state.version
        let origin = RequestOrigin(id: Random128(high: 1, low: version), node: NodeID(1), uid: 0)
        leader.feed(.change(.configure(expected: version, wanted), origin))
        for _ in 0..<10 { leader.wait() }
    }

    private func process(_ path: String) -> ResourceKind { .process(ProcessSpecification(command: [path])) }

    private func runningApp() throws -> LoneLeader {
        var leader = try #require(LoneLeader())
        configure(&leader) {
            $0.properties.stonithEnabled = false
            $0.resources = [Resource(name: "app", kind: process("/bin/first"))]
        }
        configure(&leader) { $0.resources[0].stickiness = Score(5) }
        try #require(leader.core.reports[NodeID(1)]?.resources.map(\.state) == [.running])
        try #require(leader.disk.snapshot == nil)
        return leader
    }

    private func stored(_ leader: LoneLeader) -> ClusterState? {
        leader.disk.snapshot.flatMap { WireCodec.codec.decodeState($0.data) }
    }

    @Test
    func `New parameters enter a snapshot once the resource runs with them`() throws {
        var leader = try runningApp()
        configure(&leader) { $0.properties.maintenanceMode = true }
        configure(&leader) { $0.resources[0].kind = process("/bin/second") }
        #expect(leader.disk.snapshot == nil)
        configure(&leader) { $0.properties.maintenanceMode = false }
        #expect(stored(leader)?.configuration.resources.map(\.kind) == [process("/bin/second")])
    }

    @Test
    func `A renamed resource leaves no trace of its old name in the snapshot`() throws {
        var leader = try runningApp()
        configure(&leader) { $0.resources[0].name = "renamed" }
        let state = try #require(stored(leader))
        #expect(state.configuration.resources.map(\.name) == ["renamed"] && state.probes?.unconfigured == nil)
    }
}
