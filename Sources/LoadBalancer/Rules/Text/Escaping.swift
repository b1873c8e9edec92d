import Bytes

/// How a value is written so that it stays data at its destination.
enum Escaping {
    /// As it is: a plain-text page, or a name to look up.
    case none
    /// A header value, which a control character could end.
    case header
    /// A path, which `?` ends.
    case path
    /// A query.
    case query
    /// An HTML or XML page.
    case markup
    /// A string in a JSON page.
    case json

    /// For a page of this type.
    ///
    /// A browser may take a page without a known type for HTML.
    init(contentType: String?) {
        let type: Substring = (contentType ?? "").lowercased().prefix { $0 != ";" && $0 != " " }
        if type.hasSuffix("json") {
            self = .json
        } else {
            self = type == "text/plain" || type == "application/octet-stream" ? .none : .markup
        }
    }

    fileprivate func keeps(_ byte: UInt8) -> Bool {
        switch self {
        case .none: true
        case .header: !byte.isControl || byte == 0x09
        case .path: byte > 0x20 && byte < 0x7F && !byte.isOne(of: "#?")
        case .query: byte > 0x20 && byte < 0x7F && byte != UInt8(ascii: "#")
        case .markup: !byte.isOne(of: "<>&\"'")
        case .json: !byte.isControl && !byte.isOne(of: "\"\\<")
        }
    }
}

extension Arena {
    /// Appends a piece of the arena, escaped.
    mutating func copy(_ text: Text, _ escaping: Escaping) {
        for index in text {
            let byte: UInt8 = self[index]
            if escaping.keeps(byte) {
                append(byte)
            } else if escaping == .markup {
                append(literal: "&#")
                append(number: UInt64(byte))
                append(literal: ";")
            } else {
                append(literal: escaping == .json ? "\\u00" : "%")
                append(number: UInt64(byte), radix: 16, width: 2)
            }
        }
    }

    /// The byte that a `%XX` at this index stands for.
    func escapedByte(at index: Int, in text: Text) -> UInt8? {
        guard self[index] == UInt8(ascii: "%"), index + 2 < text.upperBound,
            let high: UInt8 = self[index + 1].hexadecimalValue, let low: UInt8 = self[index + 2].hexadecimalValue
        else { return nil }
        return high << 4 | low
    }

    /// HAProxy's `url_dec`: `+` is a space only after a `?`.
    ///
    /// Nil for an invalid escape.
    mutating func urlDecoded(_ text: Text) -> Text? {
        let start: Int = end
        var isInQuery: Bool = false
        var index: Int = text.lowerBound
        while index < text.upperBound {
            let byte: UInt8 = self[index]
            if byte == UInt8(ascii: "%") {
                guard let decoded: UInt8 = escapedByte(at: index, in: text) else { return nil }
                append(decoded)
                index += 3
                continue
            }
            if byte == UInt8(ascii: "?") { isInQuery = true }
            append(isInQuery && byte == UInt8(ascii: "+") ? 0x20 : byte)
            index += 1
        }
        return start..<end
    }

    /// With padding (RFC 4648 §4).
    mutating func base64Encoded(_ text: Text) -> Text {
        let start: Int = end
        for first in stride(from: text.lowerBound, to: text.upperBound, by: 3) {
            let count: Int = min(3, text.upperBound - first)
            var bits: Int = 0
            for offset in 0..<count { bits |= Int(self[first + offset]) << (16 - 8 * offset) }
            for digit in 0..<4 {
                append(digit > count ? UInt8(ascii: "=") : Base64.digit(of: bits >> (18 - 6 * digit), .standard))
            }
        }
        return start..<end
    }

    /// Nil if it is not base64 (RFC 4648 §4).
    mutating func base64Decoded(_ text: Text) -> Text? {
        let start: Int = end
        var bits: UInt32 = 0
        var count: UInt32 = 0
        var digits: Text = text
        while let last: Int = digits.last, self[last] == UInt8(ascii: "=") { digits = digits.dropLast() }
        for index in digits {
            guard let value: UInt8 = Base64.value(of: self[index], .standard) else { return nil }
            bits = bits << 6 | UInt32(value)
            count += 6
            guard count >= 8 else { continue }
            count -= 8
            append(UInt8(truncatingIfNeeded: bits >> count))
        }
        return start..<end
    }
}
