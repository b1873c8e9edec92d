import ClusterModel
public import Primitives

/// What a node serves without a quorum, which its executor must leave in place (docs/internals/safety.md).
public struct Claims: Hashable, Sendable {
    /// The operations of claims are numbered from here, apart from the executor's.
    public static let firstOperation: UInt64 = 1 << 62

    /// The virtual IPs that answer without an instruction of a leader.
    public var addresses: Set<ResourceName> = []

    /// Nothing is claimed.
    public init() {}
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

    /// Reads the executor's state.
    public init(_ executor: borrowing NodeExecutor) {
        holdsLease = executor.lease.isHeld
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
