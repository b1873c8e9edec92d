import Primitives

/// Tells a new firewall from a dead host behind a cache: with both, echo replies end and ARP or NDP replies go on.
///
/// Only a cache also answers a request to `Probe.decoy`.
struct CacheTest {
    /// A single reply may have been meant for another request.
    private static let proofs: Int = 2
    private static let retryInterval: Duration = .seconds(2)

    /// The source of the cache's frames, once it is proven; a cache may use the host's own.
    private(set) var cache: HardwareAddress?
    /// The address for which a decoy is to be sent.
    private(set) var due: IPAddress?
    private var awaited: IPAddress?
    private var replies: Int = 0
    private var nextTest: Instant = .zero

    mutating func begin(with address: IPAddress, now: Instant) {
        guard cache == nil, now >= nextTest else { return }
        (due, replies, nextTest) = (address, 0, now + Self.retryInterval)
    }

    mutating func note(sent probe: Probe) { (due, awaited) = (nil, probe.host == Probe.decoy ? probe.address : nil) }

    /// Returns whether the reply answers a decoy.
    mutating func takeReply(for address: IPAddress, from sender: HardwareAddress) -> Bool {
        guard awaited == address else { return false }
        (awaited, replies) = (nil, replies + 1)
        if replies < Self.proofs { due = address } else { cache = sender }
        return true
    }
}
