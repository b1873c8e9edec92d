public import ReplicatedState

/// The verdict on a cluster that `haven status --check`, the dashboard and the metrics share.
public struct ClusterHealth: Hashable, Codable, Sendable {
    /// The states of a Nagios check.
    public typealias Level = Finding.Level

    private enum CodingKeys: String, CodingKey {
        case level, summary, notes, counts
        case entries = "problems"
    }

    /// The most problems or notes that the summary names.
    private static let mostNamed: Int = 5

    /// The worst level among the problems.
    public let level: Level
    /// One line without the level: the worst problems, or else what runs.
    public let summary: String
    /// `problems[]` in JSON: the problems, and their other parts for scripts that look for a subject or code.
    public let entries: [Finding]
    /// What an operator has taken out of service, which is no problem.
    public let notes: [String]
    /// The figures for graphs; nil if the level is `unknown`.
    public let counts: HealthCounts?

    /// One for each cause, the critical ones first.
    public var problems: [Finding] { entries.filter { $0.isPart != true } }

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
        if status.quorum.isQuorate, let survival: SurvivalView = status.survival {
            findings.addSurvival(survival, of: status)
        }
        for (index, problem) in findings.problems.enumerated() {
            findings.problems[index].cause = problem.cause.map(mask)
            if problem.kind == .agent { findings.problems[index].message = mask(problem.message) }
        }

        let counts: HealthCounts = HealthCounts(status)
        let problems: [Finding] = Self.criticalFirst(SharedCause.join(findings.problems, by: findings.causes))
        entries = Self.criticalFirst(problems + problems.flatMap(Self.hiddenParts))
        level = problems.first?.level ?? .ok
        notes = findings.notes
        summary = Self.line(problems.isEmpty ? [counts.summary] + notes : problems.map(\.message))
        self.counts = counts
    }

    /// The verdict when there is no status to judge.
    public init(unknown reason: String) {
        level = .unknown
        summary = reason
        entries = [Finding(.noStatus, .unknown, reason)]
        notes = []
        counts = nil
    }

    private static func criticalFirst(_ findings: [Finding]) -> [Finding] {
        findings.filter { $0.level == .critical } + findings.filter { $0.level != .critical }
    }

    /// The parts whose code, subject or node the joined problem does not show.
    private static func hiddenParts(of problem: Finding) -> [Finding] {
        var parts: [Finding] = (problem.parts ?? []).filter { $0.id != problem.id }
        for index in parts.indices { parts[index].isPart = true }
        return parts
    }

    private static func line(_ clauses: [String]) -> String {
        let rest: [String] = clauses.count > mostNamed ? ["and \(clauses.count - mostNamed) more"] : []
        return (clauses.prefix(mostNamed) + rest).joined(separator: "; ")
    }
}
