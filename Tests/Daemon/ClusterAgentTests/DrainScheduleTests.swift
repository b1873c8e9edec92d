import Balancing
import Primitives
import ProxyControl
import Testing

@testable import ClusterAgent

struct DrainScheduleTests {
    private let address: IPAddress
    private var schedule = DrainSchedule()
    private var time: Int64 = 1

    init() throws { address = try #require(IPAddress("192.0.2.30")) }

    private var now: Instant { .zero + .milliseconds(time) }

    /// Drains the address and one server.
    private mutating func begin(cuts: Bool) {
        let servers = [ServerKey(listener: "db", server: "a"): DrainDemands.Demand(drain: 1, cuts: cuts)]
        schedule.servers.follow(DrainDemands(servers: servers, newest: 1, timeout: .seconds(30)), now: now)
        schedule.addresses.add(address, timeout: .seconds(30), now: now)
    }

    /// How long each hold lasts under a supervisor whose other work takes 1.5 s in each pass.
    private mutating func holds(_ load: (_ time: Int64) -> InFlight) -> [Int64] {
        begin(cuts: false)
        var (holds, began): ([Int64], Int64?) = ([], nil)
        while schedule.stopping.isEmpty, time < 30_000 {
            time += schedule.isExclusive(now: now) ? 5 : 1500
            let query = schedule.query(now: now)
            if query.hold != .nothing { began = began ?? time }
            var report = DrainReport()
            report.clients = load(time)
            let busy = DrainReport.Server(status: .up, load: InFlight(requestAge: 0))
            for listener in query.listeners { report.servers[listener] = ["a": busy, "b": .init(status: .up)] }
            schedule.take(report, for: query, now: now)
            if query.hold == .nothing || !schedule.stopping.isEmpty, let since = began.take() {
                holds.append(time - since)
            }
        }
        return holds
    }

    @Test mutating func otherWorkDoesNotLengthenAHold() {
        #expect(holds { _ in InFlight() } == [5])
        #expect(schedule.stopping == [address])
    }

    @Test mutating func aHoldThatFailsIsReleasedBeforeTheClientsRetransmit() {
        #expect(holds { $0 < 2600 ? InFlight(requestAge: 0) : InFlight() } == [900, 5])
    }

    @Test mutating func aReportWithoutServersDoesNotFinishTheirDrain() {
        _ = holds { _ in InFlight() }
        #expect(schedule.servers.withdrawn.count == 1 && schedule.servers.finishedThrough == 0)
    }

    @Test mutating func aPausedWriterIsNotKeptBack() {
        begin(cuts: true)
        var report = DrainReport()
        report.servers["db"] = ["a": .init(status: .up), "b": .init(status: .up)]
        schedule.take(report, for: schedule.query(now: now), now: now)
        let query = schedule.query(now: now)
        #expect(query.hold == .all && query.pausing == ["db": ["a"]] && !schedule.isExclusive(now: now))
    }

    @Test mutating func otherWorkResumesDuringALongHold() {
        schedule.addresses.add(address, timeout: .seconds(30), now: now)
        var report = DrainReport()
        report.clients = InFlight(requestAge: 0)
        time += 10
        schedule.take(report, for: schedule.query(now: now), now: now)
        #expect([999, 1000].map { schedule.isExclusive(now: now + .milliseconds($0)) } == [true, false])
    }
}
