import ClusterModel
public import Primitives
import ReplicatedState

/// What probes and `ClaimPolicy` advise the executor about virtual IPs (docs/internals/safety.md#claims).
public struct Claims: Hashable, Sendable {
    /// The addresses to serve without an instruction of a leader.
    public var addresses: Set<ResourceName> = []
    /// Whether another node may be serving without a quorum, so that every start waits for `vacant`.
    public var needsProbes: Bool = false
    /// The awaited addresses that no other host serves.
    public var vacant: Set<ResourceName> = []
    /// The addresses that another host serves, and that must stay or fall silent here.
    public var taken: Set<ResourceName> = []

    /// Nothing is claimed.
    public init() {}
}

/// What claims must know of a node's resources.
public struct LocalPresence: Sendable {
    /// The units that run or are starting under the executor's control.
    public private(set) var active: Set<ResourceName> = []
    /// The virtual IPs among them whose start has ended.
    public private(set) var running: Set<ResourceName> = []
    /// The virtual IPs that are configured here, but have no valid instruction.
    public private(set) var suspended: Set<ResourceName> = []
    /// The virtual IPs that are known not to be here.
    public private(set) var absent: Set<ResourceName> = []
    /// The virtual IPs that were started for a claim.
    public private(set) var claimed: [ResourceName: IPAddress] = [:]
    /// See `NodeExecutor.awaitedAddresses`.
    public let awaited: Set<ResourceName>
    /// Whether the executor has a lease.
    public let holdsLease: Bool

    /// Reads the executor's state.
    public init(_ executor: borrowing NodeExecutor) {
        (holdsLease, awaited) = (executor.lease.isHeld, executor.awaitedAddresses)
        for (name, cell) in executor.cells where !executor.isManagedElsewhere(name) {
            if case .serving? = cell.claim { claimed[name] = cell.resource.virtualAddress }
            if cell.isClaimable {
                if cell.isDown { absent.insert(name) } else { suspended.insert(name) }
            } else if cell.phase == .running || cell.phase == .starting || cell.isFound, !cell.isVoid, cell.claim == nil
            {
                active.insert(name)
                if cell.resource.isAddress, cell.isRunning { running.insert(name) }
            }
        }
    }
}
