import ClusterModel
import ConfigurationSchema
import Primitives
import XML

extension CIBImport {
    mutating func readProperties(clusterName: String?) {
        let part = configuration.child("crm_config")
        if let part { findings.rest(of: part, attributes: [], children: ["cluster_property_set"]) }
        let (options, pairs) = findings.settings(part?.children("cluster_property_set") ?? [], of: "the cluster")
        properties = options
        if let name = clusterName ?? options["cluster-name"] { draft.configuration.name = name }
        let nameLine = pairs.first { $0.name == "cluster-name" }?.line ?? part?.line ?? configuration.line
        draft.note(.name, nameLine)
        if let clusterName, let other = options["cluster-name"], other != clusterName {
            let reason = "the name \"\(clusterName)\" from corosync.conf is used instead"
            findings.note(nameLine, "cluster-name=\(other)", reason)
        }
        if clusterName == nil, options["cluster-name"] == nil {
            let remedy = "change it in the file, and set up the cluster with the same name"
            findings.note(nameLine, "cluster-name", "the CIB has no cluster name, so \"cluster\" is used", remedy)
        }
        draft.note(.properties, part?.line ?? configuration.line)
        var groups: (state: [(name: String, line: Int)], tuning: [(name: String, line: Int)]) = ([], [])
        for pair in pairs {
            let name = PacemakerProperties.ownName(pair.name)
            if PacemakerProperties.state.contains(name) {
                groups.state.append((pair.name, pair.line))
            } else if PacemakerProperties.tuning.contains(name) {
                groups.tuning.append((pair.name, pair.line))
            } else if let verdict = PacemakerProperties.verdicts[name] {
                if verdict.usual.contains(pair.value.lowercased()) { continue }
                findings.missing(pair.line, pair.shown, verdict.reason, verdict.remedy)
            } else {
                read(pair, as: name)
            }
        }
        // Whether anybody is powered off is known by now.
        if let policy = pairs.last(where: { $0.name == "no-quorum-policy" }) { readPolicy(policy) }
        findings.note(about: groups.state, "it is Pacemaker's internal state")
        findings.note(about: groups.tuning, "it tunes Pacemaker's internals and is not needed")
    }

    private mutating func read(_ pair: Pair, as name: String) {
        switch name {
        // The name was read before, and what concerns resources is applied to them.
        case "cluster-name", "default-action-timeout", "is-managed-default", "no-quorum-policy": break
        case "default-resource-stickiness": set("resource-stickiness", pair, Score(pacemaker: pair.value)?.description)
        case _ where ClusterProperties.options[name]?.values == .boolean: set(name, pair, pair.value)
        case "stonith-action":
            switch pair.value.lowercased() {
            case "reboot": break
            case "poweroff": set(name, pair, "off")
            case let value: set(name, pair, value)
            }
        case "stonith-timeout", "priority-fencing-delay":
            let range =
                name == "stonith-timeout" ? ConfigurationLimits.stonithTimeout : ConfigurationLimits.fencingDelay
            guard let time = Milliseconds(pacemaker: pair.value) else { return set(name, pair, nil) }
            let nearest = min(max(time, range.lowerBound), range.upperBound)
            if nearest != time {
                findings.missing(pair.line, pair.shown, "it is changed to \(nearest), the nearest allowed value")
            }
            if name == "stonith-timeout" || nearest > 0 { set(name, pair, "\(nearest)") }
        case "stonith-watchdog-timeout":
            if Milliseconds(pacemaker: pair.value).map({ $0 == 0 }) ?? false { return }
            let reason = "Haven drives the watchdog itself, without sbd"
            let remedy = "see self-fence=watchdog in docs/guide/fencing.md"
            findings.missing(pair.line, pair.shown, reason, remedy)
        case "placement-strategy", "node-health-strategy":
            // What is so anyway needs no saying.
            if !["default", "none"].contains(pair.value.lowercased()) { set(name, pair, pair.value) }
        case "node-health-base", "node-health-green", "node-health-red", "node-health-yellow":
            set(name, pair, Score(pacemaker: pair.value)?.description)
        default:
            if readClusterAttribute(pair) { return }
            findings.missing(pair.line, pair.shown, "this property is not supported")
        }
    }

    private mutating func set(_ name: String, _ pair: Pair, _ value: String?) {
        if let value, let property = try? ClusterProperty(name: name, value: value), !value.isEmpty {
            draft.configuration.set(property)
        } else {
            findings.missing(pair.line, pair.shown, "its value is invalid")
        }
    }

    private mutating func readPolicy(_ pair: Pair) {
        let what = pair.shown
        switch pair.value.lowercased() {
        case "stop": draft.configuration.set(.withoutQuorum(.stop))
        case "demote": draft.configuration.set(.withoutQuorum(.demote))
        case "ignore":
            let policy: IgnoredQuorum = IgnoredQuorum(configuration, &draft.configuration.properties)
            let remedy: String =
                "see docs/guide/quorum.md" + (policy.isLoss ? "" : " for two nodes without fence devices")
            guard policy.isLoss else { return findings.note(pair.line, what, policy.reason, remedy) }
            findings.missing(pair.line, what, policy.reason, remedy)
        case "freeze" where draft.configuration.properties.stonithEnabled:
            draft.configuration.set(.withoutQuorum(.freeze))
            findings.note(pair.line, what, "a node without quorum still releases its virtual IPs")
        case "freeze":
            let reason = "freeze requires fencing, so a node without quorum stops its resources instead"
            findings.missing(pair.line, what, reason, "see docs/guide/quorum.md")
        case "suicide", "fence":
            let reason = "no self-fence method is set, so a node without quorum stops its resources instead"
            let remedy = "haven property set self-fence=watchdog no-quorum-policy=fence (docs/guide/fencing.md)"
            findings.missing(pair.line, what, reason, remedy)
        default: findings.missing(pair.line, what, "its value is invalid")
        }
    }

    // MARK: - Defaults

    mutating func readDefaults() {
        if let part = configuration.child("rsc_defaults") {
            findings.rest(of: part, attributes: [], children: ["meta_attributes"])
            let (options, pairs) = findings.settings(part.children("meta_attributes"), of: "rsc_defaults")
            resourceDefaults = options
            for pair in pairs {
                switch pair.name {
                case "resource-stickiness": set(pair.name, pair, Score(pacemaker: pair.value)?.description)
                case "migration-threshold": set(pair.name, pair, Int(pacemakerFailures: pair.value)?.description)
                case "failure-timeout": set(pair.name, pair, Milliseconds(pacemaker: pair.value)?.description)
                default: judge(pair, of: "rsc_defaults")
                }
            }
        }
        guard let part = configuration.child("op_defaults") else { return }
        findings.rest(of: part, attributes: [], children: ["meta_attributes"])
        let (options, pairs) = findings.settings(part.children("meta_attributes"), of: "op_defaults")
        operationDefaults = options
        for pair in pairs {
            judge(operation: pair, of: "op_defaults")
            guard pair.name == "on-fail", let onFail = OnFail(rawValue: pair.value.lowercased()), onFail != .demote
            else { continue }
            draft.configuration.set(.onFail(onFail))
        }
    }
}
