public import Primitives

/// The virtual IPs that keep answering after the end of the lease, while they are held.
public struct LeaseExemptions: Equatable, Sendable {
    /// Those that answer for a fixed time longer.
    public var extended: Set<IPAddress>
    /// Those that answer until they are released.
    public var untimed: Set<IPAddress>

    /// Lists both kinds.
    public init(extended: Set<IPAddress> = [], untimed: Set<IPAddress> = []) {
        (self.extended, self.untimed) = (extended, untimed)
    }

    /// The addresses of both kinds.
    public var all: Set<IPAddress> { extended.union(untimed) }

    func limited(to held: Set<IPAddress>) -> LeaseExemptions {
        LeaseExemptions(extended: extended.intersection(held), untimed: untimed.intersection(held))
    }
}
