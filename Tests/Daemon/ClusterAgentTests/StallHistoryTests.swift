import Primitives
import Testing

@testable import ClusterAgent

@Suite
struct StallHistoryTests {
    private static let start = Instant(nanoseconds: 1_000_000_000)

    private func warnings(_ history: StallHistory, after time: Duration) -> [String] {
        history.warnings(lostAfter: .milliseconds(600), now: Self.start + time) { "ctl\($0.rawValue)" }
    }

    @Test
    func `A stall is shown with its length and age until it expires`() {
        var history = StallHistory()
        history.record(.milliseconds(349), of: NodeID(1), now: Self.start)
        history.record(.milliseconds(1750), of: NodeID(2), now: Self.start + .seconds(2))
        #expect(
            warnings(history, after: .seconds(5)) == [
                "ctl1 stalled 0.3 s 5 s ago", "ctl2 stalled 1.8 s 3 s ago: long enough to be declared lost",
            ]
        )
        #expect(warnings(history, after: StallHistory.lifetime).map { $0.prefix(4) } == ["ctl2"])
    }

    @Test
    func `The oldest stall is dropped when the history is full`() {
        var history = StallHistory()
        for node in 1...StallHistory.capacity + 1 {
            history.record(.seconds(1), of: NodeID(UInt8(node)), now: Self.start)
        }
        let shown = warnings(history, after: .zero)
        #expect(shown.count == StallHistory.capacity && shown.first?.hasPrefix("ctl2 ") == true)
    }
}
