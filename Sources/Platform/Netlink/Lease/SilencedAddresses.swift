public import LinuxIO
public import Primitives

/// Reads which virtual IPs Haven's tables silence at present, for a process that did not write them.
public struct SilencedAddresses: ~Copyable, Sendable {
    private var socket: FilterSocket
    private let ruleCounts: [FilterBatch.Family: Int]
    /// The last result, valid while the ruleset's generation stands still.
    private var cache: (generation: UInt64, addresses: Set<IPAddress>)?

    /// How often the tables are read again because a transaction changed them meanwhile.
    private static let attempts: Int = 4

    /// Opens the socket in the calling thread's network namespace.
    public init() throws(SystemError) {
        ruleCounts = Dictionary(
            uniqueKeysWithValues: FilterBatch.Family.allCases.map {
                ($0, LeaseRules($0, token: [0, 0, 0, 0]).ruleCount)
            }
        )
        socket = try FilterSocket()
    }

    /// The addresses that stay silent until an agent renews the lease, or are exempt from it;
    /// none if the tables are missing or incomplete.
    public mutating func read() throws(SystemError) -> Set<IPAddress> {
        for _ in 0..<Self.attempts {
            guard let before = try socket.generation() else { return [] }
            if let cache, cache.generation == before { return cache.addresses }
            let addresses: Set<IPAddress> = try list()
            guard try socket.generation() == before else { continue }
            cache = (before, addresses)
            return addresses
        }
        return []
    }

    private mutating func list() throws(SystemError) -> Set<IPAddress> {
        for (family, count) in ruleCounts {
            // NFT_TABLE_F_DORMANT: the table's chains see no packets.
            guard let flags = try socket.read(.table(family)).first?[2]?.number, flags & 1 == 0,
                try socket.read(.rules(family)).count >= count
            else { return [] }
        }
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
