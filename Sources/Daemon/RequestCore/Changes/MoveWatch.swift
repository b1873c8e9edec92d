import AdminAPI
import ClusterModel
import NodeCore
import Placement
import Primitives
import ReplicatedState

/// Decides whether a move has happened: all that was asked to move runs on the destination, and is to stay there.
struct MoveWatch {
    private let name: ResourceName
    private let target: NodeID
    /// The members of a group that ran before or have failed on the destination; the others are meant to be stopped.
    private let expected: Set<ResourceName>

    init(of name: ResourceName, to target: NodeID, _ state: ClusterState) {
        (self.name, self.target) = (name, target)
        expected = Set(
            state.configuration.members(of: name).filter { member in
                let isEnabled: Bool = state.configuration.resource(named: member)?.enabled == true
                return isEnabled && (state.assignments[member] != nil || state.failures[member]?[target] != nil)
            }
        )
    }

    /// The notes of a move that has happened, or why it has not; nil while it continues.
    func outcome(_ core: NodeCore) -> Result<[String], Refusal>? {
        let (state, plan): (ClusterState, PlacementPlan?) = (core.state, core.plan)
        let first: ResourceName = state.configuration.movable(name)
        guard state.moves[first] == nil, plan?.input.moves[first] == nil else { return nil }
        let members: [ResourceName] = state.configuration.group(named: name)?.resources ?? []
        let units: [ResourceName] = [first] + members.filter(expected.contains)
        let isAstray: Bool = units.contains { unit in
            (plan.map { $0.node(of: unit) } ?? state.assignments[unit]?.node) != target
                || state.failures[unit]?[target]?.response == .blocked
        }
        if isAstray { return .failure(failure(of: units, core)) }
        guard units.allSatisfy({ runs($0, core) }) else { return nil }
        let isKept: Bool = state.resolvedOrders.contains { $0.resource == first && $0.score != nil }
        let note: String =
            "\(subject) would have moved back, so the constraint cli-prefer-\(subject) keeps it on "
            + "\(core.nodeName(target)); to remove it, run: haven resource clear \(subject)"
        return .success(isKept ? [note] : [])
    }

    private var subject: ResourceName { UnitName.configured(name) }

    private func runs(_ unit: ResourceName, _ core: NodeCore) -> Bool {
        guard let assigned: Assignment = core.state.assignments[unit], assigned.node == target else { return false }
        let report: ResourceReport? = core.reports[target]?.resources.first { $0.resource == unit }
        return report?.epoch == assigned.epoch && report?.state == .running
    }

    private func failure(of units: [ResourceName], _ core: NodeCore) -> Refusal {
        let causes: [String] = units.compactMap { unit in
            core.state.failures[unit]?[target].map { ": \(unit) failed there (\($0.reason))" }
        }
        let text: String = "\(name) could not be moved to \(core.nodeName(target))\(causes.first ?? "")"
        return Refusal(AdminFailure(.failed, text, remedy: "see haven why \(subject)"))
    }
}
