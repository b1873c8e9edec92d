/// Where a server is reached.
public enum ServerPlace: Hashable, Sendable, CustomStringConvertible {
    /// Over the network, or at an address of the node itself.
    case network(Endpoint)
    /// At a Unix socket with this path, on every node its own.
    case local(String)

    /// The same machine at another port, or the place itself for nil; nil where there are no ports.
    public func at(port: UInt16?) -> ServerPlace? {
        guard let port else { return self }
        guard case .network(let endpoint) = self else { return nil }
        return .network(Endpoint(address: endpoint.address, port: port))
    }

    /// `192.0.2.7:80`, a path, or `abns@NAME` for the path `@NAME`.
    public var description: String {
        switch self {
        case .network(let endpoint): endpoint.description
        case .local(let path): AbstractSocket.address(of: path) ?? path
        }
    }
}
