import CLinux
import CTLS
import LinuxIO
import Primitives
import TLSClient

/// The socket of one request of the failover test, with TLS where the listener has it.
final class ProbeConnection {
    /// How a request ended.
    enum Outcome: Equatable {
        case answered
        case failed(String)
    }

    private enum Stage {
        case connecting, handshake, open
    }

    /// The index of its target.
    let index: Int
    let began: Instant
    /// When the connection was ready for the request.
    private(set) var opened: Instant?
    private(set) var exchange: ProbeExchange

    private let target: ProbeTarget
    private let socket: Descriptor
    private let session: TLSSession?
    private var stage: Stage = .connecting
    private var unsent: [UInt8] = []

    /// The size of a TLS record.
    private static let readSize: Int = 16_384
    /// PROXY protocol version 1: the listener uses the connection's own addresses.
    private static let proxyHeader: [UInt8] = Array("PROXY UNKNOWN\r\n".utf8)
    /// An ALPN list in the format of RFC 7301 §3.1.
    private static let http2Protocols: [UInt8] = [2] + Array("h2".utf8)

    var descriptor: Int32 { socket.number }

    /// Starts to connect.
    ///
    /// `context` is an `SSL_CTX`.
    init(_ target: ProbeTarget, index: Int, context: OpaquePointer, now: Instant) throws(SystemError) {
        let socket: Descriptor = try StreamSocket.connect(to: target.socket)
        let session: TLSSession? =
            target.usesTLS ? TLSSession(context: context, socket: socket.number, drainsSocket: true) : nil
        guard session != nil || !target.usesTLS else { throw SystemError(call: "SSL_new", code: ENOMEM) }
        self.socket = socket
        self.session = session
        self.target = target
        self.index = index
        began = now
        var authority: String = "localhost"
        if case .network(let endpoint) = target.socket { authority = "\(endpoint)" }
        exchange = ProbeExchange(target.request, usesTLS: target.usesTLS, authority: authority)
        // A server behind a TCP listener needs ALPN. If this fails, so does the request.
        if case .http2 = target.request, let session {
            _ = SSL_set_alpn_protos(session.pointer, Self.http2Protocols, UInt32(Self.http2Protocols.count))
        }
    }

    /// The outcome of a connection that could not be made.
    static func outcome(ofConnectError code: Int32, to target: ProbeTarget) -> Outcome {
        code == ECONNREFUSED && target.request == .address ? .answered : .failed(reason(-Int(code)))
    }

    /// Continues after an edge-triggered event; nil while the request goes on.
    func advance(now: Instant) -> Outcome? {
        if stage == .connecting {
            let code: Int32 = StreamSocket.error(of: socket.number)
            guard code == 0 else { return Self.outcome(ofConnectError: code, to: target) }
            // A new connection always has buffer space for the header; an error shows at the next read.
            if target.sendsProxyHeader { _ = haven_send(socket.number, Self.proxyHeader, Self.proxyHeader.count, 0) }
            stage = .handshake
        }
        if stage == .handshake {
            let result: Int = session?.handshake() ?? 1
            if result == -Int(EAGAIN) { return nil }
            guard result == 1 else { return .failed("TLS handshake failed") }
            (stage, opened) = (.open, now)
            if let outcome = perform(exchange.connected()) { return outcome }
        }
        return flush() ?? read()
    }

    private func perform(_ step: ProbeExchange.Step) -> Outcome? {
        switch step {
        case .wait:
            return nil
        case .send(let bytes):
            unsent += bytes
            return flush()
        case .end(let failure, let farewell):
            if !farewell.isEmpty { _ = write(farewell) }
            if failure == nil { session?.shutDown() }
            return failure.map(Outcome.failed) ?? .answered
        }
    }

    private func flush() -> Outcome? {
        guard !unsent.isEmpty else { return nil }
        while !unsent.isEmpty {
            let count: Int = write(unsent)
            if count == -Int(EAGAIN) { return nil }
            guard count > 0 else { return .failed(Self.reason(count)) }
            unsent.removeFirst(count)
        }
        return perform(exchange.sent())
    }

    private func write(_ bytes: [UInt8]) -> Int {
        session?.write(bytes, bytes.count) ?? haven_send(socket.number, bytes, bytes.count, 0)
    }

    private func read() -> Outcome? {
        var buffer: [UInt8] = [UInt8](repeating: 0, count: Self.readSize)
        while true {
            let count: Int =
                session?.read(&buffer, Self.readSize) ?? haven_recv(socket.number, &buffer, Self.readSize, 0)
            if count == -Int(EAGAIN) { return nil }
            guard count >= 0 else { return .failed(Self.reason(count)) }
            guard count > 0 else {
                return perform(exchange.closed()) ?? .failed("closed before the answer was complete")
            }
            if let outcome = perform(exchange.received(buffer[..<count])) { return outcome }
        }
    }

    private static func reason(_ result: Int) -> String {
        SystemError(call: "probe", code: Int32(-result)).reason.lowercased()
    }
}
