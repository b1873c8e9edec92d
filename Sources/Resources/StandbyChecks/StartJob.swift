public import ClusterModel
public import Primitives

/// A resource to observe, with what the configuration says about its surroundings.
public struct StartJob: Hashable, Sendable {
    /// The resource.
    public var resource: Resource
    /// What the resources bring that start before it, and do not run on the standby.
    public var earlier: Provisions = Provisions()
    /// What the other resources bring that move with it.
    public var neighbours: Provisions = Provisions()
    /// The mount points and links of all resources, which no check may keep busy.
    public var clusterPaths: [String] = []
    /// The names of all nodes, the longest first.
    public var nodes: [NodeName] = []
    /// For a virtual IP, the resources that move with it.
    public var services: [Resource] = []
    /// For a virtual IP, the ports of its listeners.
    public var ports: [UInt16] = []
    /// On the holder of a virtual IP, the latest clients of its listeners.
    public var clients: [IPAddress] = []
    /// The resources that run on the standby, and that may stop to let this one start.
    public var residents: [Resource] = []
    /// All addresses that are not a node's own.
    public var virtualAddresses: Set<IPAddress> = []

    /// A resource that stands alone.
    public init(_ resource: Resource) { self.resource = resource }
}
