import ConfigurationSchema
import Primitives
import RuleLanguage

extension Listener {
    /// The highest `head-size` that needs no protocol level 7.
    public static let headSizeBelowLevel7: Int = 524_288
    /// The highest `head-fields` that needs no protocol level 7.
    public static let headFieldsBelowLevel7: Int = 250

    /// The protocol level that the listener and its servers need, or `floor` if that is higher.
    public func level(atLeast floor: UInt8) -> UInt8 {
        var level: UInt8 = Listener.options.level(of: self, atLeast: isPool ? max(floor, 3) : floor)
        for server in servers {
            if level < 2, server.host != nil || server.path != nil || server.drain != nil { level = 2 }
            if level < 4, AbstractSocket.matches(server.path ?? "") { level = 4 }
            level = Server.options.level(of: server, atLeast: level)
        }
        if level < 7, hasLevel7Syntax { return 7 }
        if level < 6, setsSource { return 6 }
        if level < 5, hasLevel5Syntax { return 5 }
        return level < 4 && (hasPerNodeTLSPath || hasLevel4Rules) ? 4 : level
    }

    private var hasLevel7Syntax: Bool {
        if isPool, accessLog != nil { return true }
        if httpCheck?.headers?.contains(where: { $0.name.lowercased() == "connection" }) == true { return true }
        guard let rules else { return false }
        let mayHave: Bool = RuleList.allCases.contains {
            rules[$0].contains { $0.contains("-M") || $0.contains("cook(") }
        }
        return mayHave && parsedRules?.references.needsLevel7 == true
    }

    /// Whether a rule may replace a client's address.
    public var setsSource: Bool {
        (self[.httpRequest] + self[.tcpRequest]).contains { $0.contains("set-src") }
            && parsedRules?.references.needsLevel6 == true
    }

    private var hasLevel5Syntax: Bool {
        if bindSettings?.contains(where: { $0.tls?.curves != nil }) == true { return true }
        if servers.contains(where: { $0.check?.tls?.settings?.curves != nil }) { return true }
        let mayHaveTimeout: Bool = (self[.httpRequest] + self[.httpResponse]).contains { $0.contains("set-timeout") }
        return mayHaveTimeout && parsedRules?.references.needsLevel5 == true
    }

    /// Whether a proxy from before protocol level 4 would reject or ignore some of its rules.
    public var hasLevel4Rules: Bool {
        if let settings: AccessLogSettings = accessLog, let text: String = settings.format, text.contains("%["),
            let format: LogFormat = try? settings.parse(text, isHTTP: mode == .http)
        {
            for case .sample(let expression, _, _) in format.pieces where expression.needsLevel4 { return true }
        }
        guard let rules else { return false }
        return rules.counterTable != nil || rules.useServer != nil || rules.ignorePersist != nil
            || rules.forwarded != nil || rules.compression != nil || parsedRules?.references.needsLevel4 == true
    }
}
