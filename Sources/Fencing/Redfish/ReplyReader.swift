internal import HTTP1

/// An answer of a service.
struct Reply: Hashable, Sendable {
    let status: Int
    /// Where else the resource is.
    let location: String?
    /// After which time the service wants to be asked again.
    let retryAfter: Duration?
    let body: [UInt8]
    /// Whether the connection takes another question.
    let keepsConnection: Bool
}

/// Puts an answer together from what comes over a connection, within a bound of its size.
struct ReplyReader: Sendable {
    /// Why no answer can be made of it.
    enum Fault: Error, Hashable, Sendable, CustomStringConvertible {
        case malformed
        case tooLarge

        var description: String {
            switch self {
            case .malformed: "the response is not valid HTTP"
            case .tooLarge: "the response is larger than \(ReplyReader.largest / 1024) KiB"
            }
        }
    }

    /// The largest answer with its head: twenty times what a system of a large vendor says of itself.
    static let largest = 1 << 20

    private var bytes: [UInt8] = []
    private var head = ResponseHead()
    private var bodyStart: Int?
    private var chunks = ChunkScanner()
    private var scanned = 0

    /// Whether anything has come.
    var hasBegun: Bool { !bytes.isEmpty }

    /// Takes the next bytes; the answer once it is complete.
    mutating func receive(_ more: [UInt8]) throws(Fault) -> Reply? {
        guard bytes.count + more.count <= Self.largest else { throw .tooLarge }
        bytes += more
        guard let start = try readHead() else { return nil }
        let bytes = bytes
        switch head.framing {
        case .none: return reply(body: [], end: start)
        case .length:
            guard head.contentLength <= Self.largest else { throw .tooLarge }
            let end = start + Int(head.contentLength)
            return bytes.count < end ? nil : reply(body: Array(bytes[start..<end]), end: end)
        case .chunked:
            switch chunks.scan(bytes.span, from: scanned) {
            case .malformed: throw .malformed
            case .finished(let end): return reply(body: Self.joinChunks(bytes[start..<end]), end: end)
            case .more:
                scanned = bytes.count
                return nil
            }
        case .untilClose: return nil
        }
    }

    /// The connection is over: the answer, if it was one that ends so.
    ///
    /// One that was cut is found out by its reader, for JSON ends by itself.
    func finish() -> Reply? {
        guard let bodyStart, head.framing == .untilClose else { return nil }
        return reply(body: Array(bytes[bodyStart...]), end: bytes.count)
    }

    /// Where the body starts; nil while the head is not complete.
    private mutating func readHead() throws(Fault) -> Int? {
        while bodyStart == nil {
            let window = bytes
            switch head.read(window.span, to: .get) {
            case .incomplete: return nil
            case .refused: throw .malformed
            case .complete(let end) where head.isInterim: bytes.removeFirst(end)
            case .complete(let end):
                bodyStart = end
                scanned = end
            }
        }
        return bodyStart
    }

    private func reply(body: [UInt8], end: Int) -> Reply {
        Reply(
            status: head.status,
            location: field("location"),
            // A date in its place is left alone: the clocks of controllers are not to be trusted.
            retryAfter: field("retry-after").flatMap { UInt16($0) }.map { .seconds(Int64($0)) },
            body: body,
            // Bytes that nobody asked for would be taken for the next answer.
            keepsConnection: head.keepsAlive && end == bytes.count
        )
    }

    private func field(_ name: String) -> String? {
        for index in 0..<head.fields.count {
            let field = head.fields[index]
            if String(decoding: bytes[field.name], as: UTF8.self).lowercased() == name {
                return String(decoding: bytes[field.value], as: UTF8.self)
            }
        }
        return nil
    }

    /// The content of a chunked body that the scanner has found to be one.
    private static func joinChunks(_ coded: ArraySlice<UInt8>) -> [UInt8] {
        var result: [UInt8] = []
        var rest = coded
        while !rest.isEmpty {
            let digits = rest.prefix { Character(Unicode.Scalar($0)).isHexDigit }
            let size = Int(String(decoding: digits, as: UTF8.self), radix: 16) ?? 0
            guard size > 0, let lineEnd = rest.firstIndex(of: 0x0A) else { break }
            result += rest[(lineEnd + 1)...].prefix(size)
            // The two bytes behind a chunk end its line.
            rest = rest[(lineEnd + 1)...].dropFirst(size + 2)
        }
        return result
    }
}
