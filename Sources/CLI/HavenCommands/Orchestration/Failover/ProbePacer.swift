import Primitives

/// Chooses the time between two requests of a failover test, so that the test does not cause the outage it measures.
struct ProbePacer {
    /// The CPU time that this node and the probe's thread have used so far.
    struct Usage {
        var idleTicks: Int = 0
        var totalTicks: Int = 0
        var own: Duration
    }

    static let shortestInterval: Duration = .milliseconds(50)
    private static let longestInterval: Duration = .seconds(1)
    private static let samplePeriod: Duration = .milliseconds(250)
    /// On a saturated node the probe takes one part in this many of a processor; proxy and servers need far more.
    private static let costFactor: Int = 100
    /// Late responses slow the probe by this fraction of their delay, which also bounds the error of the gap.
    private static let delayDivisor: Int = 10

    private var sample: (usage: Usage, time: Instant)?
    private var rounds: Int = 0
    private var lastAnswer: (time: Instant, took: Duration)?
    /// The interval that this node's CPU allows.
    private(set) var affordable: Duration = shortestInterval

    mutating func noteAnswer(took: Duration, now: Instant) { lastAnswer = (now, took) }

    /// Counts a round of requests, and returns the time until the next one.
    mutating func nextInterval(now: Instant, usage: () -> Usage) -> Duration {
        if sample.map({ now >= $0.time + Self.samplePeriod }) ?? true { adapt(to: usage(), now: now) }
        rounds += 1
        let delay: Duration = lastAnswer.map { max($0.took, now - $0.time) } ?? .zero
        return min(max(affordable, delay / Self.delayDivisor), Self.longestInterval)
    }

    private mutating func adapt(to usage: Usage, now: Instant) {
        defer { (sample, rounds) = ((usage, now), 0) }
        guard let before: Usage = sample?.usage else { return }
        let isSaturated: Bool = (usage.idleTicks - before.idleTicks) * 4 < usage.totalTicks - before.totalTicks
        let needed: Duration = isSaturated ? (usage.own - before.own) * Self.costFactor / rounds : .zero
        // It speeds up gradually, because the idle time may be the result of slowing down.
        affordable = min(max(needed, affordable * 0.9, Self.shortestInterval), Self.longestInterval)
    }
}

extension ProbePacer.Usage {
    /// Reads the first line of /proc/stat, whose fourth and fifth numbers are idle time.
    init(statistics: String, own: Duration) {
        let ticks: [Int] = statistics.prefix { $0 != "\n" }.split(separator: " ").compactMap { Int($0) }
        self.init(
            idleTicks: ticks.dropFirst(3).prefix(2).reduce(0, +),
            totalTicks: ticks.prefix(8).reduce(0, +),
            own: own
        )
    }
}
