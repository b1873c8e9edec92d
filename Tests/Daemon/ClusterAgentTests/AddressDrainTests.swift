import ClusterModel
import LoadBalancerModel
import Primitives
import ProxyControl
import Recovery
import Testing

@testable import ClusterAgent

/// The steps before the planned stop of a virtual IP.
@Suite
struct AddressDrainTests {
    private let address: IPAddress

    init() throws { address = try #require(IPAddress("192.0.2.30")) }

    private func at(_ milliseconds: Int64) -> Instant { Instant(nanoseconds: milliseconds * 1_000_000) }

    /// Reports each millisecond until the stop or the timeout of 10 s; returns each change with its time.
    private func steps(_ load: (_ time: Int64, _ hold: DrainQuery.Hold) -> InFlight) -> [String] {
        var drain = AddressDrain()
        drain.add(address, timeout: .seconds(10), now: at(0))
        var steps: [String] = []
        for time: Int64 in 0..<10_000 {
            let hold = drain.hold
            if drain.take(load(time, hold), now: at(time)) { return steps + ["\(time) stop"] }
            if drain.hold != hold { steps.append("\(time) \(drain.hold)") }
        }
        return steps
    }

    @Test
    func `An idle address stops at once`() { #expect(steps { _, _ in InFlight() } == ["0 all", "3 stop"]) }

    @Test
    func `Older requests finish before the hold, newer ones during it, and TCP is held last`() {
        let steps = steps { time, _ in time < 2100 ? InFlight(requestAge: time < 2000 ? time + 5 : 50) : InFlight() }
        #expect(steps == ["2000 http", "2100 all", "2103 stop"])
    }

    @Test
    func `A hold is released for requests that wait for a held connection`() {
        let steps = steps { time, hold in hold == .nothing && time < 1 ? InFlight() : InFlight(requestAge: 0) }
        #expect(steps == ["0 all", "1 http", "900 nothing", "2000 http", "4900 nothing", "7000 http"])
    }

    @Test
    func `An endless request causes no hold until the last moment`() {
        #expect(steps { time, _ in InFlight(requestAge: time + 1) } == ["9100 http"])
    }

    @Test
    func `Sessions that never pause are held for half a second`() {
        #expect(steps { _, _ in InFlight(sessionQuiet: 0, isBusy: true) } == ["100 all", "600 stop"])
    }

    @Test(arguments: [true, false])
    func `A stop runs exactly once when its drain is skipped or out of time`(isSkipped: Bool) {
        let coordinator = DrainCoordinator()
        var stops = PlannedStops(coordinator)
        let resource = Resource(name: "ip", kind: .virtualIP(VirtualIP(address: address, prefixLength: 24)))
        var stop = Operation(id: 9, kind: .stop, resource: resource, timeout: .seconds(20))
        stop.drainTimeout = .seconds(5)
        let listener = Listener(name: "l", binds: [Endpoint(address: address, port: 80)], mode: .http)
        let intercepted = [[], [listener]].map { stops.intercept(stop, listeners: $0, now: at(0)) }
        #expect(intercepted == [false, true])
        let due = [4999, 5000, 5001].map { stops.takeDue(now: at($0)) { _ in isSkipped } }
        #expect(due == (isSkipped ? [[stop], [], []] : [[], [stop], []]))
        #expect(coordinator.drained == [address])
        stops.end(9)
        #expect(coordinator.drained.isEmpty && stops.nextDeadline == nil)
    }
}
