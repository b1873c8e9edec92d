import ByteRegex
import ClusterModel
import ConfigurationSchema
import Primitives
import XML

extension CIBImport {
    mutating func readFenceDevice(_ element: XMLElement, _ name: String, inherited: Options) {
        let label = "fence device \"\(name)\""
        let type = element.attributes["type"] ?? ""
        guard NameRule.violation(type) == nil, NonPowerFencing(agent: type) == nil else {
            let reason =
                NonPowerFencing(agent: type) != nil
                ? "\(type) does not power the node off; only power fencing is supported"
                : "\(type) is not a FenceAgentAPI agent"
            let remedy = "use an agent from haven stonith list: haven stonith create \(name) AGENT …"
            findings.missing(element.line, label, reason, remedy)
            return
        }
        guard draft.configuration.fenceDevices.count < ConfigurationLimits.fenceDevices else {
            findings.missing(
                element.line,
                label,
                "a cluster has at most \(ConfigurationLimits.fenceDevices) fence devices"
            )
            return
        }
        var device = FenceDevice(name: name, agent: type, targets: [:])
        let pairs = findings.settings(element.children("instance_attributes"), of: label, areNamedFreely: true).pairs
        var timing: [(name: String, line: Int)] = []
        for pair in pairs {
            if pair.name.hasPrefix("pcmk_"), ["_timeout", "_retries"].contains(where: pair.name.hasSuffix) {
                noteFenceTimeout(pair, of: name)
                timing.append((pair.name, pair.line))
            } else {
                read(pair, of: &device, label)
            }
        }
        findings.note(about: timing, "the stonith-timeout property limits the total time of \(label)")
        readUse(of: element, &device, inherited, label)
        draft.configuration.fenceDevices.append(device)
        draft.note(.fenceDevices, element.line)
    }

    private mutating func read(_ pair: Pair, of device: inout FenceDevice, _ label: String) {
        let what = "\(pair.name) of \(label)"
        switch pair.name {
        case "pcmk_host_list", "hostlist":
            add(FenceDevice.nodes(hostList: pair.value).map { ($0, "") }, to: &device, pair, what)
        case "pcmk_host_map": add(FenceDevice.targets(hostMap: pair.value), to: &device, pair, what)
        case "pcmk_host_check":
            device.hostCheck = HostCheck(rawValue: pair.value.lowercased())
            if device.hostCheck != nil { break }
            devicesWithNodes.insert(device.name)
            if pair.value.lowercased() == "static-list" { break }
            findings.missing(pair.line, what, "it must be static-list, dynamic-list, status or none")
        case "pcmk_delay_base", "pcmk_delay_max": readDelay(pair, of: &device, what)
        case "pcmk_action_limit":
            device.actionLimit = Int(pair.value).flatMap { limit in
                limit == FenceDevice.unlimitedActions || ConfigurationLimits.actionLimit.contains(limit) ? limit : nil
            }
            if device.actionLimit == nil { findings.missing(pair.line, what, "it must be from 1 to 256, or -1") }
        case "pcmk_reboot_action":
            let value = pair.value.lowercased()
            device.fencedNodes = value == "reboot" ? .reboot : value == "off" ? .off : nil
            if device.fencedNodes == nil { findings.missing(pair.line, what, "it must be reboot or off") }
        case "pcmk_off_action" where pair.value == "off", "pcmk_monitor_action", "pcmk_status_action",
            "pcmk_list_action":
            if ["off", "monitor", "status", "list", "metadata"].contains(pair.value) { break }
            findings.missing(pair.line, what, "fence agents are called only with off, on, status, list and monitor")
        case "action", "method", "stonith-timeout":
            findings.note(pair.line, what, "fencing always requests off, then polls until the node is off")
        case "priority":
            let remedy = "set the order with haven stonith level add"
            findings.missing(pair.line, what, "devices are tried in order of creation", remedy)
        case _ where pair.name.hasPrefix("pcmk_"): findings.missing(pair.line, what, "it is not supported")
        case _ where Secret.isNamed(pair.name):
            if pair.value == "lrm://" {
                let remedy = "write it to the file named in the device's secrets"
                findings.missing(pair.line, what, "its value is not stored in the CIB", remedy)
            }
            device.secrets[pair.name] = Secret(pair.value == "lrm://" ? "" : pair.value)
        default: device.parameters[pair.name] = pair.value
        }
    }

    private mutating func add(
        _ targets: [(node: NodeName, word: String?)],
        to device: inout FenceDevice,
        _ pair: Pair,
        _ what: String
    ) {
        devicesWithNodes.insert(device.name)
        let strangers = targets.filter { nodeNames[$0.node] == nil }.map(\.node)
        if !strangers.isEmpty {
            findings.missing(pair.line, what, "there is no node \(strangers.joined(separator: ", "))")
        }
        for (node, word) in targets {
            guard let name = nodeNames[node] else { continue }
            guard let word else {
                findings.missing(pair.line, what, "it names no plug for \(node)")
                continue
            }
            if word.isEmpty, device.targets[name] != nil { continue }
            device.targets[name] = word
        }
    }

    private mutating func readDelay(_ pair: Pair, of device: inout FenceDevice, _ what: String) {
        let range = ConfigurationLimits.fencingDelay
        guard let time = Milliseconds(pacemaker: pair.value) else {
            let isByNode = pair.value.contains(":")
            let reason = isByNode ? "a device has one delay for all nodes" : "it is not a valid time"
            let remedy =
                isByNode ? "create one device per node; two-node clusters need no delay (docs/guide/fencing.md)" : ""
            findings.missing(pair.line, what, reason, remedy)
            return
        }
        let nearest = min(time, range.upperBound)
        if nearest != time { findings.missing(pair.line, what, "it is reduced to the maximum, \(nearest)") }
        if nearest == 0 { return }
        if pair.name == "pcmk_delay_base" { device.delay = nearest } else { device.longestDelay = nearest }
    }

    /// Whether a device is in use, and what else is said of fence devices as of resources.
    private mutating func readUse(
        of element: XMLElement,
        _ device: inout FenceDevice,
        _ inherited: Options,
        _ label: String
    ) {
        let (own, pairs) = findings.settings(element.children("meta_attributes"), of: label)
        if own.over(inherited).over(resourceDefaults)["target-role"]?.lowercased() == "stopped" {
            device.disabled = .byOperator
        }
        var needless = pairs.filter { $0.name != "target-role" }.map { ($0.name, $0.line) }
        if pairs.contains(where: { $0.name == "provides" }) {
            needless.removeAll { $0.0 == "provides" }
            findings.missing(element.line, label, "unfencing is not supported; nodes are only powered off and on")
        }
        needless += element.children("operations").flatMap(\.children).map { operation in
            ("operation \(operation.attributes["name"] ?? "")", operation.line)
        }
        findings.note(
            about: needless,
            "every node checks \(label) each stonith-check-interval, and uses it when needed"
        )
    }

    // MARK: - Levels

    mutating func readFencingLevels() {
        defer { reviewHostLists() }
        guard let part = configuration.child("fencing-topology") else { return }
        findings.rest(of: part, attributes: [], children: ["fencing-level"])
        for element in part.children("fencing-level") {
            let label = element.label
            findings.rest(
                of: element,
                attributes: ["target", "target-pattern", "target-attribute", "target-value", "index", "devices"]
            )
            let nodes = nodes(of: element)
            guard let number = element.attributes["index"].flatMap({ Int($0) }),
                (1...ConfigurationLimits.fencingLevels).contains(number), !nodes.isEmpty
            else {
                let reason = nodes.isEmpty ? "it targets no node of the cluster" : "its index is not between 1 and 9"
                findings.missing(element.line, label, reason)
                continue
            }
            let names = (element.attributes["devices"] ?? "").split(separator: ",").map { $0.filter { $0 != " " } }
            // One more than there may be is refused as all of them would be.
            let devices = Array(names.prefix(ConfigurationLimits.devicesPerLevel + 1))
            for node in nodes { addLevel(node, number, devices, element, label) }
        }
    }

    /// The nodes that a level is for.
    private func nodes(of element: XMLElement) -> [NodeName] {
        let all = draft.configuration.nodes.map(\.name)
        if let node = element.attributes["target"] { return nodeNames[node].map { [$0] } ?? [] }
        if let text = element.attributes["target-pattern"] {
            guard let pattern = try? BytePattern(text) else { return [] }
            return all.filter { pattern.matches(Array($0.utf8)) }
        }
        guard let name = element.attributes["target-attribute"], let value = element.attributes["target-value"] else {
            return []
        }
        return all.filter { nodeAttributes[$0]?.values[name] == value }
    }

    private mutating func addLevel(
        _ node: NodeName,
        _ number: Int,
        _ names: [String],
        _ element: XMLElement,
        _ label: String
    ) {
        let known = draft.configuration.fenceDevices.map(\.name)
        guard names.contains(where: known.contains) else {
            findings.missing(element.line, "\(label) for \(node)", "none of its devices is carried over")
            return
        }
        // One that lacks a device stays, and is refused: without it, those that are left would be believed one by one, and
        // half of the power supplies switched off proves nothing.
        for name in names {
            guard let index = known.firstIndex(of: name) else { continue }
            // A device for one host cannot be asked, but the level says whose it is.
            if draft.configuration.fenceDevices[index].controlsOneHost, !devicesWithNodes.contains(name) {
                draft.configuration.fenceDevices[index].targets[node] = ""
            }
        }
        var levels = draft.configuration.fencingLevels ?? []
        if let index = levels.firstIndex(where: { $0.node == node && $0.number == number }) {
            for name in names where !levels[index].devices.contains(name) { levels[index].devices.append(name) }
        } else {
            levels.append(FencingLevel(node: node, number: number, devices: names))
            draft.note(.fencingLevels, element.line)
        }
        draft.configuration.fencingLevels = levels
    }
}
