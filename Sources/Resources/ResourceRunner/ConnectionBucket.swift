public import Primitives

/// A TCP connection to a virtual IP.
public struct TrackedConnection: Hashable, Sendable {
    /// The virtual IP and the port on it.
    public let server: Endpoint
    /// The other end, of the same address family.
    public let client: Endpoint

    /// Joins both ends.
    public init(server: Endpoint, client: Endpoint) {
        self.server = server
        self.client = client
    }

    /// The index of its bucket.
    ///
    /// Consecutive ports of one client spread evenly.
    var bucket: UInt8 {
        (client.address.bytes + server.address.bytes).reduce(UInt8(truncatingIfNeeded: client.port >> 8)) {
            $0 &* 31 &+ $1
        } &+ UInt8(truncatingIfNeeded: client.port &+ server.port)
    }
}

/// One of the 256 parts of a node's connection list.
///
/// It replaces the part with the same index.
public struct ConnectionBucket: Hashable, Sendable {
    /// Which part.
    public let index: UInt8
    /// At most `capacity` connections.
    public let connections: [TrackedConnection]

    /// So many IPv6 connections fit one datagram on a path with an MTU of 1280.
    public static let capacity: Int = 28

    /// Joins the parts.
    public init(index: UInt8, connections: [TrackedConnection]) {
        self.index = index
        self.connections = connections
    }
}
