public import Primitives

/// A Unix socket on which a listener listens, on every node its own: `unix@PATH` of a haproxy.cfg `bind` line.
public struct LocalBind: Hashable, Codable, Sendable {
    /// An absolute path, or `@NAME` in the abstract namespace.
    public var path: String
    /// Who may connect, as for `chmod`; nil: ``usualMode``.
    public var mode: UInt16?
    /// The owner's name; nil: root.
    public var user: String?
    /// The group's name; nil: root.
    public var group: String?

    /// The owner and the group.
    public static let usualMode: UInt16 = 0o660

    /// A socket with the usual rights.
    public init(path: String) { self.path = path }
}

/// Where a listener listens.
public enum ListeningPlace: Hashable, Codable, Sendable, CustomStringConvertible {
    /// At an address.
    case network(Endpoint)
    /// At a Unix socket with this path.
    case local(String)

    private enum Key: String, CodingKey { case path }

    /// Reads an endpoint as such, and a path by its name.
    public init(from decoder: any Decoder) throws {
        if let path = try decoder.container(keyedBy: Key.self).decodeIfPresent(String.self, forKey: .path) {
            self = .local(path)
        } else {
            self = .network(try Endpoint(from: decoder))
        }
    }

    /// Writes what `init(from:)` reads: an endpoint is as it was before there were paths.
    public func encode(to encoder: any Encoder) throws {
        switch self {
        case .network(let endpoint): try endpoint.encode(to: encoder)
        case .local(let path):
            var container = encoder.container(keyedBy: Key.self)
            try container.encode(path, forKey: .path)
        }
    }

    /// Whether it is a Unix socket.
    public var isLocal: Bool {
        if case .local = self { true } else { false }
    }

    /// Whether it is a Unix socket in the abstract namespace, which has no file.
    public var isAbstract: Bool {
        if case .local(let path) = self { AbstractSocket.matches(path) } else { false }
    }

    /// `192.0.2.7:80`, `unix@/run/web.sock` or `abns@web`.
    public var description: String {
        switch self {
        case .network(let endpoint): endpoint.description
        case .local(let path): AbstractSocket.address(of: path) ?? "unix@\(path)"
        }
    }
}

extension Listener {
    /// All places where it listens.
    public var places: [ListeningPlace] {
        binds.map(ListeningPlace.network) + (localBinds ?? []).map { .local($0.path) }
    }
}
