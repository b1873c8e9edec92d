public import Primitives

/// The six bytes of an Ethernet address.
public typealias HardwareAddress = [UInt8]

/// One packet that asks for an address.
public struct Probe: Hashable, Sendable {
    /// The packets that can ask.
    public enum Kind: Hashable, Sendable {
        /// An ICMP echo request.
        case echo
        /// An ARP request or neighbour solicitation from this node's address, which port security passes.
        case request
        /// The same, but ARP is sent from 0.0.0.0 (RFC 5227), which `rp_filter` passes and proxy ARP ignores.
        case anonymousRequest

        var alternative: Kind { self == .request ? .anonymousRequest : .request }
    }

    /// The address of all hosts.
    public static let broadcast: HardwareAddress = [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF]
    /// No host has this address (RFC 7042 §2.1.2), so only a cache answers a request that is sent to it.
    static let decoy: HardwareAddress = [0x00, 0x00, 0x5E, 0x00, 0x53, 0xA7]
    /// A later answer still counts, but the probe is a miss until then.
    public static let timeout: Duration = .milliseconds(40)
    /// Late answers count in the next round, if that begins within this time.
    public static let longestRoundGap: Duration = .milliseconds(400)
    /// A later reply belongs to another program's request.
    static let lifetime: Duration = .seconds(1)
    /// After this many unanswered requests, an address stays silent without further ones.
    static let attempts: Int = 3

    /// The packet to send.
    public let kind: Kind
    /// The address that is asked for.
    public let address: IPAddress
    /// The destination of the frame.
    public let host: HardwareAddress
}

extension IPAddress {
    /// The IPv6 link-local address that Linux derives by default (RFC 4291, appendix A).
    public static func linkLocal(of host: HardwareAddress) -> IPAddress {
        let identifier: [UInt8] = [host[0] ^ 2, host[1], host[2], 0xFF, 0xFE, host[3], host[4], host[5]]
        return IPAddress(bytes: [0xFE, 0x80, 0, 0, 0, 0, 0, 0] + identifier) ?? .unspecified
    }
}
