import ByteRegex
import ClusterModel
import ConfigurationSchema
import Primitives
import XML

/// Collects the fence devices and fencing levels of a CIB, and adds them to the draft once all are known.
struct FencingImport {
    private let allNodes: [NodeName]
    /// Names of nodes by their names and by their numbers.
    private let nodeNames: [String: NodeName]
    private let nodeAttributes: [NodeName: Options]
    private var devices: [(device: FenceDevice, line: Int)] = []
    private var levels: [(level: FencingLevel, line: Int)] = []
    /// Fence devices of which the CIB says which nodes they power off.
    private var devicesWithNodes: Set<String> = []
    /// The time that the CIB gives a fence device for a power-off, where that is not `stonith-timeout`.
    private var timeouts: [String: Milliseconds] = [:]

    init(nodes: [NodeName] = [], names: [String: NodeName] = [:], attributes: [NodeName: Options] = [:]) {
        (allNodes, nodeNames, nodeAttributes) = (nodes, names, attributes)
    }

    /// Adds the devices and levels to the draft.
    func write(to draft: inout ImportDraft, _ findings: inout ImportFindings) {
        for (stated, line) in devices {
            var device: FenceDevice = stated
            review(&device, line: line, &findings)
            draft.configuration.fenceDevices.append(device)
            draft.note(.fenceDevices, line)
        }
        if !levels.isEmpty { draft.configuration.fencingLevels = levels.map(\.level) }
        for (_, line) in levels { draft.note(.fencingLevels, line) }
    }

    // MARK: - Devices

    /// Reads a primitive of the class stonith; `inherited` has the meta attributes of its group and the defaults.
    mutating func readDevice(
        _ element: XMLElement,
        _ name: String,
        inherited: Options,
        _ findings: inout ImportFindings
    ) {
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
        guard devices.count < ConfigurationLimits.fenceDevices else {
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
            if pair.name == "pcmk_monitor_timeout", let time: Milliseconds = Milliseconds(pacemaker: pair.value),
                ConfigurationLimits.fenceMonitorTimeout.contains(time)
            {
                device.monitorTimeout = time
            } else if pair.name.hasPrefix("pcmk_"), ["_timeout", "_retries"].contains(where: pair.name.hasSuffix) {
                noteTimeout(pair, of: name)
                timing.append((pair.name, pair.line))
            } else {
                read(pair, of: &device, label, &findings)
            }
        }
        findings.note(about: timing, "the stonith-timeout property limits the total time of \(label)")
        readUse(of: element, &device, inherited, label, &findings)
        devices.append((device, element.line))
    }

    private mutating func read(
        _ pair: Pair,
        of device: inout FenceDevice,
        _ label: String,
        _ findings: inout ImportFindings
    ) {
        let what = "\(pair.name) of \(label)"
        switch pair.name {
        case "pcmk_host_list", "hostlist":
            add(FenceDevice.nodes(hostList: pair.value).map { ($0, "") }, to: &device, pair, what, &findings)
        case "pcmk_host_map": add(FenceDevice.targets(hostMap: pair.value), to: &device, pair, what, &findings)
        case "pcmk_host_check":
            device.hostCheck = HostCheck(rawValue: pair.value.lowercased())
            if device.hostCheck != nil { break }
            devicesWithNodes.insert(device.name)
            if pair.value.lowercased() == "static-list" { break }
            findings.missing(pair.line, what, "it must be static-list, dynamic-list, status or none")
        case "pcmk_delay_base", "pcmk_delay_max": readDelay(pair, of: &device, what, &findings)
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
        _ what: String,
        _ findings: inout ImportFindings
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

    private func readDelay(_ pair: Pair, of device: inout FenceDevice, _ what: String, _ findings: inout ImportFindings)
    {
        let range = ConfigurationLimits.fencingDelay
        guard let time = Milliseconds(pacemaker: pair.value) else {
            let isByNode = pair.value.contains(":")
            let reason = isByNode ? "a device has one delay for all nodes" : "it is not a valid time"
            let remedy = isByNode ? "create one device per node, each with its own pcmk_delay_base" : ""
            findings.missing(pair.line, what, reason, remedy)
            return
        }
        let nearest = min(time, range.upperBound)
        if nearest != time { findings.missing(pair.line, what, "it is reduced to the maximum, \(nearest)") }
        if nearest == 0 { return }
        if pair.name == "pcmk_delay_base" { device.delay = nearest } else { device.longestDelay = nearest }
    }

    /// Whether a device is in use, and what else is said of fence devices as of resources.
    private func readUse(
        of element: XMLElement,
        _ device: inout FenceDevice,
        _ inherited: Options,
        _ label: String,
        _ findings: inout ImportFindings
    ) {
        let (own, pairs) = findings.settings(element.children("meta_attributes"), of: label)
        if own.over(inherited)["target-role"]?.lowercased() == "stopped" {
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

    /// Reports how a device without a static host list finds its nodes; none may cover a node that it does not control.
    private func review(_ device: inout FenceDevice, line: Int, _ findings: inout ImportFindings) {
        let label: String = "fence device \"\(device.name)\""
        let isStated: Bool = devicesWithNodes.contains(device.name)
        if isStated, device.targets.isEmpty {
            // With its empty list it would be asked, and could cover nodes that the CIB excludes.
            device.disabled = .byOperator
            findings.missing(line, label, "its host list has no node of the cluster, so it is disabled", Self.addNodes)
        } else if device.controlsOneHost, !isStated, device.targets.count > 1 {
            let nodes: String = device.targets.keys.sorted().joined(separator: ", ")
            (device.targets, device.hostCheck) = ([:], nil)
            findings.fault(line, label, "it controls one host, but is in the levels of \(nodes)", Self.addNodes)
        } else if device.controlsOneHost, !device.targets.isEmpty {
            guard device.hostCheck != nil else { return }
            device.hostCheck = nil
            findings.note(
                line,
                "pcmk_host_check of \(label)",
                "a device for one host cannot be asked; its list applies"
            )
        } else if device.controlsOneHost, device.fixedPlug.map(allNodes.contains) != true {
            findings.fault(line, label, "it controls one host and cannot tell which node that is", Self.addNodes)
        } else if device.isAskedForHosts {
            let remedy: String = "check with haven stonith status that it covers the right ones"
            findings.note(line, label, "it is asked which nodes it controls", remedy)
        }
    }

    private static let addNodes: String = "list its nodes (pcmk_host_list; in the cluster file: nodes)"

    // MARK: - Levels

    /// Reads `fencing-topology`, after all devices.
    mutating func readLevels(_ part: XMLElement, _ findings: inout ImportFindings) {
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
            let members: [String] = Array(names.prefix(ConfigurationLimits.devicesPerLevel + 1))
            for node in nodes { addLevel(node, number, members, element, &findings) }
        }
    }

    /// The nodes that a level is for.
    private func nodes(of element: XMLElement) -> [NodeName] {
        if let node = element.attributes["target"] { return nodeNames[node].map { [$0] } ?? [] }
        if let text = element.attributes["target-pattern"] {
            guard let pattern = try? BytePattern(text) else { return [] }
            return allNodes.filter { pattern.matches(Array($0.utf8)) }
        }
        guard let name = element.attributes["target-attribute"], let value = element.attributes["target-value"] else {
            return []
        }
        return allNodes.filter { nodeAttributes[$0]?.values[name] == value }
    }

    private mutating func addLevel(
        _ node: NodeName,
        _ number: Int,
        _ names: [String],
        _ element: XMLElement,
        _ findings: inout ImportFindings
    ) {
        let known = devices.map(\.device.name)
        guard names.contains(where: known.contains) else {
            findings.missing(element.line, "\(element.label) for \(node)", "none of its devices is carried over")
            return
        }
        // One that lacks a device stays, and is refused: without it, those that are left would be believed one by one, and
        // half of the power supplies switched off proves nothing.
        for name in names {
            guard let index = known.firstIndex(of: name) else { continue }
            // A device for one host cannot be asked, but the level says whose it is.
            if devices[index].device.controlsOneHost, !devicesWithNodes.contains(name) {
                devices[index].device.targets[node] = ""
            }
        }
        if let index = levels.firstIndex(where: { $0.level.node == node && $0.level.number == number }) {
            for name in names where !levels[index].level.devices.contains(name) {
                levels[index].level.devices.append(name)
            }
        } else {
            levels.append((FencingLevel(node: node, number: number, devices: names), element.line))
        }
    }

    // MARK: - Timeouts

    /// Remembers a device's own timeout, if it is one for a power-off.
    private mutating func noteTimeout(_ pair: Pair, of device: String) {
        guard ["pcmk_reboot_timeout", "pcmk_off_timeout"].contains(pair.name),
            let stated: Milliseconds = Milliseconds(pacemaker: pair.value)
        else { return }
        timeouts[device] = max(stated, timeouts[device] ?? stated)
    }

    /// Raises `stonith-timeout` until every device has the time that it had in Pacemaker.
    ///
    /// Pacemaker applies it to each fence device. Haven shares it equally among a node's fencing levels.
    func raiseTimeout(in draft: inout ImportDraft, _ findings: inout ImportFindings) {
        let usual: Milliseconds = draft.configuration.properties.stonithTimeout
        let limit: Milliseconds = ConfigurationLimits.stonithTimeout.upperBound
        var candidates: ClusterConfiguration = draft.configuration
        candidates.fenceDevices = candidates.fenceDevices.map { $0.resolving(FenceHosts(nodes: allNodes)) }
        var needed: Int64 = 0
        for node in allNodes {
            let levels: [Int64] = candidates.fencingPlan(for: node).levels.map { devices in
                // A time just above the limit is still reported, and cannot overflow.
                devices.reduce(0) { $0 + min((timeouts[$1.name] ?? usual).count, limit.count + 1) }
            }
            needed = max(needed, Int64(levels.count) * (levels.max() ?? 0))
        }
        guard needed > usual.count else { return }
        let raised: Milliseconds = min(Milliseconds(needed), limit)
        draft.configuration.set(.stonithTimeout(raised))
        let line: Int = draft.line(.properties, nil)
        let reason: String = "it is raised to \(raised), because it is shared among all fence devices of a node"
        if needed > limit.count {
            let remedy: String = "that is the maximum, so check with haven stonith fence that it is enough"
            findings.warning(line, "stonith-timeout", reason, remedy)
        } else {
            findings.note(line, "stonith-timeout", reason)
        }
    }
}
