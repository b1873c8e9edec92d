import ConfigurationSchema
import Primitives

/// The words of haproxy.cfg lines `stick on …` and `stick-table …`.
enum StickWords {
    /// Reads `on src` or `on dst`.
    static func setKey(_ text: String, of listener: inout Listener) throws(WordProblem) {
        let words = text.split(separator: " ").map(String.init)
        guard words.count == 2, words[0] == "on", let key = StickinessKey(rawValue: words[1]) else {
            let remedy = "use 'on src' (each client stays with its server) or 'on dst' (all go to one server)"
            throw WordProblem("stick", "stick cannot be \"\(text)\"", remedy: remedy)
        }
        listener.stick = Stickiness(key, size: listener.stick?.size, expire: listener.stick?.expire)
    }

    /// Reads `size N expire T`; HAProxy's `type ip` says what is so anyway.
    static func setTable(_ text: String, of listener: inout Listener, _ bare: BareTime) throws(WordProblem) {
        var stick = listener.stick ?? Stickiness(.source)
        var words = text.split(separator: " ").map(String.init)[...]
        var seen = Set<String>()
        while let word = words.popFirst() {
            if !seen.insert(word).inserted {
                throw WordProblem("stick-table", "\"\(word)\" is given twice for the stick table")
            }
            guard ["type", "size", "expire"].contains(word) else { throw unknown(word) }
            guard let value = words.popFirst() else {
                throw WordProblem("stick-table", "stick-table keyword \"\(word)\" requires a value")
            }
            switch word {
            case "size": stick.size = try size(value)
            case "expire": stick.expire = try expire(value, bare)
            default:
                guard value == "ip" || value == "ipv6" else {
                    let remedy = "remove type, or use ip, which holds IPv6 as well"
                    throw WordProblem("stick-table", "type of the stick table cannot be \"\(value)\"", remedy: remedy)
                }
            }
        }
        listener.stick = stick
    }

    private static func unknown(_ word: String) -> WordProblem {
        let remedy =
            word == "peers"
            ? "remove it; all nodes of the cluster share the table"
            : "use 'size N expire TIME' or one of both"
        return WordProblem("stick-table", "unknown stick-table keyword \"\(word)\"", remedy: remedy)
    }

    /// `k` and `m` are HAProxy's, 1024 and 1024 times that.
    private static func size(_ text: String) throws(WordProblem) -> Int {
        let digits = text.prefix { $0.isASCII && $0.isNumber }
        let units = ["": 1, "k": 1024, "m": 1_048_576]
        let limits = ConfigurationLimits.stickTableSize
        guard let number = Int(digits), let unit = units[text.dropFirst(digits.count).lowercased()],
            number <= limits.upperBound, limits.contains(number * unit)
        else {
            let remedy = "use a number from \(limits.lowerBound) to \(limits.upperBound)"
            throw WordProblem("stick-table", "size of the stick table cannot be \"\(text)\"", remedy: remedy)
        }
        return number * unit
    }

    private static func expire(_ text: String, _ bare: BareTime) throws(WordProblem) -> Milliseconds {
        do throws(WordProblem) {
            return try Values.time("expire", text, bare)
        } catch { throw WordProblem("stick-table", error.text, remedy: error.remedy) }
    }

    /// The text that `setTable` reads back.
    static func table(_ stick: Stickiness) -> String {
        var table: [String] = []
        if let size = stick.size { table += ["size", "\(size)"] }
        if let expire = stick.expire { table += ["expire", "\(expire)"] }
        return table.joined(separator: " ")
    }
}
