/// Byte classes of RFC 9110 §5.6.2, as bit masks: no table, no lazily made static.
@usableFromInline
enum Characters {
    static let cr: UInt8 = 0x0D
    static let lf: UInt8 = 0x0A
    static let space: UInt8 = 0x20
    static let tab: UInt8 = 0x09
    static let colon: UInt8 = 0x3A
    static let comma: UInt8 = 0x2C

    /// Whether the byte may stand in a token: letters, digits and ``!#$%&'*+-.^_`|~``.
    @inline(__always)
    static func isToken(_ byte: UInt8) -> Bool {
        let low: UInt64 = 0x03FF_6CFA_0000_0000
        let high: UInt64 = 0x57FF_FFFF_C7FF_FFFE
        if byte >= 0x80 { return false }
        return ((byte < 0x40 ? low >> UInt64(byte) : high >> UInt64(byte & 0x3F)) & 1) != 0
    }

    @inline(__always)
    static func isDigit(_ byte: UInt8) -> Bool { byte &- 0x30 < 10 }

    @inline(__always)
    static func isBlank(_ byte: UInt8) -> Bool { byte == space || byte == tab }

    @inline(__always)
    static func lowercase(_ byte: UInt8) -> UInt8 { byte &- 0x41 < 26 ? byte | 0x20 : byte }

    /// Value of a hexadecimal digit, or 255.
    @inline(__always)
    static func hex(_ byte: UInt8) -> UInt8 {
        if byte &- 0x30 < 10 { return byte &- 0x30 }
        let letter = byte | 0x20
        return letter &- 0x61 < 6 ? letter &- 0x61 &+ 10 : 255
    }

    /// Whether `bytes[range]` is `word` (given in lower case) but for case.
    @inline(__always)
    static func equals(_ bytes: Span<UInt8>, _ range: Range<Int>, _ word: StaticString) -> Bool {
        guard range.count == word.utf8CodeUnitCount else { return false }
        let expected = unsafe word.utf8Start
        if range.count >= 8 {
            var offset = 0
            repeat {
                // The last eight may overlap those before.
                let at = min(offset, range.count &- 8)
                let wanted = unsafe UnsafeRawPointer(expected + at).loadUnaligned(as: UInt64.self)
                if EightBytes(bytes, range.lowerBound &+ at).lowercase != UInt64(littleEndian: wanted) { return false }
                offset &+= 8
            } while offset < range.count
            return true
        }
        if range.count >= 4 {
            // Likewise in two halves.
            let last = range.count &- 4
            let (low, high) = unsafe (
                UnsafeRawPointer(expected).loadUnaligned(as: UInt32.self),
                UnsafeRawPointer(expected + last).loadUnaligned(as: UInt32.self)
            )
            let halves = EightBytes(bytes, range.lowerBound, range.lowerBound &+ last)
            return halves.lowercase == UInt64(UInt32(littleEndian: high)) << 32 | UInt64(UInt32(littleEndian: low))
        }
        for offset in 0..<range.count
        where lowercase(bytes[range.lowerBound &+ offset]) != (unsafe expected[offset]) { return false }
        return true
    }

    /// The same, with underscores for dashes allowed.
    static func equalsButDashes(_ bytes: Span<UInt8>, _ range: Range<Int>, _ word: StaticString) -> Bool {
        if equals(bytes, range, word) { return true }
        guard range.count == word.utf8CodeUnitCount else { return false }
        let expected = unsafe word.utf8Start
        for offset in 0..<range.count {
            let byte = lowercase(bytes[range.lowerBound &+ offset])
            let folded = byte == UInt8(ascii: "_") ? UInt8(ascii: "-") : byte
            if folded != (unsafe expected[offset]) { return false }
        }
        return true
    }

    /// Whether both ranges hold the same bytes but for case.
    static func equals(_ bytes: Span<UInt8>, _ left: Range<Int>, _ right: Range<Int>) -> Bool {
        guard left.count == right.count else { return false }
        for offset in 0..<left.count
        where lowercase(bytes[left.lowerBound + offset]) != lowercase(bytes[right.lowerBound + offset]) {
            return false
        }
        return true
    }

    /// Where `byte` stands first in the range; its end for nowhere.
    @inline(__always)
    static func first(_ byte: UInt8, _ bytes: Span<UInt8>, _ range: Range<Int>) -> Int {
        var at = range.lowerBound
        while at &+ 8 <= range.upperBound {
            let found = EightBytes(bytes, at).equal(byte)
            if found != 0 { return at &+ EightBytes.first(found) }
            at &+= 8
        }
        while at < range.upperBound, bytes[at] != byte { at &+= 1 }
        return at
    }

    /// The range without blanks at its ends.
    static func trim(_ bytes: Span<UInt8>, _ range: Range<Int>) -> Range<Int> {
        var start = range.lowerBound
        var end = range.upperBound
        while start < end, isBlank(bytes[start]) { start += 1 }
        while end > start, isBlank(bytes[end - 1]) { end -= 1 }
        return start..<end
    }
}

/// Eight neighbouring bytes that are looked at together, the first one lowest.
///
/// What looks for a kind of byte gives back the top bit of each such byte. Of those found by subtraction only the lowest is
/// certain, for it may have borrowed from the ones above.
struct EightBytes {
    private static let tops: UInt64 = 0x8080_8080_8080_8080
    private static let ones: UInt64 = 0x0101_0101_0101_0101

    let word: UInt64

    /// Those from `at` on, all of which must be there.
    @inline(__always)
    init(_ bytes: Span<UInt8>, _ at: Int) {
        word = UInt64(littleEndian: unsafe bytes.bytes.unsafeLoadUnaligned(fromByteOffset: at, as: UInt64.self))
    }

    /// Four from `low` on and four from `high` on, all of which must be there.
    @inline(__always)
    init(_ bytes: Span<UInt8>, _ low: Int, _ high: Int) {
        let halves = unsafe (
            bytes.bytes.unsafeLoadUnaligned(fromByteOffset: low, as: UInt32.self),
            bytes.bytes.unsafeLoadUnaligned(fromByteOffset: high, as: UInt32.self)
        )
        word = UInt64(UInt32(littleEndian: halves.1)) << 32 | UInt64(UInt32(littleEndian: halves.0))
    }

    /// The place of the first byte that was found.
    @inline(__always)
    static func first(_ found: UInt64) -> Int { found.trailingZeroBitCount &>> 3 }

    /// Bytes below `limit`, which is 0x80 at most.
    @inline(__always)
    func below(_ limit: UInt8) -> UInt64 { (word &- Self.ones &* UInt64(limit)) & ~word & Self.tops }

    /// Bytes that are `byte`.
    @inline(__always)
    func equal(_ byte: UInt8) -> UInt64 {
        let difference = word ^ Self.ones &* UInt64(byte)
        return (difference &- Self.ones) & ~difference & Self.tops
    }

    /// Bytes above 0x7F.
    var high: UInt64 { word & Self.tops }

    /// All bytes from `low` to `high`, both below 0x80: each by itself, since no sum leaves its byte.
    @inline(__always)
    private static func within(_ low: UInt8, _ high: UInt8, _ word: UInt64) -> UInt64 {
        let sevenBits = word & ~tops
        return (sevenBits &+ ones &* UInt64(0x80 - low)) & ~(sevenBits &+ ones &* UInt64(0x7F - high)) & ~word & tops
    }

    /// All bytes but letters and dashes.
    @inline(__always)
    var unlikeNames: UInt64 {
        let letters = Self.within(0x61, 0x7A, word | 0x2020_2020_2020_2020)
        return ~(letters | Self.within(0x2D, 0x2D, word)) & Self.tops
    }

    /// The same with small letters for capital ones.
    @inline(__always)
    var lowercase: UInt64 { word | Self.within(0x41, 0x5A, word) &>> 2 }
}
