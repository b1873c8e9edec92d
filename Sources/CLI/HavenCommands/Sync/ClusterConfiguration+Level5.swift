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
        if affected.isEmpty || SourceUses(listeners).isTested { return [] }
        return affected.map { index in
            listeners[index][.httpRequest].removeAll { $0.hasPrefix("set-src ") }
            listeners[index][.tcpRequest].removeAll { $0.split(separator: " ").dropFirst().first == "set-src" }
            return "\(listeners[index].name): set-src is left out until every node is upgraded"
        }
    }
}

/// Where the rules of all listeners use the client's address.
private struct SourceUses {
    private let rules: [Rule]
    /// The headers that rules compute from the address, in lower case.
    private var headers: Set<String> = []
    private var fillsVariable: Bool = false

    init(_ listeners: [Listener]) {
        rules = listeners.compactMap(\.parsedRules).flatMap {
            [$0.connection, $0.session, $0.content, $0.request, $0.stats, $0.redirects, $0.routing].joined()
        }
        for rule in rules {
            switch rule.action {
            case .setHeader(let name, let format), .addHeader(let name, let format),
                .replaceHeader(let name, _, let format, _):
                if isDerived(format) { headers.insert(name.lowercased()) }
            case .setVariable(_, .value(let value)): fillsVariable = fillsVariable || isDerived(value)
            case .setVariable(_, .text(let format)): fillsVariable = fillsVariable || isDerived(format)
            default: break
            }
        }
    }

    /// Whether a condition, other than that of `set-src` itself, tests the address or a value made from it.
    var isTested: Bool {
        rules.contains { rule in
            if case .setSource = rule.action { return false }
            return (rule.condition?.alternatives ?? []).joined().flatMap(\.criteria)
                .contains { isDerived($0.expression) }
        }
    }

    private func isDerived(_ format: Format) -> Bool {
        format.pieces.contains { if case .value(let value, _, _) = $0 { isDerived(value) } else { false } }
    }

    private func isDerived(_ expression: Expression) -> Bool {
        switch expression.fetch {
        case .source, .baseAndSource, .counter: true
        case .variable: fillsVariable
        case .headerBlock: !headers.isEmpty
        case .header(let header), .headerAddress(let header), .headerInteger(let header):
            headers.contains(header.name.lowercased())
        default: false
        }
    }
}
