/// Every fixed duration of Consensus, Recovery and NodeCore, by the part that uses it.
///
/// Times that follow from the configuration are in `ConsensusTiming` and `GraceTimes`. `CoreTimesTests` checks the
/// inequalities between all of them, for every profile.
public enum CoreTimes {
    // MARK: Back-offs

    /// The first pause after a failed fence, a failed query of a device, or a ban from every node; it doubles.
    public static let retryPause: Duration = .seconds(5)
    /// The longest such pause, also after a failed stop.
    public static let longestRetryPause: Duration = .seconds(60)
    /// The longest pause before a failed start or a restart in place.
    public static let longestStartPause: Duration = .seconds(30)

    // MARK: Consensus

    /// The longest sync of a disk that elections allow for.
    public static let slowestSync: Duration = .seconds(2)
    /// How long a candidate waits for votes that are being written; a vote can queue behind other writes.
    public static let longestCampaign: Duration = slowestSync * 5
    /// The coarsest step in which a shell notices that a time has come.
    public static let timerResolution: Duration = .milliseconds(10)
    /// How long two nodes have to have been one cluster before one of them goes on alone.
    public static let leastTimeTogether: Duration = .seconds(5)
    /// How long a voter that is heard must have heard no peer before the other half may fence it.
    ///
    /// It is longer than a starting agent needs to hear a peer, and shorter than a deaf node waits to fence a leader.
    public static let deafnessBeforeFence: Duration = .milliseconds(1500)
    /// The pause between two transfers of leadership for more reach, or for a fence of the leader.
    public static let relocationPause: Duration = .seconds(5)
    /// The longest back-off before an append is sent again.
    public static let longestAppendRetry: Duration = .seconds(1)
    /// The age of something that never happened.
    public static let longAgo: Duration = .seconds(3600)
    /// How much later a node that cannot serve starts its branch, so that a serving peer has its own first.
    public static let yieldingBranchDelay: Duration = .seconds(5)
    /// The least time for which an arbiter must have answered again before its veto ends.
    public static let shortestArbiterReturn: Duration = .seconds(5)
    /// The longest time that a heartbeat may state.
    public static let longestAnnouncedTime: Duration = .seconds(60)

    // MARK: The executor

    /// The time between repetitions of an unchanged report.
    public static let reportInterval: Duration = .seconds(1)
    /// How often something is looked at that was found running and is left alone.
    public static let foundInterval: Duration = .seconds(10)
    /// The time between attempts to reactivate a suspended address.
    public static let resumeInterval: Duration = .milliseconds(20)
    /// How long those attempts go on before the address is restarted, and their interval if it is unmanaged.
    public static let resumeTimeout: Duration = .seconds(2)
    /// How long a stop counts towards `ExecutorLimits.concurrentStops`; a slow one only waits, and must not hold up the rest.
    public static let stopSlotTime: Duration = .milliseconds(500)
    /// How long a crowd of planned stops yields to one that a virtual IP waits for, whose clients they would delay.
    public static let addressStopTime: Duration = .seconds(2)
    /// How long beyond its time-out the end of an operation is waited for: the runner needs time to end what runs.
    public static let answerGrace: Duration = .seconds(15)
    /// How long a reload of systemd may take, and by how much the agent's reloads may extend an operation on a unit.
    public static let systemdReloadTime: Duration = .seconds(120)
    /// How long a kill may take.
    public static let killTimeout: Duration = .seconds(5)
    /// The pause before the second restart in place; the first has none, later ones double.
    public static let restartPause: Duration = .milliseconds(500)
    /// After running that long, the next restart is a first one again.
    public static let stableTime: Duration = .seconds(600)
    /// The pause before a failed stop is repeated; doubles.
    public static let stopPause: Duration = .seconds(10)

    // MARK: FenceGrace

    /// The time between a reading of "on" and the next query.
    public static let powerPollInterval: Duration = .seconds(1)

    // MARK: FenceWatch

    /// How long each question of a check may take without `pcmk_monitor_timeout`; never longer than the interval.
    public static let longestDeviceCheck: Duration = .seconds(20)
    /// How long beyond its time-out an answer is waited for: the runner needs time to end it.
    public static let deviceCheckGrace: Duration = .seconds(5)
    /// The longest time between two checks of a device that fails; never shorter than the interval.
    public static let longestDeviceCheckPause: Duration = .seconds(900)
    /// Within what time the first checks of all nodes and devices are spread.
    public static let firstDeviceCheckWindow: Duration = .seconds(5)

    // MARK: FlapDamper

    /// A node flaps if it recovers twice within this time.
    public static let flapWindow: Duration = .seconds(60)
    /// How long a flapping node must then stay healthy.
    public static let flapSteadyTime: Duration = .seconds(30)

    // MARK: NodeExecutor

    /// How long a suspended address keeps its state, so that the election of a leader runs no notify script.
    public static let toleratedSuspension: Duration = .seconds(2)

    // MARK: NodeLease

    /// How long the guard may need to act for a stalled agent.
    public static let guardTime: Duration = .milliseconds(500)

    // MARK: ObstacleDamper

    /// How long the holder gets to recover after another node has.
    public static let obstacleSettleTime: Duration = .milliseconds(500)
    /// How long failed network probes do not demote an instance.
    ///
    /// A primary that is cut off waits for its standbys before it shuts down: PostgreSQL for 60 s by default. An earlier
    /// demotion would end no sooner, and would prolong the outage if the network returns.
    public static let demotionDelay: Duration = .seconds(60)

    // MARK: Recovery

    /// How long a new leader waits for the first reports of the nodes that it hears, before it moves anything.
    public static let settleTime: Duration = .milliseconds(300)
    /// The same when nothing runs anywhere yet and nodes are still probing: every node that is up should take
    /// part in the first placement.
    public static let coldSettleTime: Duration = .seconds(3)
    /// How long a node that is heard may be without a lease before its resources are moved away.
    public static let leasePatience: Duration = .milliseconds(1000)
    /// How long a node must be heard without a lease to count as returned.
    public static let returnTime: Duration = .seconds(3)
    /// How long after a regained quorum nothing is moved away from an absent node.
    public static let regainSettleTime: Duration = .seconds(1)
    /// How long a node whose carrier has returned may need to hear its peers; the kernel repeats ARP once a second.
    public static let reconnectTime: Duration = .milliseconds(1500)
    /// How long a proposal may take before it is made again.
    public static let proposalPatience: Duration = .milliseconds(2000)
    /// The interval at which an overdue proposal is checked while it may still be in the log.
    public static let overdueProposalInterval: Duration = .milliseconds(250)
    /// The time between repetitions of a sheet that has not been answered.
    public static let sheetInterval: Duration = .milliseconds(200)
    /// Longer than the longest lease of any profile, on any clock.
    public static let longestLease: Duration = .seconds(3)
    /// The pause before a failed start is repeated on the same node; doubled with each failure.
    public static let startPause: Duration = .seconds(1)
    /// How long a restarted agent may take to probe the resources that it could adopt.
    public static let adoptionTimeout: Duration = .seconds(20)
    /// How long `--now` waits for the change that it belongs to.
    public static let skipDrainTimeout: Duration = .seconds(10)
    /// How long after its first lease a node may take to say that its watchdog is armed, before it is used without one.
    public static let watchdogArming: Duration = .seconds(2)
    /// How long a lost node that another voter hears is not powered off for that: enough for leadership to move to a node that
    /// reaches more voters, or to fail to, in every profile.
    public static let heardElsewherePatience: Duration = .seconds(7)
    /// How long beyond the lease the guard keeps an address with the rule `silence` answering.
    public static let toleratedPause: Duration = .milliseconds(3200)
    /// How long an address answers after a renewal by a claim or by the guard, and so after its whole host has hung.
    public static let addressRenewal: Duration = .milliseconds(440)
    /// The longest interval between evaluations of date rules, because the clock may have been set.
    public static let dateInterval: Duration = .seconds(60)

    // MARK: RecoveryRecheck

    /// The shortest wait for a permit that leads to the monitor, and the most time that the monitor adds.
    public static let recheckTime: Duration = .seconds(2)

    // MARK: AddressClaims

    /// The interval of monitors, and the pause after a failure.
    public static let claimMonitorInterval: Duration = .seconds(1)
    /// How long claims outlast the return of a quorum, for its leader to decide about them.
    public static let claimHandoverTimeout: Duration = .seconds(10)
    /// How long a starting agent waits for a leader before it uses its stored configuration.
    public static let replayWait: Duration = .milliseconds(1500)
    /// How long one of two unfenced nodes waits for a peer that it has not met, as Pacemaker's `dc-deadtime`.
    public static let peerWait: Duration = .seconds(20)

    // MARK: NetworkEvidence

    /// The interval between two rounds of probes of the virtual IPs.
    public static let probeInterval: Duration = .milliseconds(80)
    /// An older result is no evidence.
    public static let probeLifetime: Duration = .milliseconds(400)
    /// A node that gets no results for this long could not yield, and ends its claims.
    public static let longestBlindness: Duration = toleratedPause + probeLifetime * 2
    /// How long voters that hear each other get to form a quorum, and a started or stalled agent to find it.
    public static let quorumWait: Duration = .seconds(3)

    // MARK: FenceTask

    /// The interval at which the leader repeats a delegated task.
    public static let delegationInterval: Duration = .milliseconds(250)
    /// A delegate withdraws a task that the leader has not repeated for so long.
    public static let delegateTimeout: Duration = .seconds(3)
    /// The leader fails a task without an answer for so long.
    public static let leaderTimeout: Duration = .seconds(5)

    // MARK: FencerRanking

    /// A node whose power query is unanswered for so long may have lost the device since its last check.
    public static let powerQueryTimeout: Duration = .seconds(2)

    // MARK: PowerOnWatch

    /// Long enough for a power-on, the loss of a leader and an election.
    ///
    /// A node that is off later is off on purpose.
    public static let powerOnTimeout: Duration = .seconds(120)

    // MARK: ColdStart

    /// How long a majority waits for a node that its fence has rebooted, and a promotion for a newer instance to start.
    public static let bootWait: Duration = .seconds(120)
    /// How long the running instance with the newest data gets to be offered and chosen, before an older one may be.
    public static let promotionTurn: Duration = .seconds(3)

    // MARK: ReadingAudit

    /// How long after a reading the node must still be heard; half of it is the longest silence that is no break.
    public static let confirmationTime: Duration = .seconds(3)
    /// The longest gap between heartbeats in which a node counts as running throughout.
    public static let longestSilence: Duration = confirmationTime / 2

    // MARK: DiskWatch

    /// How long a write may take; longer than `slowestSync`.
    public static let diskTimeout: Duration = .seconds(3)
    /// How often a write in progress is checked.
    public static let diskCheckInterval: Duration = .milliseconds(500)
    /// Two such writes in a row are reported, or one that takes `diskCheckInterval`.
    public static let slowWrite: Duration = .milliseconds(100)
    /// When a test write follows a slow one on an idle node; the pause doubles while the disk stays slow.
    public static let diskRetestPauses: ClosedRange<Duration> = .seconds(5) ... .seconds(600)

    // MARK: StorageHandover

    /// How long a fault must last, which leaves time for a local restart.
    public static let storageHandoverDelay: Duration = .seconds(3)
    /// How long the leader may take to react to a fault; its reaction is often the first write that fails.
    public static let leaderReactionTime: Duration = .seconds(30)

    // MARK: ReplayDetector

    /// How long a node may be behind without having to catch up; longer than an election.
    public static let longestReplayGap: Duration = .seconds(2)
    /// How long a node must have kept up before every entry counts as new, and how old a new one may be until then.
    public static let replaySettleTime: Duration = .seconds(1)

    // MARK: ContactDiscovery

    /// The shortest interval between two lists to the same peer.
    public static let contactsInterval: Duration = .seconds(1)
    /// How long the cluster must be without a leader before peers with a shorter log get the list.
    public static let leaderlessTimeout: Duration = .seconds(5)

    // MARK: LeaderPreference

    /// How long one node must have been the better leader.
    public static let transferSettleTime: Duration = .seconds(1)
    /// The pause after a transfer that did not happen.
    public static let transferRetryPause: Duration = .seconds(10)
    /// The pause after a transfer that cost an election without making its target the leader, as with a slow disk there.
    public static let lostElectionPause: Duration = .seconds(600)
    /// How often a leader compares itself with the other voters.
    public static let transferReviewInterval: Duration = .milliseconds(250)
}
