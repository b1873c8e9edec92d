import ClusterModel
import Placement
import Primitives
import Recovery
import ReplicatedState
import Timing

/// Lets the network of each virtual IP decide whether this node serves it (`last-node-serves`).
struct NetworkEvidence: Sendable {
    /// How many probes in a row must go unanswered before an address is taken.
    private static let silentProbes: Int = 3
    /// Each node waits so many further probes for the one before it.
    private static let probesPerRank: Int = 2
    /// After so many undecided rounds an address counts as one that cannot be probed.
    private static let mostUndecided: Int = 5

    /// The addresses that another host answered for in the last probe.
    private(set) var answered: Set<ResourceName> = []
    /// The answered probes in a row; without ICMP most rounds decide nothing, and do not count.
    private var streaks: [ResourceName: Int] = [:]
    /// The addresses whose last decided probe showed a holder that is no proxy.
    private var proven: Set<ResourceName> = []
    /// The rounds in a row that have not decided each probed address.
    private var undecided: [ResourceName: Int] = [:]
    private var policy: ClaimPolicy = ClaimPolicy()
    /// The unanswered probes in a row, which stop at `silentProbes` while this node waits for a quorum.
    private var silence: [ResourceName: Int] = [:]
    /// The addresses that have had another owner since the quorum was lost.
    private var contested: Set<ResourceName> = []
    /// Until when the addresses whose interface had no carrier are not taken.
    private var settledAt: [ResourceName: Instant] = [:]
    private var mayTake: Bool = false
    private var hasQuorum: Bool = false
    /// The addresses that were on this node at the last choice.
    private var held: Set<ResourceName> = []
    private var resultAt: Instant = .zero
    private var answeredAt: Instant?
    private var nextProbe: Instant = .zero

    /// Whether another host has answered for any address in that time, or a few lost probes earlier.
    func wasAnswered(within time: Duration, now: Instant) -> Bool {
        !answered.isEmpty || answeredAt.map { now < $0 + time + CoreTimes.probeLifetime } == true
    }

    /// Whether enough recent probes have gone unanswered for the address to move.
    func isSilent(_ name: ResourceName, now: Instant) -> Bool { silence(of: name, now: now) >= Self.silentProbes }

    /// Whether a holder must fall silent; the first node waits longer, so that of two only one yields.
    func mustYield(_ name: ResourceName, _ facts: ClaimFacts) -> Bool {
        answered.contains(name) && streaks[name] ?? 0 >= Self.probesPerRank * (facts.rank == 0 ? 2 : 1)
            && !facts.faults.neverYield
    }

    /// The addresses that another host is known to serve.
    func served(now: Instant) -> Set<ResourceName> { isCurrent(at: now) ? proven : [] }

    /// Whether this node may follow an instruction to start an address; after a collision the nodes take turns.
    func isVacant(_ name: ResourceName, _ facts: ClaimFacts, now: Instant) -> Bool {
        if facts.faults.startBesideHolder { return true }
        guard isCurrent(at: now), !proven.contains(name) else { return false }
        let needed: Int = contested.contains(name) ? Self.silentProbes + facts.rank * Self.probesPerRank : 1
        return silence(of: name, now: now) >= needed || answered.contains(name)
            || undecided[name] ?? 0 >= Self.mostUndecided
    }

    /// Records that this node has yielded addresses for which it has an instruction.
    mutating func contest(_ names: Set<ResourceName>) { contested.formUnion(names) }

    mutating func take(_ round: ProbeRound, now: Instant) {
        // The answers may have waited through a stall of the agent.
        guard now < round.sentAt + CoreTimes.probeLifetime else { return }
        let answers: [ResourceName: Bool] = round.answers
        let before: [ResourceName: Int] = isCurrent(at: now) ? silence : [:]
        for (name, count) in undecided {
            undecided[name] = answers[name] == nil ? (isCurrent(at: now) ? count : 0) + 1 : 0
        }
        proven = proven.subtracting(answers.keys).union(Set(answers.filter(\.value).keys).subtracting(round.unproven))
        for (name, isAnswered) in answers { streaks[name] = isAnswered ? streaks[name, default: 0] + 1 : nil }
        (silence, resultAt, answered) = ([:], now, Set(answers.filter(\.value).keys))
        if !answered.isEmpty { answeredAt = now }
        if mayTake || !answered.isDisjoint(with: held) { contested.formUnion(answered) }
        for (name, isAnswered) in answers where !isAnswered {
            silence[name] = min(before[name, default: 0] + 1, mostSilentProbes(of: name, now: now))
        }
    }

    private func mostSilentProbes(of name: ResourceName, now: Instant) -> Int {
        if let settled: Instant = settledAt[name], now < settled { return 1 }
        return mayTake || hasQuorum ? .max : Self.silentProbes
    }

    private func isCurrent(at now: Instant) -> Bool { now < resultAt + CoreTimes.probeLifetime }

    private func silence(of name: ResourceName, now: Instant) -> Int { isCurrent(at: now) ? silence[name] ?? 0 : 0 }

    /// Sends the next probe if it is due, and returns when the one after it is.
    mutating func probe(
        _ facts: ClaimFacts,
        now: Instant,
        into effects: inout [NodeEffect]
    ) -> Instant {
        guard now >= nextProbe else { return nextProbe }
        nextProbe = now + CoreTimes.probeInterval
        let probed: [Resource] = facts.state.configuration.resources.filter {
            $0.isClaimable && ($0.enabled || facts.local.awaited.contains($0.name))
        }
        undecided = probed.reduce(into: [:]) { $0[$1.name] = undecided[$1.name] ?? 0 }
        effects.append(.probeAddresses(probed))
        return nextProbe
    }

    /// The addresses to claim; new ones only while `outage` is set.
    mutating func choose(_ facts: ClaimFacts, outage: AddressClaims.Outage?, now: Instant) -> Set<ResourceName> {
        let (local, members): (LocalPresence, [NodeID]) = (facts.local, facts.members)
        let claimed: Set<ResourceName> = Set(local.claimed.keys)
        held = local.suspended.union(claimed)
        // Turns begin with the outage.
        if exchange(&hasQuorum, with: outage == nil), outage != nil {
            silence = silence.mapValues { min($0, Self.silentProbes) }
        }
        for name in facts.circumstances.obstacles.keys where facts.state.assignments[name]?.node != facts.node {
            settledAt[name] = now + CoreTimes.reconnectTime
        }
        mayTake =
            outage.map { !facts.hearsMajority && !$0.isSinceStart || now >= $0.since + CoreTimes.quorumWait } ?? false
        guard outage != nil || !claimed.isEmpty, !facts.isVetoed,
            members.contains(facts.node),
            mayTake || !claimed.isEmpty || !local.suspended.isEmpty
        else { return [] }
        policy.update(
            facts.state,
            at: facts.wallTime,
            isInSafeMode: facts.isInSafeMode,
            for: facts.node,
            obstacles: facts.circumstances.obstacles,
            here: local.active.union(local.suspended).union(claimed)
        )
        var chosen: Set<ResourceName> = []
        for candidate in policy.candidates {
            let name: ResourceName = candidate.name
            if mustYield(name, facts) { continue }
            let isHere: Bool = claimed.contains(name) || local.suspended.contains(name) && !contested.contains(name)
            let fitness: Fitness = Fitness(for: name, facts.circumstances.health?.readiness, facts.state.configuration)
            guard fitness.veto(isHolder: isHere) == nil,
                candidate.needs.allSatisfy({ chosen.contains($0) || local.active.contains($0) })
            else { continue }
            let mayStart: Bool =
                mayTake && candidate.isManaged && (local.absent.contains(name) || local.suspended.contains(name))
            let silent: Int = outage == nil ? 0 : silence(of: name, now: now)
            // Every fully fit node has its turn first.
            let turn: Int = turn(for: name, facts, outage) + (fitness.isImpaired ? members.count : 0)
            let isChosen: Bool =
                if candidate.isShared {
                    claimed.contains(name) || isHere && outage != nil || mayStart
                } else {
                    claimed.contains(name) && now < resultAt + CoreTimes.longestBlindness || isHere && silent > 0
                        || mayStart && silent >= Self.silentProbes + turn * Self.probesPerRank
                }
            if isChosen { chosen.insert(name) }
        }
        return chosen
    }

    /// The assigned node would have kept the address, so it gets no turn unless that has failed before.
    private func turn(for name: ResourceName, _ facts: ClaimFacts, _ outage: AddressClaims.Outage?) -> Int {
        let isFirstLoss: Bool = outage?.isSinceStart == false && !contested.contains(name)
        let followsOwner: Bool = facts.state.assignments[name].map { $0.node < facts.node } ?? false
        return isFirstLoss && followsOwner ? max(0, facts.rank - 1) : facts.rank
    }
}
