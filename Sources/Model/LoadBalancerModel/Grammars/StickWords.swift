import ConfigurationSchema
import RuleLanguage

/// The option `stick`: haproxy.cfg's `stick` lines.
enum StickWords {
    /// Validation parses the rules, since they may name ACLs.
    static func set(_ setting: Setting, of listener: inout Listener) throws(WordProblem) {
        let lines: [String] = try RuleListText.lines(setting)
        let all: [[String]] = lines.map { $0.split(separator: " ").map(String.init) }
        guard !all.isEmpty, all.allSatisfy({ $0.count >= 2 && StickUse(rawValue: $0[0]) != nil }) else {
            let remedy: String =
                "use 'on src' (each client stays with its server), 'on dst' (all go to one server), "
                + "or rules such as 'on req.cook(NAME)'"
            throw WordProblem("stick", "stick cannot be \"\(setting.value)\"", remedy: remedy)
        }
        let key: StickinessKey = all == [["on", "src"]] ? .source : all == [["on", "dst"]] ? .destination : .rules
        listener.changeRules { $0.stickRules = key == .rules ? lines : nil }
        listener.stick = Stickiness(key, size: listener.stick?.size, expire: listener.stick?.expire)
        listener.alignStickiness()
    }

    /// The text that `set` reads back.
    static func text(_ listener: Listener) -> String? {
        listener.rules?.stickRules.map(RuleListText.value) ?? listener.stick.map { "on \($0.key.rawValue)" }
    }
}
