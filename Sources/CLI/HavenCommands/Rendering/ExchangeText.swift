import AdminAPI
import Primitives

/// What a proxy did and why, as text.
enum ExchangeText {
    /// Counts by listener, then a line for each exchange.
    static func text(_ view: ExchangesView, role: String = "") -> String {
        var lines = ["Seen by \(view.node)\(role)"]
        lines += view.listeners.flatMap(reasons)
        if view.listeners.isEmpty { lines.append("  no listeners; haven lb listener create adds one") }
        lines += view.exchanges.map { line($0, severalListeners: view.listeners.count != 1) }
        if view.exchanges.isEmpty, !view.listeners.isEmpty { lines.append("  no requests yet") }
        return TerminalText.joined(lines)
    }

    private static func reasons(_ listener: ListenerReasonsView) -> [String] {
        var head = "  \(listener.name)"
        if !listener.clientCookies.isEmpty || !listener.serverCookies.isEmpty {
            head += ": cookies \(counts(listener.clientCookies)); in responses \(counts(listener.serverCookies))"
        }
        var lines = [head]
        if let answers = listener.answers { lines.append("    answered or cut by the proxy: \(counts(answers))") }
        for reason in ["client-timeout", "tunnel-timeout", "server-timeout", "queue-timeout", "queue-full"]
        where listener.answers?[reason] != nil {
            if let advice = AnswerAdvice(reason: reason, listener: listener.name) {
                lines.append("      \(advice.cause); \(advice.remedy)")
            }
        }
        if let causes = listener.failedHandshakes {
            lines.append("    recent failed TLS handshakes of clients: \(counts(causes))")
        }
        return lines
            + listener.servers.map { server in
                var text = "    \(server.name): \(server.picks.isEmpty ? "never picked" : counts(server.picks))"
                if server.retries > 0 { text += ", \(server.retries) retried" }
                if let answers = server.answers { text += "; not served: \(counts(answers))" }
                if let causes = server.failedHandshakes { text += "; recent failed TLS handshakes: \(counts(causes))" }
                return text
            }
    }

    /// `V 12, N 3`: the most frequent first.
    private static func counts(_ counts: [String: UInt64]) -> String {
        let sorted = counts.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
        return sorted.isEmpty ? "none" : sorted.map { "\($0.key) \($0.value)" }.joined(separator: ", ")
    }

    private static func line(_ exchange: ExchangeView, severalListeners: Bool) -> String {
        var text = "  \(TimeText.date(exchange.at)) "
        if severalListeners { text += "\(exchange.listener ?? "(removed)")/" }
        if let pool = exchange.pool { text += "\(pool)/" }
        text += exchange.server ?? (exchange.pick == nil ? "-" : "(removed)")
        text += " \(exchange.client) "
        text += exchange.status > 0 ? "\(exchange.status)" : "-"
        if let answer = exchange.answer { text += " \(answer)" }
        if exchange.isCut { text += " cut" }
        text += " \(exchange.pick ?? "-") \(exchange.cookie)"
        if exchange.retries > 0 {
            let noun = exchange.retries == 1 ? "retry" : "retries"
            text += " \(exchange.isRedispatched ? "+" : "")\(exchange.retries) \(noun)"
        }
        let times = [exchange.connected, exchange.answered, exchange.total].map { $0.map { "\($0.count)" } ?? "-" }
        text += " \(times.joined(separator: "/")) ms"
        if let waited = exchange.waited { text += ", \(waited.count) of them queued" }
        if let method: String = exchange.method { text += "; \(method) \(exchange.path ?? "")" }
        return exchange.rule.map { "\(text); by \($0)" } ?? text
    }
}
