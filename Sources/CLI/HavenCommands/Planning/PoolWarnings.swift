import AdminAPI
import Primitives

/// Tells the operator which pools depend on a node that is about to be taken out.
enum PoolWarnings {
    /// The longest wait for the forecast, which must not keep a node without quorum from stopping.
    private static let timeoutSeconds: Int = 2
    private static let mostLines: Int = 10

    /// Prints the warnings to standard error and returns their pools; none if the leader does not answer.
    @discardableResult
    static func announce(_ supposition: Supposition, _ session: Session) -> [ForecastEffects.Pool] {
        // A session that only stages a change has no `sendWithin`.
        guard case .forecast(let forecast)? = try? session.sendWithin?(.forecast(supposition), timeoutSeconds),
            let pools: [ForecastEffects.Pool] = forecast.effects?.pools
        else { return [] }
        let worstFirst: [ForecastEffects.Pool] =
            pools.filter { $0.outcome != .kept } + pools.filter { $0.outcome == .kept }
        for pool in worstFirst.prefix(mostLines) { session.printError(line(pool)) }
        if pools.count > mostLines {
            session.printError("note: \(pools.count) pools are affected in all; see haven lb status")
        }
        return pools
    }

    static func line(_ pool: ForecastEffects.Pool) -> String {
        let servers: String =
            "its last healthy server\(pool.servers.count == 1 ? "" : "s") (\(pool.servers.joined(separator: ", ")))"
        return switch pool.outcome {
        case .kept:
            "note: pool \(pool.listener) would keep \(servers) in rotation; stopping the service or the host empties the pool"
        case .interrupted: "warning: pool \(pool.listener) would be without a server for a while: \(pool.reason)"
        case .emptied: "warning: pool \(pool.listener) would lose \(servers): \(pool.reason)"
        }
    }
}
