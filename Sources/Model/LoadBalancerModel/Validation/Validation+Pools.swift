import ConfigurationSchema
import RuleLanguage

/// What a pool cannot have, and the options next to the rules.
extension Findings {
    mutating func checkPool(_ pool: Listener, _ place: ConfigurationPlace) {
        for setting in Listener.options.settings(of: pool)
        where setting.name != "bind" && Listener.clientSideOptions.contains(setting.name) {
            let problem: WordProblem = Listener.refusalOnPool(setting.name)
            add(place.at(setting.name), problem.text, remedy: problem.remedy)
        }
        if pool.logTargets.contains(where: { !$0.destination.isSyslog }) {
            let text: String = "a pool logs only the events of its servers, which go to syslog"
            add(place.at("log"), text, remedy: "use a syslog target, or set log on the listeners that route to it")
        }
        for (index, line) in pool[.tcpRequest].enumerated() {
            guard let phase: Substring = line.split(whereSeparator: \.isWhitespace).first,
                phase == "connection" || phase == "session"
            else { continue }
            let remedy: String = "use tcp-request content, or move the rule to the listeners that route to this pool"
            add(place.at("tcp-request", item: index), "a pool cannot have tcp-request \(phase)", remedy: remedy)
        }
    }

    mutating func checkForwarding(_ listener: Listener, _ place: ConfigurationPlace) {
        guard let rules: ListenerRules = listener.rules, listener.mode == .http, !listener.forwardFor else { return }
        let details: [(name: String, isSet: Bool)] = [
            ("forwardfor-except", rules.forwardForExcept != nil), ("forwardfor-header", rules.forwardForHeader != nil),
            ("forwardfor-if-none", rules.forwardForIfNone != nil),
        ]
        for detail in details where detail.isSet {
            add(place.at(detail.name), "\(detail.name) requires forwardfor", remedy: "set forwardfor=true")
        }
    }

    mutating func checkServerDefaults(_ listener: Listener, _ place: ConfigurationPlace) {
        guard let text: String = listener.defaultServer else { return }
        checkText(text, "default-server", place.at("default-server"))
        do throws(WordProblem) {
            _ = try ServerDefaults(text)
        } catch {
            add(place.at("default-server"), "default-server: \(error.text)", remedy: error.remedy)
        }
    }
}
