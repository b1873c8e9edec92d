import Primitives
import Testing

@Suite
struct InstantTests {
    @Test
    func `The first of four moments is the earliest that ever comes`() {
        let (early, late) = (Instant(nanoseconds: 1), Instant(nanoseconds: 2))
        #expect(Instant?.earliest(nil, nil, nil, nil) == nil)
        #expect(Instant?.earliest(late, nil, early, nil) == early)
        #expect(Instant?.earliest(nil, early, nil, late) == early)
        #expect(Instant?.earliest(nil, nil, nil, late) == late)
    }

    @Test(arguments: [Duration.zero, .nanoseconds(1), .milliseconds(-700), .seconds(86_400)])
    func `A scaled duration is what the operators make of it`(time: Duration) {
        #expect(time.scaled(by: 105, over: 95) == time * 105 / 95)
    }
}
