import ClusterModel
import Consensus
public import Placement
public import Primitives
import Recovery
public import ReplicatedState

/// A supposed failure, as one group of connected nodes would see it.
public struct SupposedLoss: Hashable, Sendable {
    /// The nodes that this group would no longer hear.
    public var nodes: Set<NodeID>
    /// False if those are only cut off.
    public var isPowerLoss: Bool
    /// The fence devices that would not answer.
    public var devices: Set<String>

    /// Describes a failure.
    public init(of nodes: Set<NodeID>, isPowerLoss: Bool = true, devices: Set<String> = []) {
        (self.nodes, self.isPowerLoss, self.devices) = (nodes, isPowerLoss, devices)
    }
}

/// What the remaining nodes could do after a loss, by the rules of consensus, claims and the executor.
public struct PartitionOutlook {
    /// Their standing once they have done what they can.
    public enum Standing: Hashable, Sendable {
        case quorate
        /// Half of the voters, which can fence the other half.
        case afterFencing
        /// One of two nodes without fencing.
        case alone
        /// They keep their leases, but decide nothing.
        case holding
        case minority
    }

    /// See `Standing`.
    public private(set) var standing: Standing = .minority
    /// The voter that half of the voters needs fenced, and could not fence.
    public private(set) var unfencedVoter: NodeID?

    private let core: NodeCore
    private let loss: SupposedLoss
    private let members: [NodeID]
    private let graph: ColocationGraph

    /// Whether a leader could start and move resources.
    public var decides: Bool { standing != .holding && standing != .minority }

    /// `core` is the leader's; `state` may have a supposed configuration.
    public init(_ leader: NodeCore, state: ClusterState, loss: SupposedLoss) {
        (core, self.loss, graph) = (leader.supposing(state), loss, ColocationGraph(state.configuration))
        members = state.configuration.nodes.map(\.id).filter { leader.isHeard($0) && !loss.nodes.contains($0) }
        let settings: QuorumSettings = QuorumSettings(core)
        let quorum: PartitionQuorum = PartitionQuorum(of: NodeSet(members), core.consensus, settings: settings)
        unfencedVoter = quorum.unproven?.map(\.node).first { !canFence($0) }
        if quorum.decides {
            standing = .quorate
        } else if quorum.actsAlone {
            standing = .alone
        } else if quorum.unproven != nil, unfencedVoter == nil {
            standing = .afterFencing
        } else if quorum.holdsLeases, settings.usesPledges || core.consensus.leader.map(members.contains) == true {
            standing = .holding
        }
    }

    /// The units that no leader could recover, with the lost node on which they might still run.
    public var blocked: [ResourceName: NodeID] {
        let state: ClusterState = core.state
        let unfenced: Set<NodeID> = loss.nodes.filter {
            !canFence($0) && state.watchdog(of: $0, state.incarnations[$0] ?? 0) == nil
        }
        return state.assignments.mapValues(\.node).filter { unit, node in
            unfenced.contains(node) && state.configuration.requirement(of: unit, in: graph) == .fencing
        }
    }

    /// Where units would serve without a leader.
    public var leaderlessPlaces: [ResourceName: NodeID] {
        var places: [ResourceName: NodeID] = [:]
        for node in members {
            var running: Set<ResourceName> = Set(core.state.assignments.filter { $1.node == node }.keys)
            if standing == .minority {
                var claims: Claims = Claims()
                claims.addresses = claimable(on: node, beside: running)
                running = LeaseExpiry.survivors(of: running, on: node, in: core.state, claims: claims)
                // A claim ends with what its address needs.
                running.subtract(claims.addresses.subtracting(claimable(on: node, beside: running)))
            }
            for unit in running { places[unit] = node }
        }
        for node in members where core.state.assignments.keys.contains(where: { places[$0] == nil && isClaimable($0) })
        {
            for address in claimable(on: node, beside: Set(places.filter { $1 == node }.keys))
            where places[address] == nil { places[address] = node }
        }
        return places
    }

    /// The units that colocations keep together.
    public var groups: EffectiveGroups { graph.groups }

    /// A node check that keeps a remaining node from serving an address by `last-node-serves`.
    public func veto(of address: ResourceName) -> (check: String, node: NodeID)? {
        for node in members {
            let isHere: Bool = core.state.assignments[address]?.node == node
            guard let check: String = core.fitness(of: node, for: address).veto(isHolder: isHere) else { continue }
            if candidates(on: node, beside: isHere ? [address] : []).contains(where: { $0.name == address }) {
                return (check, node)
            }
        }
        return nil
    }

    /// What in the configuration forbids fencing a node.
    public func fenceRefusal(of node: NodeID) -> FenceRefusal? {
        FenceRefusal(node, plan: core.state.fencingPlan(for: node, at: core.wallClock), core.state.configuration)
    }

    private func canFence(_ node: NodeID) -> Bool {
        fenceRefusal(of: node) == nil && hasWorkingDevices(node)
    }

    private func hasWorkingDevices(_ node: NodeID) -> Bool {
        let checks: [DeviceCheck] = members.flatMap { core.reports[$0]?.devices?.checks ?? [] }
        return core.state.fencingPlan(for: node, at: core.wallClock).levels.contains { level in
            level.allSatisfy { device in
                let own: [DeviceCheck] = checks.filter { $0.device == device.name }
                return !loss.devices.contains(device.name) && (own.isEmpty || own.contains { $0.failure == nil })
            }
        }
    }

    private func isClaimable(_ unit: ResourceName) -> Bool {
        core.state.configuration.resource(named: unit)?.isClaimable == true
    }

    /// The virtual IPs that a node would keep or take without a quorum.
    private func claimable(on node: NodeID, beside running: Set<ResourceName>) -> Set<ResourceName> {
        var chosen: Set<ResourceName> = []
        for candidate in candidates(on: node, beside: running) {
            let isHere: Bool = running.contains(candidate.name)
            guard isHere || candidate.isManaged,
                core.fitness(of: node, for: candidate.name).veto(isHolder: isHere) == nil,
                candidate.needs.isSubset(of: chosen.union(running))
            else { continue }
            chosen.insert(candidate.name)
        }
        return chosen
    }

    private func candidates(on node: NodeID, beside running: Set<ResourceName>) -> [ClaimPolicy.Candidate] {
        guard core.usesClaims else { return [] }
        var policy: ClaimPolicy = ClaimPolicy()
        policy.update(
            core.state,
            at: core.wallTime,
            isInSafeMode: core.isInSafeMode,
            for: node,
            obstacles: core.reports[node]?.obstacles ?? [:],
            here: running
        )
        return policy.candidates.filter { $0.isShared || isClaimable($0.name) }
    }
}

extension NodeCore {
    /// A copy with another replicated state; it is only for queries, and must take no input.
    public func supposing(_ other: ClusterState) -> NodeCore {
        var copy: NodeCore = self
        copy.state = other
        return copy
    }
}
