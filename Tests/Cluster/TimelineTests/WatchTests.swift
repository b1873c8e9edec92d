import Primitives
import Testing

@testable import Timeline

@Suite
struct WatchTests {
    private func member(_ presence: MemberState.Presence, _ incarnation: Incarnation = 1, since: Int64) -> MemberState {
        MemberState(node: NodeID(3), name: "n3", incarnation: incarnation, presence: presence, since: since)
    }

    @Test
    func `Each change of a member is recorded once, dated when it was first seen`() {
        var log = EventLog()
        let views = [
            member(.online, since: 10), member(.online, since: 15), member(.lost, since: 20), member(.lost, since: 21),
            member(.online, since: 30), member(.lost, since: 40), member(.online, 2, since: 50),
            member(.lost, 1, since: 55), member(.online, 3, since: 60), member(.left, 3, since: 70),
            member(.lost, 3, since: 80),
        ]
        for view in views {
            if let event = view.event(missingFrom: log, origin: "n1", wallClock: 99) { log.record(event) }
        }
        #expect(
            log.newest().map { "\($0.event.time) \($0.event.message)" } == [
                "10 n3 is online", "20 n3 was lost", "30 n3 is online", "40 n3 was lost", "50 n3 is online",
                "60 n3 is online: its agent restarted", "70 n3 left the cluster",
            ]
        )
    }

    @Test
    func `A leader that lacks the last event repeats it under the same ID`() throws {
        var log = EventLog()
        log.record(try #require(member(.online, since: 10).event(missingFrom: log, origin: "n1", wallClock: 10)))
        let first = try #require(member(.lost, since: 20).event(missingFrom: log, origin: "n1", wallClock: 20))
        for other in [log, EventLog()] {
            #expect(member(.lost, since: 25).event(missingFrom: other, origin: "n2", wallClock: 90)?.id == first.id)
        }
    }

    @Test
    func `Neither a start nor an election is a loss of quorum`() {
        var (watch, log) = (QuorumWatch(), EventLog())
        let states: [(Int64, Bool)] = [
            (0, false), (5000, false), (6000, true), (7000, false), (7500, true), (8000, false), (9500, false),
            (11_000, false), (12_000, true),
        ]
        for (time, isQuorate) in states {
            let event = watch.update(isQuorate: isQuorate, grace: .seconds(1), now: .zero + .milliseconds(time))?
                .event(of: NodeID(1), named: "n1", incarnation: 1, unreachable: ["n2"], log: log, wallClock: time)
            if let event { log.record(event) }
        }
        #expect(
            log.newest().map { "\($0.event.time) \($0.event.message)" } == [
                "8000 n1 lost quorum: it cannot reach n2", "12000 n1 has quorum again",
            ]
        )
    }

    @Test
    func `A node that takes over a listener records only what the timeline lacks`() {
        var log = EventLog()
        func report(_ watch: inout ServerWatch, _ states: [Bool], since: Int64) {
            let samples = states.enumerated().map {
                ServerWatch.Sample(listener: "web", server: "s\($0)", isUp: $1, since: since)
            }
            for event in watch.events(for: samples, log: log, origin: "n", wallClock: 99, reason: { _ in nil }) {
                log.record(event)
            }
        }
        var (first, second) = (ServerWatch(), ServerWatch())
        report(&first, [true, true], since: 1)
        report(&first, [false, true], since: 10)
        report(&first, [false, true], since: 10)
        report(&second, [false, false], since: 20)
        report(&second, [true, false], since: 30)
        #expect(
            log.newest().map { "\($0.event.time) \($0.event.message)" } == [
                "10 server web/s0 is down", "20 server web/s1 is down", "30 server web/s0 is up",
            ]
        )
        // Its event has been dropped from the timeline.
        log = EventLog()
        report(&second, [true, false], since: 30)
        #expect(log.count == 0)
    }

    @Test(arguments: [true, false])
    func `A server's return keeps the cause of its failure only if that was an outage`(isOutage: Bool) throws {
        var (watch, log) = (ServerWatch(), EventLog())
        let cause = isOutage ? "\(EventCategory.resource)/problem/web/1" : "loss"
        log.record(
            TimelineEvent(id: cause, time: 1, kind: .problemRaised, severity: .critical, origin: "n", message: "out")
        )
        func report(isUp: Bool, cause: String) -> TimelineEvent? {
            var sample = ServerWatch.Sample(listener: "web", server: "s", isUp: isUp, since: 10)
            sample.cause = cause
            return watch.events(for: [sample], log: log, origin: "n", wallClock: 99, reason: { _ in nil }).first
        }
        let failure = try #require(report(isUp: false, cause: cause))
        log.record(failure)
        #expect(report(isUp: true, cause: "comeback")?.cause == (isOutage ? cause : "comeback"))
    }
}
