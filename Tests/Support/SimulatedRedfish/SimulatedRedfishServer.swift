internal import CLinux
internal import CTLS
public import LinuxIO
public import Primitives
internal import Supervision
internal import Synchronization

/// A simulated service at a port of HTTPS, on a thread of its own.
public final class SimulatedRedfishServer: Sendable {
    private let port: Port
    private let worker: Worker<Void>

    /// What the thread and its owner share.
    private final class Port: Sendable {
        let socket: Descriptor
        let service: Mutex<SimulatedRedfish>

        init(_ service: SimulatedRedfish, at address: IPAddress) throws(SystemError) {
            let endpoint = Endpoint(address: address, port: 0)
            socket = try StreamSocket.listen(on: endpoint, StreamSocket.ListenOptions())
            self.service = Mutex(service)
        }
    }

    /// Listens at a port that nobody else uses.
    ///
    /// - Parameters:
    ///   - service: What it is.
    ///   - address: Where it listens.
    ///   - identity: A PEM file with its certificate and the key of that; one that cannot be used makes every handshake
    ///     fail.
    /// - Throws: when the kernel has no port, thread or descriptor left.
    public init(_ service: SimulatedRedfish, at address: IPAddress, identity: String) throws(SystemError) {
        let port = try Port(service, at: address)
        self.port = port
        worker = try Worker(name: "redfish", limit: 1) { loop in
            let context = SSL_CTX_new(TLS_server_method())
            SSL_CTX_use_certificate_chain_file(context, identity)
            SSL_CTX_use_PrivateKey_file(context, identity, SSL_FILETYPE_PEM)
            // Without its watch the server is silent, which whoever asks it notices.
            _ = try? loop.watch(port.socket.number, .read) { _ in
                while let context, let (number, _) = try? StreamSocket.accept(from: port.socket.number) {
                    ServedConnection(Descriptor(owning: number), context, on: loop) { request in
                        port.service.withLock { $0.receive(request, now: Clock.monotonic()) }
                    }
                }
            }
            return { _ in
                SSL_CTX_free(context)
                loop.stop()
            }
        }
    }

    deinit { _ = worker.post(()) }

    /// Where it listens; nil if the kernel does not say.
    public var endpoint: Endpoint? {
        SocketAddress.local(of: port.socket.number)?.endpoint.map { Endpoint(address: $0, port: $1) }
    }

    /// Looks at the service, or changes it.
    public func withService<Result: Sendable>(_ body: (inout SimulatedRedfish) -> Result) -> Result {
        port.service.withLock { body(&$0) }
    }
}

/// The service's end of one connection; the loop keeps it alive.
private final class ServedConnection {
    private let socket: Descriptor
    private let wire: UnsafeMutablePointer<haven_wire>
    private let session: OpaquePointer?
    private let loop: EventLoop
    private let respond: ([UInt8]) -> SimulatedRedfish.Answer?
    private var request: [UInt8] = []
    private var unsent: [UInt8] = []
    private var isLast = false
    private var watch: EventLoop.Token?

    @discardableResult
    init(
        _ socket: consuming Descriptor,
        _ context: OpaquePointer,
        on loop: EventLoop,
        respond: @escaping ([UInt8]) -> SimulatedRedfish.Answer?
    ) {
        wire = .allocate(capacity: 1)
        wire.initialize(to: haven_wire(fd: socket.number, state: HAVEN_WIRE_READABLE))
        session = haven_tls_open(context, wire, 1)
        self.socket = socket
        self.loop = loop
        self.respond = respond
        // Both at once and only changes: this end writes more than a socket takes.
        watch = try? loop.watch(self.socket.number, [.read, .write, .edge]) { _ in self.proceed() }
    }

    deinit {
        SSL_free(session)
        wire.deallocate()
    }

    private func proceed() {
        guard let session else { return close() }
        wire.pointee.state |= HAVEN_WIRE_READABLE
        if SSL_is_init_finished(session) == 0 {
            let result = haven_tls_handshake(session)
            if result == -Int(EAGAIN) { return }
            guard result == 1 else { return close() }
        }
        var buffer = [UInt8](repeating: 0, count: 16_384)
        while true {
            wire.pointee.state |= HAVEN_WIRE_READABLE
            let count = haven_tls_read(session, &buffer, buffer.count)
            if count == -Int(EAGAIN) { break }
            guard count > 0 else { return close() }
            request += buffer.prefix(count)
        }
        if !request.isEmpty, let answer = respond(request) {
            request = []
            unsent += answer.bytes ?? []
            isLast = answer.isLast
        }
        flush(session)
    }

    private func flush(_ session: OpaquePointer) {
        while !unsent.isEmpty {
            let count = haven_tls_write(session, unsent, min(unsent.count, 16_384))
            if count == -Int(EAGAIN) { return }
            guard count > 0 else { return close() }
            unsent.removeFirst(count)
        }
        if isLast {
            haven_tls_say_end(session)
            close()
        }
    }

    private func close() {
        loop.remove(watch)
        watch = nil
    }
}
