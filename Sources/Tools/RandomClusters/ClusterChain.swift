import CIBReplay
import ClusterModel
public import PacemakerCIB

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

    /// The same after a decision was carried out, if nothing happens.
    public func settled(after outcome: ClusterOutcome) -> ClusterChain {
        var result = self
        result.cluster.apply(outcome)
        return result
    }

    /// Lets Haven and another scheduler decide a whole chain.
    ///
    /// - Parameters:
    ///   - seed: The chain.
    ///   - peer: The other scheduler's outcome, given Haven's. The first outcome is carried out;
    ///     the results of later transitions may follow. No outcome ends the chain.
    /// - Returns: The verdict on each decision.
    /// - Throws: What the peer or the import throws.
    public static func compare(
        seed: UInt64,
        with peer: (_ chain: ClusterChain, _ decided: ClusterOutcome) throws -> [ClusterOutcome]
    ) throws -> [ClusterVerdict] {
        var chain: ClusterChain = ClusterChain(seed: seed)
        var result: [ClusterVerdict] = []
        for step in 0..<length {
            let cib: ReplayedCIB = try ReplayedCIB(Array(chain.cluster.cib.utf8))
            guard cib.isLossless, let configuration: ClusterConfiguration = cib.configuration else {
                return result + [.importedWithLoss]
            }
            let outcome: ReplayOutcome = cib.run(configuration)
            let decided: ClusterOutcome = ClusterOutcome(outcome, in: chain.cluster)
            let answers: [ClusterOutcome] = try peer(chain, decided)
            guard let expected: ClusterOutcome = answers.first else { break }
            let causes: DifferenceCauses = DifferenceCauses(
                cluster: chain.cluster,
                cib: cib,
                configuration: configuration,
                answers: answers,
                decided: decided,
                stale: outcome.stale
            )
            if outcome.hasSettled, answers.contains(where: { $0.isSame(as: decided, in: chain.cluster) }) {
                result.append(.same)
            } else if outcome.hasSettled, let cause: KnownDifference = causes.cause {
                result.append(.listed(cause))
            } else {
                let title: String =
                    "seed \(seed), decision \(step): " + (outcome.hasSettled ? "" : "resources keep moving; ")
                result.append(.unexplained(title + chain.story(expected: answers, decided: decided)))
            }
            chain.goOn(after: expected)
        }
        return result
    }

    private func story(expected: [ClusterOutcome], decided: ClusterOutcome) -> String {
        let answers: [String] = expected.map { "Pacemaker: \($0.text(in: cluster))" }
        let lines: [String] =
            [events.joined(separator: "; "), cluster.story] + answers + ["Haven:     \(decided.text(in: cluster))\n"]
        return lines.joined(separator: "\n")
    }
}

/// How one decision of Haven compares with Pacemaker's.
public enum ClusterVerdict: Hashable, Sendable {
    /// The outcomes are the same.
    case same
    /// They differ in a way that the import lists.
    case listed(KnownDifference)
    /// The import lists something as not carried over or to be corrected, which ends the chain.
    case importedWithLoss
    /// They differ for no known reason; the text describes the cluster and both outcomes.
    case unexplained(String)
}
