import Balancing
import CLinux
import CTLS
import LoadBalancerModel
import ProxyControl
import ProxyProtocol

/// Opening a server connection: connect, PROXY header, TLS handshake, first bytes.
extension Loop {
    /// Starts an attempt on a new connection to the stream's server.
    ///
    /// An HTTP request must be held.
    mutating func connect(_ stream: StreamPointer) {
        guard !routes.isSuspect(stream.pointee.server, at: now) else { return awaitVerdict(stream) }
        stream.pointee.beginConnecting()
        stream.client.pointee.deadline = .max
        let server: ServerPointer = routes.server(of: stream)
        guard server.pointee.family != 0 else { return failAttempt(stream, .connectUnreachable) }
        if server.pointee.multiplexes, joinConnection(stream) { return }
        guard let upstream = openUpstream(stream, server) else { return }
        let fd: Int32 = upstream.pointee.fd
        _ = haven_setsockopt_int(fd, Int32(IPPROTO_TCP), TCP_NODELAY, 1)
        if server.pointee.family != AF_UNIX { server.pointee.probes.apply(toNew: fd) }
        let hasFirstBytes: Bool = stream.pointee.held.base != nil && !server.pointee.hasPreface
        // The first bytes can carry the last ACK of the TCP handshake.
        if hasFirstBytes { _ = haven_setsockopt_int(fd, Int32(IPPROTO_TCP), TCP_QUICKACK, 0) }
        let result: Int = ServerSocket.connect(fd, to: server, for: stream.client, routes)
        guard result >= 0 || result == -Int(EINPROGRESS) else { return failAttempt(stream, error: -result) }
        let timeout: Int64 = attemptTimeout(stream)
        wheel.set(upstream, now + timeout)
        // A connection within this host is open by now, so sending at once saves an iteration.
        if hasFirstBytes { return sendHeld(stream, upstream) }
        poller.register(upstream)
        if result == 0 { serveConnecting(stream, upstream) }
    }

    /// Creates a socket with its slot and attaches it to the stream; nil if the attempt has failed instead.
    private mutating func openUpstream(_ stream: StreamPointer, _ server: ServerPointer) -> SlotPointer? {
        var result: Int = ServerSocket.open(server.pointee.family)
        if result == -Int(EMFILE), let oldest = idle.anyOldest() {
            closeIdle(oldest)
            result = ServerSocket.open(server.pointee.family)
        }
        guard result >= 0 else {
            failAttempt(stream, error: -result)
            return nil
        }
        guard let upstream = slab.take() else {
            _ = haven_close(Int32(result))
            failAttempt(stream, .noDescriptors)
            return nil
        }
        upstream.pointee.kind = .server
        upstream.pointee.fd = Int32(result)
        upstream.pointee.server = stream.pointee.server
        upstream.pointee.way = server.pointee.way
        if server.pointee.header != nil { upstream.pointee.clientAddress = stream.client.pointee.clientAddress }
        upstream.pointee.started = now
        upstream.pointee.beginConnecting()
        attach(upstream, to: stream)
        counters.traffic.add(.connectionAttempts, for: stream)
        return upstream
    }

    /// Fails the attempt with the reason that an error number stands for.
    private mutating func failAttempt(_ stream: StreamPointer, error: Int) {
        let server: ServerPointer = routes.server(of: stream)
        let path: ByteView = routes.text(server.pointee.path)
        let reason: AnswerReason = withUnsafeBytes(of: server.pointee.address) { raw in
            let network: UnsafeRawBufferPointer = .init(rebasing: raw[..<Int(server.pointee.addressLength)])
            return ConnectFailure.reason(Int32(error), connectingTo: path.isEmpty ? network : .init(path))
        }
        failAttempt(stream, reason)
    }

    /// An event on a connection that is being opened.
    mutating func serveConnecting(_ stream: StreamPointer, _ upstream: SlotPointer) {
        let server: ServerPointer = routes.server(of: stream)
        // The result of sending shows whether the connection is open.
        if stream.pointee.held.base != nil, !server.pointee.hasPreface { return sendHeld(stream, upstream) }
        let error: Int = abs(haven_getsockopt_int(upstream.pointee.fd, SOL_SOCKET, SO_ERROR))
        guard error == 0 else { return failAttempt(stream, error: error) }
        guard !upstream.has(.failed) else { return failAttempt(stream, .connectRefused) }
        if let version = server.pointee.header,
            !ServerSocket.sendProxyHeader(
                version,
                of: stream.client,
                to: upstream,
                beforePreface: server.pointee.hasPreface
            )
        {
            return failAttempt(stream, .connectRefused)
        }
        if server.pointee.isEncrypted { startServerHandshake(stream, upstream) } else { connected(stream, upstream) }
    }

    // MARK: TLS

    private mutating func startServerHandshake(_ stream: StreamPointer, _ upstream: SlotPointer) {
        let server: ServerPointer = routes.server(of: stream)
        upstream.pointee.beginHandshake()
        guard let context = server.pointee.tls else { return failAttempt(stream, .tlsFilesUnusable) }
        guard transport.startTLS(upstream, context, accepts: false), let session = upstream.pointee.tls else {
            return failAttempt(stream, .noMemory)
        }
        guard ServerSocket.prepare(session, for: stream, routes) else { return failAttempt(stream, .handshakeFailed) }
        if server.pointee.multiplexes, stream.pointee.needsHTTP1 {
            let protocols: StaticString = "\u{8}http/1.1"
            guard SSL_set_alpn_protos(session, protocols.utf8Start, UInt32(protocols.utf8CodeUnitCount)) == 0 else {
                return failAttempt(stream, .noMemory)
            }
        }
        continueServerHandshake(stream, upstream)
    }

    mutating func continueServerHandshake(_ stream: StreamPointer, _ upstream: SlotPointer) {
        guard let session = upstream.pointee.tls else { return }
        switch haven_tls_handshake(session) {
        case 1:
            haven_tls_note_resumed(session)
            counters.traffic.noteHandshake(session, for: stream, now: now)
            connected(stream, upstream)
        case -Int(EAGAIN):
            upstream.acknowledge()
            poller.register(upstream)
        default:
            log.noteFailedHandshake(server: upstream, for: stream, now: now)
            failAttempt(stream, .handshakeFailed)
        }
    }

    // MARK: First bytes

    /// The connection is ready for application data.
    private mutating func connected(_ stream: StreamPointer, _ upstream: SlotPointer) {
        if stream.has(.http), startServerConnection(stream, upstream) { return }
        if stream.pointee.held.base != nil { return sendHeld(stream, upstream) }
        health.noteConnected(upstream.pointee.server, begun: upstream.pointee.started, now: now, routes)
        startTunnel(stream, upstream)
    }

    /// Sends the held request, or the first bytes of a TCP stream.
    ///
    /// Waits for an event if the connection is not open yet.
    private mutating func sendHeld(_ stream: StreamPointer, _ upstream: SlotPointer) {
        guard var base = stream.pointee.held.base else { return failAttempt(stream, .connectRefused) }
        var count: Int = stream.pointee.held.count
        // The PROXY header has gone ahead if the connection has a preface. Otherwise both are sent in one write.
        let server: ServerPointer = routes.server(of: stream)
        if let version = server.pointee.header, !server.pointee.hasPreface, upstream.pointee.layer == nil {
            let header: ProxyHeaderBytes = stream.client.connectionEnds().encoded(version)
            precondition(header.count + count <= ProxyLimits.scratchBytes)
            for index in 0..<header.count { transport.scratch[index] = header.bytes[index] }
            (transport.scratch + header.count).update(from: base, count: count)
            (base, count) = (transport.scratch, header.count + count)
        }
        let sent: Int = upstream.transmit(base, count)
        if sent == -Int(EAGAIN) || sent == -Int(EINTR) { return poller.register(upstream) }
        guard sent > 0 else {
            // A TLS 1.3 server rejects a client certificate after the handshake has ended on this side.
            return upstream.pointee.tls != nil
                ? failAttempt(stream, .handshakeFailed) : failAttempt(stream, error: -sent)
        }
        health.noteConnected(upstream.pointee.server, begun: upstream.pointee.started, now: now, routes)
        if sent < count {
            upstream.pointee.output = transport.buffer(copying: base + sent, count - sent)
            poller.register(upstream)
        } else {
            poller.registerInput(upstream)
        }
        if stream.has(.http) { startForwarding(stream, upstream) } else { startTunnel(stream, upstream) }
    }
}
