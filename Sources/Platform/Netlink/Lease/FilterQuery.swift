internal import CLinux

/// A request that reads one part of the ruleset, never all of it.
enum FilterQuery {
    /// The number that every transaction in this network namespace increments.
    case generation
    /// Haven's table of a family.
    case table(FilterBatch.Family)
    /// The rules of that table.
    case rules(FilterBatch.Family)
    /// A chain of that table.
    case chain(FilterBatch.Family, name: String)
    /// Another program's table of the family `inet`.
    case foreignTable(String)
    /// The elements of a set that have not expired.
    case elements(LeaseTables.Set)

    /// Whether the reply has several messages and ends with NLMSG_DONE.
    var isDump: Bool {
        switch self {
        case .generation, .table, .chain, .foreignTable: false
        case .rules, .elements: true
        }
    }

    func encoded(sequence: UInt32) -> [UInt8] {
        // NFT_MSG_GETGEN, NFT_MSG_GETTABLE, NFT_MSG_GETCHAIN, NFT_MSG_GETRULE, NFT_MSG_GETSETELEM.
        let (verb, family): (UInt16, FilterBatch.Family?) =
            switch self {
            case .generation: (16, nil)
            case .table(let family): (1, family)
            case .foreignTable: (1, .inet)
            case .chain(let family, _): (4, family)
            case .rules(let family): (7, family)
            case .elements(let set): (13, set.table)
            }
        var attributes: FilterAttributes = FilterAttributes()
        let table: String = if case .foreignTable(let name) = self { name } else { LeaseTables.name }
        if family != nil { attributes.text(1, table) }
        if case .elements(let set) = self { attributes.text(2, set.name) }
        if case .chain(_, let name) = self { attributes.text(3, name) }
        return FilterBatch.message(
            FilterBatch.subsystem << 8 | verb,
            flags: isDump ? UInt16(NLM_F_DUMP) : 0,
            family: family?.rawValue ?? 0,
            0,
            sequence,
            attributes.bytes
        )
    }
}

/// Attributes that nf_tables sent.
struct FilterReply: Equatable {
    let bytes: ArraySlice<UInt8>

    init(_ bytes: ArraySlice<UInt8>) { self.bytes = bytes }

    /// The value as a number in network order.
    var number: UInt64 { bytes.reduce(0) { $0 << 8 | UInt64($1) } }

    /// The first nested attribute of a type.
    subscript(type: Int) -> FilterReply? { all(type).first }

    /// Every nested attribute of a type.
    func all(_ type: Int) -> [FilterReply] {
        var reader: NativeReader = NativeReader(bytes)
        var found: [FilterReply] = []
        while let attribute = reader.nextAttribute() {
            if attribute.type == type { found.append(FilterReply(attribute.value)) }
        }
        return found
    }
}

/// An element of a set.
struct FilterElement {
    let key: [UInt8]
    /// The time until it expires; nil if it never does.
    let remaining: Duration?

    /// The elements in one message of a dump.
    static func list(in reply: FilterReply) -> [FilterElement] {
        (reply[3]?.all(1) ?? []).map { element in
            FilterElement(
                key: Array(element[1]?[1]?.bytes ?? []),
                remaining: element[5].map { .milliseconds($0.number) }
            )
        }
    }
}
