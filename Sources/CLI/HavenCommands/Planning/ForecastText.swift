import AdminAPI
import ClusterModel

/// A forecast as `plan` and `apply` print it.
enum ForecastText {
    /// One line for each effect, then the notes.
    static func lines(_ plan: ChangePlan) -> [String] {
        let effects: ForecastEffects = plan.effects
        // Promotions and demotions have lines of their own.
        let moves: [Forecast.Move] = plan.moves.filter { move in
            !plan.isComplete || !UnitName.isPromotion(move.resource) || move.from == nil && move.to == nil
        }
        var lines: [String] = moves.map(line)
        lines += effects.demotions.map { line($0, "be demoted") } + effects.promotions.map { line($0, "be promoted") }
        lines += effects.restarts.map { line($0, "restart") } + effects.reloads.map { line($0, "reload") }
        lines += effects.addresses.map { change in
            change.to.map { "\(change.resource) would change its address from \(change.from) to \($0)" }
                ?? "\(change.resource) would release the address \(change.from)"
        }
        if lines.isEmpty { lines = ["nothing would start, stop or move"] }
        lines += effects.connections.map(line)
        lines += (effects.pools ?? []).map(PoolWarnings.line)
        lines += effects.unfenced.map { "\($0.node) could no longer be fenced: \($0.reason)" }
        return lines + (plan.forecast?.notes ?? [])
    }

    private static func line(_ move: Forecast.Move) -> String {
        let reason: String = move.reason + (move.obstacles.map { " (\($0.joined(separator: "; ")))" } ?? "")
        return switch (move.from, move.to) {
        case (let from?, let to?): "\(move.resource) would move from \(from) to \(to): \(reason)"
        case (nil, let to?): "\(move.resource) would start on \(to): \(reason)"
        case (let from?, nil): "\(move.resource) would stop on \(from), and run nowhere: \(reason)"
        case (nil, nil): "\(move.resource) would run nowhere: \(reason)"
        }
    }

    private static func line(_ action: ForecastEffects.Action, _ verb: String) -> String {
        "\(action.resource) would \(verb) on \(action.node): \(action.reason)"
    }

    private static func line(_ entry: ForecastEffects.Connections) -> String {
        var subject: String = "connections to "
        if let listener: String = entry.listener {
            subject += entry.server.map { "server \(listener)/\($0)" } ?? "listener \(listener)"
            subject += entry.address.map { " at \($0)" } ?? ""
        } else {
            subject += entry.address ?? ""
        }
        let outcome: String =
            switch entry.outcome {
            case .end: "would end"
            case .stall: "would stall"
            case .finish: "could finish, but no new ones would be made"
            }
        return "\(subject) \(outcome): \(entry.reason)\(entry.open.map { " (\($0) open now)" } ?? "")"
    }
}
