public import Bytes
public import Primitives

/// Whose way to a server a listener remembers.
public struct StickKey: Hashable, Sendable {
    /// The first eight bytes of an IPv6 address, as a number.
    public var high: UInt64
    /// The last eight bytes; an IPv4 address is written as in RFC 4291 §2.5.5.2 (`::ffff:192.0.2.7`).
    public var low: UInt64

    /// The one key of a listener that sends everybody to one server.
    public static let everybody = StickKey(high: 0, low: 0)

    /// States both halves.
    public init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    /// An IPv6 address or a digest, as one number.
    public init(bits: UInt128) { self.init(high: UInt64(bits >> 64), low: UInt64(truncatingIfNeeded: bits)) }

    /// An IPv4 address, as a number.
    public init(v4: UInt32) { self.init(high: 0, low: 0xFFFF_0000_0000 | UInt64(v4)) }
}

/// A server's name as stick tables know it: the same number on every node, whatever number a proxy gave it.
public enum StickServer {
    /// No server: the entry was taken out.
    public static let none: UInt64 = 0

    /// The name's hash (FNV-1a of 64 bits); never `none`.
    public static func number(of name: String) -> UInt64 {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        for byte in name.utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        return hash == none ? 1 : hash
    }
}

/// Which of two words about one key is the newer one, whoever said it.
///
/// The epoch is that under which a node was given the listener's virtual IP. Epochs are handed out by the replicated log and
/// never twice, so that a node which has the address now is newer than whoever had it before, whatever either of them counted
/// and however often it was started again.
public struct StickVersion: Hashable, Comparable, Sendable {
    /// The epoch of the assignment; 0 where nobody was assigned the address.
    public var epoch: UInt64
    /// Higher than any that the node had seen for the listener.
    public var count: UInt64

    /// States both.
    public init(epoch: UInt64 = 0, count: UInt64 = 0) {
        self.epoch = epoch
        self.count = count
    }

    /// The epoch first.
    public static func < (left: StickVersion, right: StickVersion) -> Bool {
        (left.epoch, left.count) < (right.epoch, right.count)
    }
}

/// An entry of a stick table, as proxies and agents tell it each other.
public struct StickRecord: Hashable, Sendable {
    /// Who.
    public var key: StickKey
    /// Where to; see `StickServer`.
    public var server: UInt64
    /// How new it is.
    public var version: StickVersion
    /// How long ago it was last used, in milliseconds.
    public var age: UInt32

    /// States all of it.
    public init(key: StickKey, server: UInt64, version: StickVersion, age: UInt32) {
        self.key = key
        self.server = server
        self.version = version
        self.age = age
    }

    /// Whether this word counts against another one about the same key.
    ///
    /// Two nodes that nobody assigned the address to may have said different things with one version; then all come to the
    /// same by the higher number.
    public func supersedes(_ server: UInt64, _ version: StickVersion) -> Bool {
        self.version == version ? self.server > server : self.version > version
    }
}

/// Entries of one listener's table on their way.
public struct StickBatch: Hashable, Sendable {
    /// The listener.
    public var listener: String
    /// What the receiver has when it has taken this; sent back as the receipt.
    public var upTo: UInt64
    /// Up to `most` entries.
    public var records: [StickRecord]

    /// The most entries of one batch: some 45 KB.
    public static let most = 1000
    private static let longestName = 256
    /// The highest count of a version that is believed: no node gets there, and every reader can count on from it.
    private static let highestCount: UInt64 = 1 << 62

    /// States all of it.
    public init(listener: String, upTo: UInt64, records: [StickRecord]) {
        self.listener = listener
        self.upTo = upTo
        self.records = records
    }

    /// Appends the batch.
    public func encode(into writer: inout ByteWriter) {
        writer.writeCounted(Array(listener.utf8))
        writer.write(upTo)
        writer.write(UInt32(records.count))
        for record in records {
            writer.write(record.key.high)
            writer.write(record.key.low)
            writer.write(record.server)
            writer.write(record.version.epoch)
            writer.write(record.version.count)
            writer.write(record.age)
        }
    }

    /// Reads what `encode` wrote.
    public init(parsing reader: inout ByteReader) throws(WireError) {
        listener = String(decoding: try reader.readCounted(limit: Self.longestName), as: UTF8.self)
        upTo = try reader.readUInt64()
        let count = Int(try reader.readUInt32())
        guard count <= Self.most else { throw .invalid("records") }
        records = []
        records.reserveCapacity(count)
        for _ in 0..<count {
            let key = StickKey(high: try reader.readUInt64(), low: try reader.readUInt64())
            let server = try reader.readUInt64()
            let version = StickVersion(epoch: try reader.readUInt64(), count: try reader.readUInt64())
            guard version.count <= Self.highestCount else { throw .invalid("version") }
            records.append(StickRecord(key: key, server: server, version: version, age: try reader.readUInt32()))
        }
    }

    /// The bytes as hexadecimal digits, for channels of text.
    public var text: String {
        var writer = ByteWriter(capacity: 64 + 44 * records.count)
        encode(into: &writer)
        return Hex.encode(writer.bytes)
    }

    /// Reads `text`.
    public init(text: String) throws(WireError) {
        guard let bytes = Hex.decode(text) else { throw .invalid("digits") }
        var reader = unsafe ByteReader(bytes.span.bytes)
        try self.init(parsing: &reader)
        try reader.finish()
    }
}

extension StickKey {
    /// That of a client's address.
    public init(_ address: IPAddress) {
        var numbers: (high: UInt64, low: UInt64) = (0, 0)
        for byte in address.bytes {
            numbers = (numbers.high << 8 | numbers.low >> 56, numbers.low << 8 | UInt64(byte))
        }
        self.init(high: numbers.high, low: address.family == .v4 ? 0xFFFF_0000_0000 | numbers.low : numbers.low)
    }

    /// The client's address; nil for `everybody`, and for the digest of another value, which lies in ffff::/16.
    public var address: IPAddress? {
        if self == .everybody || high >> 48 == 0xFFFF { return nil }
        let bytes = [high, low].flatMap { word in (0..<8).map { UInt8(truncatingIfNeeded: word >> (56 - 8 * $0)) } }
        return IPAddress(bytes: high == 0 && low >> 32 == 0xFFFF ? Array(bytes.suffix(4)) : bytes)
    }
}
