public import PacemakerCIB
import Placement

/// A random cluster and what happens to it: each decision's outcome is what the next event finds.
public struct ClusterChain: Sendable {
    /// How many decisions there are in a chain.
    public static let length = 4

    /// The cluster before a decision.
    public private(set) var cluster: RandomCluster
    /// What happened, the last last.
    public private(set) var events: [String] = ["start"]

    /// Begins a chain.
    public init(seed: UInt64) { cluster = RandomCluster(seed: seed) }

    /// Carries a decision out, and lets the next thing happen.
    public mutating func goOn(after outcome: ClusterOutcome) {
        cluster.apply(outcome)
        events.append(cluster.happen())
    }

    /// What Haven's scheduler makes of the cluster.
    ///
    /// - Throws: What it cannot read.
    public func decide() throws(PacemakerError) -> ClusterOutcome { try decide(forgetsCopies: false) }

    private func decide(forgetsCopies: Bool) throws(PacemakerError) -> ClusterOutcome {
        let names = try PacemakerCluster(parsing: Array(cluster.cib.utf8), now: RandomCluster.now)
        var input = names.input
        input.forgetsCopies = forgetsCopies
        return ClusterOutcome(decidedBy: Schedule(for: input), names, in: cluster)
    }

    /// The same after a decision was carried out, if nothing happens.
    public func settled(after outcome: ClusterOutcome) -> ClusterChain {
        var result = self
        result.cluster.apply(outcome)
        return result
    }

    /// Lets Haven's scheduler and another one decide a whole chain.
    ///
    /// - Parameters:
    ///   - seed: Which.
    ///   - peer: What the other one makes of a cluster, beside what Haven made of it. What comes first is carried out. If it needs
    ///     a second decision to get where Haven goes at once, that follows. Nothing, where it fails, ends the chain.
    /// - Returns: Where they differ.
    /// - Throws: What the other one throws, and what Haven cannot read.
    public static func compare(
        seed: UInt64,
        with peer: (_ chain: ClusterChain, _ decided: ClusterOutcome) throws -> [ClusterOutcome]
    ) throws -> [ClusterDifference] {
        var chain = ClusterChain(seed: seed)
        var result: [ClusterDifference] = []
        for step in 0..<length {
            let decided = try chain.decide()
            let answers = try peer(chain, decided)
            guard let expected = answers.first else { break }
            if !answers.contains(where: { $0.isSame(as: decided, in: chain.cluster) }) {
                let forgetful = try chain.decide(forgetsCopies: true)
                let isForgetful = answers.contains { $0.isSame(as: forgetful, in: chain.cluster) }
                result.append(
                    ClusterDifference(
                        seed: seed,
                        step: step,
                        chain: chain,
                        expected: expected,
                        decided: decided,
                        rule: isForgetful ? .copiesAreCounted : chain.cluster.brokenRule(expected, decided)
                    )
                )
            }
            chain.goOn(after: expected)
        }
        return result
    }
}

/// A decision on which two schedulers differ.
public struct ClusterDifference: Sendable, CustomStringConvertible {
    /// The chain.
    public let seed: UInt64
    /// Which decision of it, from 0.
    public let step: Int
    let chain: ClusterChain
    let expected: ClusterOutcome
    let decided: ClusterOutcome
    /// By which rule Haven decides better; nil if there is none.
    public let rule: BetterRule?

    /// The whole story.
    public var description: String {
        let cluster = chain.cluster
        return """
            seed \(seed), decision \(step): \(chain.events.joined(separator: "; "))
            \(cluster.story)
            Pacemaker: \(expected.text(in: cluster))
            Haven:     \(decided.text(in: cluster))

            """
    }
}
