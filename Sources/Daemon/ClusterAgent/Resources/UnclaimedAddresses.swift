import Primitives

/// The virtual IPs on this node that are not the cluster's yet, or no longer.
///
/// They keep serving: the kernel does not silence them, and the end of a lease does not remove them.
struct UnclaimedAddresses {
    /// Those that another cluster manager moves between the nodes.
    var managedElsewhere: Set<IPAddress> = [] {
        didSet { seen.subtract(oldValue.subtracting(managedElsewhere)) }
    }
    private var found: Set<IPAddress> = []
    private var seen: Set<IPAddress> = []
    /// Found addresses by the start that adopts them.
    private var adopting: [UInt64: IPAddress] = [:]

    var all: Set<IPAddress> { found.union(managedElsewhere) }

    /// Takes the configured addresses.
    ///
    /// `own` are those that an agent of this boot may have added.
    mutating func follow(_ configured: Set<IPAddress>, own: Set<IPAddress>, onInterfaces: () -> Set<IPAddress>) {
        let candidates: Set<IPAddress> = found.union(configured.subtracting(seen).subtracting(own))
        seen = configured
        if !candidates.isEmpty { found = candidates.intersection(onInterfaces()) }
    }

    /// A claim before the start has admitted the address would silence it in between.
    mutating func claim(_ address: IPAddress, after start: UInt64) {
        if found.contains(address) { adopting[start] = address }
    }

    mutating func operationEnded(_ operation: UInt64) {
        if let address: IPAddress = adopting.removeValue(forKey: operation) { claim(address) }
    }

    /// The cluster has adopted an address, or stops it.
    mutating func claim(_ address: IPAddress) { found.remove(address) }

    /// The cluster leaves an address on its interface.
    mutating func abandon(_ address: IPAddress) { found.insert(address) }
}
