import ConfigurationSchema
import Primitives
import RuleLanguage

/// The option `stick-table`, which sizes the table of `stick`, and with `store` defines a table of counters.
enum StickTableWords {
    private static let name: String = "stick-table"

    static let option: OptionEntry<Listener> = .custom(
        name,
        .text(
            syntax: "'[type TYPE] [len N] [size N] [expire TIME] [nopurge] [store COUNTER[,…]]'",
            examples: [
                "size 50000 expire 30m", "len 64 size 1000",
                "type ipv6 size 256k expire 10s store conn_cur,http_err_rate(10s)",
            ],
            separator: " "
        ),
        default: "size \(Stickiness.usualSize), no expiry",
        level: 2,
        help: """
            The stick table, for `stick` or for the counters of [rate limits](rules.md#counters).
            In `size`, `k` is 1024 and `m` is 1024k. A full table evicts the least recently used entry, and `expire`
            counts from the last use.

            Without `store` the option requires `stick`. `size` is then at most 256k, `expire` is at least 10s and is
            refused with `stick='on dst'`. The table holds keys of any kind. Of a key that is no address, `len` bytes
            count: by default all, or \(CounterTableSettings.defaultKeyBytes) with `type string` or `binary`.

            With `store`, `type` is `ip` (the default, IPv4 only), `ipv6` (both families), `integer`, `string` or
            `binary`. The last two are cut to `len` bytes, by default \(CounterTableSettings.defaultKeyBytes). With
            `nopurge`, a full table keeps its entries, and new clients are not counted.
            """,
        isSet: {
            $0.stick?.size != nil || $0.stick?.expire != nil || $0.rules?.counterTable != nil
                || $0.rules?.stickKeyBytes != nil
        },
        parse: { setting, bare, listener throws(WordProblem) in try set(setting.value, of: &listener, bare) },
        render: text
    )
    .level(7, for: "`len` without `store`") { $0.rules?.stickKeyBytes != nil }
    .level(4, for: "`store`") { $0.rules?.counterTable != nil }

    private static func set(_ text: String, of listener: inout Listener, _ bare: BareTime) throws(WordProblem) {
        let given: [String: String] = try arguments(text)
        let expire: Milliseconds? = try given["expire"].map { value throws(WordProblem) in
            try time("expire", value, bare)
        }
        let limits: ClosedRange<Int> =
            given["store"] == nil ? ConfigurationLimits.stickTableSize : RuleLimits.counterTableSize
        let size: Int? = try given["size"].map { value throws(WordProblem) in try self.size(value, in: limits) }
        guard let type: CounterTableSettings.KeyType = .init(rawValue: given["type"] ?? "ip") else {
            let remedy: String = "use ip, ipv6, integer, string or binary"
            throw WordProblem(name, "type of the stick table cannot be \"\(given["type"] ?? "")\"", remedy: remedy)
        }
        let length: Int? = try given["len"].map { value throws(WordProblem) in
            try Values.integer(name, value, RuleLimits.counterKeyBytes)
        }
        guard let store: String = given["store"] else {
            guard given["nopurge"] == nil else {
                throw WordProblem(name, "stick-table keyword \"nopurge\" requires store", remedy: "remove it")
            }
            listener.changeRules { $0.stickKeyBytes = length ?? type.defaultLength }
            listener.stick = Stickiness(listener.stick?.key ?? .source, size: size, expire: expire)
            return
        }
        var table: CounterTableSettings = CounterTableSettings(
            size: size ?? Stickiness.usualSize,
            columns: try columns(store, bare)
        )
        (table.type, table.expire, table.keyBytes) = (type, expire, length)
        table.keepsEntries = given["nopurge"] == nil ? nil : true
        listener.changeRules { ($0.counterTable, $0.stickKeyBytes) = (table, nil) }
        listener.alignStickiness()
    }

    /// The value of each keyword; those of several `store` are joined.
    private static func arguments(_ text: String) throws(WordProblem) -> [String: String] {
        var words: ArraySlice<String> = text.split(separator: " ").map(String.init)[...]
        var given: [String: String] = [:]
        while let word: String = words.popFirst() {
            guard ["type", "len", "size", "expire", "nopurge", "store"].contains(word) else {
                let remedy: String =
                    word == "peers"
                    ? "remove it; all nodes of the cluster share the table"
                    : "use type, len, size, expire, nopurge or store"
                throw WordProblem(name, "unknown stick-table keyword \"\(word)\"", remedy: remedy)
            }
            if given[word] != nil, word != "store" {
                throw WordProblem(name, "\"\(word)\" is given twice for the stick table")
            }
            guard let value: String = word == "nopurge" ? "" : words.popFirst() else {
                throw WordProblem(name, "stick-table keyword \"\(word)\" requires a value")
            }
            given[word] = given[word].map { "\($0),\(value)" } ?? value
        }
        return given
    }

    private static func columns(_ text: String, _ bare: BareTime) throws(WordProblem) -> [CounterTableSettings.Column] {
        var columns: [CounterTableSettings.Column] = []
        for item in text.split(separator: ",", omittingEmptySubsequences: false) {
            let word: String = String(item.prefix { $0 != "(" })
            guard let counter: Counter = Counter(name: word) else {
                let remedy: String = NearestName.remedy(word, among: Counter.allCases.map(\.name), what: "counters")
                throw WordProblem(name, "a stick table cannot store \"\(word)\"", remedy: remedy)
            }
            let argument: Substring = item.dropFirst(word.count)
            guard counter.isRate ? argument.hasSuffix(")") : argument.isEmpty else {
                let usage: String = counter.isRate ? "\(word)(PERIOD), such as \(word)(10s)" : "\(word) alone"
                throw WordProblem(name, "\"\(item)\" is not valid in store", remedy: "write \(usage)")
            }
            guard !columns.contains(where: { $0.counter == counter }) else {
                throw WordProblem(name, "\"\(word)\" is given twice for the stick table")
            }
            let period: Milliseconds? =
                counter.isRate ? try time(word, String(argument.dropFirst().dropLast()), bare) : nil
            columns.append(CounterTableSettings.Column(counter, period: period))
        }
        return columns
    }

    private static func size(_ text: String, in limits: ClosedRange<Int>) throws(WordProblem) -> Int {
        let digits: Substring = text.prefix { $0.isASCII && $0.isNumber }
        let shifts: [String: Int] = ["": 0, "k": 10, "m": 20, "g": 30]
        guard let number: Int = Int(digits), let shift: Int = shifts[text.dropFirst(digits.count).lowercased()],
            number <= limits.upperBound, limits.contains(number << shift)
        else {
            let remedy: String = "use a number from \(limits.lowerBound) to \(limits.upperBound)"
            throw WordProblem(name, "size of the stick table cannot be \"\(text)\"", remedy: remedy)
        }
        return number << shift
    }

    private static func time(_ subject: String, _ text: String, _ bare: BareTime) throws(WordProblem) -> Milliseconds {
        do throws(WordProblem) {
            return try Values.time(subject, text, bare)
        } catch { throw WordProblem(name, error.text, remedy: error.remedy) }
    }

    /// The text that `set` reads back.
    private static func text(_ listener: Listener) -> String {
        guard let table: CounterTableSettings = listener.rules?.counterTable else {
            let words: [String?] = [
                listener.rules?.stickKeyBytes.map { "len \($0)" }, listener.stick?.size.map { "size \($0)" },
                listener.stick?.expire.map { "expire \($0)" },
            ]
            return words.compactMap(\.self).joined(separator: " ")
        }
        let columns: [String] = table.columns.map { $0.counter.name + ($0.period.map { "(\($0))" } ?? "") }
        let words: [String?] = [
            "type \(table.type.rawValue)", table.keyBytes.map { "len \($0)" }, "size \(table.size)",
            table.expire.map { "expire \($0)" }, table.keepsEntries == true ? "nopurge" : nil,
            "store \(columns.joined(separator: ","))",
        ]
        return words.compactMap(\.self).joined(separator: " ")
    }
}
