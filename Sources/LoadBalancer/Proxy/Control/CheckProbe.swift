import Balancing
import CLinux
import LinuxIO
import LoadBalancerModel
import Primitives
import ProxyControl

/// One check under way: its connection, and what is said over it.
struct CheckProbe: ~Copyable {
    /// What came of an event.
    enum Progress {
        /// Nothing that concerns others.
        case goesOn
        /// It has another socket, which nobody watches yet.
        case reconnected
        /// It wants another socket, and has got none.
        case unconnected(SystemError)
        /// It is over.
        case ended(CheckReport, AgentReply?)
    }

    private var session: CheckSession?
    private var socket: Descriptor
    private let encryption: CheckEncryption?
    /// The header of the PROXY protocol that is still to be sent; nil for none.
    private var header: ProxyHeaderVersion?
    private let everyHeader: ProxyHeaderVersion?
    /// Whether nothing has to be agreed before the conversation may begin.
    private var isSecured: Bool
    private let place: ServerPlace
    private var conversation: CheckConversation
    private var isConnected = false
    private var output: [UInt8] = []
    private var sent = 0
    private var received = 0
    private let started: Instant
    private let connectTimeout: Duration
    private let answerTimeout: Duration?
    /// When all of it must be over where the answer has no time of its own.
    private let end: Instant
    /// When it fails by itself.
    private(set) var deadline: Instant

    var descriptor: Int32 { socket.number }

    /// Starts connecting.
    init(
        to place: ServerPlace,
        recipe: CheckRecipe,
        encryption: CheckEncryption? = nil,
        header: ProxyHeaderVersion? = nil,
        connectTimeout: Duration,
        answerTimeout: Duration?,
        limit: Duration,
        now: Instant
    ) throws(SystemError) {
        let conversation = CheckConversation(recipe)
        socket = try Self.connect(to: place, port: conversation.firstPort)
        self.place = place
        self.encryption = encryption
        isSecured = encryption == nil || conversation.firstPort != nil
        everyHeader = header
        self.header = conversation.firstPort == nil ? header : nil
        self.conversation = conversation
        started = now
        deadline = now + connectTimeout
        self.connectTimeout = connectTimeout
        self.answerTimeout = answerTimeout
        end = now + limit
    }

    private static func connect(to place: ServerPlace, port: UInt16?) throws(SystemError) -> Descriptor {
        // A plan that wants a port of a path is refused before.
        guard let place = place.at(port: port) else { throw SystemError(call: "connect", code: EADDRNOTAVAIL) }
        return try StreamSocket.connect(to: place)
    }

    /// Goes on after an event, until a socket has to be waited for.
    mutating func proceed(now: Instant) -> Progress {
        var event: CheckEvent?
        if !isConnected {
            guard StreamSocket.error(of: socket.number) == 0 else { return .ended(report(.refused, now: now), nil) }
            isConnected = true
            deadline = answerTimeout.map { now + $0 } ?? end
            // A reset spares the server a connection in TIME_WAIT or a session to time out; but it would take the header
            // with it, and the server complain of that.
            if conversation.isConnectAlone, header == nil { haven_reset_on_close(socket.number) }
            guard announce() else { return .ended(report(.refused, now: now), nil) }
            if isSecured { event = .connected }
        }
        if !isSecured {
            switch secure() {
            case 1: event = .connected
            case -Int(EAGAIN): return .goesOn
            default: return .ended(report(.handshakeFailed, now: now), nil)
            }
        }
        while true {
            if let event {
                switch conversation.next(event) {
                case .wait: break
                case .send(let bytes):
                    output = bytes
                    sent = 0
                case .connect(let port): return reconnect(port, now: now)
                case .end(let verdict, let farewell):
                    // Best effort: a service that does not take it at once does not get it.
                    if !farewell.isEmpty { _ = write(farewell, farewell.count) }
                    session?.sayEnd()
                    return .ended(report(verdict, now: now), conversation.agentReply)
                }
            }
            switch output.isEmpty ? read() : send() {
            case .blocked: return .goesOn
            case .failed: return .ended(report(.invalidResponse, now: now), nil)
            case .happened(let next): event = next
            }
            // While bytes keep coming nothing here waits, and no time is looked at.
            if received > ProxyLimits.checkBytes {
                return .ended(report(CheckVerdict(.invalidResponse, info: "response too long"), now: now), nil)
            }
        }
    }

    /// Says first who is speaking, where the server wants to hear that.
    private mutating func announce() -> Bool {
        guard let version = header else { return true }
        header = nil
        let bytes = CheckAnnouncement.bytes(version, from: socket.number, to: place)
        return haven_send(socket.number, bytes, bytes.count, 0) == bytes.count
    }

    private enum Transfer {
        case blocked
        case failed
        case happened(CheckEvent)
    }

    private mutating func send() -> Transfer {
        while sent < output.count {
            let count = output.withUnsafeBytes { raw in
                write(raw.baseAddress?.advanced(by: sent), raw.count - sent)
            }
            if count == -Int(EAGAIN) { return .blocked }
            guard count > 0 else { return .failed }
            sent += count
        }
        output = []
        return .happened(.sent)
    }

    /// Goes on with the handshake; 1 when it is complete, or -errno.
    private mutating func secure() -> Int {
        if session == nil {
            guard let encryption else { return -Int(EPROTO) }
            session = CheckSession(encryption, socket: socket.number)
        }
        let result = session?.handshake() ?? -Int(EPROTO)
        isSecured = result == 1
        return result
    }

    private func write(_ bytes: UnsafeRawPointer?, _ count: Int) -> Int {
        session?.write(bytes, count) ?? haven_send(socket.number, bytes, count, 0)
    }

    private func receive(_ target: UnsafeMutableRawPointer?, _ count: Int) -> Int {
        session?.read(target, count) ?? haven_recv(socket.number, target, count, 0)
    }

    private mutating func read() -> Transfer {
        var chunk = [UInt8](repeating: 0, count: ProxyLimits.checkReadBytes)
        while true {
            let count = chunk.withUnsafeMutableBytes { receive($0.baseAddress, $0.count) }
            if count == -Int(EINTR) { continue }
            if count == -Int(EAGAIN) { return .blocked }
            received += max(0, count)
            return .happened(count > 0 ? .received(chunk[..<count]) : .closed)
        }
    }

    private mutating func reconnect(_ port: UInt16?, now: Instant) -> Progress {
        session = nil
        isSecured = encryption == nil || port != nil
        header = port == nil ? everyHeader : nil
        do throws(SystemError) {
            socket = try Self.connect(to: place, port: port)
        } catch { return .unconnected(error) }
        isConnected = false
        deadline = now + connectTimeout
        if answerTimeout == nil { deadline = min(deadline, end) }
        return .reconnected
    }

    /// The result of a check that took too long.
    func expired(now: Instant) -> CheckReport {
        guard isConnected else { return report(.connectTimeout, now: now) }
        guard isSecured else { return report(.handshakeTimeout, now: now) }
        return report(CheckVerdict(.responseTimeout, info: conversation.place), now: now)
    }

    private func report(_ result: CheckResult, now: Instant) -> CheckReport { report(CheckVerdict(result), now: now) }

    private func report(_ verdict: CheckVerdict, now: Instant) -> CheckReport {
        CheckReport(
            result: verdict.result == .connected && session != nil ? .secured : verdict.result,
            httpStatus: verdict.status,
            milliseconds: (now - started).milliseconds,
            info: verdict.info.isEmpty ? nil : verdict.info
        )
    }
}
