/// One way in which servers interpret a path before they route it.
///
/// The proxy forwards paths unchanged, because object stores sign them and give `//` and `%2F` a meaning. Instead it
/// refuses a request if access depends on the reading.
struct PathReading {
    /// Whether reserved characters such as `%2F` are decoded.
    ///
    /// Unreserved ones always are (RFC 3986 §6.2.2.2).
    var decodesReserved: Bool = false
    /// Whether `//` is `/`.
    var mergesSlashes: Bool = false
    /// Whether `.` and `..` are resolved (RFC 3986 §5.2.4).
    var resolvesDots: Bool = false
    /// Whether `;parameters` are dropped from each segment and `\` is `/`.
    var isServletLike: Bool = false

    /// The readings besides the literal one.
    static let all: [PathReading] = [
        PathReading(resolvesDots: true),
        // Apache httpd.
        PathReading(mergesSlashes: true, resolvesDots: true),
        // WSGI servers, and frameworks that then merge slashes.
        PathReading(decodesReserved: true),
        PathReading(decodesReserved: true, mergesSlashes: true),
        // nginx.
        PathReading(decodesReserved: true, mergesSlashes: true, resolvesDots: true),
        // Tomcat and IIS.
        widest,
    ]

    private static let widest: PathReading = PathReading(
        decodesReserved: true,
        mergesSlashes: true,
        resolvesDots: true,
        isServletLike: true
    )

    /// Whether all readings give the path itself.
    static func isPlain(_ path: Text, in arena: borrowing Arena) -> Bool {
        var previous: UInt8 = 0
        for index in path {
            let byte: UInt8 = arena[index]
            switch byte {
            case UInt8(ascii: "%"), UInt8(ascii: ";"), UInt8(ascii: "\\"): return false
            case UInt8(ascii: "/"), UInt8(ascii: "."): if previous == UInt8(ascii: "/") { return false }
            default: break
            }
            previous = byte
        }
        return true
    }

    /// Whether a pattern has an escape that only the readings with `decodesReserved` decode.
    static func hasEncodedReserved(_ pattern: [UInt8]) -> Bool {
        pattern.indices.dropLast(2).contains { index in
            guard pattern[index] == UInt8(ascii: "%"), let high: UInt8 = pattern[index + 1].hexadecimalValue,
                let low: UInt8 = pattern[index + 2].hexadecimalValue
            else { return false }
            return widest.decodes(high << 4 | low) && !PathReading().decodes(high << 4 | low)
        }
    }

    /// Whether some server would see a `..` segment in it.
    static func climbs(_ path: Text, in arena: inout Arena) -> Bool {
        let mark: Int = arena.end
        defer { arena.truncate(to: mark) }
        var rest: Text? = widest.decode(path, in: &arena)
        while let segment: Text = widest.nextSegment(of: &rest, in: arena) {
            if dots(segment, in: arena) == 2 { return true }
        }
        return false
    }

    /// Appends the path as it is read.
    func apply(to path: Text, in arena: inout Arena) -> Text {
        guard let first: Int = path.first, arena[first] == UInt8(ascii: "/") else { return path }
        var rest: Text? = decode(path.dropFirst(), in: &arena)
        let start: Int = arena.end
        while let segment: Text = nextSegment(of: &rest, in: arena) {
            let dots: Int = resolvesDots ? Self.dots(segment, in: arena) : 0
            if dots == 2 {
                arena.truncate(to: (start..<arena.end).last { arena[$0] == UInt8(ascii: "/") } ?? start)
            }
            let isDropped: Bool = dots > 0 || (mergesSlashes && segment.isEmpty)
            if !isDropped || rest == nil { arena.append(UInt8(ascii: "/")) }
            if !isDropped { arena.copy(segment) }
        }
        return start..<arena.end
    }

    /// Bytes that a path cannot contain literally stay encoded, so that patterns with `%20` keep matching.
    private func decode(_ path: Text, in arena: inout Arena) -> Text {
        let start: Int = arena.end
        var index: Int = path.lowerBound
        while index < path.upperBound {
            var byte: UInt8 = arena[index]
            if let decoded: UInt8 = arena.escapedByte(at: index, in: path), decodes(decoded) {
                byte = decoded
                index += 2
            }
            arena.append(isServletLike && byte == UInt8(ascii: "\\") ? UInt8(ascii: "/") : byte)
            index += 1
        }
        return start..<arena.end
    }

    private func decodes(_ byte: UInt8) -> Bool {
        if byte.isDigit || byte.lowercase &- 0x61 < 26 || byte.isOne(of: "-._~") { return true }
        return decodesReserved && byte > 0x20 && byte < 0x7F && !byte.isOne(of: "%?#")
    }

    private func nextSegment(of rest: inout Text?, in arena: borrowing Arena) -> Text? {
        guard var segment: Text = rest else { return nil }
        rest = nil
        if let slash: Int = arena.firstIndex(of: "/", in: segment) {
            rest = (slash + 1)..<segment.upperBound
            segment = segment.lowerBound..<slash
        }
        guard isServletLike, let semicolon: Int = arena.firstIndex(of: ";", in: segment) else { return segment }
        return segment.lowerBound..<semicolon
    }

    /// 1 for `.`, 2 for `..`, and 0 for any other segment.
    private static func dots(_ segment: Text, in arena: borrowing Arena) -> Int {
        guard segment.count <= 2 else { return 0 }
        for index in segment where arena[index] != UInt8(ascii: ".") { return 0 }
        return segment.count
    }
}
