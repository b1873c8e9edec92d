import ClusterModel
import Primitives
import Testing

@testable import Recovery

@Suite
struct OverdueProposalTests {
    private var proposals = Proposals()

    private mutating func proposes(second: Int, applied: UInt64, last: UInt64) -> Bool {
        let now = Instant.zero + .seconds(second)
        proposals.beginRound(now: now, log: LogProgress(applied: applied, last: last))
        defer { proposals.endRound() }
        return proposals.want(.assign("web"), now: now)
    }

    @Test
    mutating func `A proposal is repeated once the log has passed it, even if later entries are pending`() {
        let rounds = [
            proposes(second: 0, applied: 4, last: 4), proposes(second: 3, applied: 4, last: 6),
            proposes(second: 6, applied: 5, last: 8), proposes(second: 7, applied: 6, last: 9),
        ]
        #expect(rounds == [true, false, false, true])
    }
}
