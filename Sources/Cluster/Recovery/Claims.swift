import ClusterModel
public import Primitives
public import ReplicatedState

/// What a node serves without a quorum, which its executor must leave in place (docs/internals/safety.md).
public struct Claims: Hashable, Sendable {
    /// The lowest protocol level with claims.
    public static let protocolLevel: UInt8 = 5
    /// The operations of claims are numbered from here, apart from the executor's.
    public static let firstOperation: UInt64 = 1 << 62
    /// For how long a reading of "off" justifies a claim, from the sending of its query.
    public static let readingLifetime: Duration = .seconds(5)

    /// The virtual IPs that answer without an instruction of a leader.
    public var addresses: Set<ResourceName> = []
    /// Whether the BMCs show that no quorum exists, so that `no-quorum-policy` does not apply.
    public var sparesAll: Bool = false

    /// Nothing is claimed.
    public init() {}

    /// Whether a node keeps its virtual IPs while the BMCs of a majority read "off"; one that self-fences does not.
    public static func usesPower(in state: ClusterState) -> Bool {
        let configuration: ClusterConfiguration = state.configuration
        return state.protocolLevel >= protocolLevel && configuration.properties.stonithEnabled
            && configuration.voters.count > 2
            && !configuration.fenceDevices.isEmpty && !configuration.properties.resetsWithoutQuorum
    }
}

/// What claims must know of a node's resources.
public struct LocalPresence: Sendable {
    /// The units that run or are starting under the executor's control.
    public private(set) var active: Set<ResourceName> = []
    /// The virtual IPs that are configured here, but that the executor keeps silent.
    public private(set) var suspended: Set<ResourceName> = []
    /// The virtual IPs that are known not to be here.
    public private(set) var absent: Set<ResourceName> = []
    /// Whether the executor has a lease.
    public let holdsLease: Bool
    /// Whether a lease has ended and `no-quorum-policy` has not been applied yet.
    public let awaitsQuorum: Bool

    /// Reads the executor's state.
    public init(_ executor: NodeExecutor) {
        (holdsLease, awaitsQuorum) = (executor.lease.isHeld, executor.lease.endedAt != nil)
        for (name, cell) in executor.cells where !executor.isManagedElsewhere(name) {
            switch cell.phase {
            case .running where !cell.isVoid, .found where !cell.isVoid, .starting where !cell.isVoid:
                if cell.isSuspended, cell.operation?.kind != .start {
                    suspended.insert(name)
                } else {
                    active.insert(name)
                }
            case .stopped, .failed: if cell.resource.isAddress { absent.insert(name) }
            default: break
            }
        }
    }
}
