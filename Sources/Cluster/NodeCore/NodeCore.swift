public import ClusterModel
public import Consensus
public import Primitives
import Recovery
public import ReplicatedState

/// One node: consensus, the replicated state, the executor of its own resources and, while it leads, recovery.
///
/// It decides everything and does nothing: production and simulation run this same value, and only what carries out its
/// effects differs.
///
/// Each subsystem is a value type that owns its state and never sees this one. The extensions in `Wiring` route inputs
/// and facts between them.
public struct NodeCore: Sendable {
    /// This node.
    public let id: NodeID
    /// This start of its agent.
    public let incarnation: Incarnation
    /// See `incarnation`.
    public let session: SessionID
    /// What all nodes agree on, as far as this one has applied it.
    ///
    /// Stored here and not in `applier`, so that reading one of its fields copies nothing else.
    public internal(set) var state: ClusterState
    /// When `tick` is due.
    public private(set) var nextDeadline: Instant?
    /// By how many seconds local time is ahead of Greenwich's, as the shell says before it hands anything in.
    public var utcOffset: Int64 = 0
    /// Whether this node plans nothing as the leader; set it before `start`, and clear it before a `tick`.
    public var isInSafeMode: Bool = false { didSet { recovery?.isInSafeMode = isInSafeMode } }
    /// The wall clock at the current input, in milliseconds since 1970.
    private(set) var wallClock: Int64 = 0
    let codec: CommandCodec
    /// Planted bugs for the simulation to find.
    package var faults: NodeFaults = NodeFaults() { didSet { executor.faults = faults.recovery } }

    /// Membership, elections, leases and the log.
    public package(set) var consensus: ConsensusCore
    var executor: NodeExecutor
    var executorEffects: EffectQueue<ExecutorEffect> = EffectQueue()
    /// Present exactly while `leadership.isElected`.
    var recovery: RecoveryCore?
    var recoveryEffects: EffectQueue<RecoveryEffect> = EffectQueue()

    @usableFromInline var applier: LogApplier
    var replay: ReplayDetector
    /// Present while entries are applied whose result has not been passed on.
    var unpublished: UnpublishedChanges?
    var snapshots: SnapshotSchedule = SnapshotSchedule()
    var proposals: ProposalTracker = ProposalTracker()
    var levelGate: ProtocolLevelGate
    var timers: ExpiryTimers = ExpiryTimers()
    var yieldedBranches: YieldedBranches = YieldedBranches()
    /// Nil until `reviewStoredLog` has decoded that log.
    var wasPrimaryInStoredLog: Bool?
    var formerAttributes: FormerAttributes = FormerAttributes()

    @usableFromInline var peers: PeerRegistry = PeerRegistry()
    var contacts: ContactDiscovery
    var settings: ConsensusSettings
    var leadership: LeaderTerm = LeaderTerm(nil)

    var quorumFencing: QuorumFencing = QuorumFencing()
    var coldStart: ColdStart = ColdStart()
    var confirmations: Confirmations
    var absences: Absences = Absences()
    var fences: FenceRouter
    var systemUUIDs: SystemUUIDRecorder = SystemUUIDRecorder()
    /// Whether a report has a reached port that may be missing from the log.
    var areReachedPortsDue: Bool = false

    var disk: DiskWatch = DiskWatch()
    var handover: StorageHandover = StorageHandover()
    var circumstances: CircumstanceTracker = CircumstanceTracker()
    var killDeadline: KillDeadline = KillDeadline()
    var addresses: LocalAddresses = LocalAddresses()
    var claims: AddressClaims = AddressClaims()
    var departure: Departure = Departure()

    /// Whether the kernel silences virtual IPs without a lease, so that they may stay configured; set before `start`.
    public var retainsAddresses: Bool {
        get { addresses.isEnforced }
        set { addresses.isEnforced = newValue }
    }

    /// Starts a node from what its disk holds; nil when the snapshot cannot be read.
    ///
    /// - Parameters:
    ///   - id: This node; one of the nodes of `initial`, unless it joined later.
    ///   - incarnation: Raised durably before this call.
    ///   - session: Drawn afresh.
    ///   - initial: The configuration before the first log entry; the same on every node.
    ///   - contacts: Nodes that may be part of the cluster by now, whatever the applied configuration says yet.
    ///   - durable: What the disk holds.
    ///   - codec: How entries become bytes.
    ///   - level: The newest level of the protocol that it speaks: below the newest it is as an older build.
    ///   - initialLevel: The cluster's level before the first log entry; the same on every node.
    ///   - isAdmitted: The value that an earlier agent had since the host booted.
    ///   - formerAttributes: The `attributesToKeep` of the last agent that yielded its branch.
    ///   - seed: For what must differ between nodes.
    ///   - now: The node's monotonic clock.
    public init?(
        id: NodeID,
        incarnation: Incarnation,
        session: SessionID,
        initial: ClusterConfiguration,
        contacts: [NodeID] = [],
        durable: DurableState,
        codec: CommandCodec,
        level: UInt8 = ProtocolLevel.newest,
        initialLevel: UInt8? = nil,
        isAdmitted: Bool = false,
        formerAttributes: PermanentAttributes? = nil,
        seed: UInt64,
        now: Instant
    ) {
        self.id = id
        self.incarnation = incarnation
        self.session = session
        self.codec = codec
        if let snapshot = durable.snapshot {
            guard let state = codec.decodeState(snapshot.data) else { return nil }
            self.state = state
        } else {
            state = ClusterState(configuration: initial, level: initialLevel)
        }
        settings = ConsensusSettings(
            profile: state.configuration.properties.profile,
            formerProfile: state.formerProfile
        )
        consensus = ConsensusCore(
            id: id,
            voters: initial.voters.map(\.id),
            incarnation: incarnation,
            timing: settings.timing,
            formerTiming: settings.formerTiming,
            durable: durable,
            seed: seed,
            now: now
        )
        // One change of a large configuration can take tens of milliseconds, and heartbeats must go on.
        consensus.commandsPerTurn = 1
        executor = NodeExecutor(node: id, incarnation: incarnation, session: session)
        applier = LogApplier(durable)
        replay = ReplayDetector(now: now)
        levelGate = ProtocolLevelGate(
            supported: level,
            clusterLevel: state.protocolLevel,
            storedLog: durable.log,
            codec: codec
        )
        self.contacts = ContactDiscovery(own: id, contacts: contacts, now: now)
        fences = FenceRouter(own: id)
        confirmations = Confirmations(durable)
        self.formerAttributes.saved = formerAttributes
        coldStart.isAdmitted = isAdmitted
        coldStart.restore(durable, codec: codec)
    }

    /// Begins: the executor learns what to look for.
    public mutating func start(
        inheriting inherited: InheritedAddresses = InheritedAddresses(),
        now: Instant,
        wallClock: Int64,
        into effects: inout [NodeEffect]
    ) {
        self.wallClock = wallClock
        guard levelGate.admitStart(into: &effects) else { return }
        restoreTimers(now: now)
        addresses.start(state, inheriting: inherited, now: now)
        addresses.publish(into: &effects)
        updateOwnStatus(now: now, into: &effects)
        updateQuorumSettings(now: now, into: &effects)
        reviewColdStart(now: now, into: &effects)
        applyGraceTimes(now: now, into: &effects)
        updateAbsences(now: now)
        executor.fenceHosts = state.fenceHosts
        executor.prepare(ProbeRequests(state, node: id, incarnation: incarnation))
        execute(.configuration(state.configuration, version: state.version), now: now, into: &effects)
        updateCircumstances(now: now, into: &effects)
        updateDeadline()
    }

    /// Takes one input and appends what is to be done.
    public mutating func receive(
        _ input: NodeInput,
        now: Instant,
        wallClock: Int64,
        into effects: inout [NodeEffect]
    ) {
        guard !levelGate.isTooOld else { return }
        self.wallClock = wallClock
        if case .overtimeEnded = input { addresses.endOvertime(now: now) }
        reviewStall(now: now, into: &effects)
        route(input, now: now, into: &effects)
        finishInput(now: now, into: &effects)
    }

    private mutating func route(_ input: NodeInput, now: Instant, into effects: inout [NodeEffect]) {
        switch input {
        case .overtimeEnded: break
        case .addressesProbed(let round): claims.take(round, now: now)
        case .addressesMissing(let missing): addresses.noteMissing(missing)
        case .tick: tick(now: now, into: &effects)
        case .message(let message, let from): receive(message, from: from, now: now, into: &effects)
        case .peerSession(let peer, let incarnation, let session, let level):
            withdrawFences(of: peer, before: incarnation, into: &effects)
            fences.audit.heard(peer, incarnation, now: now)
            peers.establish(PeerRegistry.Session(incarnation: incarnation, id: session, level: level), with: peer)
            step(.peerSession(peer, incarnation), now: now, into: &effects)
            updateLiveness(of: peer, now: now, into: &effects)
            updateCircumstances(now: now, into: &effects)
        case .clusterLevel(let cluster):
            levelGate.peerReported(clusterLevel: cluster, hasLeader: consensus.leader != nil, into: &effects)
        case .persisted(let receipt): take(receipt, now: now, into: &effects)
        case .snapshot(let index, let data): step(.snapshot(upTo: index, data: data), now: now, into: &effects)
        case .writeFailed(let reason):
            let former = disk.fault
            disk.failed(reason)
            handover.writeFailed(reason, now: now)
            diskChanged(from: former, now: now, into: &effects)
        case .obstacles(let reasons): updateCircumstances(.obstacles(reasons), now: now, into: &effects)
        case .health(let health): updateCircumstances(.health(health), now: now, into: &effects)
        case .managers(let managers):
            addresses.follow(managers: managers, state)
            updateCircumstances(.managers(managers), now: now, into: &effects)
        case .addresses(let own): updateCircumstances(.addresses(own), now: now, into: &effects)
        case .drained(let id): updateCircumstances(.drained(through: id), now: now, into: &effects)
        case .check(let resource): execute(.check(resource), now: now, into: &effects)
        case .skipDrain(let target): recover(.skipDrain(target), now: now, into: &effects)
        case .confirmedOff(let node, let origin): confirmOff(node, origin, now: now, into: &effects)
        case .stalled(let duration):
            effects.append(.event(.stalled(duration)))
            disk.agentStalled(for: duration, now: now)
            step(.stalled(duration), now: now, into: &effects)
            updateService(now: now, into: &effects)
        case .operationEnded(let resource, let operation, let outcome):
            addresses.end(operation, outcome)
            execute(.operationEnded(resource, operation: operation, outcome), now: now, into: &effects)
        case .processExited(let resource, let startedBy, let reason):
            execute(.processExited(resource, startedBy: startedBy, reason: reason), now: now, into: &effects)
        case .touched(let resource): execute(.touched(resource), now: now, into: &effects)
        case .fenceEnded(let node, let incarnation, let failure, let devices, let offAfter, let took):
            if failure == nil { fences.audit.fenced(node, incarnation, by: devices, offAfter: offAfter, took: took) }
            routeFences(now: now, into: &effects) { $0.ended(node, incarnation, failure: failure, $1, into: &$2) }
        case .powerRead(let query, let isOff):
            routeFences(now: now, into: &effects) { $0.powerRead(query, isOff: isOff, by: $1.own, into: &$2) }
        case .fenceDevicesChecked(let number, let failure):
            deviceCheckEnded(number, failure: failure, now: now, into: &effects)
        // It comes back by this node's report, as from every other node.
        case .deviceChecks(let checks): execute(.devices(checks), now: now, into: &effects)
        case .powerReadings(let readings): fences.readings.take(readings, nodes: state.configuration.nodes, now: now)
        case .fenceHosts(let device, let hosts):
            routeFences(now: now, into: &effects) { $0.listed(hosts, by: device, $1, into: &$2) }
        case .watchdog(let armed): execute(.watchdog(armed), now: now, into: &effects)
        case .arbiterAnswered(let address, let sent):
            step(.arbiterAnswered(address, sent: sent), now: now, into: &effects)
        case .change(let change, let origin): propose(change, origin, now: now, into: &effects)
        case .actAlone(let voters, let branchID):
            reviewStoredLog(now: now, into: &effects)
            step(.actAlone(voters, branchID: branchID), now: now, into: &effects)
        case .continueAlone: if isLastOfPair { step(.continueAlone, now: now, into: &effects) }
        case .leave: beginLeaving(now: now, into: &effects)
        }
    }

    private mutating func take(_ receipt: PersistReceipt, now: Instant, into effects: inout [NodeEffect]) {
        let former = disk.fault
        disk.written(through: receipt.id, now: now)
        handover.written()
        step(.persisted(receipt), now: now, into: &effects)
        diskChanged(from: former, now: now, into: &effects)
    }

    /// What any input may have made due.
    private mutating func finishInput(now: Instant, into effects: inout [NodeEffect]) {
        updateHeardElsewhere(now: now, into: &effects)
        proposeHousekeeping(now: now, into: &effects)
        if quorumFencing.awaitsAnswers { fenceForQuorum(now: now, into: &effects) }
        pollFences(now: now, into: &effects)
        reviewClaims(now: now, into: &effects)
        leaveIfDone(now: now, into: &effects)
        if !addresses.hasCaughtUp, hasReplayedLog, !consensus.hasUnappliedEntries { addresses.catchUp() }
        addresses.publish(into: &effects)
        if !executor.needsFormerDefinition, snapshots.takeOutdated() { consensus.isSnapshotDue = true }
        updateDeadline()
    }

    private mutating func updateDeadline() {
        let others: Instant? = .earliest(quorumFencing.deadline, fences.deadline, timers.deadline, disk.deadline)
        nextDeadline = .earliest(consensus.nextDeadline, recovery?.nextDeadline, executor.nextDeadline, others)
        nextDeadline = .earlier(nextDeadline, .earlier(claims.deadline, addresses.deadline))
    }

    private mutating func tick(now: Instant, into effects: inout [NodeEffect]) {
        if let deadline = consensus.nextDeadline, deadline <= now { step(.tick, now: now, into: &effects) }
        favorServingNode(now: now, into: &effects)
        reviewHandover(now: now, into: &effects)
        if !confirmations.nodes.isEmpty { reviewConfirmations(now: now, into: &effects) }
        reviewColdStart(now: now, into: &effects)
        if state.bypassed != nil { returnAttributes(now: now, into: &effects) }
        if let deadline = disk.deadline, deadline <= now {
            if disk.check(isOutpaced: consensus.isOutpaced, now: now) { step(.testWrite, now: now, into: &effects) }
            diskChanged(from: nil, now: now, into: &effects)
        }
        if let deadline = executor.nextDeadline, deadline <= now { execute(.tick, now: now, into: &effects) }
        if executor.servesFrozenAddress { addresses.retain(until: now + state.graceTimes.noQuorumTimeout) }
        if let deadline = recovery?.nextDeadline, deadline <= now { recover(.tick, now: now, into: &effects) }
        if let next = quorumFencing.deadline, next <= now { fenceForQuorum(now: now, into: &effects) }
    }

    private mutating func receive(
        _ message: PeerMessage,
        from peer: NodeID,
        now: Instant,
        into effects: inout [NodeEffect]
    ) {
        if case .consensus = message {} else { step(.contact(peer), now: now, into: &effects) }
        switch message {
        case .consensus(let message):
            if case .heartbeat(let heartbeat) = message, heartbeat.branch.id != consensus.branch.id {
                reviewStoredLog(now: now, into: &effects)
            }
            step(.message(from: peer, message), now: now, into: &effects)
            guard case .heartbeat(let heartbeat) = message else { break }
            if leadership.isElected, leadership.heartbeat(from: peer, hearsLeader: !consensus.isDeaf(peer), now: now) {
                updateLiveness(of: peer, now: now, into: &effects)
            }
            if heartbeat.leader == peer { replay.noteLeaderHeartbeat(commitIndex: heartbeat.commitIndex, now: now) }
            if consensus.leader == id || consensus.leader == peer && applier.appliedIndex >= heartbeat.commitIndex,
                applier.hasReplayed(in: consensus.term)
            {
                replay.noteUpToDate(now: now)
            }
            sendContacts(to: peer, heartbeat, now: now, into: &effects)
            if fences.readings.heard(peer, heartbeat.incarnation, now: now) {
                routeFences(now: now, into: &effects) { $0.offerReadings(of: peer, $1, into: &$2) }
            }
        case .sheet(let sheet):
            // The terms of another history say nothing about this one's: its sheet would bar those of this node's leader.
            guard consensus.sharesHistory(with: peer) else { return }
            take(sheet, from: peer, now: now, into: &effects)
        case .report(let report):
            if peers.accepts(report, from: peer) { take(report, now: now, into: &effects) }
        case .fence(let message):
            guard consensus.sharesHistory(with: peer) else { return }
            routeFences(now: now, into: &effects) { $0.receive(message, from: peer, $1, into: &$2) }
        case .attributes(let attributes):
            if consensus.sharesHistory(with: peer) { take(attributes, from: peer, now: now, into: &effects) }
        case .contacts(let list): take(list, from: peer, now: now, into: &effects)
        }
    }
}
