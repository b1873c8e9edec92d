import ConfigurationSchema
import ImportReport
import LoadBalancerModel
import Primitives

/// Converts `cookie`, `stick` and `stick-table`.
struct PersistenceConverter {
    private static let insertOnly: Set<String> = [
        "nocache", "postonly", "httponly", "secure", "domain", "attr", "maxidle", "maxlife",
    ]

    let draft: ProxyDraft

    func convert() {
        if let cookie: Directive = draft.takeLast("cookie") { convert(cookie: cookie) }
        convertRules(draft.take(["stick"]))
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

    private func convertRules(_ rules: [Directive]) {
        let all: Set<[String]> = Set(rules.map(\.arguments))
        for rule in rules {
            // `stick on` is short for a `match` and a `store-request`.
            let partner: String? = ["on": "on", "match": "store-request", "store-request": "match"][rule[1]]
            let isPaired: Bool = partner.map { all.contains([$0] + rule.words.dropFirst(2)) } ?? false
            let isPlain: Bool = rule.words.count == 3 || rule.words.dropFirst(3) == ["table", draft.proxy.name]
            let key: StickinessKey? = StickinessKey(rawValue: rule[2])
            if isPaired, isPlain, key != nil, draft.listener.stick?.key ?? key == key {
                draft.set("stick", "on \(rule[2])", from: rule)
            } else {
                let reason: String = "Haven has one stick on src or dst for each pool, without a condition"
                draft.report.add(.missing, rule, reason, "use that, or a cookie")
            }
        }
    }

    private func convert(table: Directive, hasCounters: Bool) {
        var rest: ArraySlice<String> = table.words.dropFirst()
        while let word: String = rest.popFirst() {
            let value: String = word == "nopurge" ? "" : rest.popFirst() ?? ""
            switch word {
            case "type", "len", "peers", "srvkey": break
            case "store" where hasCounters || ["server_id", "server_key", "server_name"].contains(value): break
            case "size": convert(size: value, of: table)
            case "expire": convert(expiry: value, of: table)
            case "nopurge": draft.report.add(.missing, table, "a full table evicts its least recently used entry")
            default: draft.report.add(.missing, table, "the table is kept without \(word) \(value)")
            }
        }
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
