internal import FenceProtocol
internal import Primitives

/// One attempt to log in: Open Session and the four messages of RAKP (IPMI 2.0, 13.17 to 13.24).
///
/// None of its messages may be repeated: whoever gets no answer begins a new attempt, with new numbers.
struct Handshake: Sendable {
    /// What an answer leads to.
    enum Progress: Sendable {
        /// The next message.
        case send([UInt8])
        /// Both ends are proven.
        case opened(SecureChannel, guid: Random128)
        /// It is over; the farewell, if there is one, lets the controller forget the attempt.
        case refused(SessionProblem, farewell: [UInt8]?)
    }

    /// What is awaited.
    private(set) var step = LoginStep.openSession
    private let login: Login
    private let suite: CipherSuite
    private let console: UInt32
    private let consoleRandom: [UInt8]
    private let tag: UInt8
    private var controller: UInt32 = 0
    private var pending: (exchange: KeyExchange, keys: KeyExchange.Keys)?

    /// Plans an attempt.
    ///
    /// - Parameters:
    ///   - login: Who logs in.
    ///   - suite: The one suite that is asked for.
    ///   - console: Our number for the session: random, not 0.
    ///   - random: 16 random bytes.
    ///   - tag: What all messages of this attempt are marked with.
    init(_ login: Login, suite: CipherSuite, console: UInt32, random: [UInt8], tag: UInt8) {
        self.login = login
        self.suite = suite
        self.console = console
        consoleRandom = random
        self.tag = tag
    }

    /// Open Session Request: the highest privilege that the user may have, and one algorithm of each kind.
    var opening: [UInt8] {
        Datagram.login(.openSessionRequest, [tag, 0, 0, 0] + console.littleBytes + Self.algorithms(suite)).bytes
    }

    private static func algorithms(_ suite: CipherSuite) -> [UInt8] {
        [(0, suite.authentication), (1, suite.integrity), (2, suite.confidentiality)]
            .flatMap { [$0.0, 0, 0, 8, $0.1, 0, 0, 0] }
    }

    /// Takes the controller's answer to the last message.
    mutating func receive(
        _ type: LoginPayload,
        _ payload: [UInt8],
        _ cryptography: SessionCryptography
    ) throws(Rejection) -> Progress {
        guard payload.count >= 2 else { throw .malformed }
        let status = LoginStatus(rawValue: payload[1])
        // OpenBMC fills in only the status of a refusal, and leaves tag and session id zero.
        let mayBeBlank: Bool = status != .done
        guard type == awaited, payload[0] == tag || mayBeBlank && payload[0] == 0 else { throw .foreign }
        // A refusal may be cut to two bytes, or be followed by noise: the status comes first.
        if payload.count >= 8 {
            let session: UInt32 = UInt32(littleBytes: payload[4..<8])
            guard session == console || mayBeBlank && session == 0 else { throw .foreign }
        }
        guard status == .done else { return .refused(.refused(step, status), farewell: nil) }
        guard payload.count == awaitedSize else { throw .malformed }
        switch step {
        case .openSession: return try opened(payload)
        case .name: return named(payload, cryptography)
        case .proof: return proven(payload, cryptography)
        }
    }

    private var awaited: LoginPayload {
        switch step {
        case .openSession: .openSessionResponse
        case .name: .rakp2
        case .proof: .rakp4
        }
    }

    private var awaitedSize: Int {
        switch step {
        case .openSession: 36
        case .name: 40 + suite.codeSize
        case .proof: 8 + suite.checkSize
        }
    }

    private mutating func opened(_ payload: [UInt8]) throws(Rejection) -> Progress {
        controller = UInt32(littleBytes: payload[8..<12])
        guard controller != 0 else { throw .malformed }
        guard Array(payload[12...]) == Self.algorithms(suite) else { return .refused(.otherSuite, farewell: nil) }
        step = .name
        let name = Array(login.username.utf8)
        let body = [tag, 0, 0, 0] + controller.littleBytes + consoleRandom + [login.role, 0, 0, UInt8(name.count)]
        return .send(Datagram.login(.rakp1, body + name).bytes)
    }

    /// Nothing that the password went into leaves us before the controller has proven that it knows it.
    private mutating func named(_ payload: [UInt8], _ cryptography: SessionCryptography) -> Progress {
        let name = Array(login.username.utf8)
        let exchange = KeyExchange(
            suite: suite,
            console: console,
            controller: controller,
            consoleRandom: consoleRandom,
            controllerRandom: Array(payload[8..<24]),
            guid: Array(payload[24..<40]),
            user: [login.role, UInt8(name.count)] + name
        )
        var userKey = login.userKey
        var seed = login.sessionSeed
        defer {
            cryptography.wipe(&userKey)
            cryptography.wipe(&seed)
        }
        guard let proof = cryptography.code(suite.hash, exchange.controllerProof, userKey),
            let answer = cryptography.code(suite.hash, exchange.consoleProof, userKey),
            let keys = exchange.keys(seed: seed, cryptography)
        else { return .refused(.cryptography, farewell: farewell(.wrongCheck)) }
        guard cryptography.areEqual(proof, Array(payload[40...])) else {
            return .refused(.wrongPassword, farewell: farewell(.wrongCheck))
        }
        let guid = Random128(controllerBytes: exchange.guid)
        if let wanted = login.guid, wanted != guid, ![wanted, guid].contains(where: SystemUUID.isPlaceholder(guid:)) {
            return .refused(.otherController(guid), farewell: farewell(.wrongGUID))
        }
        pending = (exchange, keys)
        step = .proof
        return .send(Datagram.login(.rakp3, [tag, 0, 0, 0] + controller.littleBytes + answer).bytes)
    }

    private mutating func proven(_ payload: [UInt8], _ cryptography: SessionCryptography) -> Progress {
        guard let (exchange, keys) = pending, cryptography.areEqual(keys.check, Array(payload[8...])) else {
            return .refused(.wrongControllerKey, farewell: nil)
        }
        pending = nil
        let channel = SecureChannel(suite: suite, console: console, controller: controller, keys: keys)
        return .opened(channel, guid: Random128(controllerBytes: exchange.guid))
    }

    /// What lets the controller forget an attempt that is broken off; nil where it has nothing to forget, or a session of
    /// which we do not know yet.
    var goodbye: [UInt8]? { step == .name ? farewell(.inactiveSession) : nil }

    private func farewell(_ status: LoginStatus) -> [UInt8] {
        Datagram.login(.rakp3, [tag, status.rawValue, 0, 0] + controller.littleBytes).bytes
    }
}

extension Random128 {
    /// A GUID's 16 bytes in the order in which they come over the wire.
    init(controllerBytes bytes: [UInt8]) {
        self.init(
            high: bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) },
            low: bytes.dropFirst(8).reduce(0) { $0 << 8 | UInt64($1) }
        )
    }
}
