import Primitives

/// The virtual IPs that an earlier agent of this boot may have left on the node's interfaces.
///
/// Each must stay silent, and in the guard's list, until it is removed or this agent has started it. A lease is not enough to
/// forget them: a restarted agent can get one before it has replayed the configuration.
struct InheritedAddresses {
    /// Those that may still be on an interface without this agent having started them.
    private(set) var remaining: Set<IPAddress>

    init(_ addresses: Set<IPAddress>) { remaining = addresses }

    /// The cluster leaves an address on its interface.
    mutating func abandon(_ address: IPAddress) { remaining.remove(address) }

    /// Removes those that the replayed configuration does not have.
    ///
    /// - Parameters:
    ///   - configured: The cluster's virtual IPs.
    ///   - started: What this agent has started; their stops remove them.
    ///   - remove: Takes addresses off the interfaces and returns whether that worked.
    /// - Returns: Whether only configured addresses remain.
    mutating func prune(configured: Set<IPAddress>, started: Set<IPAddress>, remove: (Set<IPAddress>) -> Bool) -> Bool {
        remaining.subtract(started)
        let obsolete: Set<IPAddress> = remaining.subtracting(configured)
        guard obsolete.isEmpty || remove(obsolete) else { return false }
        remaining.subtract(obsolete)
        return true
    }
}
