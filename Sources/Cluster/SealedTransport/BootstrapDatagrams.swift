internal import Bytes
internal import Cryptography
public import Primitives
public import TransportCore

/// One bootstrap query in a join request, sealed under the shared secret with fresh keys.
public struct BootstrapExchange {
    /// What to send.
    public let datagram: [UInt8]
    private let secret: SecretBytes
    private let attempt: Random128

    /// Nil if libcrypto fails.
    public init?(_ query: BootstrapQuery, secret: [UInt8]) {
        self.secret = SecretBytes(secret)
        attempt = Random128(high: .random(in: 0...UInt64.max), low: .random(in: 0...UInt64.max))
        let content: JoinRequestContent = JoinRequestContent(part: 0, payload: query.encoded)
        guard let keys: JoinKeys = try? JoinKeys(secret: self.secret, attempt: attempt),
            let sealed: [UInt8] = try? keys.requests.sealed(.bootstrap(.joinRequest, attempt), content.encode)
        else { return nil }
        datagram = sealed
    }

    /// The answer in a datagram; nil unless it is to this very query.
    public func answer(in bytes: [UInt8]) -> BootstrapAnswer? {
        guard let header: JoinHeader = try? JoinHeader(parsing: bytes.span.bytes), header.kind == .joinResponse,
            header.attempt == attempt
        else { return nil }
        if let answer: BootstrapAnswer = open(bytes, header, secret) { return answer }
        guard case .otherSecret(let isMember)? = open(bytes, header, JoinKeys.publicSecret) else { return nil }
        return .otherSecret(isMember: isMember)
    }

    private func open(_ bytes: [UInt8], _ header: JoinHeader, _ secret: SecretBytes) -> BootstrapAnswer? {
        var buffer: [UInt8] = bytes
        guard let keys: JoinKeys = try? JoinKeys(secret: secret, attempt: attempt),
            let range: Range<Int> = try? keys.responses.opened(header, &buffer, count: bytes.count),
            let content: JoinResponseContent = try? JoinResponseContent(parsing: buffer.span.bytes.extracting(range))
        else { return nil }
        return BootstrapAnswer(parsing: content.bytes)
    }
}

/// Opens bootstrap queries, at a bounded rate.
public struct BootstrapResponder {
    /// A query that awaits its answer.
    public struct Request {
        /// Nil if it was sealed under another secret.
        public let query: BootstrapQuery?
        fileprivate let secret: SecretBytes
        fileprivate let attempt: Random128

        /// The reply, which is never larger than the query; nil if libcrypto fails.
        public func sealing(_ answer: BootstrapAnswer) -> [UInt8]? {
            guard let content: JoinResponseContent = JoinResponseContent(document: answer.encoded, part: 0),
                let keys: JoinKeys = try? JoinKeys(secret: secret, attempt: attempt)
            else { return nil }
            return try? keys.responses.sealed(.bootstrap(.joinResponse, attempt), content.encode)
        }
    }

    private let secret: SecretBytes
    private var limit: RateLimit = RateLimit(perSecond: JoinLimit.requestsPerSecond)

    /// Answers the holders of this secret.
    public init(_ secret: [UInt8]) { self.secret = SecretBytes(secret) }

    /// Opens a datagram in place; nil if it is no query, or one too many.
    public mutating func open(_ buffer: inout [UInt8], count: Int, now: Instant) -> Request? {
        guard BootstrapQuery.isCarried(by: buffer, count: count), limit.take(now: now),
            let header: JoinHeader = try? JoinHeader(parsing: buffer.span.bytes.extracting(first: count)),
            let keys: JoinKeys = try? JoinKeys(secret: secret, attempt: header.attempt)
        else { return nil }
        guard let range: Range<Int> = try? keys.requests.opened(header, &buffer, count: count) else {
            return Request(query: nil, secret: JoinKeys.publicSecret, attempt: header.attempt)
        }
        let content: JoinRequestContent? = try? JoinRequestContent(parsing: buffer.span.bytes.extracting(range))
        return content.flatMap { BootstrapQuery(parsing: $0.payload) }
            .map { Request(query: $0, secret: secret, attempt: header.attempt) }
    }
}

extension JoinKeys {
    /// Seals the one answer that its sender cannot authenticate.
    fileprivate static var publicSecret: SecretBytes { SecretBytes("haven bootstrap: another secret".utf8) }
}

extension JoinHeader {
    /// The whole nonce is random, because a repeated query is answered again under the same key.
    fileprivate static func bootstrap(_ kind: DatagramKind, _ attempt: Random128) -> JoinHeader {
        JoinHeader(
            kind: kind,
            token: BootstrapQuery.token,
            attempt: attempt,
            counter: .random(in: 1...UInt64.max),
            salt: .random(in: 0...UInt32.max)
        )
    }
}
