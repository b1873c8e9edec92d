/// Extends a wait for a proxy past its deadline, until a `StarvationWatch` finds that the proxy hangs.
public struct StarvationTolerance: Sendable {
    /// How long past the deadline a runnable proxy is merely late.
    var allowance: Duration
    private let onStarved: @Sendable () -> Void

    /// `onStarved` is called repeatedly while a wait goes on past the allowance.
    public init(allowance: Duration, onStarved: @escaping @Sendable () -> Void = {}) {
        (self.allowance, self.onStarved) = (allowance, onStarved)
    }

    /// Repeats `attempt`, which waits for the time that it is given; false if the process hangs before one succeeds.
    public func wait(for process: Int32, attempt: (Duration) -> Bool) -> Bool {
        var watch: StarvationWatch = StarvationWatch(allowance: allowance, sampling: process)
        while !attempt(ControlChannel.slice) {
            let verdict: StarvationWatch.Verdict = watch.sample(process, after: ControlChannel.slice)
            if verdict == .hung { return false }
            if verdict == .starved { onStarved() }
        }
        return true
    }
}
