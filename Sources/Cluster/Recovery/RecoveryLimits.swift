/// Bounds of recovery that are not configurable in this version.
public enum RecoveryLimits {
    /// How many failures of one report are counted one by one.
    public static let failuresCounted = 8
    /// The most resources of a report or sheet; a larger one is no work of an agent of ours and is dropped.
    public static let mostResources = 16_384
    /// The longest text of a node that is kept.
    public static let longestReason = 256

    /// How long to wait for a time that another node measures, if both clocks are off by 10%.
    public static func withClockError(_ time: Duration) -> Duration { time * 5 / 4 }

    /// A pause that doubles with every repetition up to a limit.
    public static func pause(_ first: Duration, longest: Duration, repetition: Int) -> Duration {
        min(longest, first * (1 << max(0, min(repetition, 16))))
    }
}
