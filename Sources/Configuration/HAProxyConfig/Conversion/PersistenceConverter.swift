import ConfigurationSchema
import ImportReport
import LoadBalancerModel
import Primitives
import RuleLanguage

/// Converts `cookie`, `stick` and `stick-table`.
struct PersistenceConverter {
    private static let insertOnly: Set<String> = [
        "nocache", "postonly", "httponly", "secure", "domain", "attr", "maxidle", "maxlife",
    ]

    let draft: ProxyDraft

    func convert() {
        if let cookie: Directive = draft.takeLast("cookie") { convert(cookie: cookie) }
        convertPlainRules(draft.proxy["stick"])
    }

    /// Call it after `RuleConverter`, which takes the other `stick` lines.
    func convertTable() {
        guard let table: Directive = draft.takeLast("stick-table") else { return }
        let counters: CounterTableLine? = CounterTableLine(table)
        if draft.listener.stick != nil {
            convert(table: table, hasCounters: counters != nil)
        } else if counters == nil {
            // Rules that use the table are listed by themselves.
            draft.report.add(.note, table, "it has no counters and no stick rule that is carried over")
        }
        guard let counters, draft.set("stick-table", counters.value, from: table) else { return }
        for loss in counters.losses { draft.report.add(.missing, table, loss) }
    }

    private func convert(cookie: Directive) {
        let inserts: Bool = cookie.words.dropFirst(2).contains("insert")
        var rest: ArraySlice<String> = cookie.words.dropFirst(2)
        var words: [String] = [cookie.value]
        while let word: String = rest.popFirst() {
            let isTime: Bool = word == "maxidle" || word == "maxlife"
            let value: String? = isTime || word == "domain" || word == "attr" ? rest.popFirst() : nil
            if Self.insertOnly.contains(word), !inserts {
                draft.report.add(.warning, cookie, "HAProxy ignores \(word) without insert")
            } else if let value {
                let time: Milliseconds? = isTime ? Milliseconds(haproxy: value, bare: .seconds) : nil
                if time != 0 { words += [word, time?.description ?? value] }
            } else if !words.dropFirst().contains(word) {
                words.append(word)
            }
        }
        draft.set("cookie", words.joined(separator: " "), from: cookie)
    }

    /// Takes the lines if they are just `on src` or include `on dst`, and all of them before protocol level 7.
    private func convertPlainRules(_ lines: [Directive]) {
        let all: Set<[String]> = Set(lines.map(\.arguments))
        func key(of rule: Directive) -> StickinessKey? {
            // `stick on` is short for a `match` and a `store-request`.
            let partner: String? = ["on": "on", "match": "store-request", "store-request": "match"][rule[1]]
            let isPaired: Bool = partner.map { all.contains([$0] + rule.words.dropFirst(2)) } ?? false
            let isPlain: Bool = rule.words.count == 3 || rule.words.dropFirst(3) == ["table", draft.proxy.name]
            return isPaired && isPlain ? ["src": .source, "dst": .destination][rule[2]] : nil
        }
        let keys: [StickinessKey?] = lines.map(key(of:))
        guard keys.allSatisfy({ $0 == .source }) || keys.contains(.destination) || !draft.hasLevel7 else { return }
        for rule in draft.take(["stick"]) {
            if let key: StickinessKey = key(of: rule), draft.listener.stick?.key ?? key == key {
                draft.set("stick", "on \(key.rawValue)", from: rule)
            } else if draft.hasLevel7 {
                draft.report.add(.missing, rule, "stick on dst cannot be combined with other stick rules")
            } else {
                draft.report.add(.missing, rule, .needsLevel(7))
            }
        }
    }

    private func convert(table: Directive, hasCounters: Bool) {
        var rest: ArraySlice<String> = table.words.dropFirst()
        var length: Int?
        while let word: String = rest.popFirst() {
            let value: String = word == "nopurge" ? "" : rest.popFirst() ?? ""
            switch word {
            case "type": length = length ?? CounterTableSettings.KeyType(rawValue: value)?.defaultLength
            case "len": length = Int(value).map { min(max($0, 1), RuleLimits.counterKeyBytes.upperBound) }
            case "peers", "srvkey": break
            case "store" where hasCounters || ["server_id", "server_key", "server_name"].contains(value): break
            case "size": convert(size: value, of: table)
            case "expire": convert(expiry: value, of: table)
            case "nopurge": draft.report.add(.missing, table, "a full table evicts its least recently used entry")
            default: draft.report.add(.missing, table, "the table is kept without \(word) \(value)")
            }
        }
        guard let length, draft.listener.stick?.key == .rules else { return }
        if !hasCounters { draft.listener.changeRules { $0.stickKeyBytes = length } }
        draft.report.add(
            .note,
            table,
            "a takeover does not copy its entries, so these clients may change their server once"
        )
    }

    private func convert(size text: String, of table: Directive) {
        let digits: Substring = text.prefix(while: \.isNumber)
        guard let count: Int32 = Int32(digits),
            let shift: Int = ["": 0, "k": 10, "m": 20, "g": 30][text[digits.endIndex...].lowercased()]
        else { return draft.report.add(.missing, table, "the size is not a number") }
        let limits: ClosedRange<Int> = ConfigurationLimits.stickTableSize
        let size: Int = min(max(Int(count) << shift, limits.lowerBound), limits.upperBound)
        draft.listener.stick?.size = size
        guard size != Int(count) << shift, !draft.listener.sticksTogether else { return }
        draft.report.add(.missing, table, "size is \(size), the nearest that Haven accepts")
    }

    private func convert(expiry text: String, of table: Directive) {
        guard let time: Milliseconds = Milliseconds(haproxy: text) else {
            return draft.report.add(.missing, table, "expire is not a time")
        }
        if time == 0 { return }
        if draft.listener.sticksTogether {
            return draft.report.add(.note, table, "with stick on dst, clients stay with their server until it is down")
        }
        let expiry: Milliseconds = max(time, ConfigurationLimits.stickTableExpire.lowerBound)
        draft.listener.stick?.expire = expiry
        if expiry != time { draft.report.add(.missing, table, "expire is \(expiry), the nearest that Haven accepts") }
    }
}
