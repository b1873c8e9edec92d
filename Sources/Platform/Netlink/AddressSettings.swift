public import Primitives

/// How an address is added to its interface; see ip-address(8).
public struct AddressSettings: Hashable, Sendable {
    /// The whole label of an IPv4 address, such as `eth0:web`.
    public var label: String?
    /// The broadcast address of an IPv4 address.
    public var broadcast: BroadcastAddress = .highest
    /// For how many seconds an IPv6 address may be chosen as a source address; nil for ever.
    public var preferredLifetime: UInt32?
    /// After how many seconds without a renewal the kernel removes the address; nil for never.
    public var lifetime: UInt32?
    /// Whether the kernel adds a route to the subnet.
    public var hasPrefixRoute: Bool = true
    /// Whether an IPv6 address goes through duplicate address detection, which keeps it unusable for a second or two.
    public var detectsDuplicates: Bool = false

    /// The longest label, in bytes.
    public static let longestLabel: Int = 15

    /// The defaults.
    public init() {}
}
