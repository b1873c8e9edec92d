import Bytes

/// Reads HAProxy's quotes and escapes.
///
/// Separators, comments and variables differ between haproxy.cfg, rules and checks, so they are left to the caller.
public struct WordScanner {
    /// One step through the text.
    public enum Token: Equatable, Sendable {
        /// A byte outside of quotes, which may be a separator.
        case bare(UInt8)
        /// A byte in double quotes, where a variable may start.
        case doubleQuoted(UInt8)
        /// A byte in single quotes, or an escape such as `\n`.
        case literal(UInt8)
        /// `\xHH`; nil if the two digits do not follow.
        case hexadecimal(UInt8?)
        /// A backslash before anything that is not an escape.
        case backslash
        /// An opening or closing quote, which makes a word even if it is empty.
        case quote
    }

    /// The bytes that have not been read.
    public var rest: ArraySlice<UInt8>
    /// The quote that is open.
    public private(set) var quote: Unicode.Scalar?

    /// Starts outside of quotes.
    public init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

    /// The next token; nil at the end.
    public mutating func next() -> Token? {
        guard let byte: UInt8 = rest.popFirst() else { return nil }
        switch (Unicode.Scalar(byte), quote) {
        case ("'", nil), ("\"", nil), ("'", "'"), ("\"", "\""):
            quote = quote == nil ? Unicode.Scalar(byte) : nil
            return .quote
        case (_, "'"): return .literal(byte)
        case ("\\", _): return escape()
        case (_, nil): return .bare(byte)
        default: return .doubleQuoted(byte)
        }
    }

    /// Removes `text` if it comes next.
    public mutating func skip(_ text: String) -> Bool {
        guard rest.starts(with: text.utf8) else { return false }
        rest.removeFirst(text.utf8.count)
        return true
    }

    /// The byte that a `backslash` token stands for in haproxy.cfg, where double quotes also have the escape `\$`.
    public mutating func dollarOrBackslash() -> UInt8 { UInt8(ascii: quote != nil && skip("$") ? "$" : "\\") }

    private mutating func escape() -> Token {
        if skip("x") {
            let value: UInt8? = Hex.decode(String(utf8: rest.prefix(2)))?.first
            if value != nil { rest.removeFirst(2) }
            return .hexadecimal(value)
        }
        guard let value: UInt8 = rest.first == UInt8(ascii: "#") ? rest.first : rest.first?.unescaped else {
            return .backslash
        }
        rest.removeFirst()
        return .literal(value)
    }
}
