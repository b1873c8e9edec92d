internal import CLinux
internal import LinuxIO
internal import Primitives

/// Keeps Haven's tables in the kernel as the agent wrote them, whatever else loads or flushes rules.
///
/// While the ruleset's generation stands still, a check is one small request. After a transaction, by any program,
/// it reads Haven's own tables, and no others.
struct InstalledTables: ~Copyable, Sendable {
    /// What the address sets hold.
    struct Contents: Equatable {
        var virtual: Set<IPAddress> = []
        var held: Set<IPAddress> = []
        var exempt: LeaseExemptions = LeaseExemptions()
    }

    private var socket: FilterSocket
    private let overtime: Duration
    private var contents: Contents = Contents()
    /// The tables and rules as they were listed after their installation; nil if they must be installed.
    private var fingerprint: [FilterReply?]?
    /// The generation at which the tables were last found intact.
    private var checkedGeneration: UInt64?
    /// What renewal packets must carry; each installation has its own.
    private(set) var token: [UInt8] = []
    /// How often the tables were installed, each time without a lease.
    private(set) var installations: Int = 0

    init(overtime: Duration = .zero) throws(SystemError) {
        socket = try FilterSocket()
        self.overtime = overtime
    }

    /// The virtual IPs in the tables that an earlier agent left, of this or an earlier version.
    mutating func readVirtual() throws(SystemError) -> Set<IPAddress> { try read { $0.virtual } }

    /// Those of them that still answer.
    mutating func readExempt() throws(SystemError) -> LeaseExemptions {
        var result: LeaseExemptions = LeaseExemptions(untimed: try read { $0.untimed })
        if try !elements(of: LeaseTables.overtime(.inet)).isEmpty { result.extended = try read { $0.extended } }
        return result
    }

    private mutating func read(
        _ set: (LeaseTables.AddressSets) -> LeaseTables.Set
    ) throws(SystemError) -> Set<IPAddress> {
        var keys: [[UInt8]] = []
        for sets in [LeaseTables.ipv4, LeaseTables.ipv6] { keys += try elements(of: set(sets)).map(\.key) }
        return Set(keys.prefix(LeaseTables.mostAddresses).compactMap { IPAddress(bytes: $0) })
    }

    /// The elements of a set that have not expired; none if the set is missing.
    mutating func elements(of set: LeaseTables.Set) throws(SystemError) -> [FilterElement] {
        try socket.elements(of: set)
    }

    /// Repairs the tables and writes the address sets; commits nothing if neither is needed.
    ///
    /// Holding nothing also ends the lease.
    mutating func update(to wanted: Contents) throws(SystemError) {
        guard try isIntact() else { return try install(wanted) }
        guard wanted != contents else { return }
        var batch: FilterBatch = FilterBatch()
        for (set, keys) in Self.keys(wanted) {
            LeaseTables.clear(set, in: &batch)
            LeaseTables.add(keys, to: set, in: &batch)
        }
        if wanted.held.isEmpty {
            for family in FilterBatch.Family.allCases { LeaseTables.clear(LeaseTables.lease(family), in: &batch) }
        }
        do throws(SystemError) { try socket.commit(batch, "write addresses") } catch {
            // The tables were removed after the check.
            guard error.code == ENOENT else { throw error }
            return try install(wanted)
        }
        contents = wanted
    }

    /// Removes the tables; missing ones are no error.
    mutating func remove() throws(SystemError) {
        fingerprint = nil
        for family in FilterBatch.Family.allCases {
            var batch: FilterBatch = FilterBatch()
            LeaseTables.remove(family, in: &batch)
            do throws(SystemError) { try socket.commit(batch, "remove tables") } catch {
                guard error.code == ENOENT else { throw error }
            }
        }
    }

    /// Replaces both tables in one transaction, so that a virtual IP stays silent throughout.
    private mutating func install(_ wanted: Contents) throws(SystemError) {
        fingerprint = nil
        checkedGeneration = nil
        let token: [UInt8] = [127] + (try SystemRandom.bytes(3))
        var batch: FilterBatch = FilterBatch()
        var ruleCount: Int = 0
        for family in FilterBatch.Family.allCases {
            let rules: LeaseRules = LeaseRules(family, token: token, overtime: overtime)
            LeaseTables.replace(family, rules: rules, in: &batch)
            ruleCount += rules.ruleCount
        }
        for (set, keys) in Self.keys(wanted) { LeaseTables.add(keys, to: set, in: &batch) }
        try socket.commit(batch, "create tables")
        self.token = token
        contents = wanted
        installations += 1
        // Another transaction may have followed ours already. Its result must not become the reference.
        let (tables, rules): ([FilterReply?], [FilterReply?]) = try list()
        let withToken: Int = rules.count { $0?.bytes.contains(token) == true }
        if rules.count == ruleCount, withToken >= FilterBatch.Family.allCases.count { fingerprint = tables + rules }
    }

    private mutating func isIntact() throws(SystemError) -> Bool {
        guard let fingerprint else { return false }
        // Read first: a transaction during the check then causes another check.
        let generation: UInt64? = try socket.generation()
        if generation != nil, generation == checkedGeneration { return true }
        let (tables, rules): ([FilterReply?], [FilterReply?]) = try list()
        guard tables + rules == fingerprint else { return false }
        for (set, keys) in Self.keys(contents) {
            guard try Set(elements(of: set).map(\.key)) == Set(keys) else { return false }
        }
        for family in FilterBatch.Family.allCases {
            guard try elements(of: LeaseTables.lease(family)).allSatisfy({ $0.remaining != nil }),
                try elements(of: LeaseTables.overtime(family)).allSatisfy({ $0.remaining != nil }),
                try [0, 2].contains(Set(elements(of: LeaseTables.original(family)).map(\.key)).count)
            else { return false }
        }
        checkedGeneration = generation
        return true
    }

    /// The flags and the handle of each table, and the expressions of each rule.
    private mutating func list() throws(SystemError) -> (tables: [FilterReply?], rules: [FilterReply?]) {
        var tables: [FilterReply?] = []
        var rules: [FilterReply?] = []
        for family in FilterBatch.Family.allCases {
            tables += try socket.read(.table(family)).flatMap { [$0[2], $0[4]] }
            rules += try socket.read(.rules(family)).map { $0[4] }
        }
        return (tables, rules)
    }

    private static func keys(_ contents: Contents) -> [(set: LeaseTables.Set, keys: [[UInt8]])] {
        LeaseTables.addressSets.flatMap { sets in
            [
                (sets.virtual, contents.virtual), (sets.held, contents.held), (sets.extended, contents.exempt.extended),
                (sets.untimed, contents.exempt.untimed),
            ].map { set, addresses in
                (set, addresses.filter { $0.family == sets.family }.map(\.bytes))
            }
        }
    }
}
