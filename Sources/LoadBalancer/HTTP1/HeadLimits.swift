/// How much of a message head a listener accepts.
public struct HeadBounds: Hashable, Sendable {
    /// The longest head, from the first byte of its first line to the empty line; up to `HeadLimits.longestHead`.
    public let bytes: Int
    /// The most field lines; up to `HeadLimits.mostFields`.
    public let fields: Int

    /// The most that any listener accepts: the bounds for a head that rules have changed.
    public static let widest: HeadBounds = HeadBounds(bytes: .max, fields: .max)

    /// States both; what is beyond the limits is as much as they allow.
    public init(bytes: Int = HeadLimits.headBytes, fields: Int = HeadLimits.fields) {
        self.bytes = min(bytes, HeadLimits.longestHead)
        self.fields = min(fields, HeadLimits.mostFields)
    }
}

/// How much of a message head is accepted; one table for requests and responses.
public enum HeadLimits {
    /// The longest name of a protocol in an Upgrade field.
    static let upgradeBytes = 64
    /// The longest head where nothing else is said; longer ones are refused with 431.
    public static let headBytes = 16_384
    /// The longest head that can be allowed.
    public static let longestHead = 1_048_576
    /// The most field lines where nothing else is said (HAProxy's `tune.http.maxhdr` allows 101).
    public static let fields = 100
    /// The most that can be allowed.
    public static let mostFields = 1024
    /// A head with more fields than this may have only `connectionOptions` items in its Connection fields.
    static let manyFields: Int = 250
    static let connectionOptions: Int = 64
    /// The longest method; registered ones have 17 letters at most.
    public static let methodBytes = 24
    /// The longest chunk-size line or trailer line.
    public static let chunkLineBytes = 1024
    /// All trailer lines of a message together.
    public static let trailerBytes = 8192
    /// How many bytes rewriting may add to a head: a forwarded address, a cookie, framing and connection lines.
    public static let addedBytes = 1024
}
