public import LinuxIO
public import Primitives

/// Reads which virtual IPs Haven's tables silence at present, for a process that did not write them.
public struct SilencedAddresses: ~Copyable, Sendable {
    private enum RuleState {
        case complete, incomplete
        /// A new table is in force, but until its commit ends the kernel lists the rules of the replaced one: none.
        ///
        /// The chains' counters reveal this. They include transactions that may yet fail, so it must not be cached.
        case committing
    }

    private var socket: FilterSocket
    /// The number of rules in each chain.
    private let ruleCounts: [FilterBatch.Family: [String: Int]]
    /// The last result, valid while the ruleset's generation stands still.
    private var cache: (generation: UInt64, addresses: Set<IPAddress>)?

    /// How often the tables are read again because a transaction changed them meanwhile.
    private static let attempts: Int = 4

    /// Opens the socket in the calling thread's network namespace.
    public init() throws(SystemError) {
        var counts: [FilterBatch.Family: [String: Int]] = [:]
        for family in FilterBatch.Family.allCases {
            for chain in LeaseRules(family, token: [0, 0, 0, 0]).chains {
                counts[family, default: [:]][chain.name] = chain.rules.count
            }
        }
        ruleCounts = counts
        socket = try FilterSocket()
    }

    /// The addresses that stay silent until an agent renews the lease, or are exempt from it;
    /// none if the tables are missing or incomplete.
    public mutating func read() throws(SystemError) -> Set<IPAddress> {
        for _ in 0..<Self.attempts {
            guard let before = try socket.generation() else { return [] }
            if let cache, cache.generation == before { return cache.addresses }
            let rules: RuleState = try readRules()
            let addresses: Set<IPAddress> = rules == .incomplete ? [] : try readSets()
            guard try socket.generation() == before else { continue }
            if rules != .committing { cache = (before, addresses) }
            return addresses
        }
        return []
    }

    private mutating func readRules() throws(SystemError) -> RuleState {
        var state: RuleState = .complete
        for (family, chains) in ruleCounts {
            // NFT_TABLE_F_DORMANT: the table's chains see no packets.
            guard let flags = try socket.read(.table(family)).first?[2]?.number, flags & 1 == 0 else {
                return .incomplete
            }
            let listed: Int = try socket.read(.rules(family)).count
            if listed >= chains.values.reduce(0, +) { continue }
            guard listed == 0 else { return .incomplete }
            for (name, count) in chains {
                // NFTA_CHAIN_USE counts the chain's rules and the jumps to it.
                guard let uses: UInt64 = try socket.read(.chain(family, name: name)).first?[6]?.number, uses >= count
                else { return .incomplete }
            }
            state = .committing
        }
        return state
    }

    private mutating func readSets() throws(SystemError) -> Set<IPAddress> {
        let ipv4: Set<IPAddress> = try silent(in: LeaseTables.ipv4).intersection(silent(in: LeaseTables.arp))
        return try ipv4.union(silent(in: LeaseTables.ipv6))
    }

    private mutating func silent(in sets: LeaseTables.AddressSets) throws(SystemError) -> Set<IPAddress> {
        let virtual: Set<IPAddress> = try socket.addresses(in: sets.virtual)
        let isLeased: Bool = try !socket.elements(of: LeaseTables.lease(sets.held.table)).isEmpty
        guard isLeased else { return virtual }
        let exempt: Set<IPAddress> = try socket.addresses(in: sets.extended).union(socket.addresses(in: sets.untimed))
        return try virtual.subtracting(socket.addresses(in: sets.held).subtracting(exempt))
    }
}
