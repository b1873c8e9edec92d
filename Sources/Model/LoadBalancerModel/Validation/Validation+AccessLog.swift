package import ConfigurationSchema
import Primitives
import RuleLanguage

extension Findings {
    mutating func checkAccessLog(_ listener: Listener, _ place: ConfigurationPlace) {
        guard let settings: AccessLogSettings = listener.accessLog else { return }
        var counts: [String?: Int] = [:]
        for target in settings.targets ?? [] { counts[target.node, default: 0] += 1 }
        let common: Int = counts.removeValue(forKey: nil) ?? 0
        checkCount(common + (counts.values.max() ?? 0), AccessLogLimits.targets, place.at("log"))
        for case let violation? in (settings.targets ?? []).map(\.violation) {
            add(place.at("log"), "log \(violation)")
        }
        let layouts: [String] = [
            settings.httpLayout.map { _ in "httplog" }, settings.usesHTTPSLayout.map { _ in "httpslog" },
            settings.usesTCPLayout.map { _ in "tcplog" },
        ].compactMap(\.self)
        if layouts.count > 1 {
            let text: String = "\(layouts[0]) and \(layouts[1]) are mutually exclusive"
            add(place.at(layouts[1]), text, remedy: "set one of them to false")
        }
        if let tag: String = settings.tag, !tag.isToken || tag.utf8.count > AccessLogLimits.tagLength {
            let remedy: String = "use up to \(AccessLogLimits.tagLength) letters, digits and hyphens"
            add(place.at("log-tag"), "\"\(tag)\" is not a valid log-tag", remedy: remedy)
        }
        check(settings.captures ?? [], place.at("capture"))
        guard let format: String = settings.format, format != AccessLogSettings.json else { return }
        guard format.contains("%") else {
            let remedy: String = "use json, tags such as '%ci %ST %r', or one of the options httplog and tcplog"
            return add(place.at("log-format"), "log-format \"\(format)\" has no tag", remedy: remedy)
        }
        do throws(RuleError) {
            _ = try settings.parse(format, isHTTP: listener.mode == .http)
        } catch {
            add(place.at("log-format"), "log-format: \(error.text)", remedy: error.remedy)
        }
    }

    private mutating func check(_ captures: [LogCapture], _ place: ConfigurationPlace) {
        checkCount(captures.count, AccessLogLimits.captures, place)
        for capture in captures {
            let name: String = capture.kind == .cookie ? String(capture.name.prefix { $0 != "=" }) : capture.name
            if !name.isToken || capture.name.utf8.count > NameRule.longest {
                add(place, "\"\(capture.name)\" is not a valid \(capture.kind.rawValue) name")
            }
        }
        if captures.count(where: { $0.kind == .cookie }) > 1 {
            add(place, "only one cookie can be captured", remedy: "use %[req.cook(NAME)] in log-format for others")
        }
        let limit: Int = AccessLogLimits.capturedBytes
        guard captures.allSatisfy({ (1...limit).contains($0.length) }), captures.map(\.length).reduce(0, +) <= limit
        else { return add(place, "the captures must have 1 to \(limit) bytes in all", remedy: "lower their len") }
    }

    /// Checks the number of distinct log destinations.
    package mutating func checkLogDestinations(of listeners: [Listener], _ place: ConfigurationPlace) {
        let all: Set<LogDestination> = Set(listeners.lazy.flatMap { $0.accessLog?.targets ?? [] }.map(\.destination))
        guard all.count > AccessLogLimits.destinations else { return }
        let text: String = "there are \(all.count) log destinations, more than \(AccessLogLimits.destinations)"
        add(place, text, remedy: "let listeners share a file")
    }
}
