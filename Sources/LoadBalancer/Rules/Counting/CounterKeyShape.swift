import Bytes
public import RuleLanguage

/// How values become the keys of a stick table.
public struct CounterKeyShape: Sendable {
    let type: CounterTableSettings.KeyType
    /// The longest key.
    let bytes: Int

    /// The shape of a table's keys.
    public init(_ settings: CounterTableSettings) {
        type = settings.type
        bytes =
            switch settings.type {
            case .ip, .integer: 4
            case .ipv6: 16
            case .string, .binary: settings.keyBytes ?? CounterTableSettings.defaultKeyBytes
            }
    }

    /// Nil if the value does not convert to the table's type.
    func key(of sample: Sample, in arena: inout Arena) -> Text? {
        switch type {
        case .string, .binary: return sample.text(in: &arena).prefix(bytes)
        case .integer: return sample.integer(in: arena).map { arena.append(UInt128(truncatingIfNeeded: $0), bytes: 4) }
        case .ip, .ipv6:
            guard let address: HostAddress = sample.address(in: arena), type == .ipv6 || address.isV4 else {
                return nil
            }
            return arena.append(address.bits, bytes: bytes)
        }
    }

    /// A key as `show table` prints it.
    ///
    /// Clients choose string keys, so all but visible ASCII is escaped.
    func text(of key: [UInt8]) -> String {
        var arena: Arena = Arena()
        switch type {
        case .integer: arena.append(number: key.reduce(0) { $0 << 8 | UInt64($1) })
        case .binary: for byte in key { arena.append(number: UInt64(byte), radix: 16, width: 2) }
        case .ip, .ipv6:
            let address: HostAddress = HostAddress(key.span)
            if type == .ipv6, address.isV4 { arena.append(literal: "::ffff:") }
            address.write(to: &arena, isHexadecimal: false)
        case .string:
            for byte in key {
                if byte > 0x20, byte < 0x7F {
                    if byte.isOne(of: "\\=") { arena.append(literal: "\\") }
                    arena.append(byte)
                } else if byte == 0x20 {
                    arena.append(literal: "\\ ")
                } else {
                    arena.append(literal: "\\x")
                    arena.append(number: UInt64(byte), radix: 16, width: 2)
                }
            }
        }
        return arena.string(0..<arena.end)
    }

    /// The key that an operator names; nil if it is not one of this type.
    func key(written text: String) -> [UInt8]? {
        if type == .integer, UInt32(text) == nil { return nil }
        guard let bytes: [UInt8] = type == .binary ? Hex.decode(text) : Array(text.utf8) else { return nil }
        var arena: Arena = Arena()
        let written: Text = arena.append(bytes)
        return key(of: .text(written), in: &arena).map { Array(arena.storage[$0]) }
    }
}

extension Arena {
    /// Appends the low bytes of a number, in network order.
    @discardableResult
    mutating func append(_ number: UInt128, bytes: Int) -> Text {
        var all: InlineArray<16, UInt8> = InlineArray(repeating: 0)
        for index in all.indices { all[index] = UInt8(truncatingIfNeeded: number &>> UInt128(120 - 8 * index)) }
        return append(all.span.extracting(last: bytes))
    }
}
