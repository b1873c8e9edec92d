import Testing

@testable import Proxy

/// When a loop spaces its iterations.
@Suite
struct EventBatchingTests {
    private static let busy = Int(EventBatching.leastRate * EventBatching.window / 1000)

    private func measure(_ batching: inout EventBatching, _ times: [Int64], lasting: Int64 = EventBatching.window) {
        for time in times { batching.noteResponse(toRequestAt: batching.now - time) }
        batching.beginIteration(at: batching.now + lasting)
    }

    private func after(_ times: [Int64], lasting: Int64 = EventBatching.window) -> EventBatching {
        var batching = EventBatching()
        batching.beginIteration(at: 60_000_000)
        measure(&batching, times, lasting: lasting)
        return batching
    }

    @Test(arguments: [(80, 0), (199, 0), (200, 100), (360, 180), (50_000, 250)] as [(Int64, Int64)])
    func `The interval is half of the servers' response time, within limits`(time: Int64, interval: Int64) {
        #expect(after(Array(repeating: time, count: Self.busy)).interval == interval)
    }

    @Test
    func `A loop with little to do, or after a silence, serves events at once`() {
        #expect(after(Array(repeating: 600, count: Self.busy - 1)).interval == 0)
        #expect(after(Array(repeating: 600, count: Self.busy), lasting: 1_000_000).interval == 0)
    }

    @Test
    func `A few slow responses do not delay many fast ones`() {
        #expect(after(Array(repeating: 50, count: 90) + Array(repeating: 5_000_000, count: 10)).interval == 0)
    }

    @Test
    func `Only the rest of the interval is slept, so a saturated loop never pauses`() {
        let batching = after(Array(repeating: 400, count: Self.busy))
        #expect([0, 150, 190, 200, 900].map { batching.pause(at: batching.now + $0) } == [200, 50, 0, 0, 0])
    }

    @Test
    func `Batching ends when its own delay is all that makes the servers look slow`() {
        var batching = after(Array(repeating: 600, count: Self.busy))
        var intervals = [batching.interval]
        for _ in 0..<3 {
            // A response that takes 80 µs is seen at the start of the next iteration.
            measure(&batching, Array(repeating: max(80, batching.interval), count: Self.busy))
            intervals.append(batching.interval)
        }
        #expect(intervals == [250, 125, 0, 0])
    }
}
