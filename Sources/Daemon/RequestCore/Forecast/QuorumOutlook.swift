import ClusterModel
import Consensus
import NodeCore
import Primitives
import ReplicatedState

/// What becomes of quorum without some nodes.
enum QuorumOutlook: Equatable {
    case kept
    /// Half of the voters remains, and can fence the other half.
    case afterFencing
    /// One of two nodes without fencing continues alone.
    case alone
    /// Half of the voters keeps its leases, but decides nothing.
    case frozen
    case lost

    /// Counts by the current voter set, which shrinks as nodes stop or are fenced.
    init(_ core: NodeCore, _ configuration: ClusterConfiguration, lost: Set<NodeID>) {
        let voters: [Voter] = core.consensus.listedVoters.set.voters
        let gone: [Voter] = voters.filter { lost.contains($0.node) || !core.isHeard($0.node) }
        self.init(
            configuration,
            voters: voters.count,
            gone: gone.count,
            unproven: gone.filter { !core.consensus.deathFacts.cover($0) }.map(\.node),
            keepsLeases: core.state.protocolLevel >= Pledge.protocolLevel
                || core.consensus.leader.map(lost.contains) == false
        )
    }

    /// `unproven` are those of the missing voters that are not known to be dead.
    init(_ configuration: ClusterConfiguration, voters: Int, gone: Int, unproven: [NodeID], keepsLeases: Bool) {
        let canFence: Bool =
            configuration.properties.stonithEnabled
            && unproven.allSatisfy { node in
                !configuration.fencingPlan(for: configuration.name(of: node)).isEmpty
                    && !configuration.isInMaintenance(node)
            }
        if gone * 2 != voters {
            self = gone * 2 < voters ? .kept : .lost
        } else if unproven.isEmpty {
            self = .kept
        } else if configuration.isPairWithoutFencing {
            self = .alone
        } else {
            self = canFence ? .afterFencing : keepsLeases ? .frozen : .lost
        }
    }

    var note: String? {
        switch self {
        case .kept: nil
        case .afterFencing: "half of the voters would remain: they regain quorum once the other nodes are fenced"
        case .alone: "the remaining node would continue alone, without fencing the other"
        case .frozen, .lost: "quorum would be lost: nothing is started or moved until more nodes are back"
        }
    }

    /// Whether a unit keeps running on a remaining node after `no-quorum-policy` has been applied.
    func spares(
        _ unit: Resource,
        requiring requirement: Requirement?,
        on node: NodeID,
        _ configuration: ClusterConfiguration
    ) -> Bool {
        guard self == .lost else { return true }
        if unit.heldAddress != nil || requirement == .lease { return false }
        guard configuration.isManaged(unit.name, on: node) else { return true }
        switch configuration.properties.withoutQuorum ?? .demote {
        case .stop, .fence: return false
        case .demote: return requirement == .nothing
        case .freeze:
            return requirement == .nothing || !configuration.fencingPlan(for: configuration.name(of: node)).isEmpty
        }
    }
}
