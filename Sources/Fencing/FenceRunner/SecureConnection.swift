internal import CLinux
internal import CTLS
internal import FenceProtocol
internal import LinuxIO
internal import Primitives
internal import Supervision
internal import TLSClient

/// A connection to a service: TCP, TLS 1.2 or later, and nothing is sent before the other end has proven to be the right
/// one.
final class SecureConnection: Wire {
    private let loop: EventLoop
    private let trust: ServiceTrust
    private let handler: (PowerInput) -> Void
    private let socket: Descriptor
    private let session: TLSSession
    private var stage = Stage.connecting
    private var unsent: [UInt8] = []
    private var watch: EventLoop.Token?
    private var interest = Poller.Interest.write

    private enum Stage {
        case connecting, shakingHands, open, closed
    }

    /// How much is read at a time: a record of TLS.
    private static let readSize = 16_384

    /// Begins to connect; the loop keeps it alive until it has ended or was closed.
    init(
        to address: Endpoint,
        _ context: ServiceContext,
        on loop: EventLoop,
        handler: @escaping (PowerInput) -> Void
    ) throws(SystemError) {
        self.loop = loop
        self.handler = handler
        trust = context.trust
        let socket = try StreamSocket.connect(to: address)
        guard let session = TLSSession(context: context.pointer, socket: socket.number, serverName: context.serverName)
        else { throw SystemError(call: "SSL_new", code: ENOMEM) }
        self.socket = socket
        self.session = session
        watch = try loop.watch(self.socket.number, interest) { self.ready($0) }
    }

    /// Sends; what does not go at once follows as soon as it can.
    func send(_ bytes: [UInt8]) {
        guard stage == .open else { return }
        unsent += bytes
        flush()
        arm()
    }

    /// Says good-bye, and nothing more is reported.
    func close() {
        if stage == .open { session.shutDown() }
        leave()
    }

    private func leave() {
        stage = .closed
        loop.remove(watch)
        watch = nil
    }

    private func ready(_ event: Poller.Event) {
        if event.writable { session.noteWritable() }
        if stage == .connecting {
            let code = StreamSocket.error(of: socket.number)
            guard code == 0 else { return end(SystemError(call: "connect", code: code).reason) }
            stage = .shakingHands
        }
        if stage == .shakingHands { shakeHands() }
        if stage == .open {
            flush()
            read()
        }
        arm()
    }

    private func shakeHands() {
        let result = session.handshake()
        if result == -Int(EAGAIN) { return }
        guard result == 1 else { return end("TLS connection failed: \(Self.reason(result))") }
        if let doubt = trust.doubt(session.pointer) {
            close()
            return handler(.untrusted(doubt))
        }
        stage = .open
        handler(.connected)
    }

    private func flush() {
        while stage == .open, !unsent.isEmpty {
            let count = session.write(unsent, unsent.count)
            if count == -Int(EAGAIN) { return }
            guard count > 0 else { return end(Self.reason(count)) }
            unsent.removeFirst(count)
        }
    }

    private func read() {
        var buffer = [UInt8](repeating: 0, count: Self.readSize)
        while stage == .open {
            let count = session.read(&buffer, buffer.count)
            if count == -Int(EAGAIN) { return }
            guard count > 0 else { return end(count == 0 ? "the service closed the connection" : Self.reason(count)) }
            handler(.received(Array(buffer.prefix(count))))
        }
    }

    private func end(_ reason: String) {
        // A session that has failed is told nothing more.
        leave()
        handler(.disconnected(reason))
    }

    /// Waits for room only while something wants it.
    private func arm() {
        guard stage != .closed else { return }
        let wanted = session.waitsToWrite ? [.read, .write] : Poller.Interest.read
        guard wanted != interest else { return }
        interest = wanted
        loop.remove(watch)
        do throws(SystemError) {
            watch = try loop.watch(socket.number, wanted) { self.ready($0) }
        } catch { end(error.description) }
    }

    /// What libssl says of a failure, or the kernel.
    private static func reason(_ result: Int) -> String {
        let code = ERR_peek_last_error()
        ERR_clear_error()
        if code != 0, let text = ERR_reason_error_string(code) { return String(cString: text) }
        return SystemError(call: "TLS", code: Int32(-result)).reason
    }
}
