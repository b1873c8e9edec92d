import ClusterModel
import LoadBalancerModel
import RuleLanguage

extension ClusterConfiguration {
    /// Leaves out what the release of protocol level 5 does not import, so that all nodes sync the same; returns the losses.
    ///
    /// `set-src` stays, and is refused, where a rule tests the address: without it, that rule would admit other clients.
    mutating func reduceToLevel5() -> [String] {
        for index in listeners.indices {
            let requestLevel: LogTarget.Level = listeners[index].accessLog?.separatesErrors == true ? .err : .info
            listeners[index].logTargets.removeAll { !$0.accepts(requestLevel) }
            if listeners[index].logTargets.isEmpty { listeners[index].accessLog?.tag = nil }
            if listeners[index].accessLog == AccessLogSettings() { listeners[index].accessLog = nil }
        }
        let affected: [Int] = listeners.indices.filter { listeners[$0].level(atLeast: 5) > 5 }
        if affected.isEmpty || listeners.contains(where: \.decidesBySource) { return [] }
        return affected.map { index in
            listeners[index][.httpRequest].removeAll { $0.hasPrefix("set-src ") }
            listeners[index][.tcpRequest].removeAll { $0.split(separator: " ").dropFirst().first == "set-src" }
            return "\(listeners[index].name): set-src is left out until every node is upgraded"
        }
    }
}

extension Listener {
    fileprivate var decidesBySource: Bool {
        guard let rules: ParsedRules = parsedRules else { return false }
        let all: [Rule] = rules.connection + rules.session + rules.content + rules.request + rules.stats
        return (all + rules.redirects + rules.routing).contains { rule in
            if case .setSource = rule.action { return false }
            return (rule.condition?.alternatives ?? []).joined().flatMap(\.criteria).contains {
                if case .counter = $0.expression.fetch { true } else { $0.expression.fetch == .source }
            }
        }
    }
}
