internal import Bytes

/// The frames around what console and controller say: RMCP, and the session headers of IPMI 1.5 and 2.0 (13.6).
enum Datagram: Hashable, Sendable {
    /// An IPMI message outside of any session, in the older frame.
    case plain([UInt8])
    /// A step of the log-in.
    case login(LoginPayload, [UInt8])
    /// Signed and encrypted; `SecureChannel` opens it.
    case sealed

    /// RMCP version 6, no acknowledgement wanted, class IPMI.
    static let header: [UInt8] = [0x06, 0x00, 0xFF, 0x07]
    /// The authentication type that stands for the frame of IPMI 2.0.
    static let rmcpPlus: UInt8 = 0x06
    /// An IPMI message, encrypted and authenticated.
    static let protected: UInt8 = 0xC0
    /// Bytes in front of a payload in the frame of IPMI 2.0.
    static let headerSize = 16
    private static let plainHeaderSize = 14
    /// Whole packets of these sizes carry one byte more, for network cards of long ago.
    private static let paddedSizes = [56, 84, 112, 128, 156]

    /// Bytes to send.
    var bytes: [UInt8] {
        switch self {
        case .plain(let message):
            return Self.header + [UInt8](repeating: 0, count: 9) + [UInt8(message.count)] + message
        case .login(let type, let payload):
            var writer = ByteWriter(capacity: Self.headerSize + payload.count)
            writer.write(Self.header + [Self.rmcpPlus, type.rawValue])
            writer.write(UInt64(0))
            writer.writeLittle(UInt16(payload.count))
            writer.write(payload)
            return writer.bytes
        case .sealed: return []
        }
    }

    /// Tells what a datagram is, and takes it apart as far as that goes without keys.
    init(parsing bytes: [UInt8]) throws(Rejection) {
        guard bytes.count > Self.plainHeaderSize, Array(bytes[..<4]) == Self.header else { throw .malformed }
        switch (bytes[4], bytes[5]) {
        case (0, _):
            let length = Int(bytes[13])
            let rest = bytes.count - Self.plainHeaderSize
            let isPadded = rest == length + 1 && Self.paddedSizes.contains(bytes.count) && bytes.last == 0
            guard bytes[5..<13].allSatisfy({ $0 == 0 }), rest == length || isPadded else { throw .malformed }
            self = .plain(Array(bytes[Self.plainHeaderSize...].prefix(length)))
        case (Self.rmcpPlus, Self.protected): self = .sealed
        case (Self.rmcpPlus, let type):
            guard let type = LoginPayload(rawValue: type) else {
                throw type & 0x3F == 0 ? .unprotected : .malformed
            }
            guard bytes.count >= Self.headerSize, bytes[6..<14].allSatisfy({ $0 == 0 }),
                Int(bytes[14]) | Int(bytes[15]) << 8 == bytes.count - Self.headerSize
            else { throw .malformed }
            self = .login(type, Array(bytes[Self.headerSize...]))
        default: throw .malformed
        }
    }
}

/// The payload types of a log-in (table 13-16).
enum LoginPayload: UInt8, Hashable, Sendable {
    case openSessionRequest = 0x10
    case openSessionResponse = 0x11
    case rakp1 = 0x12
    case rakp2 = 0x13
    case rakp3 = 0x14
    case rakp4 = 0x15
}
