public import HTTP1

/// Why a message that arrives over HTTP/2 cannot be relayed.
public enum MessageFault: Error, Sendable {
    /// It is malformed (RFC 9113 §8.1.1).
    case malformed
    /// Its header list exceeds the limit.
    case tooLong
    /// It is a CONNECT request.
    case tunnel
}

/// Checks the order and length of what arrives on one stream, and knows the framing of its HTTP/1.1 form.
public struct InboundMessage: Sendable {
    /// What may arrive next.
    public enum Phase: UInt8, Sendable {
        /// A request head, or an interim or final response head.
        case head
        /// DATA frames or trailers.
        case body
        /// Nothing.
        case ended
    }

    /// The most interim responses before a final one.
    static let mostInterims: UInt8 = 64

    /// Whether it is a request.
    public let isRequest: Bool
    /// What may arrive next.
    public private(set) var phase: Phase = .head
    /// How the body ends in the HTTP/1.1 form; valid after the final head.
    public private(set) var framing: Framing = .none
    /// Request: whether its method is HEAD.
    ///
    /// Response: whether it answers such a request.
    public internal(set) var isHeadMethod: Bool
    /// Request: whether it has `te: trailers`.
    public internal(set) var acceptsTrailers: Bool = false
    /// Request: whether it has an `expect` field.
    public internal(set) var hasExpectation: Bool = false
    /// False for a response to an HTTP/1.0 client.
    let allowsChunks: Bool
    /// The DATA bytes that must still arrive; -1 if any number may.
    private var remaining: Int64 = -1
    private var interims: UInt8 = 0

    /// A request of which nothing has arrived.
    public static var request: InboundMessage {
        InboundMessage(isRequest: true, isHeadMethod: false, allowsChunks: true)
    }

    /// A response of which nothing has arrived.
    public static func response(toHead: Bool, allowsChunks: Bool) -> InboundMessage {
        InboundMessage(isRequest: false, isHeadMethod: toHead, allowsChunks: allowsChunks)
    }

    private init(isRequest: Bool, isHeadMethod: Bool, allowsChunks: Bool) {
        self.isRequest = isRequest
        self.isHeadMethod = isHeadMethod
        self.allowsChunks = allowsChunks
    }

    /// Whether the HTTP/1.1 form would look complete although the stream has not ended.
    ///
    /// Its last byte must be withheld, because more DATA would make the message malformed.
    public var awaitsEnd: Bool { phase == .body && remaining == 0 && (framing == .length || framing == .none) }

    /// Accounts for the payload of a DATA frame.
    public mutating func receiveData(count: Int) throws(MessageFault) {
        guard phase == .body else { throw .malformed }
        if remaining < 0 { return }
        guard count <= remaining else { throw .malformed }
        remaining -= Int64(count)
    }

    /// Accounts for END_STREAM.
    public mutating func receiveEnd() throws(MessageFault) {
        guard phase == .body, remaining <= 0 else { throw .malformed }
        phase = .ended
    }

    /// Ends a body that lacks some of its declared bytes; false if it lacks none.
    public mutating func abandonBody() -> Bool {
        guard phase == .body, remaining > 0 else { return false }
        phase = .ended
        return true
    }

    /// Writes the line that precedes a chunk of `count` bytes.
    public static func writeChunkSize(_ count: Int, into out: inout HeadWriter) {
        var shift: Int = max(0, Int.bitWidth - 1 - count.leadingZeroBitCount) & ~3
        while shift >= 0 {
            let digit: UInt8 = UInt8((count >> shift) & 15)
            out.append(digit < 10 ? 0x30 + digit : 0x57 + digit)
            shift -= 4
        }
        out.append("\r\n")
    }

    mutating func receiveInterim() throws(MessageFault) {
        guard interims < Self.mostInterims else { throw .malformed }
        interims += 1
    }

    mutating func beginBody(_ framing: Framing, length: Int64) {
        (phase, self.framing, remaining) = (.body, framing, length)
    }
}
