/// How much a configuration may hold.
///
/// Everything that walks a configuration is bounded by these.
public enum ConfigurationLimits {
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
    /// Listeners in a cluster.
    public static let listeners = 1024
    /// Addresses on which one listener listens.
    public static let bindsPerListener = 16
    /// Servers of all listeners together.
    public static let servers = 10_240
    /// Servers of one listener.
    public static let serversPerListener = 256
    /// Files and directories with certificates of one listener, and lists of certificates.
    public static let certificatesPerListener = 16
    /// Ranges of status codes that one check accepts.
    public static let statusRanges = 16
    /// Further field lines of an HTTP check.
    public static let checkHeaders = 16
    /// Rules of one check: steps of a script, expectations of an answer.
    public static let checkRules = 32
    /// Parameters of one agent, or variables of one process.
    public static let parameters = 128
    /// Kinds of room that a node has or a resource needs.
    public static let kindsOfRoom = 16
    /// How much of a kind a node has or a resource needs: all resources together need less than an integer holds.
    public static let room: ClosedRange<Int> = 1...1_000_000_000
    /// Words of one process's command.
    public static let commandWords = 256
    /// Bytes of one free text: a parameter's value, a word of a command, a path.
    public static let textLength = 4096
    /// The longest path of a Unix socket, in bytes: the kernel's, less the zero that ends it.
    public static let socketPath = 107
    /// The same of one on which a listener listens: it has a longer name before it is ready.
    public static let boundPath = 103
    /// Bytes of a constraint's id: two names, a score and what joins them.
    public static let constraintIDLength = 160

    /// Addresses of the property `arbiter`; each is asked by both nodes again and again.
    public static let arbiterAddresses = 4

    /// Time-outs of operations on resources.
    public static let operationTimeout: ClosedRange<Milliseconds> = 100...86_400_000
    /// Time between monitors, where there are any.
    public static let monitorInterval: ClosedRange<Milliseconds> = 100...86_400_000
    /// `migration-threshold`; 0 for no number.
    public static let migrationThreshold: ClosedRange<Int> = 0...1_000_000
    /// `stonith-timeout`.
    public static let stonithTimeout: ClosedRange<Milliseconds> = 5000...600_000
    /// `drain-timeout`. A move may drain twice, and has to end within the time that an operator's request may take.
    public static let drainTimeout: ClosedRange<Milliseconds> = 0...240_000
    /// `stonith-loop-limit`.
    public static let fencingLoopLimit: ClosedRange<Int> = 1...100
    /// `pcmk_action_limit`, beside -1 for no limit.
    public static let actionLimit: ClosedRange<Int> = 1...256
    /// What a fence may wait before it begins: `pcmk_delay_base`, `pcmk_delay_max`, `priority-fencing-delay`.
    public static let fencingDelay: ClosedRange<Milliseconds> = 0...300_000
    /// `stonith-check-interval`.
    ///
    /// Not 0: without checks an odd number of voters never becomes smaller, and a device that is broken is found out when
    /// it is needed.
    public static let stonithCheckInterval: ClosedRange<Milliseconds> = 5000...3_600_000
    /// `stonith-watchdog-timeout`.
    public static let watchdogTimeout: ClosedRange<Milliseconds> = 2000...300_000
    /// Time-outs of a listener.
    public static let listenerTimeout: ClosedRange<Milliseconds> = 1...Milliseconds.longest
    /// Time between health checks.
    public static let checkInterval: ClosedRange<Milliseconds> = 10...86_400_000
    /// Checks in a row that change a server's state.
    public static let checkCount: ClosedRange<Int> = 1...1000
    /// How many times rarer checks are on nodes without a virtual IP of the listener.
    public static let passiveCheckFactor: ClosedRange<Int> = 1...100
    /// `head-size`.
    public static let headSize: ClosedRange<Int> = 1024...65_536
    /// `head-fields`.
    public static let headFields: ClosedRange<Int> = 10...250
    /// `error-limit`.
    public static let errorLimit: ClosedRange<Int> = 1...1_000_000
    /// Connection attempts after the first failed one.
    public static let retries: ClosedRange<Int> = 0...100
    /// Connections of a listener at once.
    public static let maxConnections: ClosedRange<Int> = 1...1_000_000
    /// Which retry goes to another server; 0 is none, which `redispatch` says.
    public static let redispatchInterval: ClosedRange<Int> = -100...100
    /// Domains of a cookie, and further attributes of one.
    public static let cookieAttributes = 8
    /// Bytes of one of them.
    public static let cookieAttributeLength = 128
    /// `maxidle` and `maxlife` of a cookie.
    public static let cookieAge: ClosedRange<Milliseconds> = 1000...Milliseconds.longest
    /// `maxconn` of a server.
    public static let serverConnections: ClosedRange<Int> = 1...1_000_000
    /// `maxqueue` of a server.
    public static let serverQueue: ClosedRange<Int> = 1...1_000_000
    /// `size` of a stick table: agents keep a copy of each.
    public static let stickTableSize: ClosedRange<Int> = 1...262_144
    /// `expire` of a stick table: entries travel between nodes about every tenth of a second, and uses of them more rarely.
    public static let stickTableExpire: ClosedRange<Milliseconds> = 10_000...Milliseconds.longest
    /// How long the drain of a server may last that ends by itself.
    public static let drainTime: ClosedRange<Milliseconds> = 1000...2_592_000_000
    /// How long an order about the place of a resource may hold that ends by itself.
    public static let orderTime: ClosedRange<Milliseconds> = 1000...2_592_000_000
    /// `slowstart` of a server.
    public static let slowStart: ClosedRange<Milliseconds> = 1...86_400_000
    /// A server's share.
    public static let weight: ClosedRange<Int> = 0...256
    /// HTTP status codes.
    public static let statusCode: ClosedRange<Int> = 100...599
}
