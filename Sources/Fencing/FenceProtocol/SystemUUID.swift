public import Primitives

/// A machine's UUID (SMBIOS 7.2.1).
public struct SystemUUID: Hashable, Sendable, CustomStringConvertible {
    private let number: Random128

    /// Reads 32 hexadecimal digits, with dashes or without; nil for anything else, and for those that say "not set".
    public init?(_ text: String) {
        guard let number = Random128(text.filter { $0 != "-" }) else { return nil }
        guard [0, .max].allSatisfy({ number.high != $0 || number.low != $0 }) else { return nil }
        self.number = number
    }

    /// The text form, with dashes.
    public var description: String {
        var text = number.description
        for place in [20, 16, 12, 8] { text.insert("-", at: text.index(text.startIndex, offsetBy: place)) }
        return text
    }

    /// Whether firmware ships this value on many hosts: a known default, or a pattern of very few digits.
    public var isPlaceholder: Bool {
        Set(number.description).count <= 2 || Self.placeholders.contains(where: isSame)
    }

    /// Whether a BMC's GUID identifies no host.
    public static func isPlaceholder(guid: Random128) -> Bool { SystemUUID(guid.description)?.isPlaceholder ?? true }

    /// Whether both name one host, in the byte order of RFC 4122, SMBIOS or IPMI.
    ///
    /// SMBIOS reverses each of the first three fields, and IPMI all 16 bytes. Firmware mixes them up.
    public func isSame(as other: SystemUUID) -> Bool {
        !Set(spellings).isDisjoint(with: other.spellings)
    }

    private static let placeholders: [SystemUUID] = [
        "03000200-0400-0500-0006-000700080009", "12345678-1234-5678-90ab-cddeefaabbcc",
        // OpenBMC sends this one until its inventory is ready.
        "01020304-0506-0708-090a-0b0c0d0e0f10",
    ].compactMap(SystemUUID.init)

    private var spellings: [Random128] {
        [
            number, Random128(high: Self.swapped(number.high), low: number.low),
            Random128(high: number.low.byteSwapped, low: number.high.byteSwapped),
        ]
    }

    private static func swapped(_ high: UInt64) -> UInt64 {
        let first = UInt32(truncatingIfNeeded: high >> 32).byteSwapped
        let second = UInt16(truncatingIfNeeded: high >> 16).byteSwapped
        let third = UInt16(truncatingIfNeeded: high).byteSwapped
        return UInt64(first) << 32 | UInt64(second) << 16 | UInt64(third)
    }
}
