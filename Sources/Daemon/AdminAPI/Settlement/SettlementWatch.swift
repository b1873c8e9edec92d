public import Primitives

/// One reading of what the leader and the nodes have still to do.
public struct SettlementReading: Hashable, Sendable {
    /// The leader's answer.
    public var cluster: SettlementView
    /// The answers of the online nodes; a node that did not answer is missing.
    public var nodes: [NodeName: NodeProgress]
    /// Those of `cluster.stalled` that would run without standby, maintenance, and disabled or unmanaged resources.
    public var heldByOperator: Set<ResourceName> = []

    /// Pairs both.
    public init(cluster: SettlementView, nodes: [NodeName: NodeProgress] = [:]) {
        self.cluster = cluster
        self.nodes = nodes
    }
}

extension SettlementView {
    /// The resources that should run, have not failed, and have no instance that runs or is about to.
    public var stalled: Set<ResourceName> {
        let others: [Unit] = units.filter {
            ![.idle, .waiting].contains($0.activity) || $0.node != nil || !$0.failures.isEmpty
        }
        return Set(units.filter(\.isWanted).map(\.resource)).subtracting(others.map(\.resource))
    }
}

/// Decides from successive readings whether the cluster has settled after a change.
///
/// Nodes report at different moments, so a single reading can catch a pause between two steps. Every verdict must
/// therefore hold for a while before it is final.
public struct SettlementWatch: Sendable {
    /// The result of a reading.
    public enum Verdict: Hashable, Sendable {
        /// Not settled yet, for these reasons.
        case pending([String])
        /// Settled; the warnings are about earlier faults, and about goals that the operator's own settings block.
        case settled(warnings: [String])
        /// It will not settle as intended, for these reasons.
        case failed([String])
        /// There has been no leader with quorum for longer than an election takes.
        case noQuorum
    }

    /// How long the cluster must be at rest.
    public static let restTime: Duration = .milliseconds(200)
    /// How long a failure must last, since the leader may be about to resolve it.
    public static let failureTime: Duration = .seconds(2)
    /// How long a promotable clone may run without a promoted instance: agents often set their scores in a monitor.
    public static let promotionTime: Duration = .seconds(30)
    /// How long the cluster may be without a leader, or a node without its proxy.
    public static let recoveryTime: Duration = .seconds(15)

    private var assessor: SettlementAssessor
    private var current: (verdict: Verdict, since: Instant)?

    /// Starts to watch.
    ///
    /// - Parameters:
    ///   - before: The reading before the change; without one, only the subjects must run.
    ///   - version: The configuration's version after the change.
    ///   - subjects: The resources that the change is about. Their faults count even if they had them before.
    ///   - goals: What the command asks for outright.
    ///   - awaited: The nodes that must be online.
    public init(
        before: SettlementReading?,
        version: ConfigurationVersion,
        subjects: Set<ResourceName> = [],
        goals: [ChangeGoal] = [],
        awaited: [NodeName] = []
    ) {
        assessor = SettlementAssessor(
            before: before,
            version: version,
            subjects: subjects,
            goals: goals,
            awaited: awaited
        )
    }

    /// Takes the next reading.
    public mutating func observe(_ reading: SettlementReading, now: Instant) -> Verdict {
        let (verdict, time): (Verdict, Duration) = assessor.assess(reading)
        let since: Instant = current.flatMap { Self.isAlike($0.verdict, verdict) ? $0.since : nil } ?? now
        current = (verdict, since)
        if now >= since + time { return verdict }
        switch verdict {
        case .pending(let reasons), .failed(let reasons): return .pending(reasons)
        case .settled: return .pending([])
        case .noQuorum: return .pending(["there is no leader with quorum"])
        }
    }

    /// The reasons may change meanwhile, as fail counts do.
    private static func isAlike(_ first: Verdict, _ second: Verdict) -> Bool {
        switch (first, second) {
        case (.pending, .pending), (.settled, .settled), (.failed, .failed), (.noQuorum, .noQuorum): true
        default: false
        }
    }
}
