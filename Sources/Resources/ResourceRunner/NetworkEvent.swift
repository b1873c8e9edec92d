public import Primitives
public import Recovery

/// What a runner reports about this node's network and its virtual IPs.
public enum NetworkEvent: Hashable, Sendable {
    /// Why this node cannot hold these virtual IPs at present; replaces the earlier map.
    case obstacles([ResourceName: String])
    /// A held virtual IP should be monitored now, or another program has added one.
    case check(ResourceName)
    /// This node's own addresses, sorted.
    case ownAddresses([IPAddress])
    /// Another host answered a probe for a held virtual IP; repeated while it does.
    case conflict(AddressConflict)
    /// The ports of held virtual IPs that no longer serve their clients; replaces the earlier list.
    case portFaults([Endpoint: PortFault])
    /// Parts of this node's list of long-lived connections, for all peers.
    case connections([ConnectionBucket])
    /// The answer to `probeOwners`.
    case probed(ProbeRound)
    /// A held virtual IP works again after the kernel has dropped the routes that depend on it.
    case returned(ResourceName)
    /// A line for the log.
    case warning(String)
}

/// Another host that answers for a virtual IP.
public struct AddressConflict: Hashable, Sendable, CustomStringConvertible {
    /// The virtual IP.
    public let address: IPAddress
    /// The other host's hardware address, six bytes.
    public let hardwareAddress: [UInt8]

    /// How often a conflict is probed and reported again.
    public static let interval: Duration = .seconds(5)

    /// Joins the parts.
    public init(address: IPAddress, hardwareAddress: [UInt8]) {
        self.address = address
        self.hardwareAddress = hardwareAddress
    }

    /// The sentence for operators.
    public var description: String {
        let host: String = hardwareAddress.map { $0.zeroPadded(to: 2, radix: 16) }.joined(separator: ":")
        return "another host (\(host)) answers for \(address)"
    }
}
