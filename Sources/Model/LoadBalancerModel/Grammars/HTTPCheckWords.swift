import ConfigurationSchema

/// `httpchk` and `http-check`: HAProxy's rules for HTTP checks.
enum HTTPCheckWords {
    /// `[METHOD] [URI] [VERSION]`: one word alone is the URI.
    ///
    /// The version may be followed by `\r\n` and header lines, which was HAProxy's only way to give a Host for years.
    static func setRequest(_ text: String, of check: inout HTTPCheck) throws(WordProblem) {
        let words = try RuleWords.words("httpchk", text)
        switch words.count {
        case 0: break
        case 1: check.uri = words[0]
        case 2, 3:
            check.method = words[0]
            check.uri = words[1]
            if words.count == 3 { try setVersion(words[2], of: &check) }
        default:
            let remedy = "use httpchk='GET /healthcheck', and httpchk-host=NAME where a Host is needed"
            throw WordProblem("httpchk", "\"\(text)\" has more than method, path and version", remedy: remedy)
        }
    }

    private static func setVersion(_ text: String, of check: inout HTTPCheck) throws(WordProblem) {
        var lines = text.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            String(line.last == "\r" ? line.dropLast() : line)
        }
        check.version = try version("httpchk", lines.removeFirst())
        for line in lines where !line.isEmpty {
            guard let colon = line.firstIndex(of: ":") else {
                let remedy = "use httpchk-host=NAME, or http-check='send hdr NAME VALUE'"
                throw WordProblem("httpchk", "\"\(line)\" is not a valid header", remedy: remedy)
            }
            let value = line[line.index(after: colon)...].drop { $0 == " " }
            add(String(line[..<colon]), String(value), to: &check)
        }
    }

    private static func version(_ option: String, _ text: String) throws(WordProblem) -> HTTPCheckVersion? {
        // As in HAProxy, the connection decides whether a check uses HTTP/2.
        if text == "HTTP/2" || text == "HTTP/2.0" { return nil }
        guard let version = HTTPCheckVersion(rawValue: text) else {
            let remedy = "use HTTP/1.0 or HTTP/1.1, and httpchk-host=NAME where a Host is needed"
            throw WordProblem(option, "\"\(text)\" is not a valid HTTP version", remedy: remedy)
        }
        return version
    }

    private static func add(_ name: String, _ value: String, to check: inout HTTPCheck) {
        if name.lowercased() == "host", check.host == nil {
            check.host = value
        } else {
            check.headers.add(CheckHeader(name, value))
        }
    }

    /// `send …`, `expect …`, `disable-on-404` and `send-state`, each as often as HAProxy allows it.
    static func setRules(_ text: String, of check: inout HTTPCheck) throws(WordProblem) {
        for words in try RuleWords.split("http-check", text) {
            var reader = RuleReader("http-check", words)
            switch reader.next() {
            case "send": try readSend(&reader, &check)
            case "expect":
                let rule = try readExpectation(&reader)
                check.expect.add(rule)
            case "disable-on-404": check.disableOn404 = true
            case "send-state": check.sendsState = true
            case let word: throw reader.unknown(word ?? "", ["send", "expect", "disable-on-404", "send-state"])
            }
            try reader.finish()
        }
    }

    private static func readSend(_ reader: inout RuleReader, _ check: inout HTTPCheck) throws(WordProblem) {
        while let word = reader.next() {
            switch word {
            case "meth": check.method = try reader.value(of: word)
            case "uri": check.uri = try reader.value(of: word)
            case "ver": check.version = try version("http-check", try reader.value(of: word))
            case "hdr":
                let name = try reader.value(of: word)
                add(name, try reader.value(of: "hdr \(name)"), to: &check)
            case "body": check.body = try reader.value(of: word)
            default: throw reader.unknown(word, ["meth", "uri", "ver", "hdr", "body"])
            }
        }
    }

    private static func readExpectation(_ reader: inout RuleReader) throws(WordProblem) -> HTTPExpectation {
        let (isNegated, kind) = try reader.expectation()
        let value = try reader.value(of: kind)
        switch kind {
        case "status":
            let ranges = try statuses("http-check", value)
            return HTTPExpectation(.status(ranges), isNegated: isNegated)
        case "rstatus": return HTTPExpectation(.statusPattern(value), isNegated: isNegated)
        case "string": return HTTPExpectation(.string(value), isNegated: isNegated)
        case "rstring": return HTTPExpectation(.pattern(value), isNegated: isNegated)
        default: throw reader.unknown(kind, ["status", "rstatus", "string", "rstring"])
        }
    }

    /// `200,300-302`, with or without HAProxy's leading `status`.
    static func statuses(_ option: String, _ text: String) throws(WordProblem) -> [StatusRange] {
        let list: Substring = text.dropFirst(text.hasPrefix("status ") ? "status ".count : 0)
        return try list.split(separator: ",", omittingEmptySubsequences: false).map { part throws(WordProblem) in
            let ends: [Int?] = part.split(separator: "-", omittingEmptySubsequences: false)
                .map { Int($0.filter { $0 != " " }) }
            guard (1...2).contains(ends.count), let first: Int = ends[0], let last: Int = ends[ends.count - 1] else {
                let remedy: String = "use codes and ranges, such as 200,300-302"
                throw WordProblem(option, "\"\(part)\" is not a status code", remedy: remedy)
            }
            return StatusRange(first, last)
        }
    }

    /// The text that `setRules` reads back.
    static func rules(_ check: HTTPCheck) -> String {
        var rules: [[String]] = []
        let headers = (check.headers ?? []).flatMap { ["hdr", $0.name, $0.value] }
        let body = check.body.map { ["body", $0] } ?? []
        if !headers.isEmpty || !body.isEmpty { rules.append(["send"] + headers + body) }
        for rule in check.expect ?? [] {
            let (kind, value) =
                switch rule.subject {
                case .status(let ranges): ("status", ranges.map(\.description).joined(separator: ","))
                case .statusPattern(let text): ("rstatus", text)
                case .string(let text): ("string", text)
                case .pattern(let text): ("rstring", text)
                }
            rules.append(["expect"] + (rule.isNegated ? ["!"] : []) + [kind, value])
        }
        if check.disableOn404 == true { rules.append(["disable-on-404"]) }
        if check.sendsState == true { rules.append(["send-state"]) }
        return RuleWords.join(rules)
    }
}
