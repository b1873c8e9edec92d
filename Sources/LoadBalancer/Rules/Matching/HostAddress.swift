import Primitives

/// An IP address as a number.
///
/// IPv4 addresses are mapped into IPv6, so that one comparison serves both families.
public struct HostAddress: Hashable, Sendable {
    private static let mappedPrefix: UInt128 = 0xFFFF << 32

    let bits: UInt128

    /// From 4 or 16 bytes in network order.
    public init(_ bytes: Span<UInt8>) {
        var value: UInt128 = 0
        for index in bytes.indices { value = value << 8 | UInt128(bytes[index]) }
        bits = bytes.count == 4 ? Self.mappedPrefix | value : value
    }

    /// From a header's value, which may have a port after an IPv4 address or brackets around an IPv6 address.
    init?(_ text: Text, in arena: borrowing Arena) {
        let longest: Int = 56
        guard text.count <= longest else { return nil }
        let written: String = arena.string(text)
        guard let address: IPAddress = IPAddress(written) ?? Endpoint(written)?.address else { return nil }
        self.init(address.bytes.span)
    }

    private init(bits: UInt128) { self.bits = bits }

    /// Whether it is an IPv4 address, or one that is mapped into IPv6.
    public var isV4: Bool { bits >> 32 == Self.mappedPrefix >> 32 }

    /// In network order; an IPv4 address has the first four.
    public var bytes: InlineArray<16, UInt8> {
        let aligned: UInt128 = isV4 ? bits << 96 : bits
        return InlineArray { UInt8(truncatingIfNeeded: aligned >> (120 - 8 * $0)) }
    }

    func masked(by mask: [UInt8]) -> HostAddress { HostAddress(bits: bits & Self.mask(mask)) }

    /// The mask of a network, from 4 or 16 bytes.
    static func mask(_ bytes: [UInt8]) -> UInt128 {
        HostAddress(bytes.span).bits | (bytes.count == 4 ? UInt128.max << 32 : 0)
    }

    func write(to arena: inout Arena, isHexadecimal: Bool) {
        guard isV4 else {
            let bytes: [UInt8] = (0..<16).map { UInt8(truncatingIfNeeded: bits >> (120 - 8 * $0)) }
            if isHexadecimal {
                for byte in bytes { arena.append(number: UInt64(byte), radix: 16, width: 2) }
            } else if let address: IPAddress = IPAddress(bytes: bytes) {
                arena.append(Array(address.description.utf8))
            }
            return
        }
        let low: UInt64 = UInt64(UInt32(truncatingIfNeeded: bits))
        if isHexadecimal { return arena.append(number: low, radix: 16, width: 8) }
        for index in 0..<4 {
            if index > 0 { arena.append(UInt8(ascii: ".")) }
            arena.append(number: low >> (24 - 8 * UInt64(index)) & 0xFF)
        }
    }
}
