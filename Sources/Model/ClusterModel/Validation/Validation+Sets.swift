import ConfigurationSchema
import Primitives

extension ClusterConfiguration {
    func validateSets(_ resourceNames: Set<ResourceName>, _ ids: inout Set<String>, _ findings: inout Findings) {
        let whole = ConfigurationPlace(.orderSets, label: "set constraints")
        let count = (orderSets?.count ?? 0) + (colocationSets?.count ?? 0)
        findings.checkCount(count, ConfigurationLimits.setConstraints, whole)
        for (index, constraint) in (orderSets ?? []).enumerated() {
            let place = Self.place(.orderSets, constraint.id, index)
            findings.checkConstraintID(constraint.id, &ids, place.at("id"))
            findings.check(constraint.sets, resourceNames, place)
            if constraint.orders.isEmpty { findings.add(place.at("sets"), "it orders no resources") }
            checkChoices(constraint, place.at("sets"), &findings)
            for name in constraint.sets.filter({ $0.role != nil }).flatMap(\.resources)
            where clone(of: name)?.promoted == nil {
                let remedy = "haven resource promotable \(name)"
                findings.add(place.at("sets"), "\(name) is not promotable", remedy: remedy)
            }
            if constraint.kind == .serialize, !constraint.symmetrical {
                let remedy = "remove symmetrical"
                findings.add(place.at("symmetrical"), "a Serialize order has no direction", remedy: remedy)
            }
        }
        for (index, constraint) in (colocationSets ?? []).enumerated() {
            let place = Self.place(.colocationSets, constraint.id, index)
            findings.checkConstraintID(constraint.id, &ids, place.at("id"))
            findings.check(constraint.sets, resourceNames, place)
            if constraint.colocations.isEmpty { findings.add(place.at("sets"), "it colocates no resources") }
            checkRoles(constraint.colocations, place.at("sets"), place.at("sets"), &findings)
            if constraint.sets.contains(where: { $0.requireAll != nil }) {
                let remedy = "remove require-all"
                findings.add(place.at("sets"), "require-all applies only to order constraints", remedy: remedy)
            }
        }
    }

    /// That one of a set is enough must be enough for something.
    private func checkChoices(_ constraint: OrderSet, _ place: ConfigurationPlace, _ findings: inout Findings) {
        guard let last = constraint.sets.lastIndex(where: { $0.requireAll == false }) else { return }
        if constraint.kind != .mandatory {
            let text = "require-all has no effect with kind=\(constraint.kind.rawValue)"
            findings.add(place, text, remedy: "remove require-all or kind")
        }
        if constraint.sets.contains(where: \.action.ends) {
            let remedy = "remove require-all, or order the starts instead"
            findings.add(place, "require-all=false applies only to the actions start and promote", remedy: remedy)
        }
        if last == constraint.sets.count - 1 {
            let remedy = "use sequential=false if its members need no order"
            findings.add(place, "require-all has no effect on the last set, because nothing follows it", remedy: remedy)
        }
    }

    static func place(_ section: ConfigurationPlace.Section, _ id: String, _ index: Int) -> ConfigurationPlace {
        let kind = section == .orderSets ? "order" : "colocation"
        return ConfigurationPlace(section, index: index, label: "\(kind) constraint \"\(id)\"")
    }
}

extension Findings {
    fileprivate mutating func check(_ sets: [ResourceSet], _ known: Set<ResourceName>, _ place: ConfigurationPlace) {
        let names = sets.flatMap(\.resources)
        checkCount(names.count, ConfigurationLimits.resourcesInSets, place.at("sets"))
        var seen: Set<ResourceName> = []
        for name in names {
            checkKnown(name, known, "resource", place.at("sets"))
            if !seen.insert(name).inserted { add(place.at("sets"), "\(name) is listed twice", remedy: "list it once") }
        }
    }
}
