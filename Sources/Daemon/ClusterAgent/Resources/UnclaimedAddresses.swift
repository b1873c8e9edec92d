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

    var all: Set<IPAddress> { found.union(managedElsewhere) }

    /// Takes the configured addresses. `own` are those that an agent of this boot may have added.
    mutating func follow(_ configured: Set<IPAddress>, own: Set<IPAddress>, onInterfaces: () -> Set<IPAddress>) {
        let candidates: Set<IPAddress> = found.union(configured.subtracting(seen).subtracting(own))
        seen = configured
        if !candidates.isEmpty { found = candidates.intersection(onInterfaces()) }
    }

    /// The cluster starts, adopts or stops an address.
    mutating func claim(_ address: IPAddress) { found.remove(address) }

    /// The cluster leaves an address on its interface.
    mutating func abandon(_ address: IPAddress) { found.insert(address) }
}
