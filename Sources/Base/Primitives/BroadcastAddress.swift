/// How the broadcast address of an IPv4 address is chosen; see ip-address(8).
public enum BroadcastAddress: Hashable, Codable, Sendable {
    /// `+`: all host bits set.
    case highest
    /// `-`: all host bits cleared.
    case lowest
    /// A given address.
    case address(IPAddress)
}
