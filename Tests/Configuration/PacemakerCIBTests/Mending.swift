import ClusterModel
import Placement

/// What an operator could do about each cause that the scheduler names: a cause is true if that changes something.
extension SchedulerInput {
    /// Does away with what keeps an instance of a resource from running.
    mutating func mend(_ standstill: Standstill, of resource: Int) {
        switch standstill {
        case .stopsAll: stopsAll = false
        case .disabled: mend(.targetRole, of: resource, on: nil)
        case .withoutPrimary(let position): mend(.colocation(position), of: resource, on: nil)
        case .noUsableNode: break
        case .obstacle(.noQuorum): withoutQuorum = nil
        case .obstacle(.uncertainNode): for node in nodes.indices { makeCertain(node) }
        case .obstacle(.order(let position)): (orders[position].first, orders[position].minimum) = ([], nil)
        case .obstacle(.colocation(let position)): colocations[position].score = Score(0)
        case .obstacle(.group): loosen(before: resource)
        case .unmanaged: resources[resource].isManaged = true
        case .maintenance: for node in nodes.indices { nodes[node].isInMaintenance = false }
        case .leftAfterFailure: for part in relatives(of: resource) { forgetRemedies(of: part) { $0 == .block } }
        case .multipleActive:
            for part in relatives(of: resource) { resources[part].multipleActive = .stopStart }
        }
    }

    /// Does away with what speaks against a node, or all (nil), for a resource.
    mutating func mend(_ cause: ScheduleCause, of resource: Int, on node: Int?) {
        switch cause {
        case .node(let obstacle): if let node { mend(obstacle, on: node) }
        case .location(let position):
            // It names its nodes still, which counts where they must be named.
            if case .scored(let rule, _) = locations[position].nodes { locations[position].nodes = .matching(rule) }
            locations[position].score = Score(0)
        case .health: if let node { nodes[node].health = Score(0) }
        case .notNamed:
            if let node { locations.append(SchedulerLocation(resource: resource, nodes: .node(node), score: Score(0))) }
        case .failures, .obstacle:
            for part in relatives(of: resource) {
                for index in resources[part].failures.indices where resources[part].failures[index].concerns(node) {
                    if case .obstacle(let reason) = cause {
                        if resources[part].failures[index].reason == reason {
                            resources[part].failures[index].reason = nil
                        }
                    } else {
                        resources[part].failures[index].count = 0
                    }
                }
            }
        case .colocation(let position?), .follower(let position?): colocations[position].score = Score(0)
        case .colocation(nil): loosen(before: resource)
        case .follower(nil): if let next = member(after: resource) { loosen(before: next) }
        case .copies: addCopy(of: resource)
        case .targetRole: for part in family(of: resource) { resources[part].targetRole = nil }
        case .multipleActive: resources[resource].multipleActive = .stopStart
        case .room: if let node { nodes[node].room = roomNames.map { _ in 1_000_000 } }
        case .stickiness, .unmanaged, .leftAfterFailure, .ordered, .promotion: break
        }
    }

    private mutating func mend(_ obstacle: NodeObstacle, on node: Int) {
        switch obstacle {
        case .unavailable, .keepsOnly: nodes[node].availability = .available
        case .standby:
            nodes[node].isStandby = false
            for resource in resources.indices { forgetRemedies(of: resource, on: node) { $0 == .standby } }
        case .maintenance: nodes[node].isInMaintenance = false
        case .mustBeFenced: makeCertain(node)
        }
    }

    /// Takes away every reason to power a node off.
    private mutating func makeCertain(_ node: Int) {
        nodes[node].mustBeFenced = false
        if withoutQuorum == .fence { withoutQuorum = .stop }
        for resource in resources.indices { forgetRemedies(of: resource, on: node) { $0 == .fence } }
    }

    private mutating func forgetRemedies(
        of resource: Int,
        on node: Int? = nil,
        where isMeant: (FailureRemedy) -> Bool
    ) {
        for place in resources[resource].places.indices
        where node == nil || resources[resource].places[place].node == node {
            if resources[resource].places[place].remedy.map(isMeant) == true {
                resources[resource].places[place].remedy = nil
            }
        }
    }

    /// Allows one copy more, also where there is one.
    private mutating func addCopy(of resource: Int) {
        for parent in family(of: resource) {
            guard case .clone(let copied, var settings) = resources[parent].shape else { continue }
            settings.maximumPerNode += 1
            settings.maximum = (settings.maximum ?? nodes.count) + 1
            resources[parent].shape = .clone(of: copied, settings)
        }
    }

    /// Ends a group before one of its members; that and those after it are a group of their own from then on.
    private mutating func loosen(before member: Int) {
        guard let group = parent(of: member), case .group(let members) = resources[group].shape,
            let index = members.firstIndex(of: member), index > 0
        else { return }
        resources[group].shape = .group(Array(members[..<index]))
        var rest = resources[group]
        rest.shape = .group(Array(members[index...]))
        let position = resources.count
        resources.append(rest)
        if !ranks.isEmpty { ranks.append(position) }
        guard let clone = parent(of: group), case .clone(_, let settings) = resources[clone].shape else { return }
        var copies = resources[clone]
        copies.shape = .clone(of: position, settings)
        resources.append(copies)
        if !ranks.isEmpty { ranks.append(position + 1) }
    }

    private func member(after member: Int) -> Int? {
        guard let group = parent(of: member), case .group(let members) = resources[group].shape,
            let index = members.firstIndex(of: member), index + 1 < members.count
        else { return nil }
        return members[index + 1]
    }

    private func parent(of resource: Int) -> Int? {
        resources.indices.first { parent in
            switch resources[parent].shape {
            case .primitive: false
            case .group(let members): members.contains(resource)
            case .clone(let copied, _): copied == resource
            }
        }
    }

    /// A resource and all that it is in.
    private func family(of resource: Int) -> [Int] {
        [resource] + (parent(of: resource).map { family(of: $0) } ?? [])
    }

    /// A resource and all that are in the same group or clone.
    private func relatives(of resource: Int) -> [Int] {
        func inside(_ parent: Int) -> [Int] {
            switch resources[parent].shape {
            case .primitive: [parent]
            case .group(let members): members
            case .clone(let copied, _): inside(copied)
            }
        }
        return inside(family(of: resource).last ?? resource)
    }
}

extension SchedulerResource.NodeFailures {
    fileprivate func concerns(_ other: Int?) -> Bool { node == nil || other == nil || node == other }
}
