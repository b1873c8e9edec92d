internal import Bytes

/// One end of a connection as a header of the PROXY protocol names it.
public struct ProxyEnd: Sendable {
    /// The address in the order of the network; of IPv4 the first four bytes count.
    public var address: InlineArray<16, UInt8>
    /// The port.
    public var port: UInt16

    /// Joins both; without them an end that nobody knows.
    public init(address: InlineArray<16, UInt8> = InlineArray(repeating: 0), port: UInt16 = 0) {
        self.address = address
        self.port = port
    }
}

/// Which connection a proxy speaks for: the header that it sends before all else (HAProxy's proxy-protocol.txt, 2.2).
///
/// The first version of the protocol is a line of text, the second one a block of bytes; a reader takes either.
public struct ProxyHeader: Sendable {
    /// What the header says.
    public enum Family: UInt8, Sendable {
        /// That the proxy speaks for itself, or for somebody whom it cannot name: the connection's own addresses count.
        case own
        /// The ends of a connection over IPv4.
        case v4
        /// The ends of a connection over IPv6.
        case v6
    }

    /// How far a header was read.
    public enum Progress: Hashable, Sendable {
        /// All of it; what follows starts at this offset.
        case complete(end: Int)
        /// More bytes are needed.
        case incomplete
        /// It is none, or a damaged one: nothing that follows may be believed.
        case refused
    }

    /// The longest header that is taken, further fields included; those of senders in use have a few hundred bytes.
    public static let longest = 4096
    /// The longest line of the first version, with its end (§2.1).
    static let longestLine = 107

    /// What it says.
    public var family = Family.own
    /// The client.
    public var source = ProxyEnd()
    /// What the client connected to.
    public var destination = ProxyEnd()

    /// A header that names nobody.
    public init() {}

    /// Reads a header from the start of `bytes`; what it names is only there once it is complete.
    public mutating func read(_ bytes: Span<UInt8>) -> Progress {
        self = ProxyHeader()
        guard bytes.count > 0 else { return .incomplete }
        let fresh: Progress
        if bytes[0] == Self.signature[0] {
            fresh = readBlock(bytes)
        } else {
            fresh = readLine(bytes)
        }
        guard case .complete = fresh else {
            self = ProxyHeader()
            return fresh
        }
        return fresh
    }

    // MARK: The second version

    /// What the second version starts with: no line of text, and no start of any other protocol.
    static let signature: InlineArray<12, UInt8> = [
        0x0D, 0x0A, 0x0D, 0x0A, 0x00, 0x0D, 0x0A, 0x51, 0x55, 0x49, 0x54, 0x0A,
    ]
    /// Signature, command, family and length.
    static let blockStart = 16

    private mutating func readBlock(_ bytes: Span<UInt8>) -> Progress {
        let signature = Self.signature
        for index in 0..<min(signature.count, bytes.count) where bytes[index] != signature[index] { return .refused }
        guard bytes.count >= Self.blockStart else { return .incomplete }
        let (command, kind) = (bytes[12], bytes[13])
        let end = Self.blockStart + Int(bytes[14]) << 8 + Int(bytes[15])
        guard command == 0x20 || command == 0x21, kind >> 4 <= 3, kind & 15 <= 2, end <= Self.longest else {
            return .refused
        }
        guard bytes.count >= end else { return .incomplete }
        // The proxy speaks for itself, or for a kind of connection that cannot be this one.
        guard command == 0x21, let addresses = Self.addressBytes(kind) else { return .complete(end: end) }
        let fields = Self.blockStart + addresses
        guard fields <= end, hasSoundFields(bytes.extracting(0..<end), from: fields) else { return .refused }
        if kind == 0x11 { take(bytes, .v4, width: 4) }
        if kind == 0x21 { take(bytes, .v6, width: 16) }
        return .complete(end: end)
    }

    /// The bytes of both ends in a block; nil for connections that are no streams or not said to be any.
    private static func addressBytes(_ kind: UInt8) -> Int? {
        switch kind {
        case 0x11: 12
        case 0x21: 36
        // Two paths; who is at the other end of a socket of another machine has no address here.
        case 0x31: 216
        default: nil
        }
    }

    private mutating func take(_ bytes: Span<UInt8>, _ family: Family, width: Int) {
        self.family = family
        let start = Self.blockStart
        for index in 0..<width {
            source.address[index] = bytes[start + index]
            destination.address[index] = bytes[start + width + index]
        }
        let ports = start + 2 * width
        source.port = UInt16(bytes[ports]) << 8 | UInt16(bytes[ports + 1])
        destination.port = UInt16(bytes[ports + 2]) << 8 | UInt16(bytes[ports + 3])
    }

    /// Whether the further fields fill the rest of the block, and its checksum holds if there is one (§2.2.3).
    private func hasSoundFields(_ block: Span<UInt8>, from start: Int) -> Bool {
        var at = start
        while at < block.count {
            guard at + 3 <= block.count else { return false }
            let value = at + 3
            let next = value + Int(block[at + 1]) << 8 + Int(block[at + 2])
            guard next <= block.count else { return false }
            if block[at] == 0x03, next != value + 4 || !hasChecksum(block, at: value) { return false }
            at = next
        }
        return true
    }

    /// It is that of the whole header with zeros in its own place.
    private func hasChecksum(_ block: Span<UInt8>, at place: Int) -> Bool {
        let zeros: InlineArray<4, UInt8> = [0, 0, 0, 0]
        var sum = CRC32C.checksum(block.extracting(0..<place))
        sum = CRC32C.checksum(zeros.span, seed: sum)
        sum = CRC32C.checksum(block.extracting((place + 4)..<block.count), seed: sum)
        var said: UInt32 = 0
        for index in 0..<4 { said = said << 8 | UInt32(block[place + index]) }
        return said == sum
    }
}
