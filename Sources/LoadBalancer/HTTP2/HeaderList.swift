import HTTP1

/// Translates a decoded header list into HTTP/1.1 text.
///
/// It enforces RFC 9113 §8.2 and §8.3, and that no name or value can break out of its line. Everything else is left to
/// the HTTP/1.1 parser, which reads the text afterwards. One value serves all header lists of a connection.
public struct HeaderList: Sendable {
    private enum Kind: UInt8 {
        case request, response, trailers
    }

    /// Places in `pseudoValues`.
    private struct PseudoFields {
        var method: Range<Int>?
        var scheme: Range<Int>?
        var authority: Range<Int>?
        var path: Range<Int>?
        var status: Range<Int>?
    }

    /// What the regular fields have shown.
    private struct Findings {
        var hasStartLine: Bool = false
        var hasHost: Bool = false
        var declaresTrailers: Bool = false
        var acceptsTrailers: Bool = false
        var hasExpectation: Bool = false
        var status: Int = 0
        var contentLength: Int64 = -1
    }

    /// How far `size` may exceed the length of the text, which the parser limits exactly.
    private static let sizeMargin: Int = 64
    /// Larger buffers are freed between header lists.
    private static let keptBytes: Int = 8192

    /// A head or a trailer section with its empty line; valid after `finish`.
    public private(set) var text: [UInt8] = []
    /// About the length of the text; it keeps growing after a fault.
    public private(set) var size: Int = 0
    private var pseudoValues: [UInt8] = []
    private var cookies: [UInt8] = []
    private var pseudo: PseudoFields = PseudoFields()
    private var findings: Findings = Findings()
    private var kind: Kind = .request
    private var limit: Int = 0
    private var fault: MessageFault?

    /// Creates an empty list.
    public init() {}

    /// The memory that it holds.
    public var allocatedBytes: Int { text.capacity + pseudoValues.capacity + cookies.capacity }

    /// Starts the next header list of a message whose head may take `headBytes`.
    public mutating func begin(for message: InboundMessage, headBytes: Int) {
        kind = message.phase != .head ? .trailers : message.isRequest ? .request : .response
        limit = kind == .trailers ? HeadLimits.trailerBytes - Self.sizeMargin : headBytes + Self.sizeMargin
        text.removeAll(keepingCapacity: true)
        pseudoValues.removeAll(keepingCapacity: true)
        if !cookies.isEmpty { cookies.removeAll(keepingCapacity: true) }
        (pseudo, findings, size, fault) = (PseudoFields(), Findings(), 0, nil)
        findings.hasStartLine = kind == .trailers
    }

    /// Frees the buffers if an unusually long list has grown them.
    public mutating func shrink() {
        if allocatedBytes > Self.keptBytes { (text, pseudoValues, cookies) = ([], [], []) }
    }

    /// Adds the next field; a fault is reported by `finish`.
    public mutating func add(name: Span<UInt8>, value: Span<UInt8>) {
        let isCrumb: Bool = !cookies.isEmpty && FieldSyntax.equals(name, "cookie")
        size += isCrumb ? value.count + 2 : name.count + value.count + 4
        guard fault == nil else { return }
        do throws(MessageFault) {
            guard size <= limit else { throw .tooLong }
            guard !name.isEmpty, FieldSyntax.isValue(value) else { throw .malformed }
            if name[0] == UInt8(ascii: ":") { try addPseudo(name, value) } else { try addRegular(name, value) }
        } catch { fault = error }
    }

    /// Completes `text`, and moves the message on.
    public mutating func finish(_ message: inout InboundMessage, endsStream: Bool) throws(MessageFault) {
        if let fault { throw fault }
        if !findings.hasStartLine { try writeStartLine() }
        switch kind {
        case .request: finishRequest(&message, endsStream: endsStream)
        case .response: try finishResponse(&message, endsStream: endsStream)
        case .trailers: guard endsStream else { throw .malformed }
        }
        text.append(literal: "\r\n")
        if endsStream { try message.receiveEnd() }
    }

    // MARK: Pseudo-header fields

    private mutating func addPseudo(_ name: Span<UInt8>, _ value: Span<UInt8>) throws(MessageFault) {
        guard !findings.hasStartLine, !value.isEmpty, FieldSyntax.isLowercaseToken(name.extracting(droppingFirst: 1))
        else { throw .malformed }
        // A blank would end a part of the start line.
        for index in value.indices where value[index] <= 0x20 { throw .malformed }
        let place: Range<Int> = pseudoValues.count..<(pseudoValues.count + value.count)
        pseudoValues.append(value)
        if kind == .response {
            guard FieldSyntax.equals(name, ":status") else { throw .malformed }
            try Self.setOnce(&pseudo.status, place)
        } else if FieldSyntax.equals(name, ":method"), FieldSyntax.isToken(value) {
            try Self.setOnce(&pseudo.method, place)
        } else if FieldSyntax.equals(name, ":path") {
            // The parser would accept an absolute target here.
            guard value[0] == UInt8(ascii: "/") || FieldSyntax.equals(value, "*") else { throw .malformed }
            try Self.setOnce(&pseudo.path, place)
        } else if FieldSyntax.equals(name, ":scheme") {
            guard FieldSyntax.equals(value, "https") || FieldSyntax.equals(value, "http") else { throw .malformed }
            try Self.setOnce(&pseudo.scheme, place)
        } else if FieldSyntax.equals(name, ":authority") {
            try Self.setOnce(&pseudo.authority, place)
        } else {
            throw .malformed
        }
    }

    private static func setOnce(_ field: inout Range<Int>?, _ place: Range<Int>) throws(MessageFault) {
        guard field == nil else { throw .malformed }
        field = place
    }

    private mutating func writeStartLine() throws(MessageFault) {
        findings.hasStartLine = true
        if kind == .response { return try writeStatusLine() }
        if isMethod("CONNECT") { throw .tunnel }
        guard let method: Range<Int> = pseudo.method, let path: Range<Int> = pseudo.path, pseudo.scheme != nil else {
            throw .malformed
        }
        text.append(pseudoValues, method)
        text.append(0x20)
        text.append(pseudoValues, path)
        guard var authority: Range<Int> = pseudo.authority else { return text.append(literal: " HTTP/1.1\r\n") }
        authority = DefaultPort.removed(from: authority, in: pseudoValues.span, isHTTPS: isHTTPS)
        pseudo.authority = authority
        text.append(literal: " HTTP/1.1\r\nhost: ")
        text.append(pseudoValues, authority)
        text.append(literal: "\r\n")
    }

    private mutating func writeStatusLine() throws(MessageFault) {
        guard let place: Range<Int> = pseudo.status, place.count == 3,
            let status: Int64 = FieldSyntax.length(pseudoValues.span), status != 101
        else { throw .malformed }
        findings.status = Int(status)
        text.append(literal: "HTTP/1.1 ")
        text.append(pseudoValues, place)
        // Some clients do not accept an empty phrase.
        text.append(0x20)
        text.append(literal: StatusPhrase.of(findings.status))
        text.append(literal: "\r\n")
    }

    /// The scheme is `http` or `https`, so its length tells which.
    private var isHTTPS: Bool { pseudo.scheme?.count == 5 }

    private func isMethod(_ word: StaticString) -> Bool {
        guard let method: Range<Int> = pseudo.method, method.count == word.utf8CodeUnitCount else { return false }
        return word.withUTF8Buffer { unsafe $0.elementsEqual(pseudoValues[method]) }
    }

    // MARK: Regular fields

    private mutating func addRegular(_ name: Span<UInt8>, _ value: Span<UInt8>) throws(MessageFault) {
        guard FieldSyntax.isLowercaseToken(name) else { throw .malformed }
        if !findings.hasStartLine { try writeStartLine() }
        switch FieldSyntax.kind(of: name) {
        case .connection, .upgrade, .transferEncoding: throw .malformed
        case .hop:
            guard kind == .request, name.count == 2, FieldSyntax.equals(value, "trailers") else { throw .malformed }
            findings.acceptsTrailers = true
            return
        case .contentLength:
            guard kind != .trailers, findings.contentLength < 0, let length: Int64 = FieldSyntax.length(value) else {
                throw .malformed
            }
            findings.contentLength = length
            return
        case .cookie where kind == .request:
            // RFC 9113 §8.2.3.
            if value.isEmpty { return }
            cookies.append(literal: cookies.isEmpty ? "cookie: " : "; ")
            return cookies.append(value)
        case .host where kind == .request:
            guard !findings.hasHost else { throw .malformed }
            findings.hasHost = true
            if let authority: Range<Int> = pseudo.authority { return try requireEqual(value, authority) }
        case .expect: findings.hasExpectation = true
        default: if FieldSyntax.equals(name, "trailer") { findings.declaresTrailers = true }
        }
        text.append(name)
        text.append(literal: ": ")
        text.append(value)
        text.append(literal: "\r\n")
    }

    /// Rules must not route by one name while the server reads another.
    private func requireEqual(_ host: Span<UInt8>, _ authority: Range<Int>) throws(MessageFault) {
        let name: Range<Int> = DefaultPort.removed(from: host.indices, in: host, isHTTPS: isHTTPS)
        guard name.count == authority.count else { throw .malformed }
        for index in name {
            let (one, other): (UInt8, UInt8) = (host[index], pseudoValues[authority.lowerBound + index])
            guard one == other || (one ^ other == 0x20 && (one | 0x20) &- 0x61 < 26) else { throw .malformed }
        }
    }

    // MARK: Framing

    private mutating func finishRequest(_ message: inout InboundMessage, endsStream: Bool) {
        message.isHeadMethod = isMethod("HEAD")
        message.acceptsTrailers = findings.acceptsTrailers
        message.hasExpectation = findings.hasExpectation
        if !cookies.isEmpty {
            text.append(contentsOf: cookies)
            text.append(literal: "\r\n")
        }
        // Some servers answer 411 to these methods without a length.
        if endsStream, findings.contentLength < 0, !isMethod("POST"), !isMethod("PUT"), !isMethod("PATCH") {
            return message.beginBody(.none, length: 0)
        }
        writeFraming(&message, endsStream: endsStream)
    }

    private mutating func finishResponse(_ message: inout InboundMessage, endsStream: Bool) throws(MessageFault) {
        if findings.status < 200 { return try message.receiveInterim() }
        guard message.isHeadMethod || findings.status == 204 || findings.status == 304 else {
            return writeFraming(&message, endsStream: endsStream)
        }
        if findings.contentLength >= 0 { writeLength(findings.contentLength) }
        message.beginBody(.none, length: 0)
    }

    private mutating func writeFraming(_ message: inout InboundMessage, endsStream: Bool) {
        let length: Int64 = endsStream ? max(0, findings.contentLength) : findings.contentLength
        // In HTTP/1.1, only a chunked body can have trailers.
        if !endsStream, message.allowsChunks, length < 0 || findings.declaresTrailers {
            text.append(literal: "transfer-encoding: chunked\r\n")
            return message.beginBody(.chunked, length: length)
        }
        if length >= 0 { writeLength(length) }
        message.beginBody(length >= 0 ? .length : .untilClose, length: length)
    }

    private mutating func writeLength(_ length: Int64) {
        text.append(literal: "content-length: ")
        var unit: Int64 = 1
        while unit <= length / 10 { unit *= 10 }
        while unit > 0 {
            text.append(0x30 + UInt8(length / unit % 10))
            unit /= 10
        }
        text.append(literal: "\r\n")
    }
}

extension [UInt8] {
    fileprivate mutating func append(_ bytes: Span<UInt8>) {
        unsafe bytes.withUnsafeBufferPointer { unsafe append(contentsOf: $0) }
    }

    fileprivate mutating func append(_ source: borrowing [UInt8], _ range: Range<Int>) {
        append(source.span.extracting(range))
    }

    fileprivate mutating func append(literal: StaticString) {
        unsafe append(contentsOf: UnsafeBufferPointer(start: literal.utf8Start, count: literal.utf8CodeUnitCount))
    }
}
