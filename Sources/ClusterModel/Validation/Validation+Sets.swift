extension ClusterConfiguration {
    func validateSets(_ resourceNames: Set<ResourceName>, _ ids: inout Set<String>, _ findings: inout Findings) {
        let whole = ConfigurationPlace(.orderSets, label: "constraints of sets")
        let count = (orderSets?.count ?? 0) + (colocationSets?.count ?? 0)
        findings.checkCount(count, ConfigurationLimits.setConstraints, whole)
        for (index, constraint) in (orderSets ?? []).enumerated() {
            let place = Self.place(.orderSets, constraint.id, index)
            findings.checkConstraintID(constraint.id, &ids, place.at("id"))
            findings.check(constraint.sets, resourceNames, place)
            if constraint.orders.isEmpty { findings.add(place.at("sets"), "nothing is in an order by it") }
            checkChoices(constraint, place.at("sets"), &findings)
            for name in constraint.sets.filter({ $0.role != nil }).flatMap(\.resources)
            where clone(of: name)?.promoted == nil {
                let remedy = "haven resource promotable \(name)"
                findings.add(place.at("sets"), "\(name) is never promoted", remedy: remedy)
            }
            if constraint.kind == .serialize, !constraint.symmetrical {
                let remedy = "leave symmetrical out"
                findings.add(place.at("symmetrical"), "a Serialize order has no direction", remedy: remedy)
            }
        }
        for (index, constraint) in (colocationSets ?? []).enumerated() {
            let place = Self.place(.colocationSets, constraint.id, index)
            findings.checkConstraintID(constraint.id, &ids, place.at("id"))
            findings.check(constraint.sets, resourceNames, place)
            if constraint.colocations.isEmpty { findings.add(place.at("sets"), "it joins nothing") }
            checkRoles(constraint.colocations, place.at("sets"), place.at("sets"), &findings)
            if constraint.sets.contains(where: { $0.requireAll != nil }) {
                let remedy = "leave require-all out"
                findings.add(place.at("sets"), "one of several is enough in orders alone", remedy: remedy)
            }
        }
    }

    /// That one of a set is enough must be enough for something.
    private func checkChoices(_ constraint: OrderSet, _ place: ConfigurationPlace, _ findings: inout Findings) {
        guard let last = constraint.sets.lastIndex(where: { $0.requireAll == false }) else { return }
        if constraint.kind != .mandatory {
            let text = "with kind=\(constraint.kind.rawValue) nothing needs any of them to run"
            findings.add(place, text, remedy: "leave require-all out, or kind")
        }
        if constraint.sets.contains(where: \.action.ends) {
            let remedy = "leave require-all out, or say it of the starts"
            findings.add(place, "one of several is enough for starts and promotions alone", remedy: remedy)
        }
        if last == constraint.sets.count - 1 {
            let remedy = "say sequential=false if they are in no order"
            findings.add(place, "nothing comes after the last set, so require-all says nothing there", remedy: remedy)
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
            if !seen.insert(name).inserted { add(place.at("sets"), "\(name) is in it twice", remedy: "name it once") }
        }
    }
}
