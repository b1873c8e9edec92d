import AdminAPI
import ClusterModel
import NodeCore
import Primitives
import Testing

@testable import ClusterAgent
@testable import Consensus

@Suite
struct PendingVoterTests {
    @Test
    func `A voter is pending until the set with its running incarnation is committed`() throws {
        let nodes: [Node] = (1...3).map { Node(id: NodeID($0), name: "n\($0)", addresses: []) }
        let now: Instant = Instant(nanoseconds: 1_000_000_000)
        let configuration: ClusterConfiguration = ClusterConfiguration(name: "c", nodes: nodes)
        var disk: DurableState = DurableState(term: 1)
        var core: NodeCore = try #require(
            NodeCore.first(of: configuration, disk: disk, contacts: nodes.map(\.id), now: now)
        )
        var effects: [NodeEffect] = []
        core.start(now: now, wallClock: 0, into: &effects)
        func feed(_ input: NodeInput) {
            var effects: [NodeEffect] = []
            core.receive(input, now: now, wallClock: 0, into: &effects)
            for case .persist(let batch) in effects { feed(.persisted(batch.write { disk.apply($0) })) }
        }
        func pending() -> [NodeName] {
            StatusBuilder(core: core, now: now).quorum().voters.filter { $0.isPending == true }.map(\.node)
        }
        let start: LogPosition = LogPosition(index: 0, term: 0)
        let heartbeat: Heartbeat = Heartbeat(
            incarnation: 1,
            term: 1,
            leader: NodeID(2),
            last: start,
            commitIndex: 0,
            configurationDigest: 0,
            sentAt: 1
        )
        feed(.peerSession(NodeID(2), 1, Random128(high: 0, low: 2), level: ProtocolLevel.newest))
        feed(.message(.consensus(.heartbeat(heartbeat)), from: NodeID(2)))
        // The running incarnation of n3 is unknown, because it is not heard.
        #expect(pending() == ["n1", "n2"])

        let voters: VoterSet = VoterSet(nodes.map { Voter(node: $0.id, incarnation: 1) })
        let entries: [LogEntry] = [LogEntry(index: 1, term: 1, payload: .voters(voters))]
        for (committed, expected) in [(0, ["n1", "n2"]), (1, [])] as [(LogIndex, [NodeName])] {
            let append: Append = Append(term: 1, sentAt: 1, previous: start, commitIndex: committed, entries: entries)
            feed(.message(.consensus(.append(append)), from: NodeID(2)))
            #expect(StatusBuilder(core: core, now: now).quorum().isListed == true)
            #expect(pending() == expected)
        }
    }
}
