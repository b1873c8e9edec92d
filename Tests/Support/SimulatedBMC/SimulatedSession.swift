internal import Cryptography

/// What a controller knows of a session.
struct SimulatedSession: Sendable {
    let console: [UInt8]
    let suite: UInt8
    let random: [UInt8]
    var consoleRandom: [UInt8] = []
    var user: [UInt8] = []
    var userKey: [UInt8] = []
    var sessionKey: [UInt8] = []
    var isOpen = false
    var privilege: UInt8 = 2
    var highestPrivilege: UInt8 = 0
    var sent: UInt32 = 0
    var received: Set<UInt32> = []
    var newest: UInt32 = 0
    var commands = 0

    var hash: HMACCode.Hash { suite == 3 ? .sha1 : .sha256 }
    var checkSize: Int { suite == 3 ? 12 : 16 }

    func code(_ message: [UInt8], _ key: [UInt8]) -> [UInt8] {
        // Only a broken libcrypto has no HMAC, and no code is a wrong code.
        (try? HMACCode.code(hash, of: message, key: key)) ?? []
    }

    var signingKey: [UInt8] { code([UInt8](repeating: 1, count: 20), sessionKey) }
    var encryptionKey: [UInt8] { Array(code([UInt8](repeating: 2, count: 20), sessionKey).prefix(16)) }
}

extension SimulatedBMC {
    private static let algorithms: [UInt8: [UInt8]] = [0: [0, 0, 0], 3: [1, 1, 1], 17: [3, 4, 1]]

    private static func number(_ bytes: ArraySlice<UInt8>) -> UInt32 {
        bytes.reversed().reduce(0) { $0 * 256 + UInt32($1) }
    }

    mutating func open(_ request: [UInt8]) -> [UInt8]? {
        let console = Array(request[4..<8])
        for case .refusesOpen(let status, let short) in faults {
            return short ? [request[0], status] : [request[0], status, 0, 0] + console
        }
        for case .full(let times) in faults where happens(.full(times), times: times) {
            return [request[0], 1, 0, 0] + console
        }
        let wanted = [request[12], request[20], request[28]]
        guard let suite = Self.algorithms.first(where: { $0.value == wanted })?.key, suites.contains(suite) else {
            return [request[0], suiteRefusal, 0, 0] + console
        }
        let controller = randomBytes(4)
        let session = SimulatedSession(console: console, suite: suite, random: randomBytes(16))
        sessions[Self.number(controller[...])] = session
        let chosen: [UInt8] = faults.contains(.downgrades) ? [0, 0, 0] : wanted
        let records = (0..<3).flatMap { kind -> [UInt8] in [UInt8(kind), 0, 0, 8, chosen[kind], 0, 0, 0] }
        return [request[0], 0, 4, 0] + console + controller + records
    }

    mutating func name(_ request: [UInt8]) -> [UInt8]? {
        let key = Self.number(request[4..<8])
        guard var session = sessions[key], !session.isOpen else { return nil }
        let role = request[24]
        let name = Array(request[28...])
        let password = users[String(decoding: name, as: UTF8.self)]
        var status: UInt8 = password == nil ? 0x0D : 0
        if role & 15 > privilege { status = 0x0A }
        if name.count != Int(request[27]) { status = 0x0C }
        if faults.contains(.wantsLongNames), request.count < 44 { status = 0x12 }
        guard status == 0, let password else {
            sessions[key] = nil
            return [request[0], status, 0, 0] + session.console
        }
        session.consoleRandom = Array(request[8..<24])
        session.user = [role, UInt8(name.count)] + name
        session.userKey = Array(password.utf8)
        session.highestPrivilege = role & 15
        session.sessionKey = session.code(
            session.consoleRandom + session.random + session.user,
            controllerKey ?? session.userKey
        )
        sessions[key] = session
        let proven = session.console + request[4..<8] + session.consoleRandom + session.random + guid + session.user
        var proof = session.code(proven, session.userKey)
        if faults.contains(.forgesRAKP2) { proof[0] ^= 1 }
        return [request[0], 0, 0, 0] + session.console + session.random + guid + proof
    }

    mutating func prove(_ request: [UInt8]) -> [UInt8]? {
        let key = Self.number(request[4..<8])
        guard var session = sessions[key], !session.isOpen, !session.user.isEmpty else { return nil }
        guard request[1] == 0 else {
            sessions[key] = nil
            return nil
        }
        let proven = session.random + session.console + session.user
        guard session.code(proven, session.userKey) == Array(request[8...]) else {
            sessions[key] = nil
            return [request[0], 0x0F, 0, 0] + session.console
        }
        session.isOpen = true
        sessions[key] = session
        var proof = Array(session.code(session.consoleRandom + request[4..<8] + guid, session.sessionKey))
        if faults.contains(.forgesRAKP4) { proof[0] ^= 1 }
        return [request[0], 0, 0, 0] + session.console + proof.prefix(session.checkSize)
    }

    /// Opens a packet of a session; nil if it is none, or repeated.
    mutating func unseal(_ packet: [UInt8]) -> (key: UInt32, message: [UInt8])? {
        let key = Self.number(packet[6..<10])
        guard var session = sessions[key], session.isOpen, packet.count >= 52 + session.checkSize else { return nil }
        let end = packet.count - session.checkSize
        let signature = session.code(Array(packet[4..<end]), session.signingKey).prefix(session.checkSize)
        guard signature.elementsEqual(packet[end...]), (end - 4).isMultiple(of: 4), packet[end - 1] == 7 else {
            return nil
        }
        let number = Self.number(packet[10..<14])
        guard number > 0, number + 16 > session.newest, number < session.newest + 16,
            session.received.insert(number).inserted
        else { return nil }
        session.newest = max(session.newest, number)
        sessions[key] = session
        let payload = packet[16..<(end - 4)]
        let text = try? AESCBC.decrypt(
            Array(payload.dropFirst(16)),
            key: session.encryptionKey,
            vector: Array(payload.prefix(16))
        )
        guard let text, let last = text.last, last < 16 else { return nil }
        return (key, text.dropLast(Int(last) + 1))
    }

    /// Makes a packet of a session, or what the faults make of it.
    mutating func seal(_ message: [UInt8], for session: inout SimulatedSession) -> [UInt8] {
        session.sent += 1
        var console = session.console
        if faults.contains(.wrongSession) { console[1] ^= 0x10 }
        let number: [UInt8] = [faults.contains(.sameSequence) ? 5 : UInt8(session.sent & 0xFF), 0, 0, 0]
        func packet(_ type: UInt8, _ payload: [UInt8]) -> [UInt8] {
            [6, 0, 0xFF, 7, 6, type] + console + number + [UInt8(payload.count), 0] + payload
        }
        if faults.contains(.plainAnswers) { return packet(0, message) }
        let count = UInt8(15 - message.count % 16)
        let padding = (0..<count).map { faults.contains(.wrongPadding) ? 0xEE : $0 + 1 }
        let vector = randomBytes(16)
        let text = message + padding + [count]
        let box = (try? AESCBC.encrypt(text, key: session.encryptionKey, vector: vector)) ?? []
        if faults.contains(.unsignedAnswers) { return packet(0x80, vector + box) }
        let whole = packet(0xC0, vector + box) + [0xFF, 0xFF, 2, 7]
        var signature = session.code(Array(whole[4...]), session.signingKey)
        if faults.contains(.wrongSignature) { signature[0] ^= 1 }
        return whole + signature.prefix(session.checkSize)
    }
}
