/// Spaces the iterations of a busy loop while its requests queue at the servers anyway.
///
/// A loop that is faster than its peers sleeps after nearly every event. Each wake-up costs the loop and the waker about
/// as much as relaying a message, so a busy loop does better to take several events at once. That delays an event by up
/// to `interval`, which is therefore kept to a fraction of the time that servers take to respond. Times are microseconds.
struct EventBatching {
    /// How long responses are measured before `interval` is set again.
    static let window: Int64 = 4000
    /// Responses per millisecond below which there is too little to batch.
    static let leastRate: Int64 = 8
    /// Shorter intervals and pauses save less than their timer costs.
    static let shortestInterval: Int64 = 100
    static let shortestPause: Int64 = 20
    static let longestInterval: Int64 = 250
    /// The mean response time, in intervals.
    ///
    /// An interval lengthens the response times that it is derived from. With 2 or more, it still shrinks to nothing
    /// when the servers become fast.
    static let intervalsPerResponse: Int64 = 2
    /// Slower responses count as this, so that a few of them do not outweigh many fast ones.
    static let longestResponse: Int64 = 1000

    /// When this iteration began.
    private(set) var now: Int64 = 0
    /// The least time between the starts of two iterations; 0 while events are served at once.
    private(set) var interval: Int64 = 0
    private var windowStart: Int64 = 0
    private var responses: Int64 = 0
    private var totalResponseTime: Int64 = 0

    @inline(__always)
    mutating func beginIteration(at time: Int64) {
        now = time
        if time &- windowStart >= Self.window { endWindow() }
    }

    /// A server has begun to respond to what it was sent at `time`.
    @inline(__always)
    mutating func noteResponse(toRequestAt time: Int64) {
        responses &+= 1
        totalResponseTime &+= min(now &- time, Self.longestResponse)
    }

    /// How long to sleep before the next iteration; 0 if this one has used up its interval.
    @inline(__always)
    func pause(at time: Int64) -> Int64 {
        let rest: Int64 = now &+ interval &- time
        return rest >= Self.shortestPause ? rest : 0
    }

    private mutating func endWindow() {
        let isBusy: Bool = responses * 1000 >= Self.leastRate * (now - windowStart)
        let share: Int64 = isBusy ? totalResponseTime / responses / Self.intervalsPerResponse : 0
        interval = share >= Self.shortestInterval ? min(share, Self.longestInterval) : 0
        (windowStart, responses, totalResponseTime) = (now, 0, 0)
    }
}
