public import Primitives

/// Copies of a resource or of a group, at most one on each node that runs resources unless copies differ.
public struct ResourceClone: Hashable, Codable, Sendable {
    /// Its name; unique among clones, groups and resources.
    public var name: ResourceName
    /// The resource or the group that is copied.
    public var resource: ResourceName
    /// Pacemaker's clone-max: how many copies run at most; nil for one on each node.
    public var maximum: Int?
    /// Pacemaker's promoted-max: how many copies are promoted at most; nil: they know no such role.
    public var promoted: Int?
    /// Pacemaker's notify: whether the agents of all copies are told what is done to others; nil for no.
    public var notify: Bool?
    /// Pacemaker's interleave: false has a copy that starts after another clone wait for any copy of that, not for the one
    /// on its own node; nil for true.
    public var interleave: Bool?
    /// Pacemaker's clone-min: how many copies must run before what starts after the clone may start; nil for one.
    public var minimum: Int?
    /// Pacemaker's ordered: whether copies start one after the other, and stop in reverse; nil for no.
    public var ordered: Bool?
    /// Pacemaker's globally-unique: whether each copy is a thing of its own, known to its agent by a number, that runs on one
    /// node at a time, whichever it is; nil for no.
    public var unique: Bool?
    /// Pacemaker's clone-node-max: how many copies that differ one node may run; nil for one.
    public var maximumPerNode: Int?

    /// Copies a resource or a group.
    ///
    /// - Parameters:
    ///   - resource: The resource or the group.
    ///   - name: The clone's name; nil takes pcs's.
    ///   - maximum: See `maximum`.
    ///   - promoted: See `promoted`.
    public init(of resource: ResourceName, name: ResourceName? = nil, maximum: Int? = nil, promoted: Int? = nil) {
        self.name = name ?? Self.usualName(for: resource)
        self.resource = resource
        self.maximum = maximum
        self.promoted = promoted
    }

    /// How many copies that differ one node may run; nil where they do not, and each node has one of its own.
    public var copiesPerNode: Int? { unique == true ? maximumPerNode ?? 1 : nil }

    /// The name that pcs gives the clone of a resource: `Web-clone`.
    public static func usualName(for resource: ResourceName) -> ResourceName { "\(resource)-clone" }

    /// Whether the agents of copies of a resource in it are told about each other: in a group those that can be told.
    func notifies(_ copied: Resource) -> Bool {
        guard notify == true else { return false }
        if case .ocf = copied.kind { return true }
        return copied.name == resource
    }
}

/// What a unit of a cloned resource is: a copy, or a promoted role, which one of the copies has.
public struct ResourceCopy: Hashable, Codable, Sendable {
    /// The resource as it is configured, which is what agents and processes know it by.
    public var resource: ResourceName
    /// The only node that a copy can run on; nil for a promoted role, which goes where a copy runs, and where copies differ.
    public var node: NodeID?
    /// Its number among the copies, or among the promoted roles, from 0.
    public var number: Int
    /// How many copies run at most.
    public var count: Int
    /// How many of them are promoted; nil where they know no such role.
    public var promoted: Int?
    /// Whether the agents of all copies are told what is done to others.
    public var notify = false
    /// How many copies one node may run, where they differ; nil where they do not.
    public var perNode: Int?

    /// Whether it is a promoted role: to start it is to promote the copy of its node, and to stop it to demote that.
    public var isPromotion: Bool { node == nil && perNode == nil }

    /// States all but `notify` and `perNode`.
    public init(resource: ResourceName, node: NodeID?, number: Int, count: Int, promoted: Int? = nil) {
        self.resource = resource
        self.node = node
        self.number = number
        self.count = count
        self.promoted = promoted
    }
}
