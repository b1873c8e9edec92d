/// Times and bounds of recovery that are not configurable in this version.
public enum RecoveryLimits {
    /// How long a new leader waits for the first reports of the nodes that it hears, before it moves anything.
    public static let settleTime = Duration.milliseconds(300)
    /// The same when nothing runs anywhere yet and nodes still look for what already does: whoever is up should take
    /// part in the first placement.
    public static let coldSettleTime = Duration.seconds(3)
    /// How long a node that is heard may be without a lease before its resources are moved away.
    public static let leasePatience = Duration.milliseconds(1000)
    /// How long a node must be heard without a lease to count as returned.
    public static let returnTime: Duration = .seconds(3)
    /// How long after a regained quorum nothing is moved away from an absent node.
    public static let regainSettleTime: Duration = .seconds(1)
    /// How long a node whose carrier has returned may need to hear its peers; the kernel repeats ARP once a second.
    public static let reconnectTime: Duration = .milliseconds(1500)
    /// How long a proposal may take before it is made again.
    public static let proposalPatience = Duration.milliseconds(2000)
    /// The interval at which an overdue proposal is checked while it may still be in the log.
    public static let overdueProposalInterval: Duration = .milliseconds(250)
    /// The time between repetitions of a sheet that has not been answered.
    public static let sheetInterval = Duration.milliseconds(200)
    /// The shortest time between two copies of one sheet, however many reports arrive.
    public static let shortestSheetInterval = Duration.milliseconds(10)
    /// Longer than the longest lease of any profile, on any clock.
    public static let longestLease = Duration.seconds(3)
    /// How many failures of one report are counted one by one.
    public static let failuresCounted = 8
    /// The pause before a failed start is repeated on the same node; doubled with each failure.
    public static let startPause = Duration.seconds(1)
    /// The longest such pause.
    public static let longestStartPause = Duration.seconds(30)
    /// The back-off before a resource that is banned from every node is retried; doubled with each retry.
    public static let banRetryInterval: Duration = .seconds(5)
    /// The longest such back-off.
    public static let longestBanRetryInterval: Duration = .seconds(60)
    /// How long a restarted agent may take to probe the resources that it could adopt.
    public static let adoptionTimeout: Duration = .seconds(20)
    /// How long `--now` waits for the change that it belongs to.
    public static let skipDrainTimeout: Duration = .seconds(10)
    /// How long after its first lease a node may take to say that its watchdog is armed, before it is used without one.
    public static let watchdogArming = Duration.seconds(2)
    /// How long a lost node that another voter hears is not powered off for that: enough for leadership to move to whoever
    /// reaches more voters, or to fail to, in every profile.
    public static let heardElsewherePatience = Duration.seconds(7)
    /// How long the kernel answers beyond the lease for an address with the rule `silence`.
    public static let toleratedPause: Duration = .milliseconds(3200)
    /// The pause before a failed fence is repeated; doubled with each failure.
    public static let fencePause = Duration.seconds(5)
    /// The longest such pause.
    public static let longestFencePause = Duration.seconds(60)
    /// The time between two wishes to hand leadership over.
    public static let stepDownInterval = Duration.seconds(5)
    /// How often it is looked at least which conditions on the time hold: somebody may have set the clock.
    public static let dateInterval = Duration.seconds(60)
    /// The most resources of a report or sheet; a larger one is no work of an agent of ours and is dropped.
    public static let mostResources = 16_384
    /// The longest text of a node that is kept.
    public static let longestReason = 256

    /// How long to wait for a time that another node measures, if both clocks are off by 10%.
    public static func withClockError(_ time: Duration) -> Duration { time * 5 / 4 }

    /// A pause that doubles with every repetition up to a limit.
    static func pause(_ first: Duration, longest: Duration, repetition: Int) -> Duration {
        min(longest, first * (1 << max(0, min(repetition, 16))))
    }
}
