/// The first version: `PROXY TCP4 SOURCE DESTINATION PORT PORT` and a line end (proxy-protocol.txt §2.1).
extension ProxyHeader {
    mutating func readLine(_ bytes: Span<UInt8>) -> Progress {
        let start: StaticString = "PROXY "
        let compared = min(start.utf8CodeUnitCount, bytes.count)
        guard LineCursor(at: 0, end: compared).starts(with: start, bytes) else { return .refused }
        let limit = min(bytes.count, Self.longestLine)
        var end = compared
        while end + 1 < limit, bytes[end] != 0x0D || bytes[end + 1] != 0x0A { end += 1 }
        guard end + 1 < limit else { return bytes.count < Self.longestLine ? .incomplete : .refused }
        var cursor = LineCursor(at: compared, end: end)
        guard readWords(bytes, &cursor), cursor.at == end else { return .refused }
        return .complete(end: end + 2)
    }

    private mutating func readWords(_ bytes: Span<UInt8>, _ cursor: inout LineCursor) -> Bool {
        let kind = cursor.word(bytes)
        if kind.count == 7, LineCursor(at: kind.lowerBound, end: kind.upperBound).starts(with: "UNKNOWN", bytes) {
            // Whatever else the line says is to be ignored.
            cursor.at = cursor.end
            return true
        }
        guard kind.count == 4, LineCursor(at: kind.lowerBound, end: kind.upperBound).starts(with: "TCP", bytes) else {
            return false
        }
        switch bytes[kind.upperBound - 1] {
        case UInt8(ascii: "4"): family = .v4
        case UInt8(ascii: "6"): family = .v6
        default: return false
        }
        guard cursor.skipSpace(bytes), let source = AddressReader.read(bytes, cursor.word(bytes), family),
            cursor.skipSpace(bytes), let destination = AddressReader.read(bytes, cursor.word(bytes), family),
            cursor.skipSpace(bytes), let sourcePort = AddressReader.decimal(bytes, cursor.word(bytes), most: 65_535),
            cursor.skipSpace(bytes), let port = AddressReader.decimal(bytes, cursor.word(bytes), most: 65_535)
        else { return false }
        self.source = ProxyEnd(address: source, port: UInt16(sourcePort))
        self.destination = ProxyEnd(address: destination, port: UInt16(port))
        return true
    }
}

/// A place in a line whose words are parted by single spaces.
struct LineCursor {
    var at: Int
    let end: Int

    /// Whether the text starts here, or as much of it as there is room for.
    func starts(with text: StaticString, _ bytes: Span<UInt8>) -> Bool {
        let expected = unsafe text.utf8Start
        for index in 0..<min(text.utf8CodeUnitCount, end - at) where bytes[at + index] != (unsafe expected[index]) {
            return false
        }
        return true
    }

    /// The word here; empty where there is none.
    mutating func word(_ bytes: Span<UInt8>) -> Range<Int> {
        let start = at
        while at < end, bytes[at] != 0x20 { at += 1 }
        return start..<at
    }

    mutating func skipSpace(_ bytes: Span<UInt8>) -> Bool {
        guard at < end, bytes[at] == 0x20 else { return false }
        at += 1
        return true
    }
}

/// Addresses in a line, without a `String` for each.
enum AddressReader {
    static func read(
        _ bytes: Span<UInt8>,
        _ range: Range<Int>,
        _ family: ProxyHeader.Family
    ) -> InlineArray<16, UInt8>? {
        var address = InlineArray<16, UInt8>(repeating: 0)
        let isRead = family == .v4 ? readV4(bytes, range, &address, at: 0) : readV6(bytes, range, &address)
        return isRead ? address : nil
    }

    /// A number without zeros in front, which some readers take for octal.
    static func decimal(_ bytes: Span<UInt8>, _ range: Range<Int>, most: Int) -> Int? {
        guard (1...5).contains(range.count), range.count == 1 || bytes[range.lowerBound] != 0x30 else { return nil }
        var value = 0
        for index in range {
            let digit = bytes[index] &- 0x30
            guard digit < 10 else { return nil }
            value = value * 10 + Int(digit)
        }
        return value <= most ? value : nil
    }

    private static func readV4(
        _ bytes: Span<UInt8>,
        _ range: Range<Int>,
        _ address: inout InlineArray<16, UInt8>,
        at place: Int
    ) -> Bool {
        var start = range.lowerBound
        for index in 0..<4 {
            var end = start
            while end < range.upperBound, bytes[end] != UInt8(ascii: ".") { end += 1 }
            guard (end == range.upperBound) == (index == 3), let part = decimal(bytes, start..<end, most: 255) else {
                return false
            }
            address[place + index] = UInt8(part)
            start = end + 1
        }
        return true
    }

    /// RFC 4291 §2.2, with `::` for the zeros and an IPv4 address at the end where there is one.
    private static func readV6(
        _ bytes: Span<UInt8>,
        _ range: Range<Int>,
        _ address: inout InlineArray<16, UInt8>
    ) -> Bool {
        let (colon, end) = (UInt8(ascii: ":"), range.upperBound)
        var at = range.lowerBound
        var count = 0
        var gap: Int?
        if range.count >= 2, bytes[at] == colon, bytes[at + 1] == colon {
            gap = 0
            at += 2
        }
        while at < end {
            let start = at
            var value = 0
            while at < end, at - start < 4, let digit = hex(bytes[at]) {
                value = value << 4 | Int(digit)
                at += 1
            }
            if at < end, bytes[at] == UInt8(ascii: ".") {
                guard count <= 12, readV4(bytes, start..<end, &address, at: count) else { return false }
                count += 4
                break
            }
            guard at > start, count < 16 else { return false }
            address[count] = UInt8(value >> 8)
            address[count + 1] = UInt8(value & 255)
            count += 2
            if at == end { break }
            guard bytes[at] == colon, at + 1 < end else { return false }
            at += 1
            if bytes[at] == colon {
                guard gap == nil else { return false }
                gap = count
                at += 1
            }
        }
        guard let gap else { return count == 16 }
        guard count <= 14 else { return false }
        // What follows the zeros belongs to the end.
        for index in 0..<(count - gap) {
            address[15 - index] = address[count - 1 - index]
            address[count - 1 - index] = 0
        }
        return true
    }

    private static func hex(_ byte: UInt8) -> UInt8? {
        let digit = byte &- 0x30
        if digit < 10 { return digit }
        let letter = (byte | 0x20) &- 0x61
        return letter < 6 ? letter + 10 : nil
    }
}
