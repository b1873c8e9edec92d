import ClusterModel
import ConfigurationSchema
import Primitives
import XML

/// Bundles without an inner primitive.
///
/// Each is rewritten as the primitives, groups and clones that mean the same, and those are read like any others.
extension CIBImport {
    mutating func readBundle(_ element: XMLElement) {
        guard let bundle: ContainerBundle = ContainerBundle(element), fates[bundle.id] == nil else {
            return leave(element, "it has no container, or no id of its own")
        }
        if let inner: XMLElement = element.child("primitive") {
            let reason: String = "running a resource agent inside a container needs Pacemaker Remote"
            return leave(element, reason, Self.advice(for: inner, in: bundle))
        }
        if let reason: String = Self.obstacle(to: bundle) {
            let limit: String = bundle.replicas == 1 ? "a single resource" : "a clone with clone-max=\(bundle.replicas)"
            return leave(element, reason, "run the container as \(limit) of ocf:heartbeat:podman")
        }
        listIgnoredParts(of: element, bundle)
        let meta: [XMLElement] = element.children("meta_attributes")
        if bundle.replicas == 1 {
            readResource(replica(0, of: bundle, named: bundle.id, meta: meta))
        } else if bundle.replicasDiffer {
            readReplicas(of: bundle, element)
        } else {
            readResource(clone(of: bundle, meta: meta))
        }
        let agent: String = "ocf:heartbeat:\(bundle.runtime.name)"
        let remedy: String = "stop the bundle in Pacemaker before Haven starts it"
        findings.note(element.line, element.label, "its containers are run by \(agent)", remedy)
    }

    private static func obstacle(to bundle: ContainerBundle) -> String? {
        if bundle.runtime.name == "rkt" { return "rkt containers are not supported" }
        if bundle.runtime.attributes["image"] == nil { return "it names no image" }
        if bundle.replicas > ConfigurationLimits.resourcesInSets {
            return "it has more than \(ConfigurationLimits.resourcesInSets) replicas"
        }
        return bundle.addresses == nil ? "its ip-range-start does not begin a range of IPv4 addresses" : nil
    }

    /// Keeps the number of instances and their roles: a second instance or primary may corrupt data.
    private static func advice(for inner: XMLElement, in bundle: ContainerBundle) -> String {
        let agent: String = ["class", "provider", "type"].compactMap { inner.attributes[$0] }.joined(separator: ":")
        let start: String = "install its software on the nodes, and create \(agent) there as"
        let count: String = "clone-max=\(bundle.replicas)"
        if bundle.promoted > 0 {
            return "\(start) a promotable clone with \(count) promoted-max=\(bundle.promoted); "
                + "only the cluster may start and promote it"
        }
        if bundle.replicas > 1 { return "\(start) a clone with \(count); only the cluster may start it" }
        return "\(start) a single resource; it must run on one node at a time, so only the cluster may start it"
    }

    private mutating func listIgnoredParts(of element: XMLElement, _ bundle: ContainerBundle) {
        findings.rest(
            of: element,
            attributes: [],
            children: [bundle.runtime.name, "network", "storage", "meta_attributes"]
        )
        findings.rest(
            of: bundle.runtime,
            attributes: [
                "image", "replicas", "replicas-per-host", "promoted-max", "masters", "run-command", "network",
                "options",
            ]
        )
        for network in element.children("network") {
            let known: Set<String> = ["ip-range-start", "control-port", "host-interface", "host-netmask", "add-host"]
            findings.rest(of: network, attributes: known, children: ["port-mapping"])
            for port in network.children("port-mapping") {
                findings.rest(of: port, attributes: ["port", "internal-port", "range"])
            }
        }
        for storage in element.children("storage") {
            findings.rest(of: storage, attributes: [], children: ["storage-mapping"])
        }
        for mount in bundle.mounts {
            findings.rest(of: mount, attributes: ["source-dir", "source-dir-root", "target-dir", "options"])
        }
    }

    // MARK: - Equivalent elements

    /// One replica: its container, in a group behind its address if it has one.
    private func replica(
        _ number: Int,
        of bundle: ContainerBundle,
        named name: String,
        meta: [XMLElement]
    ) -> XMLElement {
        var parameters: [String: String] = bundle.parameters(ofReplica: number)
        // Operators and their scripts know the container by this name.
        parameters["name"] = bundle.containerName(number)
        let own: [XMLElement] = Self.dropping(Self.innerOptions.union(["interleave", "ordered"]), from: meta)
        guard let address: String = bundle.addresses?.dropFirst(number).first else {
            return bundle.primitive(name, bundle.runtime.name, parameters, meta: own)
        }
        let members: [XMLElement] = [
            bundle.primitive("\(bundle.id)-ip-\(address)", "IPaddr2", bundle.parameters(ofAddress: address)),
            bundle.primitive(bundle.containerName(number), bundle.runtime.name, parameters),
        ]
        return bundle.element("group", ["id": name], members + own)
    }

    private func clone(of bundle: ContainerBundle, meta: [XMLElement]) -> XMLElement {
        var options: [String: String] = ["clone-max": "\(bundle.replicas)"]
        if bundle.replicasPerHost > 1 {
            // The agent then names each container after its instance.
            (options["globally-unique"], options["clone-node-max"]) = ("true", "\(bundle.replicasPerHost)")
        }
        let type: String = bundle.runtime.name
        let container: XMLElement = bundle.primitive("\(bundle.id)-\(type)", type, bundle.parameters(ofReplica: 0))
        let sets: [XMLElement] =
            [bundle.pairs("meta_attributes", options)] + Self.dropping(Self.innerOptions, from: meta)
        return bundle.element("clone", ["id": bundle.id], [container] + sets)
    }

    /// The meta attributes that only concern an inner primitive.
    private static let innerOptions: Set<String> = ["container-attribute-target", "notify", "promotable"]

    private static func dropping(_ names: Set<String>, from sets: [XMLElement]) -> [XMLElement] {
        sets.map { set in
            var result: XMLElement = set
            result.children.removeAll { $0.attributes["name"].map(names.contains) == true }
            return result
        }
    }

    // MARK: - Replicas that differ

    private mutating func readReplicas(of bundle: ContainerBundle, _ element: XMLElement) {
        let meta: [XMLElement] = element.children("meta_attributes")
        let names: [ResourceName] = (0..<bundle.replicas).map { "\(bundle.id)-\($0)" }
        for (number, name) in names.enumerated() { readResource(replica(number, of: bundle, named: name, meta: meta)) }
        (fates[bundle.id], replicas[bundle.id]) = (.left, names)
        let leaders: [ResourceName] = names.compactMap { name in
            if case .carried(let subject) = fates[name] { subject.first } else { nil }
        }
        let isExclusive: Bool = bundle.replicasPerHost == 1
        let label: String = element.label
        if !isExclusive, bundle.replicasPerHost < bundle.replicas {
            let reason: String = "the replicas prefer different nodes, but a node can run any number of them"
            findings.missing(element.line, "replicas-per-host of \(label)", reason, "limit them with utilization")
        }
        if Options(meta).flag("ordered") == true {
            findings.missing(element.line, "ordered of \(label)", "its replicas start at the same time")
        }
        guard leaders.count > 1 else { return }
        let spread: ColocationSet = ColocationSet(
            id: "\(bundle.id)-replicas",
            apart: leaders,
            weight: isExclusive ? .infinity : Score(1)
        )
        draft.configuration.colocationSets = (draft.configuration.colocationSets ?? []) + [spread]
        draft.note(.colocationSets, element.line)
    }

    /// A constraint once for each replica, if it places or delays a bundle whose replicas are imported one by one.
    mutating func expandingReplicas(in constraint: XMLElement) -> [XMLElement] {
        if replicas.isEmpty { return [constraint] }
        let members: [XMLElement] = constraint.children("resource_set").flatMap(\.children)
        let awaited: [String?] =
            [constraint.attributes["first"], constraint.attributes["with-rsc"]] + members.map { $0.attributes["id"] }
        for case let id? in awaited {
            guard let names: [ResourceName] = replicas[id] else { continue }
            let reason: String = "the replicas of \"\(id)\" are separate resources here"
            let remedy: String = "state it for those that it concerns: \(names.joined(separator: ", "))"
            findings.missing(constraint.line, constraint.label, reason, remedy)
            return []
        }
        let key: String = constraint.name == "rsc_order" ? "then" : "rsc"
        guard let names: [ResourceName] = constraint.attributes[key].flatMap({ replicas[$0] }) else {
            return [constraint]
        }
        return names.enumerated().map { number, name in
            var copy: XMLElement = constraint
            copy.attributes[key] = name
            copy.attributes["id"] = "\(constraint.attributes["id"] ?? constraint.name)-\(number)"
            return copy
        }
    }
}

extension ContainerBundle {
    /// A new element on the line of the bundle's runtime.
    fileprivate func element(
        _ name: String,
        _ attributes: [String: String],
        _ children: [XMLElement] = []
    ) -> XMLElement {
        var result: XMLElement = runtime
        (result.name, result.attributes, result.children, result.text) = (name, attributes, children, "")
        return result
    }

    fileprivate func pairs(_ name: String, _ values: [String: String]) -> XMLElement {
        element(name, [:], values.sorted { $0.key < $1.key }.map { element("nvpair", ["name": $0, "value": $1]) })
    }

    /// A resource with the monitor that Pacemaker gives to the parts of a bundle.
    fileprivate func primitive(
        _ name: String,
        _ type: String,
        _ parameters: [String: String],
        meta: [XMLElement] = []
    ) -> XMLElement {
        let monitor: XMLElement = element("op", ["name": "monitor", "interval": "60s"])
        return element(
            "primitive",
            ["id": name, "class": "ocf", "provider": "heartbeat", "type": type],
            [pairs("instance_attributes", parameters), element("operations", [:], [monitor])] + meta
        )
    }
}
