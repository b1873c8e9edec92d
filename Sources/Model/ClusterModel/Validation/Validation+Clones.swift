import ConfigurationSchema
import LoadBalancerModel
import Primitives

extension ClusterConfiguration {
    func validateClones(_ findings: inout Findings) {
        guard let clones else { return }
        let count = clones.reduce(0) { $0 + copiedResources(of: $1).count }
        findings.checkCount(count, ConfigurationLimits.clones, ConfigurationPlace(.clones, label: "clones"))
        let names = Set(resources.map(\.name))
        let groupNames = Set((groups ?? []).map(\.name))
        var cloneNames = Set<ResourceName>()
        var copied = Set<ResourceName>()
        for (index, clone) in clones.enumerated() {
            let place = ConfigurationPlace(.clones, index: index, label: "clone \"\(clone.name)\"")
            findings.checkName(clone.name, place.at("name"))
            findings.checkUnique(clone.name, &cloneNames, place.at("name"))
            if names.contains(clone.name) || groupNames.contains(clone.name) {
                findings.add(
                    place.at("name"),
                    "a resource or group already has that name",
                    remedy: "choose another name"
                )
            }
            ResourceClone.options.validate(clone, at: place, &findings)
            let isGroup = groupNames.contains(clone.resource)
            checkDifference(of: clone, isGroup: isGroup, place, &findings)
            if clone.promoted != nil { checkPromotion(of: clone, isGroup: isGroup, place, &findings) }
            if clone.notify == true, !copiedResources(of: clone).contains(where: hasAgent) {
                findings.add(place.at("notify"), "notify requires an OCF agent (ocf:PROVIDER:TYPE)")
            }
            if !copied.insert(clone.resource).inserted {
                findings.add(place.at("resource"), "\(clone.resource) already belongs to another clone")
            }
            if isGroup {
                for member in copiedResources(of: clone) { checkCopies(of: member, clone, place, &findings) }
                continue
            }
            findings.checkKnown(clone.resource, names, "resource", place.at("resource"))
            checkCopies(of: clone.resource, clone, place, &findings)
            if let group = group(with: clone.resource) {
                let remedy =
                    "clone the group instead: haven resource clone \(group.name); or remove it from the group "
                    + "first: haven resource group remove \(group.name) \(clone.resource)"
                findings.add(
                    place.at("resource"),
                    "\(clone.resource) is in group \"\(group.name)\"",
                    remedy: remedy
                )
            }
        }
    }

    /// Whether copies of a resource can be.
    private func checkCopies(
        of name: ResourceName,
        _ clone: ResourceClone,
        _ place: ConfigurationPlace,
        _ findings: inout Findings
    ) {
        guard let resource = resources.first(where: { $0.name == name }) else { return }
        if case .virtualIP(let virtual) = resource.kind { checkInstances(of: name, virtual, clone, place, &findings) }
        // A copy that starts in the place of a lost one does not wait for anything.
        if clone.maximum != nil, clone.promoted == nil, clone.unique != true, let requires = resource.requires,
            requires != .nothing
        {
            findings.add(
                place.at("clone-max"),
                "with requires=\(requires.rawValue) a clone instance runs on every node",
                remedy: "remove clone-max, or run haven resource meta \(name) requires="
            )
        }
    }

    /// Several nodes can have an address only where routers spread its clients.
    private func checkInstances(
        of name: ResourceName,
        _ virtual: VirtualIP,
        _ clone: ResourceClone,
        _ place: ConfigurationPlace,
        _ findings: inout Findings
    ) {
        guard virtual.isOnLoopback else {
            let remedy: String =
                name == clone.resource
                ? "to spread its clients over several nodes, use haven lb listener create, or set nic=lo and let a "
                    + "routing daemon announce it"
                : "remove it from the group and colocate it: haven constraint colocation add \(name) with "
                    + "\(clone.resource)"
            let text: String = "\(name) is a virtual IP, which can run on only one node at a time"
            return findings.add(place.at("resource"), text, remedy: remedy)
        }
        if clone.unique == true { findings.add(place.at("globally-unique"), "a virtual IP cannot be globally unique") }
        guard listeners.contains(where: \.hasSingleWriter) else { return }
        let routing: PoolRouting = PoolRouting(listeners, files: ruleFiles ?? [])
        for (index, target) in listeners.enumerated() where target.hasSingleWriter {
            let binds: [Endpoint] = routing.entrances(to: target, among: listeners).flatMap(\.binds)
            guard binds.contains(where: { $0.address == virtual.address || $0.address.isUnspecified }) else { continue }
            findings.add(
                target.place(at: index),
                "it has a single writer, but every node with the cloned virtual IP \(name) would choose its own",
                remedy: "let its clients come only through a virtual IP that is not cloned"
            )
        }
    }

    /// Whether copies can differ from each other, and what only such copies have.
    private func checkDifference(
        of clone: ResourceClone,
        isGroup: Bool,
        _ place: ConfigurationPlace,
        _ findings: inout Findings
    ) {
        guard clone.copiesPerNode != nil else {
            guard clone.maximumPerNode ?? 1 > 1 else { return }
            let text = "more than one clone instance per node requires globally-unique=true"
            return findings.add(place.at("clone-node-max"), text)
        }
        let field = place.at("globally-unique")
        if isGroup {
            findings.add(field, "a cloned group cannot be globally unique", remedy: "clone a single resource")
        }
        if clone.promoted != nil { findings.add(field, "a globally unique clone cannot be promotable") }
        if clone.notify == true { findings.add(field, "a globally unique clone cannot use notify") }
        if case .systemd? = resources.first(where: { $0.name == clone.resource })?.kind {
            findings.add(field, "a systemd unit runs only once per node, so its clone cannot be globally unique")
        }
        if let other = statedColocations.first(where: { [$0.resource, $0.with].contains(clone.resource) }) {
            let text = "a globally unique clone cannot be colocated, but constraint \"\(other.id)\" does that"
            findings.add(field, text, remedy: "use location constraints")
        }
        if let name = nodes.first(where: { Int($0.name) != nil })?.name {
            findings.add(
                field,
                "the name of node \"\(name)\" conflicts with the instance numbers of a globally unique clone"
            )
        }
    }

    /// Whether a resource has an OCF agent, or is not known at all, which is told elsewhere.
    private func hasAgent(_ resource: ResourceName) -> Bool {
        switch self.resource(named: resource)?.kind {
        case .ocf, nil: true
        case .process, .systemd, .virtualIP: false
        }
    }

    private func checkPromotion(
        of clone: ResourceClone,
        isGroup: Bool,
        _ place: ConfigurationPlace,
        _ findings: inout Findings
    ) {
        if isGroup {
            findings.add(
                place.at("promoted-max"),
                "\(clone.resource) is a group, and groups cannot be promoted",
                remedy: "remove the resource to promote from the group, then run haven resource promotable RESOURCE"
            )
        } else if !hasAgent(clone.resource) {
            findings.add(place.at("promoted-max"), "promotion requires an OCF agent (ocf:PROVIDER:TYPE)")
        }
        if nodes.contains(where: { $0.name == UnitName.rolePlace }) {
            findings.add(place, "a node is named \(UnitName.rolePlace), which is reserved for the role")
        }
    }
}
