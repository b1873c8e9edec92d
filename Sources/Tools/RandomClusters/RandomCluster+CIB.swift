extension RandomCluster {
    /// The cluster as Pacemaker writes it down.
    ///
    /// No schema is named: to check against one takes `crm_simulate` longer than to decide.
    public var cib: String {
        let stickiness = properties["resource-stickiness"].map { ["resource-stickiness": $0] } ?? [:]
        let options = properties.filter { $0.key != "resource-stickiness" }
        let defaults = Element("meta_attributes", id: "defaults", pairs: stickiness).map {
            [Element("rsc_defaults", [:], [$0])]
        }
        let configuration = Element(
            "configuration",
            [:],
            [
                Element(
                    "crm_config",
                    [:],
                    [Element("cluster_property_set", id: "properties", pairs: options)].compactMap(\.self)
                ),
                Element("nodes", [:], nodes.indices.map(nodeElement)),
                Element("resources", [:], services.map(serviceElement) + fenceDevice.resources),
                Element("constraints", [:], constraints + fenceDevice.constraints),
            ] + (defaults ?? [])
        )
        return Element(
            "cib",
            [
                "admin_epoch": "0", "epoch": "1", "num_updates": "1", "crm_feature_set": "3.16.1",
                "validate-with": "none", "have-quorum": hasQuorum ? "1" : "0",
                "dc-uuid": "\((nodes.firstIndex { $0.state == .online } ?? 0) + 1)",
            ],
            [configuration, Element("status", [:], nodes.indices.map(stateElement))]
        ).text
    }

    private func nodeElement(_ node: Int) -> Element {
        var attributes = ["zone": nodes[node].zone]
        if nodes[node].isStandby { attributes["standby"] = "on" }
        if nodes[node].isInMaintenance { attributes["maintenance"] = "true" }
        let set = Element("instance_attributes", id: "attributes-\(node + 1)", pairs: attributes)
        return Element("node", ["id": "\(node + 1)", "uname": nodes[node].name], [set].compactMap(\.self))
    }

    private func serviceElement(_ service: Service) -> Element {
        var inside = service.members.map(primitiveElement)
        if let group = service.group {
            let options = Element("meta_attributes", id: group + "-meta", pairs: service.groupOptions)
            inside = [Element("group", ["id": group], [options].compactMap(\.self) + inside)]
        }
        guard let clone = service.clone else { return inside[0] }
        let options = Element("meta_attributes", id: clone + "-meta", pairs: service.cloneOptions)
        return Element("clone", ["id": clone], [options].compactMap(\.self) + inside)
    }

    private func primitiveElement(_ position: Int) -> Element {
        let primitive = primitives[position]
        var monitor = ["id": primitive.name + "-monitor", "name": "monitor", "interval": "10s"]
        monitor["on-fail"] = primitive.onFail
        let options = Element("meta_attributes", id: primitive.name + "-meta", pairs: primitive.options)
        let operations = Element("operations", [:], [Element("op", monitor)])
        return Element(
            "primitive",
            ["id": primitive.name].merging(Self.agent) { $1 },
            [options].compactMap(\.self) + [operations]
        )
    }

    private static let agent: [String: String] = ["class": "ocf", "provider": "pacemaker", "type": "Stateful"]

    /// The fence device of a cluster with fencing, and a constraint that keeps Pacemaker from running it as a resource.
    ///
    /// It can fence all the same. Running, it would count in the load of a node, which it does not in Haven.
    private var fenceDevice: (resources: [Element], constraints: [Element]) {
        guard properties["stonith-enabled"] == "true" else { return ([], []) }
        let hosts: [String: String] = ["pcmk_host_list": nodes.map(\.name).joined(separator: " ")]
        let parameters: [Element] = [Element("instance_attributes", id: "fence-hosts", pairs: hosts)].compactMap(\.self)
        return (
            [Element("primitive", ["id": "fence", "class": "stonith", "type": "fence_dummy"], parameters)],
            nodes.map {
                Element(
                    "rsc_location",
                    ["id": "fence-\($0.name)", "rsc": "fence", "node": $0.name, "score": "-INFINITY"]
                )
            }
        )
    }

    // MARK: - Status

    private func stateElement(_ node: Int) -> Element {
        let state = nodes[node].state
        let isHere = state == .online || state == .leaving
        let attributes = [
            "id": "\(node + 1)", "uname": nodes[node].name, "in_ccm": isHere ? "true" : "false",
            "crmd": isHere ? "online" : "offline", "join": isHere ? "member" : "down",
            "expected": state == .down ? "down" : "member",
        ]
        var inside: [Element] = []
        if state != .down {
            let resources = Element("lrm_resources", [:], slots.compactMap { history(of: $0, on: node) })
            inside = [Element("lrm", ["id": "\(node + 1)"], [resources])]
        }
        let transient = Element("instance_attributes", id: "status-\(node + 1)", pairs: transientAttributes(of: node))
        return Element(
            "node_state",
            attributes,
            (transient.map { [Element("transient_attributes", ["id": "\(node + 1)"], [$0])] } ?? []) + inside
        )
    }

    private func transientAttributes(of node: Int) -> [String: String] {
        var result: [String: String] = [:]
        guard nodes[node].state != .down else { return result }
        if nodes[node].state == .leaving { result["shutdown"] = "\(Self.now)" }
        for primitive in primitives {
            guard nodes[node].isProbed else { continue }
            result["master-" + primitive.name] = primitive.promotionScores[node].map(String.init)
        }
        for slot in slots {
            guard let failure = slot.failures[node], failure.count != 0 else { continue }
            let interval = failure.operation == "monitor" ? 10000 : 0
            let name = "\(id(of: slot))#\(failure.operation)_\(interval)"
            result["fail-count-" + name] = failure.count.map(String.init) ?? "INFINITY"
            result["last-failure-" + name] = "\(Self.now)"
        }
        return result
    }

    private func id(of slot: Slot) -> String {
        primitives[slot.primitive].name + (slot.copy.map { ":\($0)" } ?? "")
    }

    private func history(of slot: Slot, on node: Int) -> Element? {
        let isRunning = slot.running.contains(node)
        guard isRunning || nodes[node].isProbed, isRunning || slot.copy ?? 0 == 0 else { return nil }
        let id = id(of: slot)
        var operations: [Element] = []
        let failure = slot.failures[node]
        if let failure {
            operations.append(
                operation(id, failure.operation, call: failure.isFresh ? 20 : 5, result: failure.code, hasFailed: true)
            )
        }
        if isRunning, !["start", "probe"].contains(failure?.operation) || failure?.isFresh == false {
            let last = slot.promoted.contains(node) ? "promote" : "start"
            operations.append(operation(id, last, call: 10, result: 0))
        } else if !isRunning {
            operations.append(
                operation(id, failure == nil ? "probe" : "stop", call: 10, result: failure == nil ? 7 : 0)
            )
        }
        return Element("lrm_resource", ["id": id].merging(Self.agent) { $1 }, operations)
    }

    /// What Pacemaker notes of an operation without parameters, and of a monitor with its time-out of 20 s; with
    /// anything else it would take the resource for another one.
    private static let digests = (once: "f2317cad3d54cec5d7d7aa7d0bf35cf8", monitor: "4811cef7f7f94e3a35a70be7916cb2fd")

    private func operation(_ id: String, _ name: String, call: Int, result: Int, hasFailed: Bool = false) -> Element {
        let task = name == "probe" ? "monitor" : name
        let interval = name == "monitor" ? 10000 : 0
        let key = "1:1:\(name == "probe" ? 7 : 0):00000000-0000-0000-0000-000000000000"
        return Element(
            "lrm_rsc_op",
            [
                "id": "\(id)_\(hasFailed ? "last_failure" : "last")_0", "operation_key": "\(id)_\(task)_\(interval)",
                "operation": task, "interval": "\(interval)", "call-id": "\(call)", "rc-code": "\(result)",
                "op-status": "0", "transition-key": key, "transition-magic": "0:\(result);\(key)",
                "crm_feature_set": "3.16.1", "op-digest": name == "monitor" ? Self.digests.monitor : Self.digests.once,
            ]
        )
    }
}
