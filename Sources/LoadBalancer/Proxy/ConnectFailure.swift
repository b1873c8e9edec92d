import CLinux
import LinuxIO
import Primitives
import ProxyControl

/// Tells a server's failure from a shortage on this host, for client traffic and health checks alike.
enum ConnectFailure {
    /// The cause of a failed `socket`, `connect` or first `send`.
    ///
    /// - Parameters:
    ///   - code: The error number, positive.
    ///   - address: The server's socket address.
    /// - Returns: The reason code.
    static func reason(_ code: Int32, connectingTo address: UnsafeRawBufferPointer) -> AnswerReason {
        let family: Int32 = address.isEmpty ? AF_UNSPEC : Int32(address.loadUnaligned(as: sa_family_t.self))
        switch code {
        case EMFILE, ENFILE: return .noDescriptors
        // ENOSPC is epoll's limit on watched descriptors.
        case ENOMEM, ENOBUFS, ENOSPC: return .noMemory
        // At a Unix socket this means that the server's accept queue is full.
        case EAGAIN: return family == AF_UNIX ? .connectRefused : .noSourcePort
        case EADDRNOTAVAIL, EADDRINUSE: return hasSourceAddress(family, address) ? .noSourcePort : .connectUnreachable
        case ETIMEDOUT: return .connectTimeout
        case ECONNREFUSED, ECONNRESET, EPIPE, ENOENT: return .connectRefused
        default: return .connectUnreachable
        }
    }

    /// The same for the place of a health check.
    static func reason(_ code: Int32, connectingTo place: ServerPlace) -> AnswerReason {
        let address: SocketAddress? =
            switch place {
            case .network(let endpoint): SocketAddress(endpoint)
            case .local(let path): SocketAddress(listenerPath: path)
            }
        guard let address else { return .connectUnreachable }
        return address.withRaw { reason(code, connectingTo: UnsafeRawBufferPointer(start: $0, count: Int($1))) }
    }

    /// `connect` gives the same error for no free port as for no source address, as on a host without IPv6.
    ///
    /// Connecting a UDP socket picks the address in the same way, and sends nothing.
    private static func hasSourceAddress(_ family: Int32, _ address: UnsafeRawBufferPointer) -> Bool {
        guard family == AF_INET || family == AF_INET6 else { return false }
        let socket: Int = haven_socket(family, Int32(SOCK_DGRAM.rawValue), 0)
        guard socket >= 0 else { return true }
        defer { _ = haven_close(Int32(socket)) }
        let result: Int = haven_connect(Int32(socket), address.baseAddress, socklen_t(address.count))
        return result >= 0 || result == -Int(EAGAIN)
    }
}

extension AnswerReason {
    /// Whether this host lacked a resource, which never counts against a server.
    var isLocalShortage: Bool { self == .noDescriptors || self == .noMemory || self == .noSourcePort }
}
