/// How a server is told of the client before all else: the two versions of HAProxy's PROXY protocol.
public enum ProxyHeaderVersion: String, Codable, Sendable, CaseIterable {
    /// A line of text.
    case v1
    /// A block of bytes.
    case v2
}
