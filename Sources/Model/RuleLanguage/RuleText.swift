/// HAProxy's quoting and escaping of configuration lines, without environment variables.
public enum RuleText {
    /// Splits a line into words, and removes quotes, escapes and a comment.
    public static func words(_ line: String) throws(RuleError) -> [String] {
        var lines: [WordScanner] = WordScanner.lines(Array(line.utf8))
        var words: [String] = []
        while let word: Word = try lines[0].nextWord() { words.append(word.text) }
        for var scanner in lines.dropFirst() {
            guard try scanner.nextWord() == nil else {
                throw RuleError("the rule contains a line break", remedy: "write one rule per line")
            }
        }
        return words
    }

    /// Joins words, quoting those that `words` or `lines` would otherwise change.
    public static func line(_ words: [String]) -> String { words.map(quote).joined(separator: " ") }

    /// Splits text into rules at line breaks and at each unquoted `;` that ends a word.
    ///
    /// The rules keep their quoting. Comments and empty rules are dropped.
    public static func lines(_ text: String) throws(RuleError) -> [String] {
        let bytes: [UInt8] = Array(text.utf8)
        var lines: [String] = []
        for var scanner in WordScanner.lines(bytes) {
            var start: Int?
            var end: Int = 0
            while let word: Word = try scanner.nextWord() {
                let source: Range<Int> = word.source.dropLast(word.endsInSeparator ? 1 : 0)
                if !source.isEmpty { (start, end) = (start ?? source.lowerBound, source.upperBound) }
                guard word.endsInSeparator, let first: Int = start else { continue }
                lines.append(String(utf8: bytes[first..<end]))
                start = nil
            }
            if let start { lines.append(String(utf8: bytes[start..<end])) }
        }
        return lines
    }

    private static func quote(_ word: String) -> String {
        let bytes: [UInt8] = Array(word.utf8)
        guard needsQuotes(bytes) else { return word }
        let special: String.UTF8View = "\"\\$".utf8
        if bytes.contains(where: special.contains), !bytes.contains(where: { $0.isControl || $0 == UInt8(ascii: "'") })
        {
            return "'\(word)'"
        }
        var escaped: [UInt8] = []
        for byte: UInt8 in bytes {
            switch byte {
            case 0x09: escaped += "\\t".utf8
            case 0x0A: escaped += "\\n".utf8
            case 0x0D: escaped += "\\r".utf8
            case _ where byte.isControl: escaped += "\\x\(byte < 16 ? "0" : "")\(String(byte, radix: 16))".utf8
            case _ where special.contains(byte): escaped += [UInt8(ascii: "\\"), byte]
            default: escaped.append(byte)
            }
        }
        return "\"\(String(utf8: escaped))\""
    }

    private static func needsQuotes(_ bytes: [UInt8]) -> Bool {
        guard let last: UInt8 = bytes.last, !";\\".utf8.contains(last) else { return true }
        return bytes.contains { $0.isControl || " #'\"".utf8.contains($0) }
            || zip(bytes, bytes.dropFirst()).contains { $0 == UInt8(ascii: "\\") && "\\nrtx".utf8.contains($1) }
    }
}

/// A word of a rule.
private struct Word {
    var text: String
    /// The word's bytes in the source, with their quotes.
    var source: Range<Int>
    /// The last byte is an unquoted `;`.
    var endsInSeparator: Bool
}

extension WordScanner {
    /// One scanner for each line of a text; there is at least one.
    fileprivate static func lines(_ bytes: [UInt8]) -> [WordScanner] {
        bytes.split(omittingEmptySubsequences: false) { $0 == 0x0A || $0 == 0x0D }.map(WordScanner.init)
    }

    /// The next word; nil at the end or at a comment.
    fileprivate mutating func nextWord() throws(RuleError) -> Word? {
        rest = rest.drop(while: \.isSpace)
        let start: Int = rest.startIndex
        var word: [UInt8] = []
        var endsInSeparator: Bool = false
        while let next: UInt8 = rest.first, quote != nil || !(next.isSpace || next == UInt8(ascii: "#")) {
            let token: Token? = self.next()
            endsInSeparator = token == .bare(UInt8(ascii: ";"))
            switch token {
            case .bare(let byte), .doubleQuoted(let byte), .literal(let byte), .hexadecimal(let byte?):
                word.append(byte)
            case .hexadecimal(nil):
                throw RuleError("\\x needs two hexadecimal digits", remedy: "write \\\\ for a backslash")
            case .backslash: word.append(dollarOrBackslash())
            case .quote, nil: break
            }
        }
        guard quote == nil else {
            throw RuleError("a quote is not closed", remedy: "close it, or write \\\" or \\' for the character itself")
        }
        guard rest.startIndex > start else { return nil }
        guard !word.contains(0), let text: String = String(validating: word, as: UTF8.self) else {
            throw RuleError("a word contains a NUL byte or is not UTF-8", remedy: "correct its \\x escapes")
        }
        return Word(text: text, source: start..<rest.startIndex, endsInSeparator: endsInSeparator)
    }
}
