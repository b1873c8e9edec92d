public import AdminAPI
import CLinux
import FlyingSocks
import FoundationEssentials
import Glibc
import LinuxIO
import Synchronization

/// The agent's end of the socket: reads requests, awaits their handler, writes responses.
///
/// FlyingFox's own HTTP server shows no peer credentials to handlers and bounds neither heads nor idle connections, so
/// only its socket layer is used; `HTTP1` parses the messages.
public final class AdminServer: Sendable {
    /// Carries out a request of the user with that number.
    public typealias Handler = @Sendable (AdminRequest, _ uid: UInt32) async -> AdminResponse

    private static let lookupTimeout: Duration = .seconds(1)

    private let path: String
    private let listener: Int32
    private let handler: Handler
    private let unanswered = Mutex(0)

    /// How many requests were read and have no response on the wire yet.
    public var unansweredRequests: Int { unanswered.withLock { $0 } }

    /// Why the socket cannot be served.
    public struct StartFailure: Error, CustomStringConvertible {
        /// What is wrong, where, and what to do.
        public let description: String
    }

    /// Listens at `path`: directory 0750 and socket 0660, both root's and the group's where the group exists.
    ///
    /// A socket that a dead agent left behind is replaced; one that answers is not.
    public init(
        path: String = AdminLimits.socketPath,
        group: String = AdminLimits.group,
        handler: @escaping Handler
    ) throws(StartFailure) {
        self.path = path
        self.handler = handler
        let directory: String = String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
        do throws(SystemError) {
            if !directory.isEmpty {
                try SystemError.check("mkdir", directory) {
                    mkdir(directory, 0o750) == 0 || errno == EEXIST ? 0 : -Int(errno)
                }
                try Self.share(directory, with: nil, mode: 0o750)
            }
            // The path is the agent's own, so any other kind of file there is replaced too.
            let kind: FileAttributeType? =
                try? FileManager.default.attributesOfItem(atPath: path)[.type] as? FileAttributeType
            if kind != .typeSocket { unlink(path) }
            let socket: Descriptor = try LocalListener.open(path: path, .init(mode: 0o600), backlog: 64)
            try Self.admit(group, to: path, in: directory)
            listener = socket.release()
        } catch {
            let taken: String = "\(path): another agent is listening on this socket; stop it first"
            throw StartFailure(description: error.code == EADDRINUSE ? taken : "cannot listen on \(path): \(error)")
        }
    }

    /// The agent must start while the name service hangs; the group then gets its access when the lookup returns.
    private static func admit(_ group: String, to path: String, in directory: String) throws(SystemError) {
        do throws(SystemError) {
            try BlockingCalls<String, Void>(timeout: lookupTimeout).run(group, subject: group) {
                () throws(SystemError) in
                var found: gid_t = 0
                let id: gid_t? = haven_find_group(group, &found) >= 0 ? found : nil
                if !directory.isEmpty { try share(directory, with: id, mode: 0o750) }
                try share(path, with: id, mode: 0o660)
            }
        } catch {
            guard error.code == ETIMEDOUT else { throw error }
        }
    }

    private static func share(_ path: String, with group: gid_t?, mode: mode_t) throws(SystemError) {
        if let group { try SystemError.check("chown", path) { chown(path, 0, group) == 0 ? 0 : -Int(errno) } }
        try SystemError.check("chmod", path) { chmod(path, mode) == 0 ? 0 : -Int(errno) }
    }

    deinit { close(listener) }

    /// Serves until cancelled; what goes wrong with one connection ends that connection alone.
    public func run() async throws {
        let pool = SocketPool.make()
        try await pool.prepare()
        defer { unlink(path) }
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await pool.run() }
            group.addTask { try await self.accept(pool) }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    private func accept(_ pool: some AsyncSocketPool) async throws {
        let socket = Socket(file: .init(rawValue: listener))
        let slots = Slots(AdminLimits.connections)
        try await withThrowingDiscardingTaskGroup { group in
            while true {
                try Task.checkCancellation()
                let accepted: Int32?
                do {
                    accepted = try StreamSocket.accept(from: listener)?.socket
                } catch {
                    // Out of descriptors or memory: neither may end the loop, nor make it spin.
                    try await Task.sleep(for: .milliseconds(50))
                    continue
                }
                guard let descriptor = accepted else {
                    try await pool.suspendSocket(socket, untilReadyFor: .read)
                    continue
                }
                guard let connection = admit(descriptor, slots, pool) else {
                    close(descriptor)
                    continue
                }
                group.addTask {
                    await self.serve(connection.socket, connection.uid)
                    try? connection.socket.close()
                    slots.giveBack()
                }
            }
        }
    }

    private func admit(
        _ descriptor: Int32,
        _ slots: Slots,
        _ pool: some AsyncSocketPool
    ) -> (socket: AsyncSocket, uid: UInt32)? {
        guard slots.take() else { return nil }
        var (pid, uid, gid): (pid_t, uid_t, gid_t) = (0, 0, 0)
        guard haven_peer_credentials(descriptor, &pid, &uid, &gid) >= 0,
            let socket = try? AsyncSocket(socket: Socket(file: .init(rawValue: descriptor)), pool: pool)
        else {
            slots.giveBack()
            return nil
        }
        return (socket, uid)
    }

    private func serve(_ connection: AsyncSocket, _ uid: UInt32) async {
        let response: AdminResponse
        var isCounted = false
        defer { if isCounted { unanswered.withLock { $0 -= 1 } } }
        do {
            guard let message = try await within(AdminLimits.transfer, { try await Self.read(connection) }) else {
                return
            }
            unanswered.withLock { $0 += 1 }
            isCounted = true
            response = await answer(message, uid)
        } catch let malformation as MessageReader.Malformation {
            response = .failed(AdminFailure(.malformed, "\(malformation)"))
        } catch {
            return
        }
        guard let body = try? AdminCodec.encode(response) else { return }
        let bytes = HTTPMessage.response(status: response.httpStatus, body: body)
        // Nobody is left to be told that a response could not be delivered.
        _ = try? await within(AdminLimits.transfer) { try await connection.write(bytes) }
    }

    private static func read(_ connection: AsyncSocket) async throws -> HTTPMessage {
        var reader: MessageReader = MessageReader(.request)
        while true {
            if let message = try reader.append(try await connection.read(atMost: 4096)) { return message }
            if reader.expectsContinue { try await connection.write(Data("HTTP/1.1 100 Continue\r\n\r\n".utf8)) }
        }
    }

    private func answer(_ message: HTTPMessage, _ uid: UInt32) async -> AdminResponse {
        let request: AdminRequest
        switch message.summary {
        case "GET /v1/status": request = .status
        case "GET /v1/configuration": request = .configuration
        case "POST /v1/request":
            do {
                request = try AdminCodec.decodeRequest(message.body)
            } catch {
                return .failed(AdminFailure(.malformed, "the body is not a valid request: \(error)"))
            }
        default:
            let remedy = "supported: GET /v1/status, GET /v1/configuration and POST /v1/request"
            return .failed(AdminFailure(.malformed, "\(message.summary) is not served", remedy: remedy))
        }
        let handler = handler
        let result = try? await within(AdminLimits.handling) { await handler(request, uid) }
        return result ?? .failed(AdminFailure(.timeout, "the request did not complete within \(AdminLimits.handling)"))
    }
}

extension AdminResponse {
    /// For HTTP clients other than ours.
    var httpStatus: Int {
        guard case .failed(let failure) = self else { return 200 }
        return switch failure.kind {
        case .refused: 422
        case .conflict: 409
        case .noQuorum: 503
        case .failed: 500
        case .timeout: 504
        case .malformed: 400
        case .denied: 403
        }
    }
}
