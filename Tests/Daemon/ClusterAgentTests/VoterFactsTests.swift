import Primitives
import Testing

@testable import ClusterAgent
@testable import Consensus

@Suite
struct VoterFactsTests {
    @Test
    func `Standing pledges are stored, and deleted when none is left`() {
        var writes = DurableWrites()
        writes.pledges = [Voter(node: NodeID(2), incarnation: 7)]
        let stored = VoterFacts.facts(in: writes).compactMapValues(\.self)
        #expect(stored == ["pledges": [1, 1, 2, 0, 0, 0, 0, 0, 0, 0, 7]])
        #expect(VoterFacts(stored)?.pledges == writes.pledges)
        writes.pledges = []
        #expect(VoterFacts.facts(in: writes) == ["pledges": nil])
    }
}
