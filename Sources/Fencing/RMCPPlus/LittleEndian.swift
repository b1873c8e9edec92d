internal import Bytes

// IPMI's integers are little-endian.

extension ByteWriter {
    mutating func writeLittle(_ value: UInt16) { write(value.byteSwapped) }
    mutating func writeLittle(_ value: UInt32) { write(value.byteSwapped) }
}

extension UInt32 {
    /// Reads four bytes.
    init(littleBytes bytes: some Collection<UInt8>) {
        self = bytes.reversed().reduce(0) { $0 << 8 | UInt32($1) }
    }

    /// The four bytes as they go over the wire.
    var littleBytes: [UInt8] {
        [
            UInt8(truncatingIfNeeded: self), UInt8(truncatingIfNeeded: self >> 8),
            UInt8(truncatingIfNeeded: self >> 16), UInt8(truncatingIfNeeded: self >> 24),
        ]
    }
}
