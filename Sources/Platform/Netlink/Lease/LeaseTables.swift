internal import Primitives

/// The tables `inet haven` and `arp haven`, which make a virtual IP silent on a node without a lease, as messages.
///
/// Transactions write the address sets, and only when an address starts, stops or is configured. Packets write the
/// other sets (see `LeaseRules`).
enum LeaseTables {
    static let name = "haven"
    /// The most addresses of a family, so that a batch fits into one message to the kernel.
    static let mostAddresses = 1024

    /// Leaves space for inherited addresses and for those of a saved ruleset that is loaded on top.
    private static let addressSetSize: UInt32 = UInt32(4 * mostAddresses)

    /// A set of a table.
    struct Set {
        let name: String
        let table: FilterBatch.Family
        let keyType: UInt32
        let keyLength: Int
        var flags: UInt32 = 0
    }

    /// The cluster's virtual IPs of one family, and those of them that are started on this node.
    struct AddressSets {
        let family: IPAddress.Family
        let virtual: Set
        let held: Set
        /// The parts of `held` that `LeaseExemptions` names.
        let extended: Set
        let untimed: Set

        init(_ table: FilterBatch.Family, _ family: IPAddress.Family, suffix: String) {
            let (type, length): (UInt32, Int) = family == .v4 ? (ipv4Type, 4) : (ipv6Type, 16)
            self.family = family
            virtual = Set(name: "virtual" + suffix, table: table, keyType: type, keyLength: length)
            held = Set(name: "held" + suffix, table: table, keyType: type, keyLength: length)
            extended = Set(name: "extended" + suffix, table: table, keyType: type, keyLength: length)
            untimed = Set(name: "untimed" + suffix, table: table, keyType: type, keyLength: length)
        }
    }

    /// The numbers by which `nft` knows the types `ipv4_addr`, `ipv6_addr` and `mark`.
    private static let ipv4Type: UInt32 = 7
    private static let ipv6Type: UInt32 = 8
    private static let markType: UInt32 = 19
    /// NFT_SET_TIMEOUT and NFT_SET_EVAL.
    private static let timeout: UInt32 = 0x10
    private static let dynamic: UInt32 = 0x20

    static let arp: AddressSets = AddressSets(.arp, .v4, suffix: "")
    static let ipv4: AddressSets = AddressSets(.inet, .v4, suffix: "4")
    static let ipv6: AddressSets = AddressSets(.inet, .v6, suffix: "6")
    static let addressSets: [AddressSets] = [arp, ipv4, ipv6]

    /// Has one element while the node's lease is valid.
    static func lease(_ table: FilterBatch.Family) -> Set {
        Set(name: "lease", table: table, keyType: markType, keyLength: 4, flags: dynamic | timeout)
    }

    /// Has one element until a fixed time after the end of the lease.
    static func overtime(_ table: FilterBatch.Family) -> Set {
        Set(name: "overtime", table: table, keyType: markType, keyLength: 4, flags: dynamic | timeout)
    }

    /// The tickets with which a renewal is still accepted.
    static func tickets(_ table: FilterBatch.Family) -> Set {
        Set(name: "tickets", table: table, keyType: ipv4Type, keyLength: 4, flags: dynamic | timeout)
    }

    /// The identity of the rules that the agent created.
    static func original(_ table: FilterBatch.Family) -> Set {
        // `original` is a keyword in nft 0.9.8.
        Set(name: "rule_identity", table: table, keyType: markType, keyLength: 4, flags: dynamic)
    }

    /// Replaces whatever table has our name in a family by one with these rules and empty sets.
    static func replace(_ family: FilterBatch.Family, rules: LeaseRules, in batch: inout FilterBatch) {
        make(family, in: &batch)
        remove(family, in: &batch)
        make(family, in: &batch)
        // `nft` reads sets in this order, so a listing that shows a lease also shows `rule_identity` filled.
        let sets: [Set] =
            addressSets.flatMap { [$0.virtual, $0.held, $0.extended, $0.untimed] } + [
                tickets(family), lease(family), overtime(family), original(family),
            ]
        for (index, set) in sets.enumerated() where set.table == family {
            batch.add(.newSet, family) { message in
                message.place(set)
                message.number(3, set.flags)
                message.number(4, set.keyType)
                message.number(5, UInt32(set.keyLength))
                // A set of fixed size is never rehashed, which could make a long listing miss elements.
                if set.flags == 0 { message.nested(9) { $0.number(1, addressSetSize) } }
                // Only unique within the batch; the kernel wants one.
                message.number(10, UInt32(family.rawValue) << 8 | UInt32(index))
            }
        }
        for chain in rules.chains { add(chain, family, &batch) }
    }

    /// Makes a table that is not there.
    static func make(_ family: FilterBatch.Family, in batch: inout FilterBatch) {
        batch.add(.newTable, family) { $0.text(1, name) }
    }

    /// Removes a table and all that is in it; refused when it is not there.
    static func remove(_ family: FilterBatch.Family, in batch: inout FilterBatch) {
        batch.add(.deleteTable, family) { $0.text(1, name) }
    }

    /// Empties a set.
    static func clear(_ set: Set, in batch: inout FilterBatch) {
        batch.add(.deleteElements, set.table) { $0.place(set) }
    }

    /// Adds addresses.
    static func add(_ keys: [[UInt8]], to set: Set, in batch: inout FilterBatch) {
        guard !keys.isEmpty else { return }
        batch.add(.newElements, set.table) { $0.elements(keys, of: set) }
    }

    private static func add(_ chain: LeaseRules.Chain, _ family: FilterBatch.Family, _ batch: inout FilterBatch) {
        batch.add(.newChain, family) { message in
            message.text(1, name)
            message.text(3, chain.name)
            guard let hook = chain.hook else { return }
            message.nested(4) { place in
                place.number(1, hook.number)
                place.number(2, hook.priority)
            }
            message.text(7, "filter")
        }
        for rule in chain.rules {
            batch.add(.newRule, family) { message in
                message.text(1, name)
                message.text(2, chain.name)
                message.nested(4) { $0 = rule.list }
            }
        }
    }
}

extension FilterAttributes {
    /// Table and name of a set, by the numbers that messages of sets and of elements share.
    fileprivate mutating func place(_ set: LeaseTables.Set) {
        text(1, LeaseTables.name)
        text(2, set.name)
    }

    fileprivate mutating func elements(_ keys: [[UInt8]], of set: LeaseTables.Set) {
        place(set)
        nested(3) { list in
            for key in keys {
                list.nested(1) { element in element.nested(1) { $0.data(1, key) } }
            }
        }
    }
}
