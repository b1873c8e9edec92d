import Bytes
import ConfigurationSchema
import Primitives
import RuleLanguage

/// Rules of checks as text: words with HAProxy's quotes and escapes, one rule per line or between `;`.
enum RuleWords {
    /// The words of each rule.
    ///
    /// Outside of quotes and in double quotes `\r`, `\n`, `\t`, `\xHH` and a backslash before a blank, a quote, `\`, `#` or
    /// `;` stand for one character; before anything else a backslash is one, so that regular expressions need no
    /// doubling. In single quotes everything stands for itself.
    static func split(_ option: String, _ text: String) throws(WordProblem) -> [[String]] {
        var scanner: WordScanner = WordScanner(Array(text.utf8)[...])
        var rules: [[String]] = [[]]
        var word: [UInt8]?
        func endWord() {
            if let bytes: [UInt8] = word.take() {
                rules[rules.count - 1].append(String(decoding: bytes, as: UTF8.self))
            }
        }
        while !scanner.rest.isEmpty {
            let source: ArraySlice<UInt8> = scanner.rest
            var bytes: [UInt8] = []
            switch scanner.next() {
            case .bare(let byte) where " \t\r\n;".utf8.contains(byte):
                endWord()
                if "\n;".utf8.contains(byte) { rules.append([]) }
                continue
            case .bare(let byte), .doubleQuoted(let byte), .literal(let byte): bytes = [byte]
            case .hexadecimal(let byte?) where byte < 0x80: bytes = [byte]
            case .hexadecimal:
                let escape: String = String(decoding: source, as: UTF8.self).unicodeScalars.prefix(4).map(String.init)
                    .joined()
                let remedy: String = "use \\x00 to \\x7f; send-binary and binary take any bytes"
                throw WordProblem(option, "\(option) has the invalid escape \"\(escape)\"", remedy: remedy)
            case .backslash:
                guard let next: UInt8 = scanner.rest.popFirst() else {
                    throw WordProblem(option, "\(option) ends in a backslash", remedy: "double it, or remove it")
                }
                bytes = next == UInt8(ascii: ";") ? [next] : [UInt8(ascii: "\\"), next]
            case .quote, nil: break
            }
            word = (word.take() ?? []) + bytes
        }
        if let quote: Unicode.Scalar = scanner.quote {
            throw WordProblem(option, "\(option) has no closing \(quote)", remedy: "close the quote")
        }
        endWord()
        return rules.filter { !$0.isEmpty }
    }

    /// The words of a text without rules.
    static func words(_ option: String, _ text: String) throws(WordProblem) -> [String] {
        try split(option, text).flatMap { $0 }
    }

    /// A text that `split` reads as these rules.
    static func join(_ rules: [[String]]) -> String {
        rules.map { $0.map(quoted).joined(separator: " ") }.joined(separator: "; ")
    }

    /// A text that is read as one word.
    static func quoted(_ word: String) -> String {
        let plain = word.utf8.allSatisfy { byte in
            (0x30...0x39).contains(byte) || (0x41...0x5A).contains(byte) || (0x61...0x7A).contains(byte)
                || Array("/._-:,+*=!?%@<>()[]{}|^$&~".utf8).contains(byte)
        }
        if plain, !word.isEmpty { return word }
        var result = "\""
        for scalar in word.unicodeScalars {
            switch scalar {
            case "\"": result += "\\\""
            case "\\": result += "\\\\"
            case "\r": result += "\\r"
            case "\n": result += "\\n"
            case "\t": result += "\\t"
            default:
                if scalar.value < 0x20 || scalar.value == 0x7F {
                    result += "\\x" + Hex.encode(CollectionOfOne(UInt8(scalar.value)))
                } else {
                    result.unicodeScalars.append(scalar)
                }
            }
        }
        return result + "\""
    }

    /// Hexadecimal digits as bytes.
    static func bytes(_ option: String, _ text: String) throws(WordProblem) -> [UInt8] {
        if let bytes = Hex.decode(text) { return bytes }
        let remedy = "use pairs of hexadecimal digits, such as 50494e470d0a"
        throw WordProblem(option, "\"\(text)\" is not valid hexadecimal", remedy: remedy)
    }
}

/// The words of one rule, taken from the front.
struct RuleReader {
    let option: String
    private var rest: ArraySlice<String>

    init(_ option: String, _ words: [String]) {
        self.option = option
        rest = words[...]
    }

    mutating func next() -> String? { rest.popFirst() }

    /// The word after `word`.
    mutating func value(of word: String) throws(WordProblem) -> String {
        guard let value = rest.popFirst() else {
            throw WordProblem(option, "\"\(word)\" requires a value")
        }
        return value
    }

    /// Whether an expectation is negated: `!` alone or in front of its word, which is returned, too.
    mutating func expectation() throws(WordProblem) -> (isNegated: Bool, kind: String) {
        var word = try value(of: "expect")
        var isNegated = false
        while word.hasPrefix("!") {
            let rest: Substring = word.drop { $0 == "!" }
            if (word.count - rest.count) % 2 == 1 { isNegated.toggle() }
            word = String(rest)
            if word.isEmpty { word = try value(of: "!") }
        }
        return (isNegated, word)
    }

    /// Nothing may follow.
    func finish() throws(WordProblem) {
        guard let word = rest.first else { return }
        throw WordProblem(
            option,
            "\"\(word)\" is unexpected in a rule of \(option)",
            remedy: "quote text that contains spaces"
        )
    }

    func unknown(_ word: String, _ known: [String]) -> WordProblem {
        let remedy = NearestName.remedy(word, among: known, what: "keywords")
        return WordProblem(option, "\"\(word)\" is not supported in \(option)", remedy: remedy)
    }
}
