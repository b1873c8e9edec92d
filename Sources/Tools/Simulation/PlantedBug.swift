import Consensus
import NodeCore
import OCF
import Readiness

/// A mistake that is built into the cores, with the number of runs within which the simulation must notice it.
public struct PlantedBug: Sendable {
    /// What is wrong, with its label from docs/internals/quorum-and-leases.md if it has one.
    public let name: String
    /// Within how many seeds it must be noticed.
    public let seeds: Int
    let mistake: Mistake
    let world: World
    /// How the broken rule begins: what breaks something else is not this mistake.
    let expected: [String]

    enum Mistake: Sendable {
        case consensus(@Sendable (inout PlantedFaults) -> Void)
        case recovery(@Sendable (inout NodeFaults) -> Void)
        case agents(@Sendable (inout RunEvidence.Faults) -> Void)
        case readiness(@Sendable (inout ReadinessCore) -> Void)
        case transport(TransportTrial.Mistake)
    }

    /// Where it is looked for.
    enum World: Sendable {
        /// Consensus alone, under faults.
        case log
        /// Consensus alone, under faults that make and break quorums, in clusters of these sizes.
        case quorum([Int])
        /// What is sealed and sent.
        case transport
        /// Whole nodes.
        case cluster(nodes: [Int], TrialMode)
        /// One fault of the service in a small cluster.
        case readiness(ReadinessCheck)
        /// Steps at a site, judged by the guarantees.
        case site(SiteSetup, [SiteStep])
        /// A story of consensus that chance tells too seldom.
        case story(@Sendable (SimulationOptions, UInt64) throws(SimulationFailure) -> Void)
        /// A story of whole nodes that chance tells too seldom.
        case clusterStory(
            nodes: Int,
            fencing: Bool = true,
            @Sendable (inout ClusterSimulator) throws(SimulationFailure) -> Void
        )
    }

    /// What a search for it ended with.
    public enum Outcome: Sendable {
        /// The seed that showed it, and how.
        case caught(seed: UInt64, reason: String)
        /// A seed broke another rule than this mistake breaks.
        case mistaken(seed: UInt64, reason: String)
        /// No seed showed it.
        case missed
    }

    /// Looks for it, seed by seed.
    public func search() -> Outcome {
        for seed in 1...UInt64(seeds) {
            guard let failure = run(seed) else { continue }
            guard expected.contains(where: failure.reason.hasPrefix) else {
                return .mistaken(seed: seed, reason: failure.reason)
            }
            return .caught(seed: seed, reason: failure.reason)
        }
        return .missed
    }

    /// The run of whole nodes that a seed stands for; nil where it is looked for in another way.
    public func trial(_ seed: UInt64) -> Trial? {
        guard case .cluster(let sizes, let mode) = world else { return nil }
        return Trial(seed: seed, nodes: sizes[Int(seed) % sizes.count], mode: mode, seconds: 30, mistake: mistake)
    }

    /// What a seed shows with the mistake, or without it; nil if no rule is broken.
    public func run(_ seed: UInt64, isPlanted: Bool = true) -> SimulationFailure? {
        let mistake = isPlanted ? mistake : nil
        do {
            switch world {
            case .log:
                var simulator = Simulator<LogRecorder>(options: options(seed % 4 == 0 ? 5 : 3, mistake), seed: seed)
                _ = try FaultPlan().run(&simulator)
            case .quorum(let sizes):
                let nodes = sizes[Int(seed) % sizes.count]
                var simulator = Simulator<QuorumRecorder>(options: options(nodes, mistake), seed: seed)
                _ = try QuorumFaultPlan().run(&simulator)
            case .readiness(let check): try check.run(seed: seed, mistake: mistake)
            case .site(let setup, let steps):
                var scenario: SiteScenario = SiteScenario(setup, steps, seed: seed)
                if case .recovery(let plant)? = mistake { plant(&scenario.faults) }
                try scenario.run()
            case .story(let tell): try tell(options(3, mistake), seed)
            case .clusterStory(let nodes, let fencing, let tell):
                var options = ClusterOptions(ClusterOptions.example(nodes: nodes, fencing: fencing))
                options.plant(mistake)
                var simulator = ClusterSimulator(options: options, seed: seed)
                try tell(&simulator)
            case .transport:
                var trial = TransportTrial(seed: seed)
                if case .transport(let wrong) = mistake { trial.mistake = wrong }
                try trial.run()
            case .cluster(let sizes, let mode):
                let nodes = sizes[Int(seed) % sizes.count]
                return Trial(seed: seed, nodes: nodes, mode: mode, seconds: 30, mistake: mistake).run().failure
            }
            return nil
        } catch {
            return error
        }
    }

    private func options(_ nodes: Int, _ mistake: Mistake?) -> SimulationOptions {
        var options = SimulationOptions(nodes: nodes)
        if case .consensus(let plant) = mistake { plant(&options.faults) }
        return options
    }
}

extension ClusterOptions {
    /// Builds a mistake into every node.
    mutating func plant(_ mistake: PlantedBug.Mistake?) {
        switch mistake {
        case .consensus(let plant): plant(&machines.faults)
        case .recovery(let plant): plant(&faults)
        case .agents(let plant): plant(&agentFaults)
        case .readiness(let plant): plant(&readiness)
        case .transport, nil: break
        }
    }
}
