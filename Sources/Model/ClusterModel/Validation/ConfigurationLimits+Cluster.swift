public import ConfigurationSchema
public import Primitives

/// The limits of nodes, resources, constraints and fencing.
extension ConfigurationLimits {
    /// The most addresses that are recorded as a node's own.
    public static let nodeAddresses: Int = 64
    /// Nodes in a cluster.
    public static let nodes: Int = 32
    /// Addresses (links) of a node.
    public static let addressesPerNode: Int = 8
    /// Resources in a cluster.
    public static let resources: Int = 1000
    /// Clones in a cluster; each has one instance per node.
    public static let clones: Int = 100
    /// Location, colocation and order constraints together.
    public static let constraints: Int = 10_000
    /// Order and colocation set constraints.
    public static let setConstraints: Int = 100
    /// Resources in one set constraint.
    public static let resourcesInSets: Int = 64
    /// Fence devices in a cluster.
    public static let fenceDevices: Int = 100
    /// Fencing levels of a node: their numbers are 1 to this.
    public static let fencingLevels: Int = 9
    /// Devices of one fencing level.
    public static let devicesPerLevel: Int = 8
    /// Utilization attributes of a node or a resource.
    public static let kindsOfRoom: Int = 16
    /// The value of a utilization attribute, bounded so that the sum over all resources cannot overflow.
    public static let room: ClosedRange<Int> = 1...1_000_000_000
    /// Arguments of the command of a `process` resource.
    public static let commandWords: Int = 256
    /// Bytes of a constraint's id: two names, a score and what joins them.
    public static let constraintIDLength: Int = 160

    /// Addresses of the property `arbiter`, each of which both nodes ping continuously.
    public static let arbiterAddresses: Int = 4

    /// `stonith-timeout`.
    public static let stonithTimeout: ClosedRange<Milliseconds> = 5000...600_000
    /// `pcmk_monitor_timeout`.
    public static let fenceMonitorTimeout: ClosedRange<Milliseconds> = 1000...3_600_000
    /// `pcmk_action_limit`, apart from -1 for no limit.
    public static let actionLimit: ClosedRange<Int> = 1...256
    /// The delay before a fence: `pcmk_delay_base`, `pcmk_delay_max`, `priority-fencing-delay`.
    public static let fencingDelay: ClosedRange<Milliseconds> = 0...300_000
    /// The lifetime of a temporary move or ban.
    public static let orderTime: ClosedRange<Milliseconds> = 1000...2_592_000_000
}
