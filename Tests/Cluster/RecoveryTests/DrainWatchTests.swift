import ClusterModel
import LoadBalancerModel
import Primitives
import Recovery
import Testing

/// When drains are over, in invented time.
@Suite
struct DrainWatchTests {
    private static let drained = DrainedServer(listener: "web", server: "s1", begun: 1_000_000)

    /// A drain of ten minutes that was ordered at wall time 1,000,000.
    private func configuration(begun: Int64 = 1_000_000, state: ServerAdminState = .drain) -> ClusterConfiguration {
        var configuration = ClusterConfiguration(name: "c", nodes: [])
        var listener = Listener(name: "web", binds: [], mode: .http)
        if let endpoint = Endpoint("10.0.0.1:80") { listener.servers = [Server(name: "s1", endpoint: endpoint)] }
        listener.servers[0].state = state
        listener.servers[0].drain = ServerDrain(within: 600_000)
        listener.servers[0].drain?.begun = begun
        configuration.listeners = [listener]
        return configuration
    }

    private func seconds(_ count: Int64) -> Instant { Instant(nanoseconds: count * 1_000_000_000) }

    /// Whoever hears of the order at once counts by its own clock; who comes later asks the wall clock, within bounds.
    @Test(
        arguments: [
            // Up to date, with a wall clock that is right, hours behind, or hours ahead.
            (true, 1_000_000, 600), (true, 0, 600), (true, 90_000_000, 600),
            // Away until a minute ago; then clocks that are wrong: nothing is over before now or lasts longer than was ordered.
            (false, 1_060_000, 540), (false, 0, 600), (false, 90_000_000, 0),
        ] as [(Bool, Int64, Int64)]
    )
    func `The end is reckoned from the order`(isCurrent: Bool, wallClock: Int64, left: Int64) {
        var watch = DrainWatch()
        watch.follow(configuration(), isCurrent: isCurrent, now: seconds(100), wallClock: wallClock)
        #expect(watch.left(listener: "web", server: "s1", now: seconds(100)) == .seconds(left))
        let end = seconds(100 + left)
        #expect(watch.next(after: seconds(99)) == end && watch.next(after: end) == nil)
        #expect(watch.over(at: Instant(nanoseconds: end.nanoseconds - 1)).isEmpty)
        #expect(watch.over(at: end) == [Self.drained])
        #expect(watch.left(listener: "web", server: "s1", now: seconds(9000)) == .zero)
    }

    @Test
    func `Other changes and jumps of the wall clock move no end, a new order does`() {
        var watch = DrainWatch()
        watch.follow(configuration(), isCurrent: true, now: seconds(0), wallClock: 1_000_000)
        watch.follow(configuration(), isCurrent: false, now: seconds(300), wallClock: 999_000_000)
        #expect(watch.next(after: seconds(0)) == seconds(600))
        watch.follow(configuration(begun: 5), isCurrent: true, now: seconds(400), wallClock: 5)
        #expect(watch.next(after: seconds(0)) == seconds(1000))
        watch.follow(configuration(begun: 5, state: .maint), isCurrent: true, now: seconds(500), wallClock: 5)
        #expect(watch.next(after: seconds(0)) == nil && watch.over(at: seconds(9999)).isEmpty)
        #expect(watch.left(listener: "web", server: "s1", now: seconds(500)) == nil)
    }
}
