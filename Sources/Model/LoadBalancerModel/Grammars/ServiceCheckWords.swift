import Bytes
import ConfigurationSchema

/// The values of the listener options that check a service in its own protocol.
enum ServiceCheckWords {
    /// Nothing, or a role.
    static func redis(_ text: String) throws(WordProblem) -> ServiceCheck {
        switch text {
        case "": return .redis(isMaster: false)
        case "master": return .redis(isMaster: true)
        case "replica": return .redisReplica
        default:
            let remedy = "use redis-check= for PING, redis-check=master or redis-check=replica for a role"
            throw WordProblem("redis-check", "redis-check cannot be \"\(text)\"", remedy: remedy)
        }
    }

    /// Nothing, or `user NAME [post-41]`.
    static func mysql(_ text: String) throws(WordProblem) -> ServiceCheck {
        var words = try RuleWords.words("mysql-check", text)
        if words.isEmpty { return .mysql(user: nil) }
        if words.count == 3, words[2] == "post-41" { words.removeLast() }
        guard words.count == 2, words[0] == "user" else {
            let remedy = "use mysql-check= for the greeting, or mysql-check='user NAME' for a login"
            throw WordProblem("mysql-check", "mysql-check cannot be \"\(text)\"", remedy: remedy)
        }
        return .mysql(user: words[1])
    }

    /// `user NAME`.
    static func postgres(_ text: String) throws(WordProblem) -> ServiceCheck {
        let words = try RuleWords.words("pgsql-check", text)
        guard words.count == 2, words[0] == "user" else {
            throw WordProblem(
                "pgsql-check",
                "pgsql-check cannot be \"\(text)\"",
                remedy: "use pgsql-check='user NAME'"
            )
        }
        return .postgres(user: words[1])
    }

    /// `connect …; send …; expect …`.
    static func script(_ text: String) throws(WordProblem) -> ServiceCheck {
        var rules: [TCPCheckRule] = []
        for words in try RuleWords.split("tcp-check", text) {
            var reader = RuleReader("tcp-check", words)
            switch reader.next() {
            case "connect": rules.append(try readConnect(&reader))
            case "send": rules.append(.send(try reader.value(of: "send")))
            case "send-binary":
                rules.append(.sendBinary(try RuleWords.bytes("tcp-check", try reader.value(of: "send-binary"))))
            case "expect": rules.append(.expect(try readExpectation(&reader)))
            case let word: throw reader.unknown(word ?? "", ["connect", "send", "send-binary", "expect"])
            }
            try reader.finish()
        }
        return .script(rules)
    }

    private static func readConnect(_ reader: inout RuleReader) throws(WordProblem) -> TCPCheckRule {
        guard let word = reader.next() else { return .connect(port: nil) }
        guard word == "port" else { throw reader.unknown(word, ["port"]) }
        return .connect(port: try Values.port("tcp-check", try reader.value(of: word)))
    }

    private static func readExpectation(_ reader: inout RuleReader) throws(WordProblem) -> TCPExpectation {
        let (isNegated, kind) = try reader.expectation()
        let value = try reader.value(of: kind)
        switch kind {
        case "string": return TCPExpectation(.string(value), isNegated: isNegated)
        case "rstring": return TCPExpectation(.pattern(value), isNegated: isNegated)
        case "binary":
            return TCPExpectation(.binary(try RuleWords.bytes("tcp-check", value)), isNegated: isNegated)
        default: throw reader.unknown(kind, ["string", "rstring", "binary"])
        }
    }

    /// The text that the parser of the check's option reads back.
    static func text(_ check: ServiceCheck) -> String {
        switch check {
        case .script(let rules): RuleWords.join(rules.map(words))
        case .redis(let isMaster): isMaster ? "master" : ""
        case .redisReplica: "replica"
        case .mysql(let user): user.map { "user \($0)" } ?? ""
        case .postgres(let user): "user \(user)"
        }
    }

    private static func words(_ rule: TCPCheckRule) -> [String] {
        switch rule {
        case .connect(let port): return ["connect"] + (port.map { ["port", "\($0)"] } ?? [])
        case .send(let text): return ["send", text]
        case .sendBinary(let bytes): return ["send-binary", Hex.encode(bytes)]
        case .expect(let expectation):
            let (kind, value) =
                switch expectation.subject {
                case .string(let text): ("string", text)
                case .pattern(let text): ("rstring", text)
                case .binary(let bytes): ("binary", Hex.encode(bytes))
                }
            return ["expect"] + (expectation.isNegated ? ["!"] : []) + [kind, value]
        }
    }
}
