import CLinux
import CTLS
import LinuxIO
import Primitives
import TLSClient

/// One connection to a proxy, plain or encrypted, with one request at a time; calls wait for the answer.
final class TestClient {
    private let socket: Descriptor
    private var session: TLSSession?

    /// The last byte of each file that the origin serves; no head has it.
    static let end = "~"
    private static let patience: Int32 = 60_000

    /// Connects; `context` encrypts.
    init(port: UInt16, context: OpaquePointer?) throws {
        socket = try StreamSocket.connect(to: Configurations.loopback(port))
        _ = haven_poll_one(socket.number, Int16(POLLOUT), Self.patience)
        guard let context else { return }
        guard let session = TLSSession(context: context, socket: socket.number) else { throw Self.broken }
        self.session = session
        try repeatedly(session.handshake)
    }

    /// The server's end of the next connection to a listening socket; `context` encrypts.
    init(acceptingFrom listening: Int32, context: OpaquePointer?) throws {
        guard haven_poll_one(listening, Int16(POLLIN), Self.patience) > 0,
            let (accepted, _) = try StreamSocket.accept(from: listening)
        else { throw Self.broken }
        socket = Descriptor(owning: accepted)
        guard let context else { return }
        guard let session = TLSSession(context: context, socket: accepted) else { throw Self.broken }
        SSL_set_accept_state(session.pointer)
        self.session = session
        try repeatedly(session.handshake)
    }

    /// What encrypted clients need; they believe any certificate.
    static func makeContext() throws -> OpaquePointer {
        guard let context = SSL_CTX_new(TLS_client_method()) else { throw BenchmarkError("no memory for TLS") }
        haven_tls_set_defaults(context)
        return context
    }

    /// A request for a path.
    static func request(_ path: String, fields: [String] = []) -> [UInt8] {
        let lines = ["GET \(path) HTTP/1.1", "Host: bench.test"] + fields
        return Array((lines.joined(separator: "\r\n") + "\r\n\r\n").utf8)
    }

    /// Sends a request and reads all of its answer.
    func ask(_ request: [UInt8]) throws {
        var buffer = [UInt8](repeating: 0, count: 65_536)
        try send(request)
        var last: UInt8 = 0
        while last != Self.end.utf8.first {
            let count: Int = try receive(into: &buffer)
            guard count > 0 else { throw Self.broken }
            last = buffer[count - 1]
        }
    }

    /// Sends a request and returns the beginning of its response.
    func firstBytes(answering request: [UInt8]) throws -> String {
        var buffer: [UInt8] = [UInt8](repeating: 0, count: 4096)
        try send(request)
        let count: Int = try receive(into: &buffer)
        return String(decoding: buffer.prefix(max(0, count)), as: UTF8.self)
    }

    /// Frees what the session takes at this end; the proxy does not hear of it.
    func forgetSession() { session = nil }

    /// Ends the sending direction, which a proxy takes for the end of the connection.
    func close() { _ = shutdown(socket.number, Int32(SHUT_WR)) }

    /// Waits until the peer sends something more, which after the last answer is its end.
    func waitForEnd() { _ = haven_poll_one(socket.number, Int16(POLLIN), Self.patience) }

    private static var broken: BenchmarkError { BenchmarkError("a connection broke, or an answer did not come") }

    /// Reads until these bytes have come.
    func skip(past end: [UInt8], using buffer: inout [UInt8]) throws {
        var seen: [UInt8] = []
        while !seen.contains(end) {
            let count: Int = try receive(into: &buffer)
            guard count > 0 else { throw Self.broken }
            seen += buffer[..<count]
        }
    }

    func send(_ request: [UInt8]) throws {
        if let session {
            try repeatedly { session.write(request, request.count) }
        } else if haven_send(socket.number, request, request.count, 0) != request.count {
            throw Self.broken
        }
    }

    private func receive(into buffer: inout [UInt8]) throws -> Int {
        if let session { return try repeatedly { session.read(&buffer, buffer.count) } }
        guard haven_poll_one(socket.number, Int16(POLLIN), Self.patience) > 0 else { throw Self.broken }
        return haven_recv(socket.number, &buffer, buffer.count, 0)
    }

    /// Calls `step` until it gives something, waiting for the socket in between.
    @discardableResult
    private func repeatedly(_ step: () -> Int) throws -> Int {
        while true {
            let result = step()
            if result > 0 { return result }
            guard result == -Int(EAGAIN), haven_poll_one(socket.number, Int16(POLLIN), Self.patience) > 0 else {
                throw Self.broken
            }
        }
    }
}

/// Many connections that have asked once and stay open as long as this value lives.
final class IdleClients {
    private var clients: [TestClient] = []
    let result: LoadResult

    /// Opens them one after the other.
    init(_ workload: Workload) throws {
        haven_raise_descriptor_limit()
        let context = workload.isEncrypted ? try TestClient.makeContext() : nil
        defer { SSL_CTX_free(context) }
        let request = TestClient.request(workload.path)
        for _ in 0..<workload.connections {
            let client = try TestClient(port: Configurations.port(workload), context: context)
            try client.ask(request)
            client.forgetSession()
            clients.append(client)
        }
        // What the last ones needed is given back by now.
        Pause.until(Clock.monotonic() + .milliseconds(500))
        result = LoadResult(requests: clients.count)
    }
}
