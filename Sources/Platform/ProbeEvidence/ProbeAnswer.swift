public import Primitives

/// A received packet that shows whether a host has an address.
public struct ProbeAnswer: Hashable, Sendable {
    /// The packets that can answer.
    public enum Kind: Hashable, Sendable {
        case echo
        /// An ARP reply or a solicited advertisement, with the source of its frame.
        case reply(sender: HardwareAddress)
        case announcement
        /// The host has tried to forward an echo request; only the last bytes of its address may be known.
        case timeExceeded
    }

    let kind: Kind
    let address: IPAddress
    /// The host that the packet names.
    public let host: HardwareAddress

    /// Describes a packet.
    public init(kind: Kind, address: IPAddress, host: HardwareAddress) {
        (self.kind, self.address, self.host) = (kind, address, host)
    }
}
