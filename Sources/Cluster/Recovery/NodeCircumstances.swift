import ClusterModel
import ConfigurationSchema
import LoadBalancerModel
public import Primitives
public import ReplicatedState

/// What a node knows about itself apart from its resources.
///
/// It goes into the node's reports.
public struct NodeCircumstances: Hashable, Sendable {
    /// The cluster's protocol level.
    ///
    /// Below 3 the leader may not understand the other fields.
    public var clusterLevel: UInt8 = ProtocolLevel.first
    /// Why the node cannot run these resources at present.
    public var obstacles: [ResourceName: String] = [:]
    /// Why the node cannot write its log; nil while it can.
    public var storageFault: String?
    /// How slow its disk is; nil while writes are fast.
    public var diskDelay: DiskDelay?
    /// The node's own addresses; nil until they are known.
    public var addresses: [IPAddress]?
    /// The node's proxy has finished all drains up to this id.
    public var drainedThrough: UInt64?
    /// The incarnations in which it hears nodes that are to be fenced.
    public var hears: [NodeID: Incarnation] = [:]

    /// The resources that another cluster manager on this node manages, with its name.
    public var managers: [ResourceName: String] = [:]
    /// Its faults and its readiness.
    public var health: HealthReport?

    /// See `NodeReport.silentAddresses`.
    public var silentAddresses: [ResourceName: Epoch] = [:]
    /// See `NodeReport.takenAddresses`.
    public var takenAddresses: [ResourceName] = []

    /// Nothing is known yet.
    public init() {}

    /// Whether the leader acts on obstacles and on requests for a restart.
    var isUnderstood: Bool { clusterLevel >= 3 }

    func fill(_ report: inout NodeReport) {
        let length: Int = RecoveryLimits.longestReason
        report.obstacles = obstacles.isEmpty ? nil : obstacles.mapValues { String($0.prefix(length)) }
        report.storageFault = storageFault.map { String($0.prefix(length)) }
        report.addresses = addresses.map { Array($0.prefix(ConfigurationLimits.nodeAddresses)) }
        report.drainedThrough = drainedThrough
        report.diskDelay = diskDelay
        report.health = health
        report.silentAddresses = silentAddresses.isEmpty ? nil : silentAddresses
        report.takenAddresses = takenAddresses.isEmpty ? nil : takenAddresses
        report.hears = hears.isEmpty ? nil : hears
    }
}

extension ClusterConfiguration {
    /// The resources whose stop takes a load-balanced server's service down: the service and its earlier group members.
    var servingResources: Set<ResourceName> {
        var result: Set<ResourceName> = []
        for listener in listeners {
            for server in listener.servers {
                var next: ResourceName? = server.resource
                while let resource = next, result.insert(resource).inserted { next = member(before: resource) }
            }
        }
        return result
    }
}

extension Resource {
    /// Whether an agent of protocol level 3 can take this unit over after its restart.
    var isAdoptableAtLevel3: Bool { copy.map { $0.promoted == nil && $0.perNode == nil && !$0.notify } ?? true }
}

extension Resource {
    /// Whether a failed stop is only retried: the unit is not killed, and its node is not fenced.
    var blocksAfterFailedStop: Bool {
        onStopFailure == .block || onStopFailure == .standby && copy?.isPromotion != true
    }
}
