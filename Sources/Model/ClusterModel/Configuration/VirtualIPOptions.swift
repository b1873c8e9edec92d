public import Primitives

/// The optional IPaddr2 parameters of a virtual IP (protocol level 3).
///
/// Nil always means the default.
public struct VirtualIPOptions: Hashable, Codable, Sendable {
    /// The `preferredLifetime` that means `forever`.
    public static let forever: UInt32 = .max

    /// True without `cidr_netmask`: the prefix length is that of the node's own address in the subnet.
    public var detectsPrefix: Bool?
    /// `iflabel`: what follows the interface name and a colon in the label of an IPv4 address.
    public var label: String?
    /// `label`: the whole label of an IPv4 address, which need not begin with the interface name (protocol level 6).
    public var wholeLabel: String?
    /// `broadcast`.
    public var broadcast: BroadcastAddress?
    /// `preferred_lft` of an IPv6 address, in seconds.
    public var preferredLifetime: UInt32?
    /// `noprefixroute`.
    public var noPrefixRoute: Bool?
    /// `nodad`: false runs duplicate address detection for an IPv6 address.
    public var noDAD: Bool?
    /// `arp_interval`: the time between announcements after a start.
    public var arpInterval: Milliseconds?
    /// `arp_count`: the number of announcements after a start.
    public var arpCount: Int?
    /// `arp_count_refresh`: the number of announcements at each monitor.
    public var arpRefreshCount: Int?
    /// `arp_bg`: false makes a start wait for its last announcement.
    public var arpBackground: Bool?

    /// All defaults.
    public init() {}
}

extension VirtualIP {
    /// The configured prefix length; nil if each node detects it.
    public var prefix: Int? { options?.detectsPrefix == true ? nil : prefixLength }
}
