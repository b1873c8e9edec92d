import HTTP1
import HTTP2

/// Fuzzes the translation of one HTTP/2 stream to HTTP/1.1 and back, as a request and as a response.
///
/// The input is a list of records, separated by `|`. `Fname=value` adds a field, `H` ends a header list and `Dbytes` is
/// a DATA frame; `h` and `d` also end the stream.
enum HTTP2TranslationTarget {
    static func run(_ bytes: [UInt8]) throws(BrokenPromise) {
        for (message, isHead) in [
            (InboundMessage.request, false), (.response(toHead: false, allowsChunks: true), false),
            (.response(toHead: true, allowsChunks: true), true), (.response(toHead: false, allowsChunks: false), false),
        ] {
            var stream: TranslatedStream = TranslatedStream(message, answersHead: isHead)
            for record in bytes.split(separator: UInt8(ascii: "|")) where stream.isOpen { try stream.receive(record) }
            try stream.checkBody()
        }
    }
}

/// Drives the translation as the proxy's channels do, and checks what an HTTP/1.1 peer would get.
private struct TranslatedStream {
    private typealias Line = (name: String, value: [UInt8])

    private static let framingNames: Set<String> = ["content-length", "transfer-encoding"]
    /// Fields that the translation merges, generates or consumes.
    private static let rewrittenNames: Set<String> = framingNames.union(["host", "cookie", "te"])
    private static let connectionNames: Set<String> = [
        "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade",
    ]

    private var message: InboundMessage
    private let answersHead: Bool
    private var list: HeaderList = HeaderList()
    private var fields: [(name: [UInt8], value: [UInt8])] = []
    private var hasFault: Bool = false
    /// Follows the final head, once the parser has accepted that.
    private var outbound: OutboundMessage?
    private var contentLength: Int64 = -1
    private var data: [UInt8] = []
    /// The body with its HTTP/1.1 framing.
    private var coded: [UInt8] = []
    private var trailers: [UInt8] = Array("\r\n".utf8)

    init(_ message: InboundMessage, answersHead: Bool) { (self.message, self.answersHead) = (message, answersHead) }

    var isOpen: Bool { !hasFault && message.phase != .ended }

    mutating func receive(_ record: ArraySlice<UInt8>) throws(BrokenPromise) {
        let payload: ArraySlice<UInt8> = record.dropFirst()
        switch Unicode.Scalar(record.first ?? 0) {
        case "F":
            let name: ArraySlice<UInt8> = payload.prefix { $0 != UInt8(ascii: "=") }
            fields.append((Array(name), Array(payload.dropFirst(name.count + 1))))
        case "H": try receiveHeaders(endsStream: false)
        case "h": try receiveHeaders(endsStream: true)
        case "D": receiveData(payload, endsStream: false)
        case "d": receiveData(payload, endsStream: true)
        default: break
        }
    }

    // MARK: Heads

    private mutating func receiveHeaders(endsStream: Bool) throws(BrokenPromise) {
        let isTrailers: Bool = message.phase != .head
        defer { fields = [] }
        list.begin(for: message, headBytes: HeadLimits.headBytes)
        for (name, value) in fields { list.add(name: name.span, value: value.span) }
        do throws(MessageFault) { try list.finish(&message, endsStream: endsStream) } catch {
            hasFault = true
            return
        }
        let written: [UInt8] = list.text
        let plain: PlainHead = PlainHead(isTrailers ? Array("x\r\n".utf8) + written : written)
        try checkFields(plain, of: written)
        if isTrailers {
            trailers = written
            let hasFraming: Bool = plain.lines.contains { Self.framingNames.contains($0.name) }
            return try BrokenPromise.unless(!hasFraming, "framing in trailers: \(text(written))")
        }
        if message.isRequest { try checkRequest(written, plain) } else { try checkResponse(written, plain) }
    }

    /// No field may add a line, vanish, or control the connection.
    private func checkFields(_ plain: PlainHead, of written: [UInt8]) throws(BrokenPromise) {
        try BrokenPromise.unless(!plain.isDoubtful, "an ambiguous line: \(text(written))")
        let given: [Line] = fields.filter { $0.name.first != UInt8(ascii: ":") }
            .map { (String(decoding: $0.name, as: UTF8.self), PlainHead.trimmed($0.value[...])) }
        let controlsConnection: Bool = given.contains { Self.connectionNames.contains($0.name) }
        try BrokenPromise.unless(!controlsConnection, "a connection-specific field was accepted: \(text(written))")
        try BrokenPromise.unless(Self.haveSameFields(given, plain.lines), "other fields: \(text(written))")
    }

    private static func haveSameFields(_ one: [Line], _ other: [Line]) -> Bool {
        one.filter { !rewrittenNames.contains($0.name) }
            .elementsEqual(other.filter { !rewrittenNames.contains($0.name) }, by: ==)
    }

    private func values(_ name: String) -> [[UInt8]] { fields.filter { $0.name.elementsEqual(name.utf8) }.map(\.value) }

    private mutating func checkRequest(_ written: [UInt8], _ plain: PlainHead) throws(BrokenPromise) {
        let start: [[UInt8]] = written.prefix { $0 != 0x0A }.split(separator: 0x20).map(Array.init)
        let expected: [[UInt8]] = values(":method") + values(":path") + [Array("HTTP/1.1\r".utf8)]
        try BrokenPromise.unless(start.count == 3 && start == expected, "another request line: \(text(written))")
        let crumbs: [UInt8] = Array(values("cookie").filter { !$0.isEmpty }.joined(separator: "; ".utf8))
        let cookies: [[UInt8]] = crumbs.isEmpty ? [] : [PlainHead.trimmed(crumbs[...])]
        try BrokenPromise.unless(plain.values("cookie") == cookies, "other cookies: \(text(written))")
        try checkHost(written, plain)
        var head: RequestHead = RequestHead()
        guard try isAccepted(head.read(written.span), written) else { return }
        try checkFraming(head.framing, length: head.framing == .length ? head.contentLength : -1, written)
        var (reader, lines): (OutboundMessage, [Line]) = (OutboundMessage(), [])
        let back: OutboundMessage.Head? = reader.readRequestHead(written.span) { name, value, _ in
            lines.append((String(decoding: written[name], as: UTF8.self), Array(written[value])))
        }
        let isSame: Bool =
            back.map {
                [Array(written[$0.method]), Array(written[$0.path])] == start.dropLast()
                    && [Array(written[$0.authority])] == plain.values("host") && $0.end == written.count
            } == true
        try BrokenPromise.unless(isSame && Self.haveSameFields(lines, plain.lines), "changed: \(text(written))")
        outbound = reader
    }

    /// All given hosts are the same apart from the default port, and that host is written.
    private func checkHost(_ written: [UInt8], _ plain: PlainHead) throws(BrokenPromise) {
        func lowercased(_ host: [UInt8]) -> [UInt8] {
            PlainHead.trimmed(host[...]).map { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) ? $0 | 0x20 : $0 }
        }
        let ports: [[UInt8]] = [":", values(":scheme").first?.count == 5 ? ":443" : ":80"].map { Array($0.utf8) }
        let given: [[UInt8]] = (values(":authority") + values("host")).map(lowercased)
        let names: [[UInt8]] = given.map { host in
            host.dropLast(ports.first { host.suffix($0.count).elementsEqual($0) }?.count ?? 0)
        }
        let isGiven: Bool = plain.values("host").map(lowercased).allSatisfy((given + names).contains)
        try BrokenPromise.unless(Set(names).count <= 1 && isGiven, "two hosts: \(text(written))")
    }

    private mutating func checkResponse(_ written: [UInt8], _ plain: PlainHead) throws(BrokenPromise) {
        var head: ResponseHead = ResponseHead()
        guard try isAccepted(head.read(written.span, to: answersHead ? .head : .get), written) else { return }
        try BrokenPromise.unless(values(":status") == [Array("\(head.status)".utf8)], "the status: \(text(written))")
        try BrokenPromise.unless(head.isInterim == (message.phase == .head), "interim or final: \(text(written))")
        var (reader, lines): (OutboundMessage, [Line]) = (OutboundMessage(), [])
        let back: OutboundMessage.Head? = reader.readResponseHead(written.span, toHead: answersHead) { name, value, _ in
            lines.append((String(decoding: written[name], as: UTF8.self), Array(written[value])))
        }
        let isSame: Bool = back?.end == written.count && reader.expectsHead == head.isInterim
        try BrokenPromise.unless(isSame && Self.haveSameFields(lines, plain.lines), "changed: \(text(written))")
        guard !head.isInterim else { return }
        try checkFraming(head.framing, length: head.framing == .length ? head.contentLength : -1, written)
        outbound = reader
    }

    /// The parser may refuse a head, but must not find it longer or shorter.
    private mutating func isAccepted(_ progress: HeadProgress, _ written: [UInt8]) throws(BrokenPromise) -> Bool {
        if case .refused = progress { hasFault = true }
        try BrokenPromise.unless(hasFault || progress == .complete(end: written.count), "\(progress): \(text(written))")
        return !hasFault
    }

    private mutating func checkFraming(_ framing: Framing, length: Int64, _ written: [UInt8]) throws(BrokenPromise) {
        contentLength = framing == .none ? 0 : length
        let isEmpty: Bool = contentLength == 0 && (message.awaitsEnd || message.phase == .ended)
        try BrokenPromise.unless(framing == message.framing || isEmpty, "another framing: \(text(written))")
    }

    // MARK: Bodies

    private mutating func receiveData(_ payload: ArraySlice<UInt8>, endsStream: Bool) {
        do throws(MessageFault) {
            if !payload.isEmpty {
                try message.receiveData(count: payload.count)
                data += payload
                let size: [UInt8]? = HeadExamination.written { InboundMessage.writeChunkSize(payload.count, into: &$0) }
                coded += message.framing == .chunked ? (size ?? []) + payload + [0x0D, 0x0A] : Array(payload)
            }
            if endsStream { try message.receiveEnd() }
        } catch { hasFault = true }
    }

    /// The HTTP/1.1 form may look complete only if the stream has ended without a fault.
    func checkBody() throws(BrokenPromise) {
        guard let outbound else { return }
        let isEnded: Bool = message.phase == .ended
        var body: [UInt8] = coded
        if message.framing == .chunked {
            if isEnded { body += Array("0\r\n".utf8) + trailers }
            var scanner: ChunkScanner = ChunkScanner()
            let progress: ChunkScanner.Progress = scanner.scan(body.span)
            // The scanner has rules of its own for trailers.
            if progress == .malformed, trailers.count > 2 { return }
            try BrokenPromise.unless(progress == (isEnded ? .finished(end: body.count) : .more), "\(progress)")
        } else if contentLength >= 0 {
            let isWhole: Bool = data.count == contentLength
            let isRight: Bool = data.count <= contentLength && isWhole == (isEnded || message.awaitsEnd)
            try BrokenPromise.unless(isRight, "\(data.count) bytes for a length of \(contentLength)")
        }
        if isEnded { for cut in Cuts.of(body) { try checkWayBack(body, cutAt: cut, outbound) } }
    }

    private func checkWayBack(_ body: [UInt8], cutAt cut: Int, _ start: OutboundMessage) throws(BrokenPromise) {
        var (reader, payload, section): (OutboundMessage, [UInt8], [UInt8]) = (start, [], [])
        for piece in [Array(body[..<cut]), Array(body[cut...])] {
            var at: Int = 0
            while at < piece.count {
                switch reader.next(piece.span, at: &at) {
                case .data(let range): payload += piece[range]
                case .trailers(let range): section += piece[range]
                case .other: break
                }
            }
        }
        reader.close()
        let isSame: Bool = reader.isEnded && payload == data && section == (message.framing == .chunked ? trailers : [])
        try BrokenPromise.unless(isSame, "another body when cut at \(cut): \(text(body))")
    }
}
