import LoadBalancerModel
import Primitives
import RuleLanguage
import Rules

/// The output of `lb explain`.
enum ExplanationText {
    static func text(
        _ explanation: Explanation,
        of request: ImaginedRequest,
        pool: Listener?,
        unusable: Set<String>
    ) -> String {
        let transport: String = request.isTLS ? "TLS" : "clear text"
        var lines: [String] = [
            "Listener \(explanation.listener), from \(request.source) to \(request.destination), \(transport)"
        ]
        lines += explanation.steps.map { "  \($0.applies ? "applies" : "skipped")  \($0.owner): \($0.rule)" }
        if explanation.assumesPassword { lines.append("  (the password is assumed to be right)") }
        lines.append("Result: \(result(explanation))")
        if let rule: String = explanation.rule { lines.append("Decided by: \(rule)") }
        if let pool { lines.append("Servers: \(servers(of: pool, unusable: unusable))") }
        if let head: [String] = explanation.request { lines += ["The server gets:"] + head.map { "  \($0)" } }
        if let head: [String] = explanation.response { lines += ["The client gets:"] + head.map { "  \($0)" } }
        return lines.joined(separator: "\n")
    }

    private static func result(_ explanation: Explanation) -> String {
        let status: Int = explanation.status ?? 0
        switch explanation.outcome {
        case .forwarded where explanation.pool == explanation.listener: return "forwarded to the listener's own servers"
        case .forwarded: return "forwarded to pool \(explanation.pool ?? "")"
        case .denied: return "denied with \(status)"
        case .redirected: return "redirected with \(status)"
        case .returned, .monitored: return "answered by the proxy with \(status)"
        case .served: return "answered by the proxy's dashboard or metrics"
        case .unauthorized: return "\(status), credentials are required; try --user NAME"
        case .rejected: return "the connection is closed without a response"
        case .ambiguousPath:
            return "refused with \(status): servers read this path in different ways, and the rule depends on it"
        case .ruleFailed: return "\(status): the result of a rule is too large or invalid"
        case .badRequest: return "refused with \(status) before any HTTP rule: the proxy does not accept this request"
        }
    }

    private static func servers(of pool: Listener, unusable: Set<String>) -> String {
        guard !pool.servers.isEmpty else { return pool.mode == .http ? "none, so the client gets 503" : "none" }
        let names: [String] = pool.servers.map { server in
            if server.state != .ready { return "\(server.name) (\(server.state.rawValue))" }
            if unusable.contains(server.name) { return "\(server.name) (down)" }
            return server.isBackup ? "\(server.name) (backup)" : server.name
        }
        let method: String = pool.rules?.balanceHash.map { "hash \($0)" } ?? pool.balance.rawValue
        return "\(names.joined(separator: ", ")); balance \(method)"
    }
}
