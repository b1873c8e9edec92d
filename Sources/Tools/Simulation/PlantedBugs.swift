import ClusterModel
import Consensus
import NodeCore
import Primitives
import Recovery
import ReplicatedState

extension PlantedBug {
    /// Every mistake that can be planted.
    ///
    /// F1 to F10 are the counterexamples in docs/internals/quorum-and-leases.md. F4 is `lease end ignored`.
    public static let all: [PlantedBug] =
        leases + log + quorum + recovery + proof + keeping + readiness + sites + transport

    private static let transport = [
        datagrams("F8: one nonce on several links", .repeatsCounters),
        datagrams("F8: a restored disk repeats its session", .keepsSessions),
        datagrams("F8: what was sent to an earlier start", .takesOldDatagrams),
    ]

    private static func datagrams(_ name: String, _ mistake: TransportTrial.Mistake) -> PlantedBug {
        PlantedBug(name: name, seeds: 20, mistake: .transport(mistake), world: .transport, expected: ["F8"])
    }

    private static let leases = [
        consensus("F5: follower's lease anchored at receipt", 20, .log, ["S2"]) { $0.followerLeaseFromReceipt = true },
        consensus("F5: leader's lease anchored at receipt", 50, .log, ["S2"]) { $0.leaderLeaseFromReceipt = true },
        consensus("F5: leader's remainder ignored", 50, .log, ["S2"]) { $0.ignoreLeaderRemainder = true },
        consensus("F5: votes that forget q", 50, .log, ["S2"]) { $0.forgetAcknowledgements = true },
        consensus("F5: q of a voter that has just started", 40, .story(restartedVoter), ["S2"]) {
            $0.forgetUptime = true
        },
        consensus("F3: a survivor of two without a lease", 5, .clusterStory(nodes: 2, survivor), ["F3"]) {
            $0.leaseNeedsQuorum = true
        },
        consensus("4.3-c: leases prolonged by a stall", 50, .log, ["S2"]) { $0.compensateLeases = true },
    ]

    private static let log = [
        consensus("the sync skipped", 50, .log, ["S"]) { $0.sendBeforePersist = true },
        consensus("own log counted before it is written", 50, .log, ["S3"]) { $0.countUnwrittenLog = true },
        consensus("two votes in a term", 150, .log, ["S4"]) { $0.voteTwice = true },
        consensus("votes for a shorter log", 400, .log, ["S"]) { $0.ignoreLogInVotes = true },
    ]

    private static let quorum = [
        consensus("F1: no joint quorum", 150, .quorum([2, 3, 4]), ["S"]) { $0.countNewestSetOnly = true },
        consensus("4.2-a: configuration entries too early", 600, .quorum([2, 3, 4]), ["S", "L"]) {
            $0.changeVotersEarly = true
        },
        consensus("F2: exact half counted in an unlisted start", 150, .quorum([2]), ["S"]) {
            $0.countUnlistedHalf = true
        },
        consensus("F2: a node that has left votes on", 400, .quorum([2, 3, 4]), ["S"]) { $0.leaveAndVote = true },
        consensus("F7: an odd set shrinks without fence devices", 5, .clusterStory(nodes: 3, returner), ["F7"]) {
            $0.shrinkOddSets = true
        },
        consensus("F9: two nodes part without an arbiter's word", 200, .cluster(nodes: [2], .safety), ["A1"]) {
            $0.ignoreArbiter = true
        },
        consensus("F9: messages between two histories", 200, .cluster(nodes: [2], .safety), ["S", "node"]) {
            $0.mixHistories = true
        },
        consensus("4.2-b: a half counted without proof", 150, .quorum([2, 4]), ["S"]) {
            $0.countHalfWithoutProof = true
        },
    ]

    private static let recovery = [
        recovery("F6: starts before the commit", 20, [3, 5], ["S2"]) { $0.recovery.startBeforeCommit = true },
        recovery("lease end ignored", 50, [3, 5], ["S1", "S3"]) { $0.recovery.ignoreLeaseEnd = true },
        recovery("recovery before the lease is over", 400, [3, 5], ["S1"]) { $0.recovery.skipLeaseWait = true },
        recovery("recovery before the fence", 50, [3, 5], ["S1"]) { $0.recovery.skipFence = true },
        recovery("the grace forgotten", 20, .clusterStory(nodes: 3, slowHolder), ["S1"]) {
            $0.recovery.forgetGrace = true
        },
        recovery("the epoch ignored", 400, [3, 5], ["S2", "S3", "S1"]) { $0.recovery.ignoreEpoch = true },
        recovery("F10: leases for a node that is to be fenced", 200, [3, 5], ["S5"]) { $0.forgetDeniedLease = true },
        recovery("F10: a lease before the node has looked around", 20, [3, 5], ["S2"]) {
            $0.leaseBeforeProbe = true
            $0.recovery.ignoreMissingProbes = true
        },
        recovery("4.2-c: departure before the stops", 100, [3, 5], ["S2"]) { $0.leaveAtOnce = true },
        recovery("orders between nodes ignored", 50, [3, 5], ["S6"]) { $0.recovery.ignoreOrders = true },
        recovery("maintenance ignored", 100, [3, 5], ["S7"]) { $0.recovery.ignoreMaintenance = true },
        recovery("4.3-d: withdrawn taken for stopped", 100, [3, 5], ["S1"]) { $0.recovery.trustWithdrawal = true },
        recovery("F5: a node that is heard and hears nobody", 100, [3, 5], ["L1"], mode: .liveness) {
            $0.trustHeardNodes = true
        },
        recovery("F5: a node that others hear is powered off", 5, .clusterStory(nodes: 3, triangle), ["F5"]) {
            $0.forgetHeardElsewhere = true
        },
        recovery("F10: a half shoots whom it can", 5, .clusterStory(nodes: 4, halves), ["F10"]) {
            $0.shootWhomItCan = true
        },
        recovery("a suspended address resumes with any lease", 100, [3, 5], ["S1", "S2"]) {
            $0.recovery.resumeWithoutSheet = true
        },
        recovery("a start that waits for a slot is overlooked", 20, .clusterStory(nodes: 3, orderedClone), ["S6"]) {
            $0.recovery.overlookPendingStarts = true
        },
        recovery("a node with a full disk reports to no new leader", 5, .clusterStory(nodes: 3, fullDisk), ["L1"]) {
            $0.reportOnlyToOwnLeader = true
        },
        recovery("a fence without its grace", 5, .clusterStory(nodes: 3, blip), ["S11"]) {
            $0.recovery.skipFenceGrace = true
        },
        recovery("half of the voters fences without a grace", 5, .clusterStory(nodes: 2, blip), ["S11"]) {
            $0.recovery.skipFenceGrace = true
        },
        recovery("unfenced recovery before the kill", 5, .clusterStory(nodes: 3, fencing: false, isolation), ["S1:"]) {
            $0.recovery.forgetKillDelay = true
        },
        recovery("a start before the probes", 5, .clusterStory(nodes: 3, fencing: true, manualMove), ["S12"]) {
            $0.recovery.startBeforeProbes = true
        },
        recovery("the cluster's level raised too early", 50, [3, 5], ["S9"]) { $0.raiseLevelEarly = true },
        recovery("entries above the cluster's level", 400, [2], ["S9"]) { $0.ignoreClusterLevel = true },
        recovery("a committed edit planned again", 400, [3, 5], ["S13"]) { $0.forgetKnownAnswers = true },
        recovery("a failed fence taken for a success", 2000, [3, 5], ["S1", "S8"]) {
            $0.recovery.trustFailedFence = true
        },
    ]

    private static func consensus(
        _ name: String,
        _ seeds: Int,
        _ world: World,
        _ expected: [String],
        _ plant: @escaping @Sendable (inout PlantedFaults) -> Void
    ) -> PlantedBug {
        PlantedBug(name: name, seeds: seeds, mistake: .consensus(plant), world: world, expected: expected)
    }

    private static func recovery(
        _ name: String,
        _ seeds: Int,
        _ nodes: [Int],
        _ expected: [String],
        mode: TrialMode = .safety,
        _ plant: @escaping @Sendable (inout NodeFaults) -> Void
    ) -> PlantedBug {
        recovery(name, seeds, .cluster(nodes: nodes, mode), expected, plant)
    }

    private static func recovery(
        _ name: String,
        _ seeds: Int,
        _ world: World,
        _ expected: [String],
        _ plant: @escaping @Sendable (inout NodeFaults) -> Void
    ) -> PlantedBug {
        PlantedBug(name: name, seeds: seeds, mistake: .recovery(plant), world: world, expected: expected)
    }

    /// Of two nodes one loses its power: the other keeps its lease while it fences, or all that runs would stop for nothing.
    private static func survivor(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        guard let (leader, others) = try led(&simulator) else { return }
        simulator.setController(of: others[0], fails: true)
        simulator.powerOff(others[0])
        try simulator.run(for: .seconds(3))
        guard simulator.holdsLease(leader) else { throw simulator.failure("F3: \(leader) gave up all that it runs") }
    }

    /// A follower is cut off for less than the grace.
    private static func blip(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        guard let (leader, others) = try led(&simulator) else { return }
        simulator.partition([[others[0]], [leader] + others.dropFirst()])
        try simulator.run(for: .seconds(3))
        simulator.heal()
        try simulator.run(for: .seconds(5))
    }

    /// The node of a process is cut off for good.
    private static func isolation(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        try simulator.run(for: .seconds(5))
        let holders: [NodeID] = simulator.places(of: "solo")
        simulator.partition([holders, simulator.voters.filter { !holders.contains($0) }])
        try simulator.run(for: .seconds(15))
    }

    /// The holder of an address pauses while its clock is slow and the others' are fast, which uses up their margin.
    private static func slowHolder(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        guard let (leader, others) = try led(&simulator) else { return }
        simulator.change(.move(resource: "vip", to: others[0]), on: leader)
        for index in simulator.hosts.indices {
            let node: NodeID = simulator.hosts[index].id
            let rate: Int = node == others[0] ? -100_000 : 100_000
            _ = simulator.inject(Fault(.clockRate, at: 0, node: node, other: node, length: 0, amount: rate))
        }
        try simulator.run(for: .seconds(5))
        _ = simulator.inject(Fault(.pause, at: 0, node: others[0], other: others[0], length: 3000, amount: 0))
        try simulator.run(for: .seconds(3))
    }

    /// A service is moved by hand to a node whose probe is slow.
    private static func manualMove(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        try simulator.run(for: .seconds(5))
        guard let leader: NodeID = simulator.leader, let holder: NodeID = simulator.places(of: "solo").first,
            let other: NodeID = simulator.voters.first(where: { $0 != holder })
        else { return }
        simulator.stopManually("solo", on: holder)
        simulator.startManually("solo", on: other)
        simulator.delayProbes(of: "solo", on: other, by: .seconds(2))
        simulator.change(.refresh(nil), on: leader)
        try simulator.run(for: .seconds(5))
    }

    /// One of three leaves and comes back as another dies: two of three are there.
    private static func returner(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        guard let (_, others) = try led(&simulator) else { return }
        for node in simulator.voters { simulator.setController(of: node, fails: true) }
        simulator.leave(others[0])
        try simulator.run(for: .seconds(3))
        simulator.powerOff(others[1])
        simulator.startAgent(others[0])
        try simulator.run(for: .seconds(15))
        let isLed = simulator.leader.flatMap(simulator.index(of:)).map {
            simulator.hosts[$0].agent?.core.consensus.isQuorate
        }
        guard isLed == true else { throw simulator.failure("F7: two of three are there, and nobody leads them") }
    }

    /// The leader and another do not reach each other, and the third reaches both: leadership moves there.
    private static func triangle(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        guard let (leader, others) = try led(&simulator) else { return }
        simulator.configure { $0.properties.fenceGrace = 0 }
        simulator.cut(from: leader, to: others[0])
        simulator.cut(from: others[0], to: leader)
        try simulator.run(for: .seconds(5))
        guard simulator.fences == 0 else {
            throw simulator.failure("F5: a node is powered off that a voter with a lease hears")
        }
    }

    /// Four nodes are cut into halves, and each half could power off one of the other two: it would gain nothing by that.
    private static func halves(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        guard let (leader, others) = try led(&simulator) else { return }
        for node in others.suffix(2) { simulator.setController(of: node, fails: node == others[2]) }
        simulator.setController(of: leader, fails: true)
        simulator.partition([[leader, others[0]], Array(others.suffix(2))])
        try simulator.run(for: .seconds(10))
        guard simulator.fences == 0 else {
            throw simulator.failure("F10: half of the voters shoots, and cannot shoot all of the others")
        }
    }

    /// An ordered clone is created in a cluster that has long been running.
    private static func orderedClone(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        try simulator.run(for: .seconds(6))
        simulator.configure { configuration in
            let first: Int = configuration.resources.count
            let agent = OCFSpecification(provider: "simulated", type: "broker")
            configuration.resources.append(Resource(name: "broker", kind: .ocf(agent)))
            configuration.clones = [ResourceClone(of: "broker")]
            configuration.orderClones()
            for number in 0..<ExecutorLimits.concurrentStarts {
                let (name, node): (ResourceName, NodeName) = ("a\(number)", configuration.nodes[0].name)
                configuration.resources.append(Resource(name: name, kind: .ocf(agent)))
                configuration.locations.append(.init(id: "at-\(name)", resource: name, node: node, score: .infinity))
            }
            for index in first..<configuration.resources.count { configuration.resources[index].enabled = false }
        }
        try simulator.run(for: .seconds(2))
        // All at once, so that the first instance waits for a start slot.
        simulator.configure { for index in $0.resources.indices { $0.resources[index].enabled = true } }
        try simulator.run(for: .seconds(2))
    }

    /// The disk fills up on the leader, which holds an address.
    private static func fullDisk(_ simulator: inout ClusterSimulator) throws(SimulationFailure) {
        guard let (leader, _) = try led(&simulator) else { return }
        simulator.change(.move(resource: "vip", to: leader), on: leader)
        try simulator.run(for: .seconds(1))
        simulator.fillDisk(of: leader)
        simulator.provokeWrites()
        try simulator.run(for: .seconds(5))
        guard simulator.answering(for: "vip").contains(where: { $0 != leader }) else {
            throw simulator.failure("L1: vip answers nowhere after its holder's disk has filled up")
        }
    }

    /// Lets a cluster find its leader.
    private static func led(
        _ simulator: inout ClusterSimulator
    ) throws(SimulationFailure) -> (leader: NodeID, others: [NodeID])? {
        try simulator.run(for: .seconds(3))
        return simulator.leader.map { leader in (leader, simulator.voters.filter { $0 != leader }) }
    }

    /// Chance seldom hits the moment in question: a candidate waits for a voter that restarts just before leadership
    /// moves to that voter for its better reach.
    ///
    /// So it is told outright.
    private static func restartedVoter(_ options: SimulationOptions, _ seed: UInt64) throws(SimulationFailure) {
        var simulator = Simulator<LogRecorder>(options: options, seed: seed)
        try simulator.run(for: .seconds(2))
        guard let leader = simulator.leaders.first else { return }
        let others = simulator.voters.filter { $0 != leader }
        simulator.cut(between: leader, and: others[0])
        try simulator.run(for: .milliseconds(650 + Int64(seed) * 5))
        simulator.killAgent(others[1])
        simulator.startAgent(others[1])
        try simulator.run(for: .milliseconds(400))
    }
}
