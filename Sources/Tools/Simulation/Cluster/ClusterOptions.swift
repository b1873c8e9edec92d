public import ClusterModel
import Consensus
package import NodeCore
import OCF
public import Primitives
import Readiness
import Recovery

/// What the simulation of a whole cluster is made of.
public struct ClusterOptions: Sendable {
    /// The configuration before the first entry.
    public var configuration: ClusterConfiguration
    /// Network, disks, clocks and times.
    public var machines: SimulationOptions
    /// How long a power-off takes until it is verified, in nanoseconds.
    public var fenceDelay: ClosedRange<Int64> = 300_000_000...3_000_000_000
    /// How long a machine takes from its verified power-off to the start of its agent, in nanoseconds.
    public var bootDelay: ClosedRange<Int64> = 1_000_000_000...4_000_000_000
    /// Whether every agent knows its fence devices to be checked, so that odd voter sets shrink too (RULE 4.2-d).
    public var checksDevices = false
    /// The node that has no route to any BMC, if there is one.
    public var bmcOutage: BMCOutage?
    /// Machines beyond the nodes of the beginning, that operators can add.
    public var spares = 0
    /// The levels of the protocol that machines speak at first, by machine; all others speak the newest.
    public var levels: [NodeID: UInt8] = [:]
    /// The cluster's level before the first entry; nil for the first level, as in a cluster that was just set up.
    public var clusterLevel: UInt8? = ProtocolLevel.newest
    /// Whether the clones that operators create are ordered.
    public var ordersClones: Bool = false
    /// Whether operators change `fence-grace`.
    var changesGrace: Bool = false
    /// How long every sync takes on these hosts for the whole run.
    public var syncTimes: [NodeID: Duration] = [:]
    /// Whether a node may stay away by a full disk when the other faults end.
    var keepsDisksFull: Bool = false
    /// Whether nodes run their checks and probes, as in every trial; a scenario may supply its own reports.
    public var reportsReadiness: Bool = false
    /// Whether a check fails by its timeout, and not at once.
    var failedChecksHang: Bool = false
    /// Whether operators send their commands to any node, as requests.
    var sendsRequests: Bool = false
    /// Whether the observer checks the invariants, which assume that no disk is reverted.
    var checksInvariants: Bool = true
    /// How slow and lossy the hardware is.
    public var hardware: SimulatedHardware = SimulatedHardware()
    /// Mistakes to be found.
    package var faults: NodeFaults = NodeFaults()
    /// What each agent starts with; it may have a planted bug.
    var readiness: ReadinessCore = ReadinessCore()
    var agentFaults: RunEvidence.Faults = RunEvidence.Faults()
    /// The protocol level of the older version in a run that mixes two.
    var olderLevel: UInt8 = 3

    /// A cluster in which nothing fails.
    public init(_ configuration: ClusterConfiguration) {
        self.configuration = configuration
        machines = SimulationOptions(nodes: configuration.nodes.count)
        machines.transcriptLines = 160
    }

    /// A few resources of both kinds, with a fence device for each node.
    public static func example(nodes: Int, fencing: Bool = true) -> ClusterConfiguration {
        let list = (1...nodes).map { Node(id: NodeID(UInt8($0)), name: "n\($0)", addresses: []) }
        var configuration = ClusterConfiguration(name: "simulated", nodes: list)
        configuration.properties.stonithEnabled = fencing
        configuration.fenceDevices = list.map(device)
        configuration.resources = [address("vip", 100), address("front", 101), process("app"), process("solo")]
        configuration.colocations = [
            together,
            ColocationConstraint(id: "apart", resource: "solo", with: "app", score: Score(-50)),
        ]
        return configuration
    }

    /// Adds a resource that runs on every node, and has an address follow it.
    ///
    /// - Parameters:
    ///   - promoted: How many of the copies are promoted; the address follows one that is the only one.
    ///   - notifies: Whether the copies are told of each other.
    ///   - relation: What one promoted copy has to do with the address.
    mutating func addClone(promoted: Int?, notifies: Bool, _ relation: RoleRelation = .followsPromoted) {
        configuration.resources.append(Self.process(Self.copied))
        configuration.clones = [ResourceClone(of: Self.copied, promoted: promoted)]
        if notifies { configuration.clones?[0].notify = true }
        if promoted != nil {
            // In the place of what agents would say: any copy may be promoted.
            var wish = LocationRule(id: "wish", resource: Self.copied, rule: .defined("#uname"), score: Score(1))
            wish.role = .promoted
            configuration.locationRules = [wish]
        }
        var constraint = ColocationConstraint(id: "served", resource: "vip", with: Self.copied, score: .infinity)
        if promoted == 1 {
            switch relation {
            case .followsPromoted: constraint.withRole = .promoted
            case .avoidsPromoted: constraint.withRole = .unpromoted
            case .leadsPromoted:
                (constraint.resource, constraint.role, constraint.with) = (
                    constraint.with, .promoted, constraint.resource
                )
            }
        }
        configuration.colocations.append(constraint)
    }

    /// What an address has to do with a promoted copy.
    enum RoleRelation: CaseIterable {
        /// It is where that is.
        case followsPromoted
        /// It is where a copy is that is not promoted.
        case avoidsPromoted
        /// The copy is promoted where the address is.
        case leadsPromoted
    }

    /// Adds a group that runs on every node, and has an address follow it.
    ///
    /// - Parameter notifies: Whether the copies are told of each other.
    mutating func addClonedGroup(notifies: Bool) {
        let members = [Self.copied, Self.behind]
        configuration.resources += members.map { name in
            Resource(name: name, kind: .ocf(OCFSpecification(provider: "simulated", type: name)))
        }
        configuration.groups = [ResourceGroup(name: Self.copiedGroup, resources: members)]
        configuration.clones = [ResourceClone(of: Self.copiedGroup)]
        if notifies { configuration.clones?[0].notify = true }
        configuration.colocations.append(
            ColocationConstraint(id: "served", resource: "vip", with: Self.behind, score: .infinity)
        )
    }

    /// The resource that is cloned where there is a clone.
    static let copied = "web"
    /// The group that is cloned in its place, and its other member.
    static let copiedGroup = "service"
    static let behind = "cache"

    /// What powers a node off.
    static func device(for node: Node) -> FenceDevice {
        FenceDevice(name: "bmc-\(node.name)", agent: "fence_ipmilan", targets: [node.name: ""])
    }

    /// What must be where "app" is.
    static let together = ColocationConstraint(id: "together", resource: "front", with: "app", score: .infinity)

    static func address(_ name: ResourceName, _ last: UInt8) -> Resource {
        guard let address = IPAddress(bytes: [10, 0, 0, last]) else { preconditionFailure("four bytes") }
        return Resource(name: name, kind: .virtualIP(VirtualIP(address: address, prefixLength: 24)))
    }

    static func process(_ name: ResourceName) -> Resource {
        Resource(name: name, kind: .process(ProcessSpecification(command: ["/bin/\(name)"])))
    }
}
