import HTTP1

/// Chooses the moment of the GOAWAY that asks a client to leave its connection; times are in milliseconds.
///
/// httpx and Java 17 fail every request that is under way when a GOAWAY arrives, whatever stream it names. The frame
/// therefore goes into a pause between requests, unless the client keeps its connection busy.
public struct Retirement: Sendable {
    /// How long a new connection may take to send its first request.
    public static let firstRequestWait: Int64 = 1000
    /// The most time that a client gets to process its last response.
    public static let longestSettling: Int64 = 50
    /// The same for a client whose requests overlap, and whose pauses are therefore unpredictable.
    public static let overlapSettling: Int64 = 10
    /// How long a client may keep opening overlapping streams; less than the first hold of a drain.
    public static let overlapWait: Int64 = 400

    /// Whether an idle connection is closed without a GOAWAY.
    ///
    /// httpx 0.23 keeps a connection on which it has read one, and fails every further request. It replaces a closed one.
    public private(set) var omitsGoAway: Bool = false
    private var since: Int64?
    /// When the newest stream was opened; nil before the first.
    private var opened: Int64?
    /// How long the connection was idle before that; nil if another stream was open.
    private var pause: Int64?

    /// The state of a new connection.
    public init() {}

    /// The connection is to end; a repeated call changes nothing.
    public mutating func begin(now: Int64) { since = since ?? now }

    /// The connection may stay after all.
    public mutating func cancel() { since = nil }

    /// The client has opened a stream; `idleSince` is nil if it has others.
    public mutating func noteStream(idleSince: Int64?, now: Int64) {
        // The time before the first request tells nothing of the client's pace.
        pause = idleSince.map { opened == nil ? 2 * Self.longestSettling : now - $0 }
        opened = now
    }

    /// The client has sent a header field.
    public mutating func noteField(name: Span<UInt8>, value: Span<UInt8>) {
        guard FieldSyntax.equals(name, "user-agent") else { return }
        omitsGoAway = Self.starts(value, with: "python-httpx/0.23.")
    }

    private static func starts(_ bytes: Span<UInt8>, with prefix: String) -> Bool {
        guard bytes.count >= prefix.utf8.count else { return false }
        for (index, byte) in prefix.utf8.enumerated() where bytes[index] != byte { return false }
        return true
    }

    /// When to send the GOAWAY; `.max` for not yet.
    ///
    /// `idleSince` is nil while the connection has streams.
    public func due(idleSince: Int64?) -> Int64 {
        guard let since else { return .max }
        guard let idleSince else {
            guard let opened, pause == nil, opened >= since + Self.overlapWait else { return .max }
            return opened
        }
        guard opened != nil else { return idleSince + Self.firstRequestWait }
        return idleSince + (pause.map { min($0 / 2, Self.longestSettling) } ?? Self.overlapSettling)
    }

    /// Whether the GOAWAY must leave with the end of the last response, because the next request follows at once.
    public var followsResponse: Bool { since != nil && !omitsGoAway && pause.map { $0 < 2 } == true }

    /// Whether a stream is likely to cross the GOAWAY, which then takes two steps (RFC 9113 §6.8).
    public func expectsStreams(at now: Int64) -> Bool {
        pause == nil && opened.map { now - $0 < Self.firstRequestWait } == true
    }
}
