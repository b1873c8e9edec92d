internal import Primitives

/// The expressions of one rule, in the numbers of `linux/netfilter/nf_tables.h`.
///
/// Every rule must be one that `nft` 1.0.6 can print and load again.
struct FilterExpressions {
    private(set) var list = FilterAttributes()

    /// NFT_REG_1, 16 bytes wide.
    private static let register: UInt32 = 1
    /// NFT_REG_2.
    private static let spareRegister: UInt32 = 2
    /// NFT_META_MARK.
    private static let mark: UInt32 = 3

    private mutating func add(_ name: String, _ fill: (inout FilterAttributes) -> Void) {
        list.nested(1) { element in
            element.text(1, name)
            element.nested(2, fill)
        }
    }

    /// Loads bytes of the network header.
    mutating func loadNetwork(offset: Int, length: Int) { load(base: 1, offset: offset, length: length) }

    /// Goes on if the packet is of this family, and loads its source or destination address.
    mutating func loadAddress(_ family: IPAddress.Family, source: Bool) {
        let (offset, length): (Int, Int) = family == .v4 ? (12, 4) : (8, 16)
        isProtocol(family)
        loadNetwork(offset: source ? offset : offset + length, length: length)
    }

    private mutating func load(base: UInt32, offset: Int, length: Int) {
        add("payload") { payload in
            payload.number(1, Self.register)
            payload.number(2, base)
            payload.number(3, UInt32(offset))
            payload.number(4, UInt32(length))
        }
    }

    /// Goes on if the register's value is in the set, or if it is not.
    mutating func lookUp(_ set: LeaseTables.Set, inverted: Bool = false) {
        add("lookup") { lookup in
            lookup.text(1, set.name)
            lookup.number(2, Self.register)
            if inverted { lookup.number(5, UInt32(1)) }
        }
    }

    /// Goes on if the packet is of this family (`meta nfproto`).
    mutating func isProtocol(_ family: IPAddress.Family) {
        loadMeta(15)
        isEqual([family == .v4 ? 2 : 10])
    }

    /// Goes on if this is a neighbour advertisement (RFC 4861 §4.4).
    mutating func isNeighbourAdvertisement() {
        loadMeta(16)
        isEqual([58])
        load(base: 2, offset: 0, length: 1)
        isEqual([136])
    }

    /// Goes on if source or destination is an address of this node's own (`fib … type local`).
    ///
    /// `onInterface` asks for an address of the packet's interface (`iif` or `oif`), whichever VRF that is in.
    mutating func isLocal(source: Bool, onInterface: Bool) {
        let interface: UInt32 = onInterface ? (source ? 16 : 8) : 0
        add("fib") { fib in
            fib.number(1, Self.register)
            fib.number(2, UInt32(3))
            fib.number(3, UInt32(source ? 1 : 2) | interface)
        }
        // RTN_LOCAL, in the machine's order as the kernel stores it.
        isEqual(withUnsafeBytes(of: UInt32(2)) { Array($0) })
    }

    /// Goes on if the packet arrived on the loopback interface, whose index is 1 in every network namespace.
    mutating func isFromLoopback() {
        loadMeta(4)
        isEqual(withUnsafeBytes(of: UInt32(1)) { Array($0) })
    }

    /// Loads the packet's mark.
    mutating func loadMark() { loadMeta(Self.mark) }

    /// Loads zero, as `meta mark & 0`: `nft` has no syntax for looking up a constant.
    mutating func loadZero() {
        loadMark()
        add("bitwise") { bitwise in
            bitwise.number(1, Self.register)
            bitwise.number(2, Self.register)
            bitwise.number(3, UInt32(4))
            bitwise.nested(4) { $0.data(1, [0, 0, 0, 0]) }
            bitwise.nested(5) { $0.data(1, [0, 0, 0, 0]) }
        }
    }

    /// Loads a nonzero number that is constant for this rule and different for every copy of it.
    ///
    /// It is the hash of zero under a seed that the kernel draws when it creates the rule and never lists. `nft` looks
    /// up only typed values in a set, so the number passes through the packet's mark, which is then restored.
    mutating func loadRuleIdentity() {
        loadMeta(Self.mark, into: Self.spareRegister)
        loadZero()
        add("hash") { hash in
            hash.number(1, Self.register)
            hash.number(2, Self.register)
            hash.number(3, UInt32(4))
            hash.number(4, UInt32.max)
            hash.number(6, UInt32(1))
        }
        storeMark()
        loadMark()
        storeMark(from: Self.spareRegister)
    }

    /// Sets the packet's mark.
    mutating func storeMark(from source: UInt32 = Self.register) {
        add("meta") { meta in
            meta.number(2, Self.mark)
            meta.number(3, source)
        }
    }

    /// Adds the register's value to a set; `refreshes` restarts the timeout of an element that is there already.
    mutating func insert(into set: LeaseTables.Set, timeout: Duration? = nil, refreshes: Bool = false) {
        add("dynset") { dynset in
            dynset.text(1, set.name)
            dynset.number(3, UInt32(refreshes ? 1 : 0))
            dynset.number(4, Self.register)
            if let timeout { dynset.number(6, timeout.milliseconds) }
        }
    }

    /// Drops what has come this far.
    mutating func drop() { verdict(0, chain: nil) }

    /// Runs another chain (NFT_JUMP).
    mutating func jump(to chain: String) { verdict(-3, chain: chain) }

    private mutating func verdict(_ code: Int32, chain: String?) {
        add("immediate") { immediate in
            immediate.number(1, UInt32(0))
            immediate.nested(2) { data in
                data.nested(2) { verdict in
                    verdict.number(1, code)
                    if let chain { verdict.text(2, chain) }
                }
            }
        }
    }

    private mutating func loadMeta(_ key: UInt32, into destination: UInt32 = Self.register) {
        add("meta") { meta in
            meta.number(1, destination)
            meta.number(2, key)
        }
    }

    /// Goes on if the register holds this value.
    mutating func isEqual(_ value: [UInt8]) {
        add("cmp") { comparison in
            comparison.number(1, Self.register)
            comparison.number(2, UInt32(0))
            comparison.nested(3) { $0.data(1, value) }
        }
    }
}
