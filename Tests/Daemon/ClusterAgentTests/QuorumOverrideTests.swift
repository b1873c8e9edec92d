import AdminAPI
import ClusterModel
import Consensus
import NodeCore
import Primitives
import Testing

@testable import ClusterAgent
@testable import RequestCore

@Suite
struct QuorumOverrideTests {
    /// The first of three nodes, which has never reached the others.
    private func isolated() throws -> NodeCore {
        let nodes = (1...3).map { Node(id: NodeID(UInt8($0)), name: "ctl\($0)", addresses: []) }
        let core = NodeCore.first(of: ClusterConfiguration(name: "c", nodes: nodes), now: Instant(nanoseconds: 1))
        return try #require(core)
    }

    private func refusal(_ names: NodeName..., core: NodeCore) -> String? {
        if case .refused(let failure) = QuorumOverride.unblock(dead: names, core: core) { failure.message } else { nil }
    }

    @Test
    func `Every unreachable voter must be declared dead`() throws {
        let core = try isolated()
        #expect(refusal("ctl2", core: core) == "ctl3 is a voter and is unreachable")
        let dead = [NodeID(2), NodeID(3)].map { Voter(node: $0, incarnation: core.newestIncarnation(of: $0)) }
        #expect(QuorumOverride.unblock(dead: ["ctl2", "ctl3"], core: core) == .allowed(dead))
    }

    @Test(arguments: ["ctl1", "ctl9"])
    func `Only another node of the cluster can be declared dead`(name: NodeName) throws {
        #expect(refusal("ctl2", "ctl3", name, core: try isolated())?.hasPrefix("\"\(name)\" is not another") == true)
    }

    @Test
    func `A cluster with quorum is not unblocked`() throws {
        let leader = try #require(LoneLeader())
        #expect(refusal(core: leader.core) == "the cluster has quorum; nothing is blocked")
    }

    @Test
    func `The status names every silent voter of a minority`() throws {
        var core = try isolated()
        var effects: [NodeEffect] = []
        core.receive(.tick, now: Instant(nanoseconds: 5_000_000_000), wallClock: 0, into: &effects)
        #expect(QuorumOverride.confirmable(core: core) == ["ctl2", "ctl3"])
        let notes = try QuorumOverride.confirm("ctl2", core: core).notes
        #expect(notes == ["there is no quorum until ctl3 is off too: haven stonith confirm ctl3 --yes"])
    }
}
