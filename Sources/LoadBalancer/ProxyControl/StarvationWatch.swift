/// Tells a proxy that gets too little CPU time from one that hangs, once it has missed a deadline.
///
/// Only a hang is cured by a restart. Restarting a starved proxy cuts its connections and adds to the load.
public struct StarvationWatch {
    /// What the samples so far show.
    public enum Verdict: Sendable {
        /// It is runnable, and within its allowance.
        case late
        /// It is runnable and past its allowance, but has run for less than half of the wait.
        case starved
        /// It is blocked or stopped, has run for at least half of the wait, or has starved for too long.
        case hung
    }

    /// The longest wait for a starved proxy.
    public static let longestWait: Duration = .seconds(60)

    private let allowance: Duration
    private let initialCPUTime: Duration
    private var wasBusy: Bool
    private var waited: Duration = .zero

    /// Starts with a sample taken at the deadline.
    public init(allowance: Duration, isBusy: Bool, cpuTime: Duration) {
        (self.allowance, wasBusy, initialCPUTime) = (allowance, isBusy, cpuTime)
    }

    /// Takes a sample after a further `wait` without an answer.
    public mutating func observe(isBusy: Bool, cpuTime: Duration, after wait: Duration) -> Verdict {
        // One idle sample proves nothing: the proxy may have just answered, or one thread just woken another.
        let isIdle: Bool = !wasBusy && !isBusy
        wasBusy = isBusy
        waited += wait
        if isIdle || waited >= Self.longestWait { return .hung }
        if waited < allowance { return .late }
        // A share, not an amount: on an overloaded node a healthy proxy reaches any amount by serving its clients.
        return cpuTime - initialCPUTime < waited / 2 ? .starved : .hung
    }
}
