import Testing

@testable import ResourceRunner

@Suite
struct SystemdStopJobTests {
    private static let agent = "12 havend.service stop running\n"
    private static let waiting = "13 web.service    stop waiting\n"
    private static let other = "14 other.service  stop running\n"

    @Test(
        arguments: [
            (agent + waiting, false, true), ("12 havend.service restart running\n" + waiting, false, true),
            (agent + waiting + other, false, false), (agent + waiting + other, true, true),
            (waiting + other, true, false), (agent + "13 web.service stop running\n", true, false), ("", true, false),
        ] as [(String, Bool, Bool)]
    )
    func `Ordering is overridden only while the agent's stop holds the job up`(jobs: String, late: Bool, expected: Bool)
    {
        #expect(SystemdStopJob.isBlocked("web.service", jobs: jobs, isLate: late) == expected)
    }
}
