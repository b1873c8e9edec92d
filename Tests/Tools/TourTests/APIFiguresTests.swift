import Testing

@testable import Tour

@Suite
struct APIFiguresTests {
    private func record(_ number: Int, _ began: Int64, _ ended: Int64, good: Bool = true) -> ProbeRecord {
        let outcome: ProbeRecord.Outcome = good ? .good(host: "ctl1") : .none(reason: "reset")
        return ProbeRecord(began: began * 1_000_000, ended: ended * 1_000_000, outcome: outcome, session: number)
    }

    @Test
    func `POST requests are not judged while one is in flight`() throws {
        var records = [record(0, 0, 100), record(2, 100, 200), record(3, 150, 250)]
        #expect(APIFigures.posts(records, until: 90_000_000) == nil)
        records.append(record(1, 50, 3200))
        let posts = try #require(APIFigures.posts(records, until: 90_000_000))
        #expect(posts.count == 3 && APIFigures.longestDelay(posts) == 3050)
    }

    @Test
    func `A connection that fails or hangs is cut`() {
        let alive = [record(0, 0, 1), record(1, 0, 1), record(0, 20, 21)]
        #expect(APIFigures.connectionsCut(alive + [record(1, 20, 21)], aliveAfter: 10_000_000) == 0)
        #expect(APIFigures.connectionsCut(alive, aliveAfter: 10_000_000) == 1)
        #expect(APIFigures.connectionsCut(alive + [record(1, 0, 21, good: false)], aliveAfter: 10_000_000) == 1)
    }

    @Test
    func `The last waiting client decides the reset delay`() {
        let records = [record(0, 0, 0), record(1, 0, 0), record(0, 0, 3010, good: false)]
        #expect(APIFigures.resetDelay(records, takeover: 3_000_000_000) == nil)
        #expect(APIFigures.resetDelay(records + [record(1, 0, 3400, good: false)], takeover: 3_000_000_000) == 400)
    }
}
