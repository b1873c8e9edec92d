public import Primitives

/// How soon a proxy that ended or hung is started again, and how often that has happened lately.
///
/// The first restart is immediate, and later ones back off up to a second. The limit is low because a node cannot rely on
/// any other being able to serve.
public struct RestartPace: Hashable, Sendable {
    /// How long a restart is remembered.
    public static let memory = Duration.seconds(600)
    /// The pause before the second restart within `memory`; doubled with each further one.
    public static let firstPause = Duration.milliseconds(250)
    /// The longest pause.
    public static let longestPause: Duration = .seconds(1)
    /// The most restarts that are remembered; more than fit into `memory`.
    static let remembered: Int = 1024

    private var times: [Instant] = []

    /// None yet.
    public init() {}

    /// Notes a restart.
    ///
    /// - Returns: How long to wait before it.
    public mutating func restart(now: Instant) -> Duration {
        forget(now)
        times.append(now)
        if times.count > Self.remembered { times.removeFirst() }
        guard times.count > 1 else { return .zero }
        var pause = Self.firstPause
        for _ in 2..<times.count where pause < Self.longestPause { pause = pause * 2 }
        return min(pause, Self.longestPause)
    }

    /// How many restarts there were lately.
    public mutating func count(now: Instant) -> Int {
        forget(now)
        return times.count
    }

    private mutating func forget(_ now: Instant) { times.removeAll { now - $0 >= Self.memory } }
}
