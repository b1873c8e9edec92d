import ClusterModel
import Consensus
import NodeCore
import Primitives
import Readiness
import Recovery
import ReplicatedState
import Timing

/// Liveness: what has to work again once faults end, and for whom.
extension Trial {
    /// How long it may take: the longest pause between two attempts at a fence or a start, a few times over.
    private static let bound = Duration.seconds(240)
    /// How long operators look at a cluster that nobody leads before they ask whether anybody ever can.
    private static let operatorPatience = Duration.seconds(30)
    /// How long the cluster is then watched for starts, stops and changes of leader that nothing asks for (L4).
    private static let quietTime = Duration.seconds(5)
    /// When a lost leadership transfer has been repeated: after the leader's pause and settle time, on a slow clock.
    private static let transferRetry: Duration =
        CoreTimes.transferRetryPause + CoreTimes.transferSettleTime + .seconds(2)

    func checkRecovery(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        var random = SeededGenerator(seed: seed ^ 0x11FE)
        let away = simulator.endFaultsForSome(&random)
        simulator.letJoinersDie(among: away, &random)
        // A node of the older version learns of nobody who came while it was away.
        simulator.upgrade(all: options.spares > 0, without: away)
        try waitUntilAllRuns(without: away, "L1", &simulator)
        simulator.endFaultsForAll()
        simulator.upgrade(all: true, without: [])
        try waitUntilAllRuns(without: [], "L3", &simulator)
        try simulator.expectIdleRates()
        try checkManualActions(&simulator)
        if let check: ReadinessCheck = ReadinessCheck(simulator) {
            try check.run(&simulator)
            try waitUntilAllRuns(without: [], "L3", &simulator)
        }
        guard let powerCut: PowerCutCheck = PowerCutCheck(simulator) else {
            try KeepingCheck(simulator)?.run(&simulator)
            return
        }
        try powerCut.run(&simulator)
        simulator.endFaultsForAll()
        try waitUntilAllRuns(without: [], "L3", &simulator)
    }

    /// A transfer of leadership waits for its retry after a loss, and between two voters for the leader's watch for flaps.
    private func awaitDeferredTransfer(_ simulator: inout ClusterSimulator, writes: Duration) throws(SimulationFailure)
    {
        if let lost: TrueTime = simulator.leadingHost?.agent?.lostTransferAt {
            let rest: Duration = Self.transferRetry - .nanoseconds(simulator.now - lost)
            if rest > .zero { try simulator.run(for: rest + writes) }
        }
        guard let host: SimulatedHost = simulator.leadingHost, host.agent?.core.consensus.voters.count == 2,
            let end: Instant = host.agent?.core.recoveryProgress?.watchesFlapsUntil
        else { return }
        let rest: Duration = .nanoseconds(host.clock.trueTime(of: end) - simulator.now) + .seconds(1)
        if rest > .zero { try simulator.run(for: rest + writes) }
    }

    private static func voters(of simulator: borrowing ClusterSimulator) -> [Voter]? {
        simulator.leadingHost?.agent?.core.consensus.listedVoters.set.voters
    }

    private static func isFlapping(_ notice: RecoveryNotice) -> Bool {
        if case .flapping = notice { true } else { false }
    }

    func waitUntilAllRuns(
        without away: Set<NodeID>,
        _ rule: String,
        _ simulator: inout ClusterSimulator,
        isRepeated: Bool = false
    ) throws(SimulationFailure) {
        // A node may boot, be fenced while it does, and boot again.
        let bound: Duration = Self.bound + (options.hardware.bootTime + options.hardware.portDelay) * 3
        let deadline = simulator.now + bound.nanoseconds
        var isClean = false
        var lastLed = simulator.now
        while simulator.unfinished(without: away) != nil || !isClean, simulator.now < deadline {
            simulator.upgrade(all: away.isEmpty, without: away)
            simulator.bringBack(allBut: away)
            simulator.guardAll()
            simulator.provokeWrites()
            simulator.endByHand(away)
            isClean = simulator.tidy(without: away)
            if simulator.leadingHost?.agent?.core.consensus.isQuorate == true { lastLed = simulator.now }
            if simulator.now - lastLed > Self.operatorPatience.nanoseconds {
                simulator.overrideLostQuorum()
                lastLed = simulator.now
            }
            try simulator.run(for: .milliseconds(100))
        }
        if !isRepeated, simulator.unfinished(without: away, needsReadiness: false) == nil,
            simulator.unfinished(without: away) != nil, simulator.hasHolds
        {
            try simulator.run(for: ReadinessCore.longestHold) { !$0.hasHolds }
            return try waitUntilAllRuns(without: away, rule, &simulator, isRepeated: true)
        }
        if let unfinished = simulator.unfinished(without: away) {
            let names = simulator.members.filter { !away.contains($0) }.map(\.description).joined(separator: ", ")
            throw simulator.failure("\(rule): \(bound) after faults ended for \(names): \(unfinished)")
        }
        if !isClean {
            throw simulator.failure("\(rule): operators cannot complete what they began: \(simulator.begun)")
        }
        // An operator's move may still be on its way to the leader.
        while simulator.now < deadline,
            simulator.hosts.contains(where: { !away.contains($0.id) && $0.agent?.unanswered.isEmpty == false })
        {
            try simulator.run(for: .milliseconds(100))
        }
        let voters: [Voter]? = Self.voters(of: simulator)
        // What was under way when the last resource came up may still end, and leadership may move once more by what nodes
        // knew of their links before; then nothing moves any more.
        let timing = ConsensusTiming(simulator.state.configuration.properties.profile)
        let writes: Duration = options.settlingTime
        try simulator.run(for: .seconds(2) + timing.reachSettlesAfter + writes)
        // A flapping node may have become usable only now; resources return to it once it is steady.
        if !isRepeated, simulator.leadingHost?.agent?.core.notices.contains(where: Self.isFlapping) == true {
            return try waitUntilAllRuns(without: away, rule, &simulator, isRepeated: true)
        }
        try awaitDeferredTransfer(&simulator, writes: writes)
        var before = (simulator.moves(without: away), simulator.leader)
        try simulator.run(for: Self.quietTime)
        // Leadership follows the resources once the voters have become a pair, or have listed a restarted node.
        if before.1 != simulator.leader, voters != Self.voters(of: simulator) {
            before.1 = simulator.leader
            try simulator.run(for: Self.quietTime)
        }
        guard before == (simulator.moves(without: away), simulator.leader) else {
            throw simulator.failure("L4: something starts, stops or leads anew without a fault")
        }
    }
}

extension ClusterSimulator {
    /// How often anything was started or stopped on the machines that are not away: what those do when a pause of theirs
    /// ends is their own affair.
    fileprivate func moves(without away: Set<NodeID>) -> Int {
        hosts.lazy.filter { !away.contains($0.id) }.map(\.moves).reduce(0, +)
    }

    fileprivate var hasHolds: Bool {
        hosts.contains { $0.agent?.core.reports[$0.id]?.health?.holds?.contains { $0.cause == .recentFailure } == true }
    }

    /// Guards act without an event: those of agents that are paused, or are gone for good, are asked for here.
    fileprivate mutating func guardAll() {
        for index in hosts.indices where !hosts[index].isRunning { guardProcesses(index) }
    }

    /// Ends faults for a core of nodes: enough that every voter set that may count holds more than half of its voters
    /// among them.
    ///
    /// The others stay away in one of several ways, and nothing may depend on them.
    ///
    /// - Returns: Who stays away.
    mutating func endFaultsForSome(_ random: inout SeededGenerator) -> Set<NodeID> {
        endFaults()
        heal()
        let core = chooseCore(&random)
        let away = Set(members).subtracting(core)
        for node in away.sorted() { keepAway(node, &random) }
        note(nil, "faults end for \(core.sorted().map(\.description).joined(separator: ", "))")
        return away
    }

    private func chooseCore(_ random: inout SeededGenerator) -> Set<NodeID> {
        // Where histories have parted the meeting of their nodes decides, and that needs all of them.
        let mayActAlone = !observer.isFencing && members.count <= 2
        let onDisks = Set(hosts.lazy.filter(\.isMember).map { $0.disk.durable.branch?.mark.id })
        // One that an operator told to go on alone may do so any moment.
        let isParting = hosts.contains(where: \.isToldToGoOn)
        if observer.histories.count > 1 || onDisks.count > 1 || mayActAlone || isParting { return Set(members) }
        let configurations = [state.configuration] + configurationsThatMayCome
        let sets = votersThatCount.flatMap { withoutTheDispensable($0, configurations) }
        let workers = Set(state.configuration.nodes.filter(\.role.runsResources).map(\.id))
        var core: Set<NodeID> = []
        for node in members.shuffled(using: &random) {
            let isEnough = sets.allSatisfy { set in
                let held = set.voters.filter { core.contains($0.node) && knowsItsPast($0.node) }.count
                // A leader that is about to lose its quorum may still list one more, and be heard.
                let isListed = { (node: NodeID) in set.incarnation(of: node) != nil }
                return held * 2 > set.count
                    && members.allSatisfy { isListed($0) || (held + (core.contains($0) ? 1 : 0)) * 2 > set.count + 1 }
            }
            if isEnough, !core.isDisjoint(with: workers), isAdmissible(core, configurations) { break }
            core.insert(node)
        }
        return guides(of: core)
    }

    /// A node that boots needs half of the configured voters, however far the voter set has shrunk (RULE 4.2-f).
    private func isAdmissible(_ core: Set<NodeID>, _ configurations: [ClusterConfiguration]) -> Bool {
        let own: [SimulatedHost] = hosts.filter { core.contains($0.id) }
        if !observer.isFencing { return true }
        if controllersRestAt <= now, own.allSatisfy({ $0.agent?.core.isAdmitted == true && $0.holdsLease(at: now) }) {
            return true
        }
        return (configurations + own.compactMap(\.known)).allSatisfy { known in
            known.voters.count { core.contains($0.id) && knowsItsPast($0.id) } * 2 >= known.voters.count
        }
    }

    /// Whom else nodes know that nobody of these can tell who came while they were away.
    private func guides(of core: Set<NodeID>) -> Set<NodeID> {
        var group = core
        // Everybody is told by somebody who knows all, or was told.
        var told: Set<NodeID> = []
        for _ in hosts.indices {
            for host in hosts where group.contains(host.id) && !told.contains(host.id) {
                let known = acquaintances(of: host)
                if !known.isDisjoint(with: told) || known.isSuperset(of: group.subtracting([host.id])) {
                    told.insert(host.id)
                }
            }
            guard let lost = hosts.first(where: { group.contains($0.id) && !told.contains($0.id) }) else { break }
            group.formUnion(acquaintances(of: lost).intersection(members))
        }
        return group
    }

    /// A set, and those that a leader that is about to lose its quorum may still make of it: starts that have ended, and
    /// nodes that shall not vote, may be taken out one by one.
    private func withoutTheDispensable(_ set: VoterSet, _ configurations: [ClusterConfiguration]) -> [VoterSet] {
        let dispensable = set.voters.filter { !isNeeded($0, configurations) }
        let shrunk = dispensable.map { left in VoterSet(set.voters.filter { $0 != left }) }
        let least = VoterSet(set.voters.filter { !dispensable.contains($0) })
        return [set] + (shrunk + [least]).filter { $0.count > 0 }
    }

    private func isNeeded(_ voter: Voter, _ configurations: [ClusterConfiguration]) -> Bool {
        configurations.allSatisfy { $0.node(voter.node)?.role.votes == true }
            && hosts.contains { $0.id == voter.node && $0.agent?.core.incarnation == voter.incarnation }
    }

    /// Configurations that are on some disk, and which the next leader may commit or not.
    private var configurationsThatMayCome: [ClusterConfiguration] {
        let decided = observer.histories[observer.newest].log.decidedIndex
        return hosts.flatMap { $0.disk.durable.log }.compactMap { entry in
            guard entry.index > decided, case .command(let bytes) = entry.payload else { return nil }
            return switch table.command(bytes)?.change {
            case .configure(_, let wanted): wanted
            case .amend(_, let difference): difference.applied(to: state.configuration)
            default: nil
            }
        }
    }

    /// The newest voter set that was ever committed, and every later one that is on some disk.
    var votersThatCount: [VoterSet] {
        var sets = [observer.histories[observer.newest].log.voters]
        for host in hosts {
            for entry in host.disk.durable.log where entry.index > observer.histories[observer.newest].log.votersIndex {
                if case .voters(let set) = entry.payload { sets.append(set) }
            }
        }
        return sets
    }

    private mutating func keepAway(_ node: NodeID, _ random: inout SeededGenerator) {
        let way = Int.random(in: 0..<(options.keepsDisksFull ? 6 : 4), using: &random)
        if way >= 4 {
            note(nil, "\(node) stays away: its disk is full")
            return fillDisk(of: node)
        }
        note(nil, "\(node) stays away: \(["off", "cut off", "deaf", "mute"][way])")
        if way == 0, let index = index(of: node) {
            hosts[index].isHeldDown = true
            return powerOff(node)
        }
        for other in machines where other != node {
            if way != 2 { cut(from: node, to: other) }
            if way != 3 { cut(from: other, to: node) }
        }
    }

    /// L5: machines that are off come up some times, and lose their power again while they join.
    mutating func letJoinersDie(among away: Set<NodeID>, _ random: inout SeededGenerator) {
        let configurations = [state.configuration] + configurationsThatMayCome
        let steady = hosts.count { host in
            !away.contains(host.id) && host.pause == nil
                && configurations.allSatisfy { $0.node(host.id)?.role.votes == true }
        }
        for node in away.sorted() {
            guard let index = index(of: node), hosts[index].isHeldDown else { continue }
            // Where nobody can power it off, a single voter would be stuck with it.
            let mayVote = steady > 1 || !state.fencingPlan(for: node, at: 0).isEmpty
            var moment = now
            for _ in 0..<3 {
                moment += Int64.random(in: 1_000_000_000...5_000_000_000, using: &random)
                let time = Int64.random(in: 50_000_000...2_500_000_000, using: &random)
                if mayVote { queue.insert(.joinsBriefly(index, for: time), at: moment) }
                moment += time
            }
            controllersRestAt = max(controllersRestAt, moment)
        }
    }

    mutating func joinBriefly(_ index: Int, for time: TrueTime) {
        guard hosts[index].isHeldDown else { return }
        hosts[index].isHeldDown = false
        powerOn(hosts[index].id)
        hosts[index].isHeldDown = true
        queue.insert(.cutPower(index), at: now + time)
    }

    mutating func endFaultsForAll() {
        note(nil, "faults end for all")
        endFaults()
        heal()
        for host in hosts { host.isHeldDown = false }
    }

    /// Nodes that are off, or without an agent, are started again, as an operator or a service manager does.
    mutating func bringBack(allBut away: Set<NodeID>) {
        for node in members where !away.contains(node) {
            guard let index = index(of: node), !hosts[index].isPowered || hosts[index].agent == nil,
                hosts[index].isFencedUntil < now
            else { continue }
            powerOn(node)
            startAgent(node)
        }
    }
}
