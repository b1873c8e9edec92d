import ClusterModel
import ConfigurationSchema
import Placement
import Primitives
import ReplicatedState

/// Somebody who does what `haven why` suggests, and nothing else.
struct Operator {
    var input: PlacementInput

    /// Does away with one thing that keeps a unit from running.
    ///
    /// - Returns: What was named; nil where nothing was, or nothing can be done about it.
    mutating func help(_ unit: ResourceName, by plan: PlacementPlan) -> String? {
        guard let verdict = plan.decision(for: unit)?.verdict else { return nil }
        let resource = UnitName.resource(ofCopy: unit) ?? unit
        switch verdict {
        case .placed: return nil
        case .disabled:
            change(resource) { $0.enabled = true }
        case .unmanaged: change(resource) { $0.managed = true }
        case .withoutPrimary(let other): return helpAny(of: other, by: plan).map { "\(verdict.text); \($0)" }
        case .withoutFirst(let others, _):
            // Of several that are named one is enough.
            for name in others.split(whereSeparator: { " ,".contains($0) }) {
                if let help = helpAny(of: ResourceName(name), by: plan) { return "\(verdict.text); \(help)" }
            }
            return nil
        case .noCopy: return helpAny(of: resource, by: plan).map { "\(verdict.text); \($0)" }
        case .noUsableNode:
            let candidates = plan.candidates(for: unit).filter { $0.reasons.contains { $0.isAgainst } }
            guard let best = candidates.min(by: { $0.reasons.count < $1.reasons.count }) else { return nil }
            for reason in best.reasons where reason.isAgainst { heed(reason, resource, on: best.node) }
            return "\(plan.name(of: best.node)): " + best.reasons.map(\.text).joined(separator: ", ")
        case .enoughCopies:
            let clone = input.configuration.clone(of: resource)
            for index in (input.configuration.clones ?? []).indices where input.configuration.clones?[index] == clone {
                input.configuration.clones?[index].maximum = nil
            }
        case .promotionWouldStop(let id):
            input.configuration.orders?.removeAll { $0.id == id }
            input.configuration.colocations.removeAll { $0.id == id }
        case .noPromotion:
            input.promotionScores[resource] = Dictionary(
                uniqueKeysWithValues: input.configuration.nodes.map { ($0.id, Score(1)) }
            )
            for candidate in plan.candidates(for: unit) {
                for reason in candidate.reasons where reason.isAgainst { heed(reason, resource, on: candidate.node) }
            }
        }
        return verdict.text
    }

    /// Helps the resource that was named; of one with copies the first that does not run, for each has its own reasons.
    private mutating func helpAny(of resource: ResourceName, by plan: PlacementPlan) -> String? {
        let isUnit = input.configuration.isUnit(resource)
        for unit in isUnit ? [resource] : input.configuration.orderedUnits(of: resource) {
            if let text = help(unit, by: plan) { return "\(unit): \(text)" }
        }
        return nil
    }

    private mutating func change(_ resource: ResourceName, _ change: (inout Resource) -> Void) {
        for index in input.configuration.resources.indices where input.configuration.resources[index].name == resource {
            change(&input.configuration.resources[index])
        }
    }

    private mutating func heed(_ reason: PlacementReason, _ resource: ResourceName, on node: NodeID) {
        switch reason {
        case .unavailable, .takesNothingNew, .maintenance: input.nodes[node] = .available
        case .standby:
            for index in input.configuration.nodes.indices where input.configuration.nodes[index].id == node {
                input.configuration.nodes[index].standby = false
            }
        case .notNamed: input.configuration.properties.symmetricCluster = nil
        case .health: input.configuration.properties.nodeHealth = nil
        case .location(let id, _), .excluded(let id): input.configuration.locations.removeAll { $0.id == id }
        case .rule(let id, _, _): input.configuration.locationRules?.removeAll { $0.id == id }
        case .banned: input.standingOrders.removeAll { $0.resource == resource }
        case .obstructed: input.obstacles?[resource] = nil
        case .unready, .nodeCheck: input.readiness = nil
        case .failures, .stopFailed, .startFailed, .mustBeFenced, .staysStopped:
            for unit in input.configuration.unitNames(of: resource) { input.failures[unit] = nil }
        case .standbyAfterFailure(let other): input.failures[other] = nil
        case .colocation(let id, _, _), .apart(let id, _, _):
            input.configuration.colocations.removeAll { $0.id == id }
            input.configuration.colocationSets?.removeAll { $0.id == id }
            input.configuration.groups?.removeAll { $0.name == id }
        case .follower(let other, _):
            input.configuration.colocations.removeAll { $0.resource == other && $0.with == resource }
        case .enoughCopies:
            for index in (input.configuration.clones ?? []).indices {
                input.configuration.clones?[index].maximumPerNode = ConfigurationLimits.nodes
            }
        case .room: input.configuration.properties.placementStrategy = nil
        case .stickiness, .ordered, .unmanaged, .leftAfterFailure: break
        }
    }
}

extension PlacementReason {
    /// Whether it speaks against the node.
    fileprivate var isAgainst: Bool {
        switch self {
        case .health(let score), .location(_, let score), .rule(_, _, let score), .colocation(_, _, let score),
            .apart(_, _, let score), .follower(_, let score):
            score < Score(0)
        case .stickiness, .ordered, .unmanaged, .leftAfterFailure: false
        default: true
        }
    }
}
