import ClusterModel
import Consensus
import Primitives
import Recovery
import ReplicatedState
import Timing

/// Brings up a cluster whose voter set shrank before its nodes went down (RULE 4.2-f).
///
/// A majority of the configured voters **bypasses** the rest: it fences them and starts a branch. So a node that has
/// booted cannot trust its voter set, and holds back until it is **admitted**. Nor can one of a pair, whose disk may be
/// an old image.
struct ColdStart: Sendable {
    /// The progress of one set of nodes; any change to it begins another.
    private struct Attempt: Sendable {
        let present: NodeSet
        var notBefore: Instant
        var fenced: NodeSet = NodeSet()
    }

    /// Whether this host has ruled out, since it booted, that others serve on another branch.
    var isAdmitted: Bool = false
    private(set) var holdsBack: Bool = false
    /// The nodes to fence now.
    private(set) var targets: [NodeID] = []
    private(set) var wait: ColdStartWait?
    /// The nodes that this one's new branch bypasses, until it is admitted on that branch.
    private var founding: [NodeID]?
    private var attempt: Attempt?
    /// When the rebooted nodes have had time to return; a later attempt must not cut their boot short.
    private var bootsEnd: Instant?
    private var readings: PowerSurvey = PowerSurvey()

    /// Whether `review` has nothing to do while there is a quorum.
    var isAtRest: Bool { isAdmitted && wait == nil }

    /// Whether this node has begun a branch that has not served yet.
    var isFounding: Bool { founding != nil }

    /// Continues with a branch that an earlier agent has begun.
    mutating func restore(_ durable: DurableState, codec: CommandCodec) {
        // The operator has answered for the others with `haven quorum unblock`.
        if durable.entriesOnBranch == 0 { isAdmitted = true }
        if durable.entriesOnBranch == 1, case .command(let bytes)? = durable.log.last?.payload,
            case .bypass(let nodes)? = codec.decodeCommand(bytes)?.change
        {
            (founding, isAdmitted) = (nodes, false)
        }
    }

    mutating func admit() {
        self = ColdStart()
        isAdmitted = true
    }

    mutating func abort() { (attempt, targets) = (nil, []) }

    mutating func powerRead(_ query: PowerQuery, isOff: Bool?) { readings.take(query, isOff: isOff) }

    /// Takes a verified fence; before the branch, a node that is powered on again gets time to bring its log.
    mutating func fenced(_ node: NodeID, plan: FencingPlan, state: ClusterState, now: Instant) {
        guard targets.contains(node) else { return }
        attempt?.fenced.insert(node)
        guard plan.levels.indices.contains(where: plan.powersOn) else { return }
        let end: Instant = now + max(CoreTimes.bootWait, Self.grace(state))
        attempt?.notBefore = end
        bootsEnd = end
    }

    /// Runs while there is no quorum; returns the nodes to bypass if the branch is due.
    ///
    /// The nodes that an operator has `confirmed` need no reading, no fence and no time to return.
    mutating func review(
        _ nodes: Attendance,
        own: NodeID,
        state: ClusterState,
        confirmed: NodeSet,
        now: Instant,
        into effects: inout [NodeEffect]
    ) -> [NodeID]? {
        let former: Attempt? = attempt.take()
        (targets, wait, holdsBack) = ([], nil, false)
        guard state.holdsBackAfterBoot || founding != nil else { return nil }
        let voters: NodeSet = NodeSet(state.configuration.voters.map(\.id))
        let isPair: Bool = voters.count == 2 && founding == nil
        let absent: [NodeID] = state.configuration.nodes.map(\.id)
            .filter { !nodes.present.contains($0) && (!isPair || voters.contains($0)) }
        let bypassed: [NodeID] = absent.filter(((state.bypassed ?? []) + (founding ?? [])).contains)
        func surplus(of counted: NodeSet) -> Int { counted.intersection(voters).count * 2 - voters.count }
        // A learner knows nothing of other branches, but one on a new branch is lost to the old one.
        let informed: Int = surplus(of: founding == nil ? nodes.withLog : nodes.present)
        let unconfirmed: [NodeID] = absent.filter { !confirmed.contains($0) }
        if !isAdmitted {
            let areOff: Bool = readings.takeResult(for: unconfirmed)
            let isOutnumbered: Bool =
                isPair
                ? absent.contains { !state.usableLevels(for: $0).isEmpty }
                : informed < 0 && !state.usableLevels(for: own).isEmpty
            let isClear: Bool = founding == nil && (!isOutnumbered && bypassed.isEmpty || areOff)
            if isClear || bypassed.isEmpty && informed > 0 { admit() }
        }
        holdsBack = !isAdmitted
        if holdsBack, nodes.isQuorum {
            wait = .others(absent)
            if founding == nil { readings.poll(unconfirmed, state: state, now: now, into: &effects) }
        }
        // Learners help to fence the rest: a node that has yielded its branch is one.
        guard !isPair, nodes.isCoordinator, surplus(of: nodes.present) > 0, !absent.isEmpty,
            holdsBack || !nodes.isQuorum
        else { return nil }
        // Otherwise the absent nodes may have a newer log or branch.
        let isCurrent: Bool = nodes.isQuorum && informed > 0
        let grace: Duration = founding == nil ? Self.grace(state) : CoreTimes.quorumWait
        let current: Attempt =
            former.flatMap { $0.present == nodes.present ? $0 : nil }
            ?? Attempt(present: nodes.present, notBefore: max(now + grace, bootsEnd ?? now))
        let wanted: [NodeID] = isCurrent ? bypassed : absent
        let open: [NodeID] = wanted.filter { !current.fenced.union(confirmed).contains($0) }
        (attempt, wait) = (current, .bypass(wanted))
        if !open.isEmpty {
            if now >= current.notBefore || !current.fenced.isEmpty { targets = open }
        } else if isCurrent {
            admit()
        } else if now >= current.notBefore || unconfirmed.isEmpty {
            (founding, attempt, isAdmitted, holdsBack) = (absent, nil, false, true)
            return absent
        }
        return nil
    }

    private static func grace(_ state: ClusterState) -> Duration {
        let startup: Duration = state.configuration.properties.effectiveStartupFenceGrace.duration
        return max(startup, state.graceTimes.fence, CoreTimes.quorumWait)
    }
}
