public import ConfigurationSchema
public import Primitives

/// The limits of nodes, resources, constraints and fencing.
extension ConfigurationLimits {
    /// The most addresses that are recorded as a node's own.
    public static let nodeAddresses: Int = 64
    /// Nodes in a cluster.
    public static let nodes = 32
    /// Addresses (links) of a node.
    public static let addressesPerNode = 8
    /// Resources in a cluster.
    public static let resources = 1000
    /// Clones in a cluster; each is as many resources as there are nodes.
    public static let clones = 100
    /// Location, colocation and order constraints together.
    public static let constraints = 10_000
    /// Constraints of sets, of either kind.
    public static let setConstraints = 100
    /// Resources of one of them.
    public static let resourcesInSets = 64
    /// Fence devices in a cluster.
    public static let fenceDevices = 100
    /// Fencing levels of a node: their numbers are 1 to this.
    public static let fencingLevels = 9
    /// Devices of one fencing level.
    public static let devicesPerLevel = 8
    /// Kinds of room that a node has or a resource needs.
    public static let kindsOfRoom = 16
    /// How much of a kind a node has or a resource needs: all resources together need less than an integer holds.
    public static let room: ClosedRange<Int> = 1...1_000_000_000
    /// Words of one process's command.
    public static let commandWords = 256
    /// Bytes of a constraint's id: two names, a score and what joins them.
    public static let constraintIDLength = 160

    /// Addresses of the property `arbiter`; each is asked by both nodes again and again.
    public static let arbiterAddresses = 4

    /// `stonith-timeout`.
    public static let stonithTimeout: ClosedRange<Milliseconds> = 5000...600_000
    /// `pcmk_action_limit`, beside -1 for no limit.
    public static let actionLimit: ClosedRange<Int> = 1...256
    /// What a fence may wait before it begins: `pcmk_delay_base`, `pcmk_delay_max`, `priority-fencing-delay`.
    public static let fencingDelay: ClosedRange<Milliseconds> = 0...300_000
    /// How long an order about the place of a resource may hold that ends by itself.
    public static let orderTime: ClosedRange<Milliseconds> = 1000...2_592_000_000
}
