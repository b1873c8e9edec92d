import ClusterModel
public import Placement
public import Primitives
public import ReplicatedState
import Timing

/// What the leader does about the difference between what should run and what does.
///
/// It is created when a node becomes leader and dropped when it ceases to be. What must outlive it is in the replicated
/// state; what it is told again by nodes (liveness, reports) it never writes down. Three rules carry its safety:
/// * a node is ordered to start a resource only after (resource, epoch, node) has been applied from the log;
/// * a resource counts as possibly active on its assigned node until `activity` says otherwise, and is assigned
///   to another only then;
/// * an assignment that was withdrawn from a node's orders is never put back under the same epoch.
public struct RecoveryCore: Sendable {
    /// The term of this leader.
    public let term: Term
    /// The leader's own node.
    public let leader: NodeID
    /// What an operator should know now, in a fixed order; changes are also told by `RecoveryEffect.notice`.
    public internal(set) var conditions: [RecoveryNotice] = []
    /// Where everything should be and why, once there is a state.
    public internal(set) var plan: PlacementPlan?
    /// What delays moves in `plan`, and until when; nil for a hold that a report ends.
    public internal(set) var holds: [Hold: Instant?] = [:]
    /// The disturbed nodes on which `plan` leaves resources for the time of their grace.
    public internal(set) var sparedNodes: Set<NodeID> = []
    /// How many plans were made, so that a new one is told from the one before.
    public internal(set) var plansMade: UInt64 = 0
    /// The configuration that `plan` was last checked against; nil before the first plan.
    public internal(set) var plannedVersion: ConfigurationVersion?
    /// The time of the leader's wall clock, for rules that ask for it; the shell sets it before every input.
    public var wallTime = WallTime(seconds: 0)
    /// Which nodes get `startup-fence-grace`; the shell keeps it current.
    public var absences: Absences = Absences()
    /// Tells a late proposal from a lost one; the shell keeps it current.
    public var log: LogProgress = LogProgress()
    /// Whether planning is suspended; set it before the first round, and clear it before a `tick`.
    public var isInSafeMode: Bool = false { didSet { if oldValue { nextDeadline = startedAt } } }
    /// When the next `tick` is due.
    public internal(set) var nextDeadline: Instant?

    /// Mistakes for the simulation to find.
    package var faults = RecoveryFaults()
    private(set) var recoverByLeaseAt: Instant
    private(set) var grace: Duration
    let startedAt: Instant
    @Indirect private(set) var state: ClusterState?
    /// The highest epoch that was given out before this leader's first decision.
    var inheritedEpoch: Epoch = 0
    @Indirect var graph: ColocationGraph?
    var graphVersion: ConfigurationVersion?
    /// What starts after what; nil without orders.
    @Indirect var sequence: StartSequence?
    /// All units, each after what it follows and what starts before it.
    var startOrder: [ResourceName] = []
    /// See `ClusterConfiguration.servingResources`.
    var servingResources: Set<ResourceName> = []
    /// The rules that follow from the applied configuration.
    public private(set) var addressRules: AddressRules = AddressRules()
    /// See `ClusterState.addressesInUse`.
    var addressesInUse: [ResourceName: ResourceName] = [:]
    /// The situation that was last planned for.
    @Indirect var situation: PlacementInput?
    var banRetries: BanRetries = BanRetries()
    /// The assignments whose virtual IP failed over while their node had no lease.
    var leftBehind: [ResourceName: Epoch] = [:]
    var drains: DrainLedger = DrainLedger()
    var nodes = NodeMap<NodeView>()
    var proposals = Proposals()
    var survey: ProbeSurvey = ProbeSurvey()
    var withdrawals: Withdrawals = Withdrawals()
    /// Where resources go by assignments that were proposed and not applied yet.
    var underWay: [ResourceName: NodeID] = [:]
    var failureTimers: FailureTimers = FailureTimers()
    var fencer: FenceCoordinator
    var notifier: CloneNotifier
    var promotionTurns: PromotionTurns = PromotionTurns()
    var flaps: FlapDamper = FlapDamper()
    var obstacleDamper: ObstacleDamper = ObstacleDamper()
    var denied: Set<NodeID>
    /// Lost nodes that a voter with a lease hears.
    var heardElsewhere: Set<NodeID> = []
    var isQuorate = true

    /// Begins to lead.
    ///
    /// - Parameters:
    ///   - term: The term that was won.
    ///   - leader: The own node.
    ///   - recoverByLeaseAt: Before this moment no lease of an earlier leader can be excluded (RULE 4.3-c).
    ///   - grace: How long a node may take to stop what it runs after its lease ended.
    ///   - denied: The nodes that get no lease from this leader now.
    ///   - now: The present moment.
    public init(
        term: Term,
        leader: NodeID,
        recoverByLeaseAt: Instant,
        grace: Duration,
        denied: Set<NodeID> = [],
        now: Instant
    ) {
        self.term = term
        self.leader = leader
        self.recoverByLeaseAt = recoverByLeaseAt
        self.grace = grace
        self.denied = denied
        fencer = FenceCoordinator(leader: leader)
        notifier = CloneNotifier(term: term)
        startedAt = now
    }

    /// The profile of times changed.
    public mutating func setTimes(recoverByLeaseAt: Instant, grace: Duration) {
        self.recoverByLeaseAt = max(self.recoverByLeaseAt, recoverByLeaseAt)
        self.grace = grace
    }

    /// Forgets the nodes that the failure detector no longer watches, which would otherwise be heard for ever.
    public mutating func forgetNodes(unless isWatched: (NodeID) -> Bool) {
        for node in nodes.keys where !isWatched(node) { nodes[node] = nil }
    }

    /// Takes one input and says what to do about it.
    ///
    /// - Parameters:
    ///   - input: What happened.
    ///   - now: The present moment; never earlier than in the call before.
    ///   - effects: What to do, appended in order.
    public mutating func receive(_ input: RecoveryInput, now: Instant, into effects: inout [RecoveryEffect]) {
        switch input {
        case .applied(let state):
            let isFirst: Bool = if case nil = self.state { true } else { false }
            if state.protocolLevel != self.state?.protocolLevel { graphVersion = nil }
            addressesInUse = state.addressesInUse
            self.state = state
            if isFirst {
                inheritedEpoch = state.lastEpoch
                for node in nodes.keys { observeHealth(of: node, now: now) }
            }
        case .node(let node, let liveness):
            guard nodes[node]?.liveness != liveness else { return }
            nodes[node, default: NodeView()].hear(liveness, now: now)
            observeHealth(of: node, now: now)
        case .heardElsewhere(let nodes):
            guard heardElsewhere != nodes else { return }
            heardElsewhere = nodes
        case .report(let report):
            guard nodes[report.node]?.take(report, now: now) == true else { return }
            observeHealth(of: report.node, now: now)
        case .fenceResult(let node, let incarnation, let failure):
            fencer.takeResult(node, incarnation, failure: faults.trustFailedFence ? nil : failure, now: now)
        case .powerRead(let query, let isOff):
            fencer.takePowerReading(query, isOff: isOff, now: now)
        case .quorate(let holds):
            isQuorate = holds
            // Without quorum this node cannot tell whether the others were back in the meantime.
            if !holds { fencer.resetGraces() }
        case .provenOff(let node, let incarnation):
            fencer.noteProvenOff(node, incarnation)
        case .skipDrain(let target):
            drains.skip(target, now: now)
        case .tick:
            guard let nextDeadline, now >= nextDeadline else { return }
        }
        decide(now: now, into: &effects)
    }

    /// One round: everything that is wanted now is derived anew from what is known.
    private mutating func decide(now: Instant, into effects: inout [RecoveryEffect]) {
        guard let state else { return }
        guard isQuorate else {
            nextDeadline = nil
            return
        }
        var round = Round(state: state, now: now)
        let withdrawn: Withdrawals = withdrawals
        proposals.beginRound(now: now, log: log)
        refreshGraph(state)
        announce(&round)
        noteWatchdogs(&round)
        countFailures(&round)
        expireFailures(&round)
        decideFences(&round)
        noteAddresses(&round)
        acknowledgePolicy(&round)
        recordAddresses(&round)
        surveyProbes(&round)
        round.adoptable = adoptionCandidates(&round)
        proposeAdoptions(&round)
        if isInSafeMode {
            decideInSafeMode(&round)
        } else if isSettled(&round), !awaitsAbsentNodes(&round) {
            judgeFindings(&round)
            replan(&round)
            plannedVersion = state.version
            noteStrays(&round)
            notifier.observe(cloneCensuses(round.state), fencer, &round)
            decideAssignments(&round)
            notifier.tell(cloneOutlooks(round), &round)
            endMoves(&round)
            endLeaves(&round)
            endBypasses(&round)
            recordReplicas(&round)
            noteAwaitedPrimaries(&round)
        } else {
            // They will be applied all the same, so the next plan must not propose others in their place.
            keepAssignmentsUnderWay(state.assignments.filter { underWay[$0] == $1.node }, now)
        }
        decideOrders(&round)
        decideLeases(&round)
        tell(&round)
        proposals.endRound()
        if let deadline = proposals.deadline { round.wake(at: deadline) }
        assert(ordersOnlyAppliedAssignments(round), "a sheet orders what the log has not assigned")
        assert(movesOnlyInactiveResources(round), "a resource that may be active is assigned elsewhere")
        assert(keepsWithdrawals(withdrawn, round), "a withdrawn assignment is ordered again")
        if faults.startBeforeCommit { takeForCommitted(&round) }
        nextDeadline = round.deadline
        effects += round.effects
    }

    /// A planted mistake: what was just proposed counts at the next round.
    private mutating func takeForCommitted(_ round: inout Round) {
        for case .propose(.assign(let batch)) in round.effects {
            _ = state?.apply(Command(change: .assign(batch), proposedAt: 0))
            round.runAgain()
        }
    }

    private mutating func refreshGraph(_ state: ClusterState) {
        guard graphVersion != state.version else { return }
        graph = ColocationGraph(state.configuration)
        sequence = StartSequence(state.configuration)
        addressRules = AddressRules(state, graph: graph)
        startOrder = graph?.namesInOrder ?? []
        if let sequence { startOrder.sort { sequence.rank(of: $0) < sequence.rank(of: $1) } }
        servingResources = state.configuration.servingResources
        graphVersion = state.version
    }

    /// Whether every node that is heard can take part in decisions, or had the time to.
    ///
    /// Until then nothing is moved: a decision on half of the picture would be corrected by a second move.
    private func isSettled(_ round: inout Round) -> Bool {
        let isCold = round.state.assignments.isEmpty
        let end = startedAt + (isCold ? CoreTimes.coldSettleTime : CoreTimes.settleTime)
        let isSettled = round.state.configuration.nodes.allSatisfy { node in
            switch nodes[node.id]?.liveness {
            case nil: false
            case .lost: true
            case .alive: nodes[node.id]?.report.map { $0.probed || !isCold } ?? false
            }
        }
        return isSettled || round.isDue(end)
    }

    /// Proposes a change unless it is under way.
    mutating func want(_ key: Proposals.Key, _ change: @autoclosure () -> Change, _ round: inout Round) {
        if proposals.want(key, now: round.now) { round.effects.append(.propose(change())) }
    }
}

/// What one round of decisions collects.
struct Round {
    /// The replicated state.
    let state: ClusterState
    let now: Instant
    var effects: [RecoveryEffect] = []
    var conditions: [RecoveryNotice] = []
    /// How things stand to the orders between resources; nil where there are none.
    var standing: Standing?
    /// What a restarted agent may still adopt: it counts as running, and is left where it is.
    var adoptable: Set<ResourceName> = []
    /// What each node found running and must stop.
    var unwanted: [NodeID: [ResourceName]] = [:]
    /// What runs and is left where it is, until it is known where its prerequisites run.
    var undecided: Set<ResourceName> = []
    /// What a node in its grace keeps: it counts as running, but nothing starts after it.
    var spared: Set<ResourceName> = []
    /// What is stopped now to be started again on the same node.
    var restarts: Set<ResourceName> = []
    private(set) var deadline: Instant?

    init(state: ClusterState, now: Instant) {
        self.state = state
        self.now = now
    }

    /// Asks for another round as soon as this one has ended.
    mutating func runAgain() { wake(at: now + .nanoseconds(1)) }

    /// Whether that moment has come; if not, asks for another round then.
    mutating func isDue(_ time: Instant) -> Bool {
        wake(at: time)
        return now >= time
    }

    /// Asks for another round then; a moment that has passed asks for nothing.
    mutating func wake(at time: Instant) {
        guard time > now else { return }
        deadline = min(deadline ?? time, time)
    }
}
