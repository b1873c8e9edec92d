import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Timing

/// Advises which virtual IPs this node may serve without a quorum, and which ones another host serves.
///
/// See "Claims" in docs/internals/safety.md.
struct AddressClaims: Sendable {
    /// A period in which no leader with a quorum is heard.
    struct Outage: Sendable {
        let since: Instant
        /// Whether this agent has never heard one.
        let isSinceStart: Bool
    }

    /// What the virtual IPs' networks show of the other of two unfenced nodes.
    enum PeerEvidence: Sendable {
        case unknown
        /// This node may continue alone without having met it.
        case absent
        /// This node would become a second owner if it continued alone.
        case serving
    }

    /// When `review` is due; nil while this node needs no probes and has no claims.
    private(set) var deadline: Instant?
    private(set) var advice: Claims = Claims()
    /// Whether the stored state is served, although no leader has confirmed it.
    private(set) var usesStoredState: Bool = false
    private(set) var peer: PeerEvidence = .unknown
    /// The addresses of unheard holders that do not answer, for the leader.
    private(set) var silent: [ResourceName: Epoch] = [:]
    /// The executor's awaited addresses at the last review.
    private(set) var awaited: Set<ResourceName> = []
    private var network: NetworkEvidence = NetworkEvidence()
    private var outage: Outage?
    private var quorumSince: Instant?
    /// When a node was last unheard or without a lease.
    private var detachedAt: Instant?
    /// Probes outlast their reason, so that their result is there when the leader's instruction arrives.
    private var probesUntil: Instant = .zero

    /// The addresses that another host answered for in the last probe.
    var answered: Set<ResourceName> { network.answered }

    /// Whether claims can serve all resources, and no fence depends on half of the voters keeping its leases.
    static func replaceLease(in configuration: ClusterConfiguration) -> Bool {
        configuration.properties.lastNodeServes == true
            && configuration.fenceDevices.isEmpty && configuration.properties.watchdog == nil
            && configuration.resources.allSatisfy { $0.isClaimable && $0.requires != .fencing }
    }

    mutating func take(_ round: ProbeRound, now: Instant) {
        network.take(round, now: now)
        deadline = now
    }

    /// The executor has started, stopped or suspended an address.
    mutating func hasten(now: Instant) { deadline = deadline.map { min($0, now) } }

    mutating func review(_ facts: ClaimFacts, now: Instant, into effects: inout [NodeEffect]) {
        deadline = now + CoreTimes.probeInterval
        // The end of a lease reaches the executor and the kernel in two steps.
        guard facts.local.holdsLease == facts.hasLease else { return }
        if facts.hearsQuorum {
            if outage.take() != nil || quorumSince == nil { quorumSince = now }
        } else if outage == nil {
            outage = Outage(since: now, isSinceStart: !facts.hasHadLease)
        }
        if facts.hasDetachedNode { detachedAt = now }
        if needsProbes(facts) { probesUntil = now + CoreTimes.probeLifetime }
        let isOver: Bool =
            facts.isLeaving || outage == nil && now >= (quorumSince ?? now) + CoreTimes.claimHandoverTimeout
        let chosen: Set<ResourceName> = choose(facts, now: now, into: &effects)
        // One that the kernel has silenced is stopped before it can be claimed again.
        let wanted: Set<ResourceName> = isOver ? [] : chosen.subtracting(facts.lapsed)
        for name in advice.addresses.subtracting(wanted).sorted() where !facts.local.active.contains(name) {
            effects.append(.event(.claimEnded(name, isYielded: network.answered.contains(name))))
        }
        for name in wanted.subtracting(advice.addresses).sorted() { effects.append(.event(.claimed(name))) }
        if exchange(&advice.addresses, with: wanted) != wanted { effects.append(.changed) }
        adviseOnInstructions(facts, now: now)
        guard now >= probesUntil else { return }
        network = NetworkEvidence()
        if !facts.lacksGrants { deadline = nil }
    }

    /// A node that hears a majority of the configured voters never yields, because no other node can have one.
    private mutating func adviseOnInstructions(_ facts: ClaimFacts, now: Instant) {
        awaited = facts.local.awaited
        silent = facts.unattended.filter { network.isSilent($0.key, now: now) }
        let served: Set<ResourceName> = network.served(now: now)
        let yielded: Set<ResourceName> =
            facts.hasFullQuorum ? [] : facts.instructed.filter { network.mustYield($0, facts) }
        advice.taken = served.filter { awaited.contains($0) || facts.unattended[$0] != nil || yielded.contains($0) }
        network.contest(yielded.intersection(served))
        advice.vacant = awaited.filter { network.isVacant($0, facts, now: now) }
        // A node that has returned keeps its claims until the leader has decided about them.
        let isHandingOver: Bool = detachedAt.map { now < $0 + CoreTimes.claimHandoverTimeout } == true
        advice.needsProbes = facts.hasDetachedNode || isHandingOver && !advice.taken.isEmpty
    }

    /// Probes begin before the lease ends, so that their result is there when it does.
    private func needsProbes(_ facts: ClaimFacts) -> Bool {
        outage != nil || facts.lacksGrants && facts.hasLease || !advice.addresses.isEmpty || facts.isInOvertime
            || !facts.unattended.isEmpty || !facts.local.awaited.isEmpty
            || !facts.hasFullQuorum && !facts.instructed.isEmpty
    }

    private mutating func choose(
        _ facts: ClaimFacts,
        now: Instant,
        into effects: inout [NodeEffect]
    ) -> Set<ResourceName> {
        let configuration: ClusterConfiguration = facts.state.configuration
        let isLastNode: Bool = configuration.properties.lastNodeServes == true
        peer = .unknown
        guard facts.usesClaims, now < probesUntil else { return [] }
        // A learner claims nothing, but an address in overtime must yield like any other.
        if isLastNode, !facts.isLearner || facts.isInOvertime || !facts.local.awaited.isEmpty {
            deadline = network.probe(facts, now: now, into: &effects)
        }
        if facts.isLearner { return [] }
        let waited: Duration = now - (outage?.since ?? now)
        if waited >= CoreTimes.replayWait, !exchange(&usesStoredState, with: true) { effects.append(.changed) }
        // The new branch waits out the kill delay for the peer's resources, which counts towards the wait.
        let recovers: Bool = facts.state.assignments.values.contains { $0.node != facts.node }
        let later: Duration = recovers ? min(facts.state.graceTimes.killDelay, CoreTimes.peerWait / 2) : .zero
        // A promoted instance could be stale, and addresses alone need no branch.
        let startsAlone: Bool =
            isLastNode && waited + later >= CoreTimes.peerWait && configuration.resources.contains { !$0.isAddress }
            && !configuration.hasPromotableClone
        let grace: Duration = facts.state.graceTimes.branchGrace(in: configuration)
        if outage != nil, network.wasAnswered(within: grace, now: now) {
            if configuration.pair?.continuesAlone == true { peer = .serving }
        } else if startsAlone {
            peer = .absent
        }
        return network.choose(facts, outage: outage, now: now)
    }
}
