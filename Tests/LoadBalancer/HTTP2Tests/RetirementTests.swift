import HTTP2
import Testing

@Suite
struct RetirementTests {
    /// A connection that is to end from 1000 on, and whose second stream was opened at `time` after `pause`.
    private func retiring(secondStreamAt time: Int64, after pause: Int64?) -> Retirement {
        var retirement: Retirement = Retirement()
        retirement.noteStream(idleSince: 0, now: 0)
        retirement.begin(now: 1000)
        retirement.noteStream(idleSince: pause.map { time - $0 }, now: time)
        return retirement
    }

    @Test(arguments: [(300, 50), (20, 10), (1, 0)] as [(Int64, Int64)])
    func `A client with one request at a time is told early in its pause`(pause: Int64, delay: Int64) {
        let retirement: Retirement = retiring(secondStreamAt: 5000, after: pause)
        #expect(retirement.due(idleSince: nil) == .max && retirement.due(idleSince: 9000) == 9000 + delay)
        #expect(retirement.followsResponse == (delay == 0) && !retirement.expectsStreams(at: 5000))
    }

    @Test
    func `Overlapping requests are interrupted only if they keep coming`() {
        let (early, late) = (retiring(secondStreamAt: 1399, after: nil), retiring(secondStreamAt: 1400, after: nil))
        #expect(early.due(idleSince: nil) == .max && early.due(idleSince: 1500) == 1510)
        #expect(late.due(idleSince: nil) == 1400 && late.expectsStreams(at: 1400) && !late.followsResponse)
    }

    @Test
    func `A new connection may send a request, and a cancelled retirement has no effect`() {
        var retirement: Retirement = Retirement()
        retirement.begin(now: 10)
        #expect(retirement.due(idleSince: 5) == 1005)
        retirement.cancel()
        #expect(retirement.due(idleSince: 5) == .max)
    }
}
