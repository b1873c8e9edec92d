import AdminAPI
import ClusterModel
import NodeCore
import Placement
import Primitives
import ReplicatedState

/// Finds the command that would give an unplaced unit a node.
struct PlacementGap {
    typealias Gap = SurvivalView.Gap
    /// `command` is nil for advice that a forecast cannot try, such as a repair.
    private typealias Remedy = (cause: Gap.Cause, text: String, command: AdminRequest?)

    let core: NodeCore
    let plan: PlacementPlan
    /// Whether a command would keep the unit running.
    let helps: (AdminRequest) -> Bool

    /// Nil for a unit that is unplaced only because another one is.
    func gap(of unit: ResourceName) -> Gap? {
        let resource: ResourceName = UnitName.configured(unit)
        let others: [Node] = plan.input.configuration.nodes.filter {
            $0.role.runsResources && plan.input.nodes[$0.id] != .unavailable(.lost)
        }
        guard let first: Node = others.first else {
            return Gap(.unready, "no other node is online", remedy: "haven cluster start --all")
        }
        let active: [NodeID] = others.filter { !$0.standby && !$0.maintenance }.map(\.id)
        if active.isEmpty { return gap(of: resource, inactive: first) }
        // The instances of a clone are units of their own.
        let units: [ResourceName] =
            UnitName.isPromotion(unit)
            ? [unit] : plan.input.configuration.unitNames(of: resource).filter { !UnitName.isPromotion($0) }
        let candidates: [Candidate] = units.flatMap(plan.candidates)
        // Ending a standby is a smaller change than deleting a constraint.
        let spare: Node? = others.first { node in
            !active.contains(node.id)
                && candidates.filter { $0.node == node.id }.flatMap(\.reasons).allSatisfy {
                    remedy(for: $0, of: resource, on: node.id) == nil
                }
        }
        var unremedied: Gap?
        for candidate in candidates where active.contains(candidate.node) {
            let node: NodeName = core.nodeName(candidate.node)
            for reason in candidate.reasons {
                guard let remedy: Remedy = remedy(for: reason, of: resource, on: candidate.node) else { continue }
                if let spare, remedy.cause == .constraint, reason != .banned {
                    return gap(of: resource, inactive: spare)
                }
                let text: String =
                    resource
                    + (reason == .banned ? " is banned from \(node)" : " cannot run on \(node): \(reason.text)")
                if remedy.command.map(helps) ?? true { return Gap(remedy.cause, text, remedy: remedy.text) }
                unremedied = unremedied ?? Gap(remedy.cause, text, remedy: "see haven why \(resource)")
            }
        }
        if let unremedied { return unremedied }
        guard UnitName.isPromotion(unit) else { return nil }
        return Gap(
            .unready,
            "no other instance of \(resource) could be promoted",
            remedy: "check its replication; see haven why \(unit)"
        )
    }

    private func gap(of resource: ResourceName, inactive node: Node) -> Gap {
        let (mode, edit): (String, ConfigurationEdit) =
            node.standby
            ? ("standby", .setStandby(nodes: [node.name], standby: false))
            : ("maintenance", .setMaintenance(nodes: [node.name], maintenance: false))
        let remedy: String =
            helps(.edit(edit, expected: nil)) ? "haven node un\(mode) \(node.name)" : "see haven why \(resource)"
        return Gap(.standby, "\(node.name) is in \(mode)", remedy: remedy)
    }

    private func remedy(for reason: PlacementReason, of resource: ResourceName, on id: NodeID) -> Remedy? {
        let node: NodeName = core.nodeName(id)
        let pin: String = "; if that is intended: haven resource meta \(resource) pinned=true"
        func deleting(_ id: String) -> Remedy {
            (.constraint, "haven constraint delete \(id)\(pin)", .edit(.deleteConstraint(id: id), expected: nil))
        }
        func cleaning(_ name: ResourceName) -> Remedy {
            (.unready, "haven resource cleanup \(name)", .cleanup(resource: name, node: nil))
        }
        let repair: Remedy = (.unready, "repair \(node); see haven why \(resource)", nil)
        switch reason {
        case .banned: return (.constraint, "haven resource clear \(resource)", .clear(resource: resource))
        case .location(let id, let score), .apart(let id, _, let score): return score < Score(0) ? deleting(id) : nil
        case .excluded(let id): return deleting(id)
        case .rule(_, _, let score):
            return score < Score(0) ? (.constraint, "see haven node attribute \(node)\(pin)", nil) : nil
        case .notNamed:
            let edit: ConfigurationEdit = .addLocation(resource: resource, node: node, score: Score(0), id: nil)
            let text: String = "haven constraint location \(resource) prefers \(node)=0\(pin)"
            return (.constraint, text, .edit(edit, expected: nil))
        case .room: return (.constraint, "see haven node utilization \(node)\(pin)", nil)
        case .failures(let count, let limit): return count >= limit ? cleaning(resource) : nil
        case .stopFailed, .startFailed, .staysStopped, .leftAfterFailure, .mustBeFenced: return cleaning(resource)
        case .standbyAfterFailure(let failed): return cleaning(failed)
        case .health(let score), .nodeCheck(_, let score): return score < Score(0) ? repair : nil
        case .obstructed where core.reports[id]?.health?.takeover?.missing[resource] != nil:
            return (.unready, "correct that on \(node)\(pin)", nil)
        case .obstructed, .unready: return repair
        case .unavailable, .takesNothingNew, .maintenance, .standby, .stickiness, .ordered, .unmanaged, .colocation,
            .follower, .enoughCopies:
            return nil
        }
    }
}
