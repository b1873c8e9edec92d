import ClusterModel
import Primitives
import Recovery
import ReplicatedState
import Timing

/// Serves virtual IPs while no quorum exists, on the evidence of their network (`last-node-serves`).
///
/// A claim ends when the executor starts or stops its address, so a returning leader adopts or removes it like any
/// address that a probe has found. See "Claims" in docs/internals/safety.md.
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

    private struct Claim: Sendable {
        let resource: Resource
        /// Nil while the kernel keeps the address silent.
        var nextMonitor: Instant?
        var operation: UInt64?
    }

    /// When `review` is due; nil while this node has nothing to do without a quorum.
    private(set) var deadline: Instant?
    private(set) var published: Claims = Claims()
    /// Whether the stored state is served, although no leader has confirmed it.
    private(set) var usesStoredState: Bool = false
    private(set) var peer: PeerEvidence = .unknown
    /// The addresses of unheard holders that do not answer, for the leader.
    private(set) var silent: [ResourceName: Epoch] = [:]
    private var claims: [ResourceName: Claim] = [:]
    private var pausedUntil: [ResourceName: Instant] = [:]
    private var network: NetworkEvidence = NetworkEvidence()
    private var outage: Outage?
    private var quorumSince: Instant?
    private var nextOperation: UInt64 = Claims.firstOperation

    /// The addresses that another host answered for in the last probe.
    var answered: Set<ResourceName> { network.answered }

    /// Whether claims can serve all resources, and no fence depends on half of the voters keeping its leases.
    static func replaceLease(in configuration: ClusterConfiguration) -> Bool {
        configuration.properties.lastNodeServes == true
            && configuration.fenceDevices.isEmpty && configuration.properties.watchdog == nil
            && configuration.resources.allSatisfy { $0.isClaimable && $0.requires != .fencing }
    }

    /// Sees each input first; returns whether it concerns only the claims.
    mutating func intercept(_ input: NodeInput, now: Instant) -> Bool {
        switch input {
        case .addressesProbed(let answers, let sentAt): network.take(answers, sentAt: sentAt, now: now)
        case .operationEnded(let name, let operation, let outcome) where operation >= Claims.firstOperation:
            guard claims[name]?.operation == operation else { return true }
            claims[name]?.operation = nil
            if outcome != .succeeded { pausedUntil[name] = now + CoreTimes.claimMonitorInterval }
        default: return false
        }
        deadline = now
        return true
    }

    /// Sees what the executor does to virtual IPs.
    mutating func observe(_ effect: ExecutorEffect, now: Instant) {
        guard deadline != nil else { return }
        switch effect {
        case .suspendVirtualIPs, .dropAllVirtualIPs: break
        case .run(let operation) where operation.kind == .start || operation.kind == .stop:
            guard claims.removeValue(forKey: operation.resource.name) != nil else { return }
            if operation.kind == .stop { pausedUntil[operation.resource.name] = now + CoreTimes.claimMonitorInterval }
        default: return
        }
        deadline = now
    }

    /// Starts, renews and ends claims; returns the inputs for the executor.
    mutating func review(_ facts: ClaimFacts, now: Instant, into effects: inout [NodeEffect]) -> [ExecutorInput] {
        let local: LocalPresence = facts.local
        deadline = now + CoreTimes.probeInterval
        // The end of a lease reaches the executor and the kernel in two steps.
        guard local.holdsLease == facts.hasLease else { return [] }
        if facts.hearsQuorum {
            if outage.take() != nil || quorumSince == nil { quorumSince = now }
        } else if outage == nil {
            outage = Outage(since: now, isSinceStart: !facts.hasHadLease)
        }
        let isOver: Bool =
            facts.isLeaving || outage == nil && now >= (quorumSince ?? now) + CoreTimes.claimHandoverTimeout
        for (name, claim) in claims where claim.resource.virtualAddress.map(facts.claimed.contains) != true {
            claims[name] = Claim(resource: claim.resource)
        }
        pausedUntil = pausedUntil.filter { $0.value > now }
        for (name, claim) in claims where facts.state.configuration.resource(named: name)?.kind != claim.resource.kind {
            pausedUntil[name] = now + CoreTimes.claimMonitorInterval
        }
        let chosen: Set<ResourceName> = choose(facts, now: now, into: &effects)
        let wanted: Set<ResourceName> = isOver ? [] : chosen.subtracting(pausedUntil.keys)
        for name in claims.keys.sorted() where !wanted.contains(name) {
            effects.append(.event(.claimEnded(name, isYielded: network.answered.contains(name))))
            if let claim: Claim = claims.removeValue(forKey: name) { run(.stop, claim.resource, into: &effects) }
        }
        for resource in facts.state.configuration.resources where wanted.contains(resource.name) {
            if claims[resource.name] == nil { effects.append(.event(.claimed(resource.name))) }
            serve(resource, resumes: local.suspended.contains(resource.name), now: now, into: &effects)
        }
        let before: Claims = published
        published.addresses = wanted
        assert(Set(claims.keys) == wanted, "a claim is not published")
        if published != before { effects.append(.changed) }
        silent = facts.unattended.filter { network.isSilent($0.key, now: now) }
        if !needsProbes(facts) {
            network = NetworkEvidence()
            if !facts.lacksGrants { deadline = nil }
        }
        // Its probe makes a taken address known to the next leader.
        let unreported: [ResourceName] = wanted.intersection(local.absent).filter { claims[$0]?.operation == nil }
            .sorted()
        return (published == before ? [] : [.claims(published)]) + unreported.map { .touched($0) }
    }

    /// Probes begin before the lease ends, so that their result is there when it does.
    private func needsProbes(_ facts: ClaimFacts) -> Bool {
        outage != nil || facts.lacksGrants && facts.hasLease || !claims.isEmpty || facts.isInOvertime
            || !facts.unattended.isEmpty
    }

    private mutating func choose(
        _ facts: ClaimFacts,
        now: Instant,
        into effects: inout [NodeEffect]
    ) -> Set<ResourceName> {
        let configuration: ClusterConfiguration = facts.state.configuration
        peer = .unknown
        guard configuration.properties.lastNodeServes == true, needsProbes(facts) else { return [] }
        // A learner claims nothing, but an address in overtime must yield like any other.
        if !facts.isLearner || facts.isInOvertime { deadline = network.probe(configuration, now: now, into: &effects) }
        if facts.isLearner { return [] }
        let waited: Duration = now - (outage?.since ?? now)
        if waited >= CoreTimes.replayWait, !exchange(&usesStoredState, with: true) { effects.append(.changed) }
        // The new branch waits out the kill delay for the peer's resources, which counts towards the wait.
        let recovers: Bool = facts.state.assignments.values.contains { $0.node != facts.node }
        let later: Duration = recovers ? min(facts.state.graceTimes.killDelay, CoreTimes.peerWait / 2) : .zero
        // A promoted instance could be stale, and addresses alone need no branch.
        let startsAlone: Bool =
            waited + later >= CoreTimes.peerWait && configuration.resources.contains { !$0.isAddress }
            && !configuration.hasPromotableClone
        let grace: Duration = facts.state.graceTimes.branchGrace(in: configuration)
        if outage != nil, network.wasAnswered(within: grace, now: now) {
            if configuration.mayContinueAlone { peer = .serving }
        } else if startsAlone {
            peer = .absent
        }
        let answering: Set<ResourceName> = Set(claims.filter { $0.value.nextMonitor != nil }.keys)
        return network.choose(facts, claimed: answering, outage: outage, now: now)
    }

    private mutating func serve(_ resource: Resource, resumes: Bool, now: Instant, into effects: inout [NodeEffect]) {
        var claim: Claim = claims[resource.name] ?? Claim(resource: resource)
        guard claim.operation == nil, claim.nextMonitor ?? now <= now else { return }
        claim.operation = nextOperation
        run(claim.nextMonitor == nil ? .start : .monitor, claim.resource, resumes: resumes, into: &effects)
        claim.nextMonitor = now + CoreTimes.claimMonitorInterval
        claims[resource.name] = claim
    }

    private mutating func run(
        _ kind: OperationKind,
        _ resource: Resource,
        resumes: Bool = false,
        into effects: inout [NodeEffect]
    ) {
        let timeout: Duration = resource.operations.startTimeout.duration
        var operation: Operation = Operation(id: nextOperation, kind: kind, resource: resource, timeout: timeout)
        operation.resumes = resumes && kind == .start
        nextOperation += 1
        effects.append(.run(operation))
    }
}
