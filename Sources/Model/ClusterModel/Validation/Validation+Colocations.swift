import ConfigurationSchema
import Primitives

extension ClusterConfiguration {
    func validateColocations(
        _ resourceNames: Set<ResourceName>,
        _ ids: inout Set<String>,
        _ findings: inout Findings
    ) {
        var pairs = Set<[ResourceName]>()
        for (index, colocation) in colocations.enumerated() {
            let place = Self.place(colocation, index)
            findings.checkConstraintID(colocation.id, &ids, place.at("id"))
            findings.checkKnown(colocation.resource, resourceNames, "resource", place.at("resource"))
            findings.checkKnown(colocation.with, resourceNames, "resource", place.at("with"))
            checkRoles([colocation], place.at("resource"), place.at("with"), &findings)
            if colocation.resource == colocation.with {
                findings.add(place, "it colocates \(colocation.resource) with itself")
            }
            if !pairs.insert(colocation.asWritten.pair).inserted {
                let pair = "\(colocation.followerText) with \(colocation.primaryText)"
                findings.add(place, "another constraint already colocates \(pair)", remedy: "delete one of them")
            }
        }
    }

    /// Roles are those that a resource can have, and that others can follow.
    func checkRoles(
        _ colocations: [ColocationConstraint],
        _ followerPlace: ConfigurationPlace,
        _ primaryPlace: ConfigurationPlace,
        _ findings: inout Findings
    ) {
        var told: Set<ResourceName> = []
        for colocation in colocations {
            let (follower, primary) = (colocation.resource, colocation.with)
            if colocation.role != nil, clone(of: follower)?.promoted == nil, told.insert(follower).inserted {
                let remedy = "haven resource promotable \(follower)"
                findings.add(followerPlace, "\(follower) is not promotable", remedy: remedy)
            }
            guard let role = colocation.withRole, told.insert(primary).inserted else { continue }
            guard clone(of: primary)?.promoted != nil else {
                let remedy = role == .promoted ? "haven resource promotable \(primary)" : "remove \(role.rawValue)"
                findings.add(primaryPlace, "\(primary) is not promotable", remedy: remedy)
                continue
            }
            if let text = colocation.objectionToRole {
                let remedy = "colocate it with Promoted \(primary), or use a score above -INFINITY"
                findings.add(primaryPlace, text, remedy: remedy)
            }
        }
    }

    /// Mandatory colocations must have an order (who is placed first) and must not say both "together" and "apart".
    func validateMandatoryColocations(_ findings: inout Findings) {
        var together = Groups()
        var followed: [ResourceName: [ResourceName]] = [:]
        for (index, colocation) in allColocations.enumerated()
        where colocation.score == .infinity && colocation.resource != colocation.with {
            // Only what is joined already can close a circle; this keeps the search off the usual path.
            let joined = together.first(of: colocation.resource) == together.first(of: colocation.with)
            if joined, Self.leads(from: colocation.with, to: colocation.resource, followed) {
                let pair = "\(colocation.with) is already colocated with \(colocation.resource)"
                findings.add(placeOfColocation(index), "it creates a cycle: \(pair)", remedy: "delete one of them")
            }
            followed[colocation.resource, default: []].append(colocation.with)
            together.join(colocation.resource, colocation.with)
        }
        var neighbours: Neighbours?
        for (index, colocation) in statedColocations.enumerated()
        where colocation.score == .minusInfinity || colocation.withRole == .unpromoted {
            let (follower, primary) = (colocation.resource, colocation.with)
            guard follower != primary, together.first(of: follower) == together.first(of: primary) else { continue }
            if colocation.role != nil, Self.leads(from: primary, to: follower, followed) {
                let text = "it creates a cycle: \(primary) is already colocated with \(follower)"
                let remedy = "reverse it: \(primary) with Unpromoted \(follower)"
                findings.add(placeOfColocation(index), text, remedy: remedy)
                continue
            }
            let known = neighbours ?? Neighbours(self)
            neighbours = known
            guard parts(of: colocation).contains(where: { $0.score == .minusInfinity && known.areOne($0) }) else {
                continue
            }
            findings.add(
                placeOfColocation(index),
                "other constraints keep \(colocation.followerText) and \(colocation.primaryText) together, but "
                    + "this one keeps them apart",
                remedy: "delete one of them"
            )
        }
    }

    /// Whether a chain of mandatory colocations leads from one resource to another.
    private static func leads(
        from first: ResourceName,
        to target: ResourceName,
        _ followed: [ResourceName: [ResourceName]]
    ) -> Bool {
        var reached: Set<ResourceName> = [first]
        var next = [first]
        while let current = next.popLast() {
            if current == target { return true }
            for following in followed[current] ?? [] where reached.insert(following).inserted { next.append(following) }
        }
        return false
    }

    /// The constraint, or the group, that one of all colocations comes from.
    private func placeOfColocation(_ index: Int) -> ConfigurationPlace {
        if index < colocations.count { return Self.place(colocations[index], index) }
        let name = allColocations[index].id
        if let at = colocationSets?.firstIndex(where: { $0.id == name }) {
            return Self.place(.colocationSets, name, at)
        }
        let at = groups?.firstIndex { $0.name == name } ?? 0
        return ConfigurationPlace(.groups, index: at, label: "group \"\(name)\"")
    }

    private static func place(_ colocation: ColocationConstraint, _ index: Int) -> ConfigurationPlace {
        ConfigurationPlace(.colocations, index: index, label: "colocation constraint \"\(colocation.id)\"")
    }
}

extension ColocationConstraint {
    /// Why nothing can follow a role of a clone in that way, in a sentence; nil when it can.
    public var objectionToRole: String? {
        guard withRole == .unpromoted, score == .minusInfinity else { return nil }
        return
            "every instance of \(with) runs unpromoted before it is promoted, so -INFINITY with Unpromoted is "
            + "not possible"
    }
}

/// Resources that must be together or have copies that are, as disjoint sets.
private struct Groups {
    private var parents: [ResourceName: ResourceName] = [:]

    /// The resource that stands for the set of `name`.
    func first(of name: ResourceName) -> ResourceName {
        var current = name
        while let parent = parents[current] { current = parent }
        return current
    }

    mutating func join(_ left: ResourceName, _ right: ResourceName) {
        let leftFirst = first(of: left)
        let rightFirst = first(of: right)
        if leftFirst != rightFirst { parents[leftFirst] = rightFirst }
    }
}

/// What mandatory colocations have on one node.
private struct Neighbours {
    private struct Step: Hashable {
        var name: ResourceName
        /// Whether it is one of several copies, of which others may have other followers.
        var isOneOfMany: Bool
    }

    private var followed: [ResourceName: [ResourceName]] = [:]
    private var followers: [ResourceName: [ResourceName]] = [:]
    private var cloned: Set<ResourceName> = []

    init(_ configuration: ClusterConfiguration) {
        for colocation in configuration.allColocations {
            for parts in configuration.parts(of: colocation) where parts.score == .infinity {
                for primary in parts.primaries { join(parts.follower, with: primary) }
                if parts.primaries.count > 1 { cloned.formUnion(parts.primaries) }
            }
        }
        for clone in configuration.clones ?? [] {
            for resource in configuration.copiedResources(of: clone) {
                cloned.insert(resource)
                for role in UnitName.promotions(of: resource, clone.promoted) { join(role, with: resource) }
            }
        }
    }

    private mutating func join(_ follower: ResourceName, with primary: ResourceName) {
        followed[follower, default: []].append(primary)
        followers[primary, default: []].append(follower)
    }

    /// Whether two parts cannot run but on one node.
    func areOne(_ parts: ColocatedParts) -> Bool {
        var next = [Step(name: parts.follower, isOneOfMany: false)]
        var reached = Set(next)
        while let step = next.popLast() {
            if parts.primaries.contains(step.name) { return true }
            var steps = (followed[step.name] ?? []).map { Step(name: $0, isOneOfMany: cloned.contains($0)) }
            if !step.isOneOfMany {
                steps += (followers[step.name] ?? []).map { Step(name: $0, isOneOfMany: false) }
            }
            for step in steps where reached.insert(step).inserted { next.append(step) }
        }
        return false
    }
}
