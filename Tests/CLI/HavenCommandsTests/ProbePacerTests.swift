import Primitives
import Testing

@testable import HavenCommands

@Suite
struct ProbePacerTests {
    /// The interval after ten seconds, in milliseconds.
    @Test(arguments: [(5000, 90, 50), (200, 0, 50), (5000, 0, 500), (90_000, 0, 1000)])
    func `Only costly requests on a saturated node are slowed`(microseconds: Int, idle: Int, expected: Int64) {
        var (pacer, now, rounds, interval) = (ProbePacer(), Instant.zero, 0, Duration.zero)
        while now < .zero + .seconds(10) {
            let statistics = "cpu  \(rounds * (100 - idle)) 0 0 \(rounds * idle) 0 0 0 0 0 0\ncpu0 1 2 3 4"
            interval = pacer.nextInterval(now: now) {
                ProbePacer.Usage(statistics: statistics, own: .microseconds(microseconds * rounds))
            }
            (now, rounds) = (now + interval, rounds + 1)
        }
        #expect(interval.milliseconds == expected)
    }

    @Test
    func `Requests do not pile up while responses are late`() {
        var pacer = ProbePacer()
        pacer.noteAnswer(took: .milliseconds(1), now: .zero)
        let intervals = [400, 3000, 60_000].map {
            pacer.nextInterval(now: .zero + .milliseconds($0)) { ProbePacer.Usage(own: .zero) }.milliseconds
        }
        #expect(intervals == [50, 300, 1000])
    }
}
