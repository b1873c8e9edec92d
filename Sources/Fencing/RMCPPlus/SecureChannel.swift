internal import Bytes

/// A session that both ends have proven: signs and encrypts commands, and opens nothing that is not both.
struct SecureChannel: Sendable {
    let suite: CipherSuite
    /// The console's number for the session: what the controller writes to.
    let console: UInt32
    /// The controller's.
    let controller: UInt32
    private var keys: KeyExchange.Keys
    /// The number of the last packet.
    private(set) var sent: UInt32 = 0
    private var window = ReplayWindow()

    /// Bytes of an initialisation vector and of a block.
    static let blockSize = 16
    /// What follows the payload before the AuthCode: up to three bytes of padding, their number, and 07h.
    private static let trailerSizes = 2...5
    private static let nextHeader: UInt8 = 0x07

    init(suite: CipherSuite, console: UInt32, controller: UInt32, keys: KeyExchange.Keys) {
        self.suite = suite
        self.console = console
        self.controller = controller
        self.keys = keys
    }

    /// Makes a packet; each one, a repetition included, has a number and a vector of its own.
    ///
    /// - Returns: nil when the machine's cryptography refuses.
    mutating func seal(_ message: [UInt8], vector: [UInt8], _ cryptography: SessionCryptography) -> [UInt8]? {
        sent &+= 1
        if sent == 0 { sent = 1 }
        let count = (Self.blockSize - 1) - message.count % Self.blockSize
        let text = message + (0..<count).map { UInt8($0 + 1) } + [UInt8(count)]
        guard let box = cryptography.encrypt(text, keys.encryption, vector) else { return nil }
        let payload = vector + box
        var writer = ByteWriter(capacity: Datagram.headerSize + payload.count + Self.trailerSizes.upperBound + 32)
        writer.write(Datagram.header + [Datagram.rmcpPlus, Datagram.protected])
        writer.writeLittle(controller)
        writer.writeLittle(sent)
        writer.writeLittle(UInt16(payload.count))
        writer.write(payload)
        // Whole blocks leave two bytes to fill up to a multiple of four.
        writer.write([0xFF, 0xFF, 0x02, Self.nextHeader])
        guard let code = cryptography.code(suite.hash, Array(writer.bytes.dropFirst(4)), keys.signing) else {
            return nil
        }
        return writer.bytes + code.prefix(suite.checkSize)
    }

    /// Opens a packet of `Datagram.sealed`: first who wrote it, then whether it is new, then what it says.
    mutating func open(_ packet: [UInt8], _ cryptography: SessionCryptography) throws(Rejection) -> [UInt8] {
        let end = packet.count - suite.checkSize
        guard end >= Datagram.headerSize + 2 * Self.blockSize + Self.trailerSizes.lowerBound else { throw .malformed }
        guard UInt32(littleBytes: packet[6..<10]) == console else { throw .foreign }
        guard let code = cryptography.code(suite.hash, Array(packet[4..<end]), keys.signing),
            cryptography.areEqual(Array(code.prefix(suite.checkSize)), Array(packet[end...]))
        else { throw .wrongCode }
        guard window.accept(UInt32(littleBytes: packet[10..<14])) else { throw .repeated }
        let length = Int(packet[14]) | Int(packet[15]) << 8
        guard length >= 2 * Self.blockSize, length.isMultiple(of: Self.blockSize),
            Self.trailerSizes.contains(end - Datagram.headerSize - length)
        else { throw .malformed }
        let payload = packet[Datagram.headerSize..<(Datagram.headerSize + length)]
        let vector = Array(payload.prefix(Self.blockSize))
        guard let text = cryptography.decrypt(Array(payload.dropFirst(Self.blockSize)), keys.encryption, vector) else {
            throw .malformed
        }
        return try Self.withoutPadding(text)
    }

    /// Forgets the keys.
    mutating func wipe(_ cryptography: SessionCryptography) {
        cryptography.wipe(&keys.signing)
        cryptography.wipe(&keys.encryption)
    }

    /// 01h, 02h and so on, then how many of them (13.29).
    private static func withoutPadding(_ text: [UInt8]) throws(Rejection) -> [UInt8] {
        guard let last = text.last, last < blockSize, text.count > Int(last) else { throw .padding }
        let end = text.count - 1 - Int(last)
        guard text[end..<(text.count - 1)].elementsEqual((0..<last).map { $0 + 1 }) else { throw .padding }
        return Array(text[..<end])
    }
}

/// Which packets of a session have come: each counts once, and only near the newest (IPMI 2.0, 6.12.13).
struct ReplayWindow: Sendable {
    private var newest: UInt32 = 0
    /// Bit n stands for the packet n before the newest.
    private var seen: UInt32 = 1

    private static let ahead: Int32 = 15
    private static let behind: Int32 = 16

    /// Whether a number is new; it is not from then on.
    mutating func accept(_ number: UInt32) -> Bool {
        // Numbers wrap, and 0 stands for packets outside of sessions.
        let distance = Int32(bitPattern: number &- newest)
        guard number != 0, (-Self.behind...Self.ahead).contains(distance) else { return false }
        if distance > 0 {
            seen = seen << UInt32(distance) | 1
            newest = number
            return true
        }
        let bit = UInt32(1) << UInt32(-distance)
        defer { seen |= bit }
        return seen & bit == 0
    }
}
