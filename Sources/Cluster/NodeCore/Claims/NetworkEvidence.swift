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

    /// The addresses that another host answered for in the last probe.
    private(set) var answered: Set<ResourceName> = []
    /// The addresses whose last decided probe was answered; without ICMP most rounds decide nothing.
    private var answeredOnce: Set<ResourceName> = []
    /// Those that have just been answered again, which ends a claim; a lingering address yields after one answer.
    private var answeredTwice: Set<ResourceName> = []
    private var policy: ClaimPolicy = ClaimPolicy()
    /// The unanswered probes in a row, which stop at `silentProbes` while no address may be taken.
    private var silence: [ResourceName: Int] = [:]
    /// The addresses that have had another owner since the quorum was lost.
    private var contested: Set<ResourceName> = []
    /// Until when the addresses whose interface had no carrier are not taken.
    private var settledAt: [ResourceName: Instant] = [:]
    private var mayTake: Bool = false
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
    func isSilent(_ name: ResourceName, now: Instant) -> Bool {
        now < resultAt + CoreTimes.probeLifetime && silence[name] ?? 0 >= Self.silentProbes
    }

    /// Takes whether another host answered for each address; one that could not be probed is missing.
    mutating func take(_ answers: [ResourceName: Bool], sentAt: Instant, now: Instant) {
        // The answers may have waited through a stall of the agent.
        guard now < sentAt + CoreTimes.probeLifetime else { return }
        let before: [ResourceName: Int] = now < resultAt + CoreTimes.probeLifetime ? silence : [:]
        answeredTwice = answeredOnce.filter { answers[$0] == true }
        answeredOnce = answeredOnce.subtracting(answers.keys).union(answers.filter(\.value).keys)
        (silence, resultAt, answered) = ([:], now, Set(answers.filter(\.value).keys))
        if !answered.isEmpty { answeredAt = now }
        if mayTake || !answered.isDisjoint(with: held) { contested.formUnion(answered) }
        for (name, isAnswered) in answers where !isAnswered {
            let limit: Int = now < settledAt[name] ?? now ? 1 : mayTake ? .max : Self.silentProbes
            silence[name] = min(before[name, default: 0] + 1, limit)
        }
    }

    /// Sends the next probe if it is due, and returns when the one after it is.
    mutating func probe(
        _ configuration: ClusterConfiguration,
        now: Instant,
        into effects: inout [NodeEffect]
    ) -> Instant {
        guard now >= nextProbe else { return nextProbe }
        nextProbe = now + CoreTimes.probeInterval
        effects.append(.probeAddresses(configuration.resources.filter { $0.isAddress && $0.enabled }))
        return nextProbe
    }

    /// The addresses to serve, given those that are claimed already; new ones only while `outage` is set.
    mutating func choose(
        _ facts: ClaimFacts,
        claimed: Set<ResourceName>,
        outage: AddressClaims.Outage?,
        now: Instant
    ) -> Set<ResourceName> {
        let members: [NodeID] = facts.state.configuration.nodes.filter(\.role.runsResources).map(\.id).sorted()
        let local: LocalPresence = facts.local
        held = local.suspended.union(claimed)
        for name in facts.circumstances.obstacles.keys where facts.state.assignments[name]?.node != facts.node {
            settledAt[name] = now + CoreTimes.reconnectTime
        }
        mayTake =
            outage.map { !facts.hearsMajority && !$0.isSinceStart || now >= $0.since + CoreTimes.quorumWait } ?? false
        guard outage != nil || !claimed.isEmpty, !facts.isVetoed,
            let rank: Int = members.firstIndex(of: facts.node),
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
            if answeredTwice.contains(name), !facts.faults.neverYield { continue }
            let isHere: Bool = claimed.contains(name) || local.suspended.contains(name) && !contested.contains(name)
            let fitness: Fitness = Fitness(for: name, facts.circumstances.health?.readiness, facts.state.configuration)
            guard fitness.veto(isHolder: isHere) == nil,
                candidate.needs.allSatisfy({ chosen.contains($0) || local.active.contains($0) })
            else { continue }
            let silent: Int = now < resultAt + CoreTimes.probeLifetime && outage != nil ? silence[name] ?? 0 : 0
            // Every fully fit node has its turn first.
            let turn: Int = turn(for: name, rank: rank, facts, outage) + (fitness.isImpaired ? members.count : 0)
            let isFree: Bool = local.absent.contains(name) || local.suspended.contains(name)
            let takes: Bool =
                mayTake && isFree && candidate.isManaged && silent >= Self.silentProbes + turn * Self.probesPerRank
            if claimed.contains(name) && now < resultAt + CoreTimes.longestBlindness || isHere && silent > 0 || takes {
                chosen.insert(name)
            }
        }
        return chosen
    }

    /// The assigned node would have kept the address, so it gets no turn unless that has failed before.
    private func turn(for name: ResourceName, rank: Int, _ facts: ClaimFacts, _ outage: AddressClaims.Outage?) -> Int {
        let isFirstLoss: Bool = outage?.isSinceStart == false && !contested.contains(name)
        let followsOwner: Bool = facts.state.assignments[name].map { $0.node < facts.node } ?? false
        return isFirstLoss && followsOwner ? max(0, rank - 1) : rank
    }
}
