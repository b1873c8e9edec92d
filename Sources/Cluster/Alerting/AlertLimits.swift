/// The bounds of alert delivery.
public enum AlertLimits {
    /// An alert that is not delivered this long after its event is dropped.
    public static let lifetime: Duration = .seconds(900)
    /// How long a finished delivery is remembered; longer than any node keeps a pending copy.
    public static let memory: Duration = lifetime + .seconds(60)
    /// Alerts that a node holds, pending or finished.
    public static let records: Int = 2048
    /// The back-off after the first failure; it doubles with each further one.
    public static let firstBackOff: Duration = .seconds(1)
    /// The longest back-off.
    public static let longestBackOff: Duration = .seconds(30)
    /// How long a partition has no leader before its lowest node sends; longer than an election.
    public static let leaderlessWait: Duration = .seconds(10)
    /// How long a new sender waits for reachable peers to report what is already delivered.
    public static let takeoverWait: Duration = .seconds(10)
    /// How long a former sender delays a takeover for its attempts in progress, which would otherwise be repeated.
    public static let handoverWait: Duration = .seconds(2)
    /// An event that other nodes also see is left to them if it arrives later than this.
    public static let freshness: Duration = .seconds(10)
    /// The time after which an unacknowledged message is sent again.
    public static let resendInterval: Duration = .milliseconds(250)
    /// The least time between two messages to one peer.
    public static let messageSpacing: Duration = .milliseconds(5)
    /// The estimated bytes of records in a message, so that it usually is one datagram and queues behind nothing.
    public static let messageBytes: Int = 900
    /// Problems that are remembered until their recovery.
    public static let openProblems: Int = 4096
    /// The services that a grouped alert lists.
    public static let groupedServices: Int = 64
    /// The services that its message names.
    public static let namedServices: Int = 4
    /// How often a firing alert is sent to Alertmanager again.
    public static let refreshInterval: Duration = .seconds(60)
    /// How long Alertmanager keeps a firing alert that is not sent again.
    public static let firingValidity: Duration = .seconds(300)
    /// The estimated bytes of one request to Alertmanager; older versions of curl read lines of at most 100 KiB.
    public static let batchBytes: Int = 24_000
    /// Ended periods of maintenance that are remembered for events that arrive late.
    public static let pastMaintenance: Int = 16
}
