import Testing

@testable import Proxy

/// When a loop lets events gather.
@Suite
struct GatheringTests {
    /// Passes of a millisecond each, in which sockets have events as often as that.
    private static func after(sockets: Int, times: Int = 1, events: Int = 1, silence: Int64 = 1) -> Gathering {
        var gathering = Gathering()
        var served = [UInt32](repeating: 0, count: sockets)
        gathering.begin(1000, events: 1)
        for _ in 0..<times { for index in served.indices { gathering.note(&served[index]) } }
        gathering.begin(1000 + silence, events: events)
        return gathering
    }

    @Test
    func `Many busy sockets are worth waiting for`() {
        #expect(Self.after(sockets: ProxyLimits.busySockets).isWorthwhile)
        #expect(!Self.after(sockets: ProxyLimits.busySockets - 1).isWorthwhile)
    }

    @Test
    func `The wait grows with the busy sockets, up to a limit`() {
        #expect([16, 30, 50, 5000].map { Self.after(sockets: $0).time } == [48_000, 90_000, 150_000, 150_000])
    }

    @Test
    func `One client that asks again and again is answered at once`() {
        #expect(!Self.after(sockets: 2, times: 100).isWorthwhile)
    }

    @Test
    func `Nothing is waited for where many events come at once`() {
        let enough = ProxyLimits.gatheredEvents
        #expect(Self.after(sockets: 100, events: enough - 1).isWorthwhile)
        #expect(!Self.after(sockets: 100, events: enough).isWorthwhile)
    }

    @Test
    func `What was busy counts for a millisecond`() {
        #expect(!Self.after(sockets: 100, silence: 2).isWorthwhile)
        #expect(!Self.after(sockets: 100, silence: 0).isWorthwhile)
    }
}
