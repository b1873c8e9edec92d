public import ConfigurationSchema
import Primitives

extension ClusterConfiguration {
    /// Everything that is wrong with this configuration, in the order of its parts; empty when it can be used.
    ///
    /// With `awaitingFiles`, rules may name files that are not stored yet.
    public func validate(awaitingFiles: Bool = false) -> [ConfigurationProblem] {
        validate(sparing: [], RuleValidation(self, comparedWith: nil, awaitsFiles: awaitingFiles))
    }

    /// The same, less what is wrong with single listeners at these places: there may be thousands of servers behind them.
    func validate(sparing alike: Set<Int>, _ rules: RuleValidation) -> [ConfigurationProblem] {
        var findings = Findings()
        findings.checkName(name, ConfigurationPlace(.name, label: "cluster name"))
        validateNodes(&findings)
        validateProperties(&findings)
        validateResources(&findings)
        validateGroups(&findings)
        validateClones(&findings)
        validateConstraints(&findings)
        validateFenceDevices(&findings)
        validateFencingLevels(&findings)
        validateListeners(&findings, sparing: alike, rules)
        validateRuleFiles(&findings)
        validateUserLists(&findings)
        validateAttachments(&findings)
        validateAlerts(&findings)
        return findings.problems
    }

    private func validateNodes(_ findings: inout Findings) {
        let whole = ConfigurationPlace(.nodes, label: "nodes")
        if nodes.isEmpty { findings.add(whole, "there are no nodes", remedy: "add at least one") }
        if !nodes.isEmpty, voters.isEmpty {
            findings.add(whole, "no node is a voter", remedy: "satellites require at least one member or witness")
        }
        findings.checkCount(nodes.count, ConfigurationLimits.nodes, whole)
        var names = Set<NodeName>()
        var numbers: [NodeID: NodeName] = [:]
        var owners: [IPAddress: NodeName] = [:]
        for (index, node) in nodes.enumerated() {
            let place = ConfigurationPlace(.nodes, index: index, label: "node \"\(node.name)\"")
            findings.checkName(node.name, place.at("name"))
            findings.checkUnique(node.name, &names, place.at("name"))
            if node.id.rawValue == 0 { findings.add(place.at("id"), "id 0 is not within 1 to 255") }
            if let other = numbers.updateValue(node.name, forKey: node.id) {
                findings.add(place.at("id"), "id \(node.id.rawValue) is also used by node \"\(other)\"")
            }
            if node.addresses.isEmpty {
                findings.add(place.at("addresses"), "it has no address", remedy: "add the address for its heartbeats")
            }
            validateAttributes(node, place.at("attributes"), &findings)
            findings.checkUtilization(node.utilization, place.at("utilization"))
            findings.checkCount(node.addresses.count, ConfigurationLimits.addressesPerNode, place.at("addresses"))
            for address in node.addresses {
                if let role = address.unusableRole {
                    findings.add(place.at("addresses"), "\(address) is \(role)")
                }
                if let other = owners.updateValue(node.name, forKey: address) {
                    let whose = other == node.name ? "listed twice" : "also used by node \"\(other)\""
                    findings.add(place.at("addresses"), "address \(address) is \(whose)")
                }
            }
        }
    }

    private func validateProperties(_ findings: inout Findings) {
        let place = ConfigurationPlace(.properties, label: "properties")
        ClusterProperties.options.validate(properties, at: place, &findings)
        if let time = properties.watchdogTimeout, !time.count.isMultiple(of: 1000) {
            let text = "stonith-watchdog-timeout \(time) is not a whole number of seconds"
            findings.add(place.at("stonith-watchdog-timeout"), text)
        }
        properties.checkPolicy(place.at("no-quorum-policy"), &findings)
        findings.checkFence(properties.onFail, properties, place.at("on-fail"))
        if properties.onFail == .demote {
            let remedy = "set it on each of them: haven resource op NAME monitor on-fail=demote"
            findings.add(place.at("on-fail"), "on-fail=demote applies only to promotable clones", remedy: remedy)
        }
        validateArbiter(&findings, place.at("arbiter"))
    }
}

extension IPAddress {
    /// What keeps an address from being one machine's or one service's own; nil when nothing does.
    var unusableRole: String? {
        if bytes.allSatisfy({ $0 == 0 }) { return "the unspecified address" }
        switch family {
        case .v4:
            if bytes[0] >= 224 { return bytes[0] < 240 ? "a multicast address" : "a reserved address" }
        case .v6:
            if bytes[0] == 0xFF { return "a multicast address" }
        }
        return nil
    }
}

extension ClusterProperties {
    fileprivate func checkPolicy(_ place: ConfigurationPlace, _ findings: inout Findings) {
        if lastNodeServes == true, resetsWithoutQuorum {
            let text: String = "last-node-serves=true cannot work on a node that fences itself without a quorum"
            findings.add(place, text, remedy: "unset it, or use neither self-fence=watchdog nor no-quorum-policy=fence")
        }
        switch (withoutQuorum, selfFence) {
        case (.freeze, _) where !stonithEnabled:
            // What runs on without a quorum goes elsewhere only once its node has no power.
            let text = "no-quorum-policy=freeze requires fencing, but stonith-enabled=false"
            findings.add(place, text, remedy: "set stonith-enabled=true, or another no-quorum-policy")
        case (.freeze, .watchdog):
            let text =
                "with self-fence=watchdog a node without quorum resets itself, so its resources cannot keep running"
            findings.add(place, text, remedy: "set another self-fence, or no-quorum-policy=fence")
        case (.fence, nil), (.fence, .nothing):
            let text = "no-quorum-policy=fence requires a self-fence method"
            findings.add(place, text, remedy: "set self-fence=watchdog, reboot or command first")
        default: break
        }
    }
}
