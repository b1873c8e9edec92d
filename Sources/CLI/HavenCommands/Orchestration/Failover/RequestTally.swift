import Primitives

/// What became of the requests to one target since a given moment.
struct RequestTally: Sendable {
    /// Further kinds of failure are counted together, because servers choose the text of some.
    static let mostReasons: Int = 8

    private(set) var requests: Int = 0
    private(set) var failures: [String: Int] = [:]
    /// The longest time that an answered request took.
    private(set) var slowest: Duration = .zero
    private(set) var lastAnswer: Instant?
    private(set) var lastFailure: Instant?
    /// When the oldest request that is still in flight began.
    var oldestInFlight: Instant?
    private let start: Instant
    private var longestClosedGap: Duration = .zero

    init(start: Instant) { self.start = start }

    var failed: Int { failures.values.reduce(0, +) }

    mutating func noteAnswer(took: Duration, now: Instant) {
        requests += 1
        slowest = max(slowest, took)
        longestClosedGap = gap(now: now)
        lastAnswer = now
    }

    mutating func noteFailure(_ reason: String, now: Instant) {
        requests += 1
        failures[failures[reason] != nil || failures.count < Self.mostReasons ? reason : "other", default: 0] += 1
        lastFailure = now
    }

    /// The longest time between two answers; a gap that goes on counts up to now.
    func gap(now: Instant) -> Duration { max(longestClosedGap, now - (lastAnswer ?? start)) }

    /// Whether all earlier requests have ended, and there were answers and no failure after `moment`.
    func isSteady(since moment: Instant) -> Bool {
        guard let lastAnswer, lastAnswer > moment else { return false }
        return (lastFailure ?? moment) <= moment && (oldestInFlight ?? moment) >= moment
    }
}
