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
        leader.wait()
    }

    private func process(_ path: String) -> ResourceKind { .process(ProcessSpecification(command: [path])) }

    @Test
    func `New parameters are in a snapshot at once, and other changes take none`() throws {
        var leader = try #require(LoneLeader())
        configure(&leader) { $0.resources = [Resource(name: "app", kind: process("/bin/first"))] }
        configure(&leader) { $0.resources[0].stickiness = Score(5) }
        #expect(leader.disk.snapshot == nil)
        configure(&leader) { $0.resources[0].kind = process("/bin/second") }
        let stored = try #require(leader.disk.snapshot.flatMap { WireCodec.codec.decodeState($0.data) })
        #expect(stored.configuration.resources.map(\.kind) == [process("/bin/second")])
    }
}
