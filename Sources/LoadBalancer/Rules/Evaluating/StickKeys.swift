import RuleLanguage

/// The keys that `stick` rules have computed from one message.
///
/// A key is an address, or the digest of any other value. Values may be session tokens, and are never kept.
public struct StickKeys: Sendable {
    /// The keys to look up, in the order of the rules.
    public private(set) var matched: [UInt128] = []
    /// The key to store with the server; as in HAProxy, only the first of a message counts.
    public private(set) var stored: UInt128?

    /// No keys.
    public init() {}

    /// Whether no rule had a value.
    public var isEmpty: Bool { matched.isEmpty && stored == nil }

    /// Keeps the buffer.
    public mutating func removeAll() {
        if !matched.isEmpty { matched.removeAll(keepingCapacity: true) }
        stored = nil
    }

    /// Copies without sharing the buffer, which the engine would then have to allocate again.
    public mutating func replace(with other: StickKeys) {
        matched.replaceSubrange(0..., with: other.matched.lazy)
        stored = other.stored
    }

    mutating func add(_ key: UInt128, for use: StickUse) {
        if use == .on || use == .match { matched.append(key) }
        if use != .match, stored == nil { stored = key }
    }
}

extension Sample {
    /// The same number on every node and in every release; nil for an empty value.
    ///
    /// A digest lies in ffff::/16, where no client has its address.
    func stickKey(length: Int?, in arena: inout Arena) -> UInt128? {
        if case .address(let address) = self { return address.bits }
        return digest(length: length, in: &arena).map { $0 | 0xFFFF << 112 }
    }

    /// FNV-1a of 128 bits over the first `length` bytes, mixed so that every bit depends on the last byte too.
    func digest(length: Int? = nil, in arena: inout Arena) -> UInt128? {
        let text: Text = text(in: &arena).prefix(length ?? .max)
        guard !text.isEmpty else { return nil }
        var hash: UInt128 = 0x6C62_272E_07BB_0142_62B8_2175_6295_C58D
        for index in text { hash = (hash ^ UInt128(arena[index])) &* (1 << 88 | 0x13B) }
        hash &*= 0x9E37_79B9_7F4A_7C15_F39C_C060_5CED_C835
        return hash ^ hash >> 64
    }
}
