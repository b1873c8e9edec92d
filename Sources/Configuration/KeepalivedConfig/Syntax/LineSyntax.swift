import Primitives

/// A word or a brace.
enum Token: Hashable {
    case word(String)
    case open
    case close

    var word: String? { if case .word(let text) = self { text } else { nil } }
}

/// The lexical rules of keepalived.conf, which all apply within one line.
enum LineSyntax {
    typealias Bytes = ArraySlice<UInt8>

    static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || (0x09...0x0D).contains(byte) }

    static func text(_ bytes: Bytes) -> String { String(decoding: bytes, as: UTF8.self) }

    static func trimmed(_ line: Bytes) -> Bytes { line.trimming(while: isSpace) }

    /// The trimmed line up to the first `#` or `!` outside quotes.
    static func removingComment(_ line: Bytes) -> Bytes {
        var scanner: QuoteScanner = QuoteScanner()
        let end: Int? = line.firstIndex { byte in
            scanner.classify(byte) == .plain && (byte == UInt8(ascii: "#") || byte == UInt8(ascii: "!"))
        }
        return trimmed(line[..<(end ?? line.endIndex)])
    }

    /// Splits a line without a comment.
    ///
    /// The value of `auth_pass` is dropped here, so that no later step can print it.
    static func tokens(of line: Bytes) -> [Token] {
        var tokens: [Token] = []
        var scanner: QuoteScanner = QuoteScanner()
        var word: [UInt8] = []
        var isQuoted: Bool = false
        var secretWords: Int?
        for index in line.startIndex...line.endIndex {
            if index < line.endIndex {
                let role: QuoteScanner.Role = scanner.classify(line[index])
                if role != .plain || !isSpace(line[index]) {
                    isQuoted = isQuoted || role != .plain
                    if role != .syntax { word.append(line[index]) }
                    continue
                }
            }
            if word.isEmpty, !isQuoted { continue }
            if let count: Int = secretWords {
                if count > 0, !isQuoted, word == [UInt8(ascii: "}")] { tokens.append(.close) }
                secretWords = count + 1
            } else {
                tokens += isQuoted ? [.word(text(word[...]))] : splittingBraces(word[...])
                if tokens.last == .word("auth_pass") { secretWords = 0 }
            }
            (word, isQuoted) = ([], false)
        }
        return tokens
    }

    /// Separates the braces in `NAME{` and `{NAME}`, but not those of an undefined `${NAME}`.
    private static func splittingBraces(_ word: Bytes) -> [Token] {
        var rest: Bytes = word
        var before: [Token] = []
        var after: [Token] = []
        if rest.first == UInt8(ascii: "{") { (before, rest) = ([.open], rest.dropFirst()) }
        if rest.last == UInt8(ascii: "{") {
            (after, rest) = ([.open], rest.dropLast())
        } else if !rest.contains(UInt8(ascii: "{")) {
            while rest.last == UInt8(ascii: "}") {
                after.append(.close)
                rest.removeLast()
            }
        }
        return before + (rest.isEmpty ? [] : [.word(text(rest))]) + after
    }
}

/// Tracks quotes and backslash escapes through a line.
private struct QuoteScanner {
    enum Role {
        /// Outside quotes.
        case plain
        /// Part of a quoted string.
        case quoted
        /// A quote or backslash that is not part of the string.
        case syntax
    }

    private var quote: UInt8?
    private var isEscaped: Bool = false

    mutating func classify(_ byte: UInt8) -> Role {
        if isEscaped {
            isEscaped = false
            return .quoted
        }
        guard let open: UInt8 = quote else {
            guard byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "'") else { return .plain }
            quote = byte
            return .syntax
        }
        isEscaped = byte == UInt8(ascii: "\\")
        if byte == open { quote = nil }
        return isEscaped || byte == open ? .syntax : .quoted
    }
}

/// `include` and its variants, which differ in the errors that keepalived reports.
enum IncludeKeyword: String {
    case include, includer, includem, includew, includeb, includea

    init?(_ word: String) { self.init(rawValue: word) }
}
