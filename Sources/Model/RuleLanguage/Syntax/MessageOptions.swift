/// A `Content-Encoding` that the proxy can apply.
public enum CompressionAlgorithm: UInt8, CaseIterable, Hashable, Sendable, BitwiseCopyable {
    case gzip, deflate, rawDeflate

    /// Its name in `Accept-Encoding` and `Content-Encoding`.
    public var token: String { self == .gzip ? "gzip" : "deflate" }
}

/// The `compression` lines of a listener or pool.
public struct Compression: Hashable, Sendable {
    /// `algo`.
    public var algorithms: [CompressionAlgorithm] = []
    /// `type`: the starts of content types, in lower case; empty for all.
    public var types: [String] = []
    /// `offload`: servers do not see `Accept-Encoding`.
    public var offloads: Bool = false
}

/// The parameters that `forwarded` puts into the header of RFC 7239.
public struct ForwardedParameters: Hashable, Sendable {
    /// `proto`.
    public var hasProtocol: Bool = false
    /// `host` or `host-expr`.
    public var host: Expression?
    /// `by` or `by-expr`.
    public var proxy: Expression?
    /// `by_port` or `by_port-expr`.
    public var proxyPort: Expression?
    /// `for` or `for-expr`.
    public var client: Expression?
    /// `for_port` or `for_port-expr`.
    public var clientPort: Expression?
}
