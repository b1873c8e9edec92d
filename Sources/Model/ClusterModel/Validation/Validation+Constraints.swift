import ConfigurationSchema
import Primitives

extension ClusterConfiguration {
    func validateConstraints(_ findings: inout Findings) {
        let whole = ConfigurationPlace(.locations, label: "constraints")
        findings.checkCount(constraintCount, ConfigurationLimits.constraints, whole)
        let resourceNames = Set(resources.map(\.name))
        var ids = Set<String>()
        validateLocations(resourceNames, &ids, &findings)
        validateLocationRules(resourceNames, &ids, &findings)
        validateColocations(resourceNames, &ids, &findings)
        validateSets(resourceNames, &ids, &findings)
        validateMandatoryColocations(&findings)
        validateOrders(resourceNames, &ids, &findings)
    }

    /// How many constraints there are of all kinds.
    public var constraintCount: Int {
        locations.count + (locationRules?.count ?? 0) + statedColocations.count + allOrders.count
    }

    private func validateLocations(
        _ resourceNames: Set<ResourceName>,
        _ ids: inout Set<String>,
        _ findings: inout Findings
    ) {
        let nodeNames = Set(nodes.map(\.name))
        var pairs = Set<[String]>()
        for (index, location) in locations.enumerated() {
            let place = ConfigurationPlace(.locations, index: index, label: "location constraint \"\(location.id)\"")
            findings.checkConstraintID(location.id, &ids, place.at("id"))
            findings.checkKnown(location.resource, resourceNames, "resource", place.at("resource"))
            findings.checkKnown(location.node, nodeNames, "node", place.at("node"), missing: .node)
            if !pairs.insert([location.group ?? location.resource, location.node]).inserted {
                findings.add(
                    place,
                    "another constraint already exists for \(location.resource) and \(location.node)",
                    remedy: "delete one of them"
                )
            }
            check(location, place, &findings)
        }
    }

    /// What is not looked for on a node must not run there: nobody would find it when an agent starts anew.
    private func check(_ location: LocationConstraint, _ place: ConfigurationPlace, _ findings: inout Findings) {
        switch location.discovery {
        case .never where location.score != .minusInfinity:
            let text = "\(location.node) does not probe \(location.resource), so it cannot run it"
            let remedy = "use -INFINITY, or remove resource-discovery"
            findings.add(place.at("resource-discovery"), text, remedy: remedy)
        case .exclusive where location.score < Score(0):
            let text =
                "with resource-discovery=exclusive the constraint selects a node that may run \(location.resource)"
            findings.add(place.at("resource-discovery"), text, remedy: "use a score of 0 or more")
        case .never, .exclusive, nil: break
        }
    }
}

extension Findings {
    mutating func checkConstraintID(_ id: String, _ seen: inout Set<String>, _ place: ConfigurationPlace) {
        if id.isEmpty || id.utf8.count > ConfigurationLimits.constraintIDLength {
            add(place, "an id must have 1 to \(ConfigurationLimits.constraintIDLength) characters")
        }
        if id.unicodeScalars.contains(where: { $0.value <= 0x20 || $0.value > 0x7E }) {
            add(place, "an id cannot contain spaces or non-ASCII characters")
        }
        if !seen.insert(id).inserted { add(place, "the id is used twice", remedy: "rename one of them") }
    }
}
