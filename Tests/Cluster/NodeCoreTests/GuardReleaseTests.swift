import Consensus
import Testing

@testable import NodeCore

@Suite
struct GuardReleaseTests {
    @Test
    func `The watchdog is disarmed after the resources have stopped and before the departure is written`() {
        var departure = Departure()
        func releasesGuard() -> Bool {
            departure.releasesGuard(as: .follower)
        }
        departure.begin()
        #expect(!releasesGuard())
        let leaves = departure.advance(isCommitted: true, hasLeader: true, isIdle: true)
        #expect(leaves && releasesGuard())
    }
}
