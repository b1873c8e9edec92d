import AdminAPI
import ClusterConfig
import Primitives

/// The differences of a change together with the leader's forecast of their effects.
struct ChangePlan {
    /// What would change in the configuration, including the secrets that the leader found to differ.
    private(set) var differences: [ConfigurationDifference]
    /// Nil if the leader was not asked.
    private(set) var forecast: Forecast?

    /// A plan without a forecast.
    init(_ differences: [ConfigurationDifference]) { self.differences = differences }

    /// Asks the leader for the forecast, and the proxies for the number of connections that it concerns.
    init(
        _ differences: [ConfigurationDifference],
        forecasting supposition: Supposition,
        _ session: Session
    ) throws(CommandFailure) {
        var forecast: Forecast = try session.query(.forecast(supposition))
        if let connections: [ForecastEffects.Connections] = forecast.effects?.connections, !connections.isEmpty,
            let report: LoadBalancerReport = try? session.query(.loadBalancerStatus(listener: nil, everyNode: true))
        {
            for (index, entry) in connections.enumerated() {
                forecast.effects?.connections[index].open = Self.count(entry, in: report)
            }
        }
        self.forecast = forecast
        self.differences =
            differences
            + (forecast.effects?.secrets ?? []).map { secret in
                ConfigurationDifference(kind: .changed, text: "\(secret.owner): secret \(secret.name) differs")
            }
    }

    /// Whether the leader forecast all effects; one of an older version knows only the moves.
    var isComplete: Bool { forecast?.effects != nil }

    var moves: [Forecast.Move] { forecast?.moves ?? [] }

    var effects: ForecastEffects { forecast?.effects ?? ForecastEffects() }

    /// Whether the change takes anything away, even briefly.
    var removesOrStops: Bool {
        differences.contains { $0.kind == .removed } || moves.contains { $0.from != nil } || !effects.restarts.isEmpty
            || !effects.connections.isEmpty || !effects.unfenced.isEmpty || effects.pools != nil
            // An older leader does not forecast restarts.
            || !isComplete && differences.contains { $0.kind == .changed }
    }

    /// Nil if no proxy counts these connections.
    ///
    /// A listener's count covers all its binds, so this is an upper bound.
    private static func count(_ entry: ForecastEffects.Connections, in report: LoadBalancerReport) -> Int? {
        let listeners: [ListenerView] = report.nodes.filter { entry.node == nil || $0.node == entry.node }
            .flatMap(\.listeners)
        let counts: [Int] = listeners.compactMap { listener in
            guard let name: String = entry.listener else {
                return listener.binds.contains { "\($0.address)" == entry.address } ? listener.connections : nil
            }
            guard listener.name == name else { return nil }
            guard let server: String = entry.server else { return listener.connections }
            return listener.servers.first { $0.name == server }?.connections
        }
        return counts.isEmpty ? nil : counts.reduce(0, +)
    }
}

/// The output of `haven plan --json`.
struct PlanDocument: Encodable {
    private struct Difference: Encodable {
        let change: String
        let text: String
    }

    private enum CodingKeys: CodingKey {
        case changed, differences, moves, notes, refusal
    }

    let plan: ChangePlan
    /// Whether anything would change.
    let changed: Bool

    func encode(to encoder: any Encoder) throws {
        try plan.effects.encode(to: encoder)
        var container: KeyedEncodingContainer<CodingKeys> = encoder.container(keyedBy: CodingKeys.self)
        try container.encode(changed, forKey: .changed)
        try container.encode(plan.differences.map(Self.entry), forKey: .differences)
        try container.encode(plan.moves, forKey: .moves)
        try container.encode(plan.forecast?.notes ?? [], forKey: .notes)
        try container.encodeIfPresent(plan.forecast?.refusal.map { CommandFailure($0).message }, forKey: .refusal)
    }

    private static func entry(_ difference: ConfigurationDifference) -> Difference {
        let change: String =
            switch difference.kind {
            case .added: "added"
            case .removed: "removed"
            case .changed: "changed"
            }
        return Difference(change: change, text: difference.text)
    }
}
