public import Primitives

/// Limits the ARP and NDP packets of one interface: ARP inspection disables a port at as few as 15 a second.
public struct PacketBudget: Sendable {
    /// The raw value is the number of packets in the last second at which a sender has to wait.
    public enum Priority: Int, Sendable {
        case announcement = 10
        case takeover = 9
        case check = 7
        /// Leaves room for the replies to the peers' probes.
        case background = 6
    }

    private static let window: Duration = .seconds(1)

    private var sent: [Instant] = []

    /// Counts a packet if it may be sent.
    public mutating func admit(_ priority: Priority, now: Instant) -> Bool {
        guard sent.count(where: { now - $0 <= Self.window }) < priority.rawValue else { return false }
        charge(now: now)
        return true
    }

    /// Counts a packet that cannot wait.
    public mutating func charge(now: Instant) { sent = sent.suffix(Priority.announcement.rawValue - 1) + [now] }
}
