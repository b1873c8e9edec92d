public import ReplicatedState

/// The verdict on a cluster that `haven status --check`, the dashboard and the metrics share.
public struct ClusterHealth: Hashable, Codable, Sendable {
    /// The states of a Nagios check.
    public typealias Level = Finding.Level

    /// The most problems or notes that the summary names.
    private static let mostNamed: Int = 5

    /// The worst level among the problems.
    public let level: Level
    /// One line without the level: the worst problems, or else what runs.
    public let summary: String
    /// One for each cause, the critical ones first.
    public let problems: [Finding]
    /// What an operator has taken out of service, which is no problem.
    public let notes: [String]
    /// The figures for graphs; nil if the level is `unknown`.
    public let counts: HealthCounts?

    /// The problems by subject and node, without joining those that share a cause.
    public var findings: [Finding] { problems.flatMap { $0.parts ?? [$0] } }

    /// Judges a status; `mask` is applied to the texts that can quote a parameter.
    public init(_ status: StatusView, mask: (String) -> String = { $0 }) {
        var findings: HealthFindings = HealthFindings()
        findings.addMembership(status)
        // Without quorum a node does not know what runs elsewhere.
        if status.quorum.knowsResources {
            findings.addResources(status)
            findings.addListeners(status.listeners, resources: status.resources)
        }
        findings.addFencing(status)
        findings.joinLostPeer(status)
        findings.addReported(status)
        if status.quorum.isQuorate, let survival: SurvivalView = status.survival { findings.addSurvival(survival) }
        for (index, problem) in findings.problems.enumerated() {
            findings.problems[index].cause = problem.cause.map(mask)
            if problem.kind == .agent { findings.problems[index].message = mask(problem.message) }
        }

        let counts: HealthCounts = HealthCounts(status)
        let joined: [Finding] = SharedCause.join(findings.problems, by: findings.causes)
        problems = joined.filter { $0.level == .critical } + joined.filter { $0.level != .critical }
        level = problems.first?.level ?? .ok
        notes = findings.notes
        summary = Self.line(problems.isEmpty ? [counts.summary] + notes : problems.map(\.message))
        self.counts = counts
    }

    /// The verdict when there is no status to judge.
    public init(unknown reason: String) {
        level = .unknown
        summary = reason
        problems = [Finding(.noStatus, .unknown, reason)]
        notes = []
        counts = nil
    }

    private static func line(_ clauses: [String]) -> String {
        let rest: [String] = clauses.count > mostNamed ? ["and \(clauses.count - mostNamed) more"] : []
        return (clauses.prefix(mostNamed) + rest).joined(separator: "; ")
    }
}
