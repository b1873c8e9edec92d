import Primitives

extension UInt8 {
    var isControl: Bool { self < 0x20 || self == 0x7F }
    var isBlank: Bool { self == 0x20 || self == 0x09 }
    var isSpace: Bool { self == 0x20 || (self >= 0x09 && self <= 0x0D) }
    var isDigit: Bool { self >= 0x30 && self <= 0x39 }
    var isLetter: Bool { self | 0x20 >= 0x61 && self | 0x20 <= 0x7A }
    var isQuote: Bool { self == UInt8(ascii: "\"") || self == UInt8(ascii: "'") }

    /// What this byte stands for after a backslash, in words and in the arguments of fetches alike.
    var unescaped: UInt8? {
        switch self {
        case UInt8(ascii: "t"): 0x09
        case UInt8(ascii: "n"): 0x0A
        case UInt8(ascii: "r"): 0x0D
        case UInt8(ascii: " "), UInt8(ascii: "\\"), UInt8(ascii: "\""), UInt8(ascii: "'"): self
        default: nil
        }
    }
}

extension ArraySlice<UInt8> {
    /// Removes the first byte if it is `character`.
    mutating func take(_ character: Unicode.Scalar) -> Bool {
        guard first == UInt8(ascii: character) else { return false }
        removeFirst()
        return true
    }

    /// Removes and returns the leading bytes that satisfy `predicate`.
    mutating func take(while predicate: (UInt8) -> Bool) -> String {
        let taken: ArraySlice<UInt8> = prefix(while: predicate)
        removeFirst(taken.count)
        return String(utf8: taken)
    }

    var trimmingBlanks: ArraySlice<UInt8> { trimming(while: \.isBlank) }
}

/// Checks literal text that ends up in an HTTP message.
enum HTTPText {
    /// The proxy sets these itself.
    ///
    /// A rule that changed them could make both sides disagree on where a message ends.
    static let framingHeaders: [String] = ["content-length", "transfer-encoding", "connection"]

    static func checkName(_ name: String) throws(RuleError) {
        guard
            name.isEmpty || !name.utf8.allSatisfy({ $0.isLetter || $0.isDigit || "!#$%&'*+-.^_`|~".utf8.contains($0) })
        else { return }
        throw RuleError(
            "\(name.quotedExcerpt) is not a valid header name",
            remedy: "use letters, digits and hyphens, without a colon"
        )
    }

    static func checkWritableName(_ name: String) throws(RuleError) {
        try checkName(name)
        if framingHeaders.contains(normalized(name)) { throw changesFraming(name) }
    }

    /// CGI and WSGI servers do not tell `_` from `-` in a header name.
    static func normalized(_ name: String) -> String { String(name.lowercased().map { $0 == "_" ? "-" : $0 }) }

    static func changesFraming(_ name: String) -> RuleError {
        RuleError(
            "a rule cannot change the header \(name.quotedExcerpt)",
            remedy: "leave Content-Length, Transfer-Encoding and Connection to the proxy"
        )
    }

    static func checkValue(_ text: String, of subject: String) throws(RuleError) {
        guard text.utf8.contains(where: { $0.isControl && !$0.isBlank }) else { return }
        throw RuleError("\(subject) contains a control character", remedy: "remove it")
    }

    /// Checks text for the request line.
    static func checkTarget(_ text: String, of subject: String) throws(RuleError) {
        guard text.utf8.contains(where: { $0.isControl || $0.isBlank }) else { return }
        throw RuleError("\(subject) contains a space or a control character", remedy: "remove or percent-encode it")
    }
}
