import ClusterModel
import Consensus
import Primitives
import Recovery
public import ReplicatedState

/// Proposes changes, applies committed ones, and passes the new state on.
extension NodeCore {
    /// Proposes an operator's change, or answers it at once.
    mutating func propose(_ change: Change, _ origin: RequestOrigin, now: Instant, into effects: inout [NodeEffect]) {
        switch proposals.admit(
            change,
            from: origin,
            objection: objection(toRequested: change),
            state: state,
            codec: codec,
            wallClock: wallClock
        )
        {
        case .propose(let bytes, let token): step(.propose(bytes, token: token), now: now, into: &effects)
        case .answer(let outcome): effects.append(.answer(request: origin.id, outcome))
        case .pending: break
        }
    }

    /// Why an operator's change would be refused instead of entering the log; nil if it would not.
    ///
    /// This encodes the change, so it must not run on the core thread.
    public func dryRun(_ change: Change) -> String? {
        if let reason: String = objection(toRequested: change) { return reason }
        let origin: RequestOrigin = RequestOrigin(id: Random128(high: .max, low: .max), node: id, uid: 0)
        let command: Command = Command(change: change.compacted(against: state), request: origin, proposedAt: wallClock)
        return ProposalTracker.objection(toSize: codec.encodeCommand(command).count, level: state.protocolLevel)
    }

    private func objection(toRequested change: Change) -> String? {
        if case .configure(_, let wanted) = change,
            wanted.properties.profile != state.configuration.properties.profile, !consensus.isTimingSettled
        {
            return "the profile has just been changed; try again in a few seconds"
        }
        return objection(to: change)
    }

    /// Proposes one of the leader's own decisions.
    mutating func proposeOwn(_ change: Change, now: Instant, into effects: inout [NodeEffect]) {
        guard objection(to: change) == nil else { return }
        let entry: Change = fences.audit.addingDevices(
            to: change.compacted(against: state),
            coversLater: state.supportsGrace,
            isTimed: state.protocolLevel >= SlowFences.protocolLevel
        )
        let command: Command = confirmations.substituted(in: Command(change: entry, proposedAt: wallClock))
        step(.propose(codec.encodeCommand(command), token: proposals.takeToken()), now: now, into: &effects)
    }

    /// Proposes what the leader does of its own accord, apart from recovery.
    ///
    /// Each step needs an empty pipeline, so that it is not proposed twice and does not undo an operator's change in
    /// flight, such as a renewed ban or a new node of an older version.
    mutating func proposeHousekeeping(now: Instant, into effects: inout [NodeEffect]) {
        if !yieldedBranches.isEmpty {
            let unrecorded: [UInt64] = yieldedBranches.prune(recorded: state.historiesGone ?? [])
            if leadsWithAllCommitted {
                for branch in unrecorded { proposeOwn(.historyGaveWay(branch), now: now, into: &effects) }
            }
        }
        if confirmations.haveForcedBranch, isLeading { logForcedBranch(now: now, into: &effects) }
        if state.protocolLevel < levelGate.supported, leadsWithAllApplied, let level: UInt8 = nextClusterLevel() {
            proposeOwn(.raiseLevel(level), now: now, into: &effects)
        }
        if timers.pollDrains(now: now), leadsWithAllApplied {
            let wanted: ClusterConfiguration = state.configuration.ending(timers.drains.over(at: now))
            proposeOwn(.configure(expected: state.version, wanted), now: now, into: &effects)
        }
        if timers.pollBans(now: now), leadsWithAllApplied,
            let change: Change = timers.clearingFirstExpired(of: state.standingOrders, now: now)
        {
            proposeOwn(change, now: now, into: &effects)
        }
        if let limit: StandbyLimit = timers.pollStandbys(now: now), leadsWithAllApplied {
            proposeOwn(state.change(ending: limit), now: now, into: &effects)
        }
        if systemUUIDs.isDue, leadsWithAllApplied, let change = systemUUIDs.takeChange(reports: reports, state: state) {
            proposeOwn(change, now: now, into: &effects)
        }
        if areReachedPortsDue, leadsWithAllApplied {
            areReachedPortsDue = false
            let ports: [ReachedPort] = reports.sorted { $0.key < $1.key }.flatMap { $1.health?.takeover?.reached ?? [] }
            if let change: Change = state.change(recording: ports) { proposeOwn(change, now: now, into: &effects) }
        }
        guard fences.audit.hasFindings else { return }
        if let leader: NodeID = consensus.leader, leader != id {
            // The leader hears the survivor itself. By a later term an operator may have repaired the device.
            fences.audit.discardFindings()
        } else if leadsWithAllApplied, let change: Change = fences.audit.takeChange(for: state) {
            proposeOwn(change, now: now, into: &effects)
        }
    }

    private var leadsWithAllCommitted: Bool {
        isLeading && !consensus.isMeeting && consensus.commitIndex == consensus.lastIndex
    }

    private var leadsWithAllApplied: Bool { leadsWithAllCommitted && applier.appliedIndex == consensus.commitIndex }

    private func nextClusterLevel() -> UInt8? {
        if faults.raiseLevelEarly { return levelGate.supported }
        // During an upgrade this runs after every message, and nearly always a node is known to lag.
        if state.configuration.nodes.contains(where: { level(with: $0.id) == state.protocolLevel }) { return nil }
        let peerLevels: [UInt8?] = otherLogReaders.map { node in
            if case .alive? = consensus.state(of: node) { level(with: node) } else { nil }
        }
        return levelGate.raise(from: state.protocolLevel, peerLevels: peerLevels)
    }

    mutating func apply(_ entries: [LogEntry], now: Instant, into effects: inout [NodeEffect]) {
        let before: UnpublishedChanges = unpublished.take() ?? UnpublishedChanges(to: state, isCurrent: hasCaughtUp)
        let wasLeading: Bool = isLeading
        let isCurrent: Bool = before.isCurrent
        for entry in entries where entry.index > applier.appliedIndex {
            leadership.applied(entryOf: entry.term)
            do {
                if let command: Command = try applier.advance(to: entry, codec: codec, level: levelGate.supported) {
                    apply(command, isCurrent: isCurrent, now: now, into: &effects)
                }
            } catch {
                return stop(for: error, in: "log entry \(entry.index)", into: &effects)
            }
        }
        // The executor must not act on the outdated configurations that a replay passes through.
        if consensus.hasUnappliedEntries {
            unpublished = before
            return
        }
        let changes: UInt64 = state.version - before.revision.version
        if snapshots.applied(changes, from: before.resources, to: state, on: id) { consensus.isSnapshotDue = true }
        if isLeading { replay.noteUpToDate(now: now) }
        if state.version != before.revision.version {
            timers.trackDrains(in: state.configuration, isCurrent: isCurrent, now: now, wallClock: wallClock)
        }
        timers.trackStandbys(state.standbyLimits, now: now)
        if state.standingOrders != before.bans {
            timers.trackBans(state.standingOrders, isCurrent: isCurrent, now: now, wallClock: wallClock)
        }
        stateChanged(
            isReconfigured: ConfigurationRevision(state) != before.revision,
            beganLeading: isLeading && !wasLeading,
            now: now,
            into: &effects
        )
    }

    private mutating func apply(_ command: Command, isCurrent: Bool, now: Instant, into effects: inout [NodeEffect]) {
        // A fence that is only replayed did not end now.
        if isCurrent { fences.willApply(command.change, to: state, peers: peers, now: now) }
        let age: Duration = .milliseconds(wallClock &- command.proposedAt)
        let isNew: Bool =
            !applier.isWithinStoredLog && replay.isNew(appliedIndex, age: age, isLeader: leadership.isElected, now: now)
        let before: ClusterState? = isNew ? state : nil
        let answer: RequestAnswer? = state.apply(command)
        effects.append(.event(.applied(command.change)))
        if let before, let entry = AppliedEntry(index: appliedIndex, command, answer, before: before, after: state) {
            effects.append(.event(.committed(entry)))
        }
        if let request: RequestOrigin = command.request, let answer {
            proposals.applied(request.id, answer: answer, into: &effects)
        }
    }

    mutating func install(_ snapshot: Snapshot, now: Instant, into effects: inout [NodeEffect]) {
        do {
            state = try applier.install(snapshot, codec: codec, level: levelGate.supported)
        } catch {
            return stop(for: error, in: "a snapshot", into: &effects)
        }
        (unpublished, snapshots) = (nil, SnapshotSchedule())
        restoreTimers(now: now)
        stateChanged(isReconfigured: true, beganLeading: false, now: now, into: &effects)
    }

    /// Starts the timers of a state that this node did not see being committed.
    mutating func restoreTimers(now: Instant) {
        timers.trackStandbys(state.standbyLimits, now: now)
        timers.trackDrains(in: state.configuration, isCurrent: false, now: now, wallClock: wallClock)
        timers.trackBans(state.standingOrders, isCurrent: false, now: now, wallClock: wallClock)
    }

    private mutating func stop(for failure: LogApplier.Failure, in source: String, into effects: inout [NodeEffect]) {
        switch failure {
        case .unreadable: effects.append(.mustStop("\(source) was written by another version of Haven"))
        case .needsLevel(let level): levelGate.stop(needing: level, into: &effects)
        }
    }

    private mutating func stateChanged(
        isReconfigured: Bool,
        beganLeading: Bool,
        now: Instant,
        into effects: inout [NodeEffect]
    ) {
        effects.append(.changed)
        let hasNotifications: Bool = state.configuration.clones?.contains { $0.notify == true } == true
        executor.fenceHosts = state.fenceHosts
        executor.places = hasNotifications ? state.assignments.mapValues(\.node) : [:]
        if !contacts.nodes.isEmpty, hasCaughtUp, state.configuration.node(id) != nil {
            contacts.clear()
            updateQuorumSettings(now: now, into: &effects)
        }
        applyGraceTimes(now: now, into: &effects)
        updateAddressRules(isReconfigured: isReconfigured, now: now, into: &effects)
        proveVerifiedFences(now: now, into: &effects)
        updateCircumstances(now: now, into: &effects)
        updateAnnouncements()
        updateProbeRequests(now: now, into: &effects)
        if isReconfigured {
            updateTiming(now: now, into: &effects)
            updateOwnStatus(now: now, into: &effects)
            updateQuorumSettings(now: now, into: &effects)
            let input: ExecutorInput = .configuration(state.configuration, version: state.version, addresses.rules)
            execute(input, now: now, into: &effects)
        }
        notifyExecutorOfAppliedIndex(now: now, into: &effects)
        // Only now does the leader know when the leases of lost nodes end.
        if beganLeading {
            bypassLostPeer(now: now, into: &effects)
            updateAllLiveness(now: now, into: &effects)
        }
        if !leadership.isElected {
            let pending: [NodeID] = state.fences.keys.filter { state.currentFence(of: $0) == .ordered }
            denyLeases(to: Set(pending), now: now, into: &effects)
        } else if isLeading {
            recover(.applied(state), now: now, into: &effects)
        }
        // Last, so that recovery knows that all nodes stop; it would otherwise stop this node's resources out of order.
        followClusterStop(now: now, into: &effects)
    }

    /// Switches to the configured timing profile; `ConsensusCore+Timing` explains why nodes may switch one by one.
    private mutating func updateTiming(now: Instant, into effects: inout [NodeEffect]) {
        guard settings.update(profile: state.configuration.properties.profile, formerProfile: state.formerProfile)
        else { return }
        let timing: ConsensusTiming = settings.timing
        step(.timing(timing, former: settings.formerTiming), now: now, into: &effects)
        guard leadership.isElected, let recoverByLeaseAt: Instant = consensus.recoverByLeaseAt else { return }
        recovery?.setTimes(recoverByLeaseAt: recoverByLeaseAt, grace: timing.grace)
        updateAllLiveness(now: now, into: &effects)
    }

    /// Leaves if a stop of the whole cluster includes this incarnation.
    ///
    /// A leader of a later incarnation ends the stop, so a node that learns of it only from that leader stays.
    private mutating func followClusterStop(now: Instant, into effects: inout [NodeEffect]) {
        guard let stopped: [NodeID: Incarnation] = state.stopped else { return }
        let isOver: Bool = consensus.leader.map { (stopped[$0] ?? .max) < newestIncarnation(of: $0) } ?? false
        if !state.isStopped(id, incarnation) {
            if isLeading { proposeOwn(.stopAllEnded, now: now, into: &effects) }
        } else if !departure.hasBegun, !isOver {
            effects.append(.event(.stopsWithAll))
            beginLeaving(now: now, into: &effects)
        }
    }
}

/// What the state was before a run of entries, which may be applied over several ticks.
struct UnpublishedChanges: Sendable {
    fileprivate let revision: ConfigurationRevision
    fileprivate let bans: [StandingOrder]?
    fileprivate let resources: SnapshotSchedule.KnownResources
    /// Whether the node had caught up with the log.
    fileprivate let isCurrent: Bool

    fileprivate init(to state: ClusterState, isCurrent: Bool) {
        (revision, bans, self.isCurrent) = (ConfigurationRevision(state), state.standingOrders, isCurrent)
        resources = SnapshotSchedule.KnownResources(state)
    }
}

/// The parts of the state whose change reconfigures consensus and the executor.
private struct ConfigurationRevision: Equatable {
    let version: ConfigurationVersion
    private let protocolLevel: UInt8
    private let keys: ClusterKeys?
    private let stopped: [NodeID: Incarnation]?
    private let operatorChanges: UInt64?
    private let yieldedBranches: [UInt64]?

    init(_ state: ClusterState) {
        version = state.version
        protocolLevel = state.protocolLevel
        keys = state.keys
        stopped = state.stopped
        operatorChanges = state.operatorChanges
        yieldedBranches = state.historiesGone
    }
}
