import Balancing
import Testing

@Suite
struct SuspicionTests {
    @Test
    func `It begins before the loss is due, and ends by itself when no verdict comes`() {
        let suspicion = Suspicion(lossDue: 10_000)
        let moments: [Int64] = [9699, 9700, 10_000, 10_699, 10_700]
        #expect(moments.map(suspicion.holds) == [false, true, true, true, false])
        #expect(suspicion.end == 10_700)
    }

    @Test(arguments: [nil, Int64.min, -1, .max])
    func `Without a time that a clock can show there is none`(due: Int64?) {
        #expect(![0, 1, 10_000, Int64.max - 1].contains(where: Suspicion(lossDue: due).holds))
    }
}
