import Balancing
import Testing

/// The sliding count behind `rate-limit-sessions`.
@Suite
struct SessionRateTests {
    private func word(after times: [Int64]) -> UInt64 { times.reduce(0) { SessionRate(word: $0, now: $1).addingOne } }

    @Test(arguments: [7000, (1 << 24) * 1000 - 1000] as [Int64])
    func `Connections fade out during the following second`(start: Int64) {
        let word = word(after: Array(repeating: start + 300, count: 100))
        let values = [300, 999, 1000, 1250, 1999, 2000].map { SessionRate(word: word, now: start + $0).value }
        #expect(values == [100, 100, 100, 75, 0, 0])
    }

    @Test
    func `A thread whose clock lags does not reset the count`() {
        #expect(SessionRate(word: word(after: [7500, 8000, 7999, 8000]), now: 8000).value == 4)
    }

    @Test
    func `A client that always waits gets the limit in each second`() {
        var (word, accepted): (UInt64, Int) = (0, 0)
        for now in stride(from: Int64(5000), to: 15_000, by: 10) {
            while SessionRate(word: word, now: now).value < 50 {
                (word, accepted) = (SessionRate(word: word, now: now).addingOne, accepted + 1)
            }
        }
        #expect(accepted == 500)
    }
}
