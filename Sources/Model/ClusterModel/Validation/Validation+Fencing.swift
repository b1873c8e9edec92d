import ConfigurationSchema
import Primitives

extension FenceDevice {
    fileprivate func checkLimits(_ place: ConfigurationPlace, _ findings: inout Findings) {
        for (name, delay) in [("pcmk_delay_base", delay), ("pcmk_delay_max", longestDelay)] {
            guard let delay else { continue }
            findings.checkRange(delay, ConfigurationLimits.fencingDelay, name, place)
        }
        if let longestDelay, longestDelay < delay ?? 0 {
            findings.add(place, "pcmk_delay_max \(longestDelay) is below pcmk_delay_base")
        }
        if let actionLimit, actionLimit != Self.unlimitedActions {
            findings.checkRange(actionLimit, ConfigurationLimits.actionLimit, "pcmk_action_limit", place)
        }
        if let monitorTimeout {
            findings.checkRange(monitorTimeout, ConfigurationLimits.fenceMonitorTimeout, "pcmk_monitor_timeout", place)
        }
    }
}

/// How nodes are powered off.
extension ClusterConfiguration {
    func validateFenceDevices(_ findings: inout Findings) {
        let whole = ConfigurationPlace(.fenceDevices, label: "fence devices")
        findings.checkCount(fenceDevices.count, ConfigurationLimits.fenceDevices, whole)
        let nodeNames = Set(nodes.map(\.name))
        var names = Set<String>()
        let conflicts: [PlugConflict] = PlugConflict.all(in: fenceDevices)
        for (index, device) in fenceDevices.enumerated() {
            let place = ConfigurationPlace(.fenceDevices, index: index, label: "fence device \"\(device.name)\"")
            findings.checkName(device.name, place.at("name"))
            findings.checkUnique(device.name, &names, place.at("name"))
            findings.checkName(device.agent, place.at("agent"))
            if let kind: NonPowerFencing = NonPowerFencing(agent: device.agent), kind.isRefused {
                let text: String = "\(device.agent) \(kind.effect), so a fenced node could keep running its resources"
                findings.add(place.at("agent"), text, remedy: kind.remedy)
            }
            let secrets = device.secrets.mapValues(\.exposed)
            findings.checkParameters(device.parameters, place.at("parameters"))
            findings.checkParameters(secrets, place.at("secrets"))
            for name in device.parameters.keys.filter({ secrets[$0] != nil }).sorted() {
                findings.add(place.at("secrets"), "\"\(name)\" is given both as a parameter and as a secret")
            }
            if device.parameters["action"] != nil {
                findings.add(
                    place.at("parameters"),
                    "\"action\" is set by the cluster for each call",
                    remedy: "remove it"
                )
            }
            for (target, word) in device.targets.sorted(by: { $0.key < $1.key }) {
                findings.checkKnown(target, nodeNames, "node", place.at("targets"), missing: .node)
                findings.checkText(word, "the plug of node \"\(target)\"", place.at("targets"))
            }
            device.checkLimits(place.at("parameters"), &findings)
            for conflict in conflicts where conflict.second.device == device.name {
                findings.add(place.at("targets"), conflict.description, remedy: PlugConflict.remedy)
            }
        }
    }

    func validateFencingLevels(_ findings: inout Findings) {
        let nodeNames = Set(nodes.map(\.name))
        let known = Dictionary(fenceDevices.map { ($0.name, $0) }) { first, _ in first }
        var seen = Set<String>()
        for (index, level) in (fencingLevels ?? []).enumerated() {
            let label = "fencing level \(level.number) of node \"\(level.node)\""
            let place = ConfigurationPlace(.fencingLevels, index: index, label: label)
            findings.checkKnown(level.node, nodeNames, "node", place.at("node"), missing: .node)
            let numbers = 1...ConfigurationLimits.fencingLevels
            findings.checkRange(level.number, numbers, "the fencing level", place.at("level"))
            if !seen.insert("\(level.number) \(level.node)").inserted {
                findings.add(place, "it is defined twice", remedy: "list all of its devices in one entry")
            }
            if level.devices.isEmpty { findings.add(place.at("devices"), "it has no device") }
            findings.checkCount(level.devices.count, ConfigurationLimits.devicesPerLevel, place.at("devices"))
            var names = Set<String>()
            for name in level.devices {
                findings.checkUnique(name, &names, place.at("devices"))
                findings.checkKnown(name, Set(known.keys), "fence device", place.at("devices"))
                if let device = known[name], !device.mayFence(level.node) {
                    findings.add(place.at("devices"), "fence device \"\(name)\" cannot fence \"\(level.node)\"")
                }
            }
        }
    }
}
