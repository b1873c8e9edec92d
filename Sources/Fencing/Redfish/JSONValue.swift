/// What a service says in JSON (RFC 8259), as far as a fence looks at it.
enum JSONValue: Hashable, Sendable {
    case null
    case boolean(Bool)
    /// Nothing that a fence reads is a number.
    case number
    case string(String)
    case array([JSONValue])
    case object([Member])

    struct Member: Hashable, Sendable {
        let name: String
        let value: JSONValue
    }

    /// The member of that name; nil where there is none, and where there are two, for readers differ on which one counts.
    subscript(name: String) -> JSONValue? {
        guard case .object(let members) = self else { return nil }
        var found: JSONValue?
        for member in members where member.name == name {
            guard found == nil else { return nil }
            found = member.value
        }
        return found
    }

    var text: String? { if case .string(let text) = self { text } else { nil } }
    var elements: [JSONValue]? { if case .array(let elements) = self { elements } else { nil } }
}

/// Reads one JSON text strictly, within a bound of its depth; its size is bounded by `ReplyReader`.
struct JSONReader {
    /// Where a text breaks the rules.
    struct Fault: Error, Hashable, Sendable {
        let offset: Int
    }

    /// How deep arrays and objects may stand in each other; real answers need ten.
    static let deepest = 32

    private let bytes: [UInt8]
    private var at = 0

    private init(_ bytes: [UInt8]) { self.bytes = bytes }

    static func read(_ bytes: [UInt8]) throws(Fault) -> JSONValue {
        var reader = JSONReader(bytes)
        // Some services begin with a byte order mark, which readers may ignore (section 8.1).
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { reader.at = 3 }
        let value = try reader.value(depth: 0)
        reader.skipBlanks()
        guard reader.at == bytes.count else { throw reader.fault }
        return value
    }

    private var fault: Fault { Fault(offset: at) }
    private var next: UInt8? { at < bytes.count ? bytes[at] : nil }

    private mutating func skipBlanks() {
        while let next, [0x20, 0x09, 0x0A, 0x0D].contains(next) { at += 1 }
    }

    /// Steps over that byte if it is the next one.
    private mutating func take(_ byte: Unicode.Scalar) -> Bool {
        guard next == UInt8(ascii: byte) else { return false }
        at += 1
        return true
    }

    private mutating func value(depth: Int) throws(Fault) -> JSONValue {
        guard depth <= Self.deepest else { throw fault }
        skipBlanks()
        switch next {
        case UInt8(ascii: "{"): return .object(try members(depth: depth))
        case UInt8(ascii: "["): return .array(try elements(depth: depth))
        case UInt8(ascii: "\""): return .string(try string())
        case UInt8(ascii: "t"): return try word("true", .boolean(true))
        case UInt8(ascii: "f"): return try word("false", .boolean(false))
        case UInt8(ascii: "n"): return try word("null", .null)
        default: return try number()
        }
    }

    private mutating func word(_ word: String, _ value: JSONValue) throws(Fault) -> JSONValue {
        guard bytes[at...].starts(with: word.utf8) else { throw fault }
        at += word.utf8.count
        return value
    }

    private mutating func members(depth: Int) throws(Fault) -> [JSONValue.Member] {
        at += 1
        var result: [JSONValue.Member] = []
        skipBlanks()
        if take("}") { return result }
        repeat {
            skipBlanks()
            guard next == UInt8(ascii: "\"") else { throw fault }
            let name = try string()
            skipBlanks()
            guard take(":") else { throw fault }
            result.append(JSONValue.Member(name: name, value: try value(depth: depth + 1)))
            skipBlanks()
        } while take(",")
        guard take("}") else { throw fault }
        return result
    }

    private mutating func elements(depth: Int) throws(Fault) -> [JSONValue] {
        at += 1
        var result: [JSONValue] = []
        skipBlanks()
        if take("]") { return result }
        repeat {
            result.append(try value(depth: depth + 1))
            skipBlanks()
        } while take(",")
        guard take("]") else { throw fault }
        return result
    }

    private mutating func number() throws(Fault) -> JSONValue {
        _ = take("-")
        if !take("0") { try digits() }
        if take(".") { try digits() }
        if take("e") || take("E") {
            if !take("+") { _ = take("-") }
            try digits()
        }
        return .number
    }

    private mutating func digits() throws(Fault) {
        let start = at
        while let next, (0x30...0x39).contains(next) { at += 1 }
        guard at > start else { throw fault }
    }

    /// Bytes that are no UTF-8, such as those of an asset tag that somebody typed in long ago, become U+FFFD: nothing that
    /// a fence reads is anything but ASCII, and the rest of the answer is good.
    private mutating func string() throws(Fault) -> String {
        at += 1
        var text: [UInt8] = []
        while let byte = next, byte >= 0x20 {
            at += 1
            switch byte {
            case UInt8(ascii: "\""): return String(decoding: text, as: UTF8.self)
            case UInt8(ascii: "\\"): text += Array(String(try escaped()).utf8)
            default: text.append(byte)
            }
        }
        throw fault
    }

    private mutating func escaped() throws(Fault) -> Unicode.Scalar {
        guard let byte = next else { throw fault }
        at += 1
        switch byte {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): return Unicode.Scalar(byte)
        case UInt8(ascii: "b"): return "\u{8}"
        case UInt8(ascii: "f"): return "\u{C}"
        case UInt8(ascii: "n"): return "\n"
        case UInt8(ascii: "r"): return "\r"
        case UInt8(ascii: "t"): return "\t"
        case UInt8(ascii: "u"): return try codePoint()
        default: throw fault
        }
    }

    /// Half a surrogate pair becomes U+FFFD.
    private mutating func codePoint() throws(Fault) -> Unicode.Scalar {
        let first = try fourDigits()
        guard (0xD800...0xDBFF).contains(first), bytes[at...].starts(with: "\\u".utf8) else {
            return Unicode.Scalar(first) ?? "\u{FFFD}"
        }
        let start = at
        at += 2
        let second = try fourDigits()
        guard (0xDC00...0xDFFF).contains(second) else {
            at = start
            return "\u{FFFD}"
        }
        return Unicode.Scalar(0x10000 + (first - 0xD800) << 10 + (second - 0xDC00)) ?? "\u{FFFD}"
    }

    private mutating func fourDigits() throws(Fault) -> UInt32 {
        var result: UInt32 = 0
        for _ in 0..<4 {
            guard let next, let digit = Character(Unicode.Scalar(next)).hexDigitValue else { throw fault }
            result = result << 4 | UInt32(digit)
            at += 1
        }
        return result
    }
}
