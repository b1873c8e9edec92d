import Primitives
import RuleLanguage

/// A `stick-table` line with counters, in the form of Haven's option.
struct CounterTableLine {
    /// What HAProxy stores by itself for `stick` rules.
    private static let persistenceData: Set<Substring> = ["server_id", "server_key", "server_name"]

    private var words: [String] = []
    /// What the line says that the option does not.
    private(set) var losses: [String] = []

    var value: String { words.joined(separator: " ") }

    /// Nil if the line stores no counter that Haven has.
    init?(_ line: Directive) {
        var columns: [String] = []
        var rest: ArraySlice<String> = line.words.dropFirst()
        while let word: String = rest.popFirst() {
            let value: String = word == "nopurge" ? "" : rest.popFirst() ?? ""
            switch word {
            case "nopurge": words.append(word)
            case "type", "len", "size": words += [word, value]
            case "expire":
                let time: Milliseconds? = Milliseconds(haproxy: value)
                if time != 0 { words += [word, time?.description ?? value] }
            case "store":
                for item in Self.items(value) where !Self.persistenceData.contains(item) {
                    if let column: String = Self.column(item) {
                        columns.append(column)
                    } else {
                        losses.append("the table is kept without \(item)")
                    }
                }
            case "srvkey": break
            case "peers": losses.append("each node counts its own clients, so counters start again after a failover")
            default: losses.append("the table is kept without \(word) \(value)")
            }
        }
        guard !columns.isEmpty else { return nil }
        words += ["store", columns.joined(separator: ",")]
    }

    /// Splits at the commas outside of parentheses.
    private static func items(_ text: String) -> [Substring] {
        var depth: Int = 0
        return text.split { character in
            if character == "(" || character == ")" { depth += character == "(" ? 1 : -1 }
            return character == "," && depth == 0
        }
    }

    private static func column(_ item: Substring) -> String? {
        guard let counter: Counter = Counter(name: String(item.prefix { $0 != "(" })) else { return nil }
        guard counter.isRate else { return counter.name }
        let period: String = String(item.dropFirst(counter.name.count + 1).dropLast())
        return Milliseconds(haproxy: period).flatMap { $0 > 0 ? "\(counter.name)(\($0))" : nil }
    }
}
