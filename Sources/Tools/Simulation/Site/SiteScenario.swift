package import NodeCore
import Primitives

/// A site's bad day: some steps, and then the repair of everything, judged by the guarantees of the quorum guide.
public struct SiteScenario: Sendable, CustomStringConvertible {
    /// The most steps in a seeded sequence.
    private static let longestSequence: Int = 6

    /// The site.
    public let setup: SiteSetup
    /// What happens to it.
    public var steps: [SiteStep]
    /// Draws the times, the hardware, the database's agent and the operator's choices.
    public let seed: UInt64
    /// Mistakes to be found.
    package var faults: NodeFaults = NodeFaults()

    /// States a scenario.
    public init(_ setup: SiteSetup, _ steps: [SiteStep], seed: UInt64) {
        (self.setup, self.steps, self.seed) = (setup, steps, seed)
    }

    /// The sequence that a seed draws.
    public init(sequence seed: UInt64) {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0x517E_5E0D)
        let setup: SiteSetup = SiteSetup.all[Int.random(in: SiteSetup.all.indices, using: &random)]
        let all: [SiteStep] = SiteStep.all(nodes: setup.nodes)
        let count: Int = Int.random(in: 3...Self.longestSequence, using: &random)
        self.init(setup, (0..<count).map { _ in all[Int.random(in: all.indices, using: &random)] }, seed: seed)
    }

    /// Reads the names of a set-up and its steps, as `description` has them; nil for any other name.
    public init?(parsing names: [String], seed: UInt64) {
        guard let setup: SiteSetup = SiteSetup.all.first(where: { $0.description == names.first }) else { return nil }
        let all: [SiteStep] = SiteStep.all(nodes: setup.nodes)
        let steps: [SiteStep] = names.dropFirst().compactMap { name in all.first { $0.description == name } }
        guard steps.count == names.count - 1 else { return nil }
        self.init(setup, steps, seed: seed)
    }

    /// Every pair of steps for every set-up, with consecutive seeds.
    public static func pairs(from seed: UInt64) -> [SiteScenario] {
        var pairs: [SiteScenario] = []
        for setup in SiteSetup.all {
            let all: [SiteStep] = SiteStep.all(nodes: setup.nodes)
            for first in all {
                for second in all {
                    pairs.append(SiteScenario(setup, [first, second], seed: seed + UInt64(pairs.count)))
                }
            }
        }
        return pairs
    }

    /// The arguments of `simulate sites replay`.
    public var description: String {
        (["--seed \(seed)", setup.description] + steps.map(\.description)).joined(separator: " ")
    }

    /// Runs it, and keeps that many lines of the trace.
    ///
    /// - Returns: The simulated time.
    /// - Throws: The first violation of a guarantee.
    @discardableResult
    public func run(traceLines: Int = 0) throws(SimulationFailure) -> Duration {
        var random: SeededGenerator = SeededGenerator(seed: seed ^ 0x517E_0090)
        let newHosts: Int = steps.count { [.addNode, .replace(.active), .replace(.idle)].contains($0) }
        var options: ClusterOptions = setup.options(spares: newHosts, using: &random)
        (options.faults, options.machines.transcriptLines) = (faults, traceLines)
        let site: SimulatedSite = SimulatedSite(setup, options: options, seed: random.next())
        var events: SiteEvents = try SiteEvents(site)
        for step in steps { try events.perform(step) }
        try events.repair()
        return .nanoseconds(site.now)
    }
}
