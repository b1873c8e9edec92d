import CLinux
import CTLS
import LoadBalancerModel
import ProxyProtocol

/// The steps of opening a server connection that need no state of a loop.
enum ServerSocket {
    static func open(_ family: Int32) -> Int {
        guard family == AF_UNIX else { return haven_tcp_socket(family) }
        return haven_socket(family, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue), 0)
    }

    /// Returns 0 if the connection is open at once, as one to a Unix socket always is.
    static func connect(_ fd: Int32, to server: ServerPointer, for client: SlotPointer, _ routes: Routes) -> Int {
        if server.pointee.family == AF_UNIX {
            let path: ByteView = routes.text(server.pointee.path)
            return haven_connect(fd, path.baseAddress, socklen_t(path.count))
        }
        var address: InlineArray<28, UInt8> = server.pointee.address
        if let offset: Int32 = server.pointee.portOffset, case let base = client.connectionEnds().destination.port,
            base != 0
        {
            // Both families have the port in these bytes.
            let port: UInt16 = base &+ UInt16(truncatingIfNeeded: offset)
            (address[2], address[3]) = (UInt8(port >> 8), UInt8(port & 0xFF))
        }
        return withUnsafeBytes(of: address) { raw in
            haven_connect(fd, raw.baseAddress, server.pointee.addressLength)
        }
    }

    /// Sends the header on its own; false if the socket does not take all of it.
    static func sendProxyHeader(
        _ version: ProxyHeaderVersion,
        of client: SlotPointer,
        to upstream: SlotPointer,
        beforePreface: Bool
    ) -> Bool {
        let header: ProxyHeaderBytes = client.connectionEnds().encoded(version)
        // It shares a segment with a handshake, or with data that the client has sent already.
        let hasMore: Bool = beforePreface || (client.pointee.layer == nil && client.peek() > 0)
        return withUnsafeBytes(of: header.bytes) { raw in
            haven_send(upstream.pointee.fd, raw.baseAddress, header.count, hasMore ? Int32(MSG_MORE) : 0)
                == header.count
        }
    }

    /// Sets the server name of a TLS handshake, and the session to resume; false if the name is refused.
    static func prepare(_ session: OpaquePointer, for stream: StreamPointer, _ routes: Routes) -> Bool {
        let server: ServerPointer = routes.server(of: stream)
        if server.pointee.computesName {
            // A resumed session would have been verified for another name.
            let name: [CChar] = computedName(of: stream)
            return name.isEmpty || haven_tls_set_server_name(session, name) == 1 && SSL_set1_host(session, name) == 1
        }
        haven_tls_resume(session)
        // The name ends with a zero byte.
        let name: ByteView = routes.text(server.pointee.serverName)
        guard name.count > 1, let base: UnsafePointer<UInt8> = name.baseAddress else { return true }
        return haven_tls_set_server_name(session, UnsafeRawPointer(base).assumingMemoryBound(to: CChar.self)) == 1
    }

    /// Whether an open connection to the stream's server has the source and the server name that the stream needs.
    static func suits(_ socket: SlotPointer, _ stream: StreamPointer, _ routes: Routes) -> Bool {
        let namesSource: Bool = routes.server(of: stream).pointee.header != nil
        if namesSource, socket.pointee.clientAddress != stream.client.pointee.clientAddress { return false }
        guard routes.server(of: stream).pointee.computesName, let session: OpaquePointer = socket.pointee.tls else {
            return true
        }
        let wanted: [CChar] = computedName(of: stream)
        guard let name: UnsafePointer<CChar> = SSL_get_servername(session, TLSEXT_NAMETYPE_host_name) else {
            return wanted.isEmpty
        }
        return !wanted.isEmpty && strcmp(name, wanted) == 0
    }

    private static func computedName(of stream: StreamPointer) -> [CChar] {
        stream.pointee.ruleState?.takeUnretainedValue().serverName ?? []
    }
}
