/// Base64 (RFC 4648).
public enum Base64 {
    /// The two variants of the RFC.
    public enum Alphabet: Sendable {
        /// §4, with padding.
        case standard
        /// §5, without padding.
        case url
    }

    /// Four digits for every three bytes.
    public static func encode(_ bytes: [UInt8], _ alphabet: Alphabet = .standard) -> String {
        var text: [UInt8] = []
        for start in stride(from: 0, to: bytes.count, by: 3) {
            let group: ArraySlice<UInt8> = bytes[start...].prefix(3)
            let bits: Int = group.reduce(0) { $0 << 8 | Int($1) } << (8 * (3 - group.count))
            for index in 0...group.count { text.append(digit(of: bits >> (18 - 6 * index), alphabet)) }
            if alphabet == .standard { text += repeatElement(UInt8(ascii: "="), count: 3 - group.count) }
        }
        return String(decoding: text, as: UTF8.self)
    }

    /// Reads digits without padding; nil for any other byte.
    public static func decode(_ digits: some Sequence<UInt8>, _ alphabet: Alphabet) -> [UInt8]? {
        var bytes: [UInt8] = []
        var (bits, count): (UInt32, UInt32) = (0, 0)
        for digit in digits {
            guard let value: UInt8 = value(of: digit, alphabet) else { return nil }
            (bits, count) = (bits << 6 | UInt32(value), count + 6)
            guard count >= 8 else { continue }
            count -= 8
            bytes.append(UInt8(truncatingIfNeeded: bits >> count))
        }
        return bytes
    }

    /// The digit for the lowest six bits.
    @inlinable
    public static func digit(of bits: Int, _ alphabet: Alphabet) -> UInt8 {
        let value: UInt8 = UInt8(bits & 63)
        switch value {
        case 0..<26: return UInt8(ascii: "A") + value
        case 26..<52: return UInt8(ascii: "a") + value - 26
        case 52..<62: return UInt8(ascii: "0") + value - 52
        case 62: return UInt8(ascii: alphabet == .url ? "-" : "+")
        default: return UInt8(ascii: alphabet == .url ? "_" : "/")
        }
    }

    /// The six bits of a digit; nil for any other byte.
    @inlinable
    public static func value(of digit: UInt8, _ alphabet: Alphabet) -> UInt8? {
        switch digit {
        case 0x41...0x5A: digit - 0x41
        case 0x61...0x7A: digit - 0x61 + 26
        case 0x30...0x39: digit - 0x30 + 52
        case Self.digit(of: 62, alphabet): 62
        case Self.digit(of: 63, alphabet): 63
        default: nil
        }
    }
}
