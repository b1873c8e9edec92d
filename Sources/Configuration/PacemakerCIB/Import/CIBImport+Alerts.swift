import ClusterModel
import ConfigurationSchema
import Primitives
import XML

extension CIBImport {
    private static let selectors: [String: [AlertKind]] = [
        "select_nodes": [.node, .quorum], "select_fencing": [.fencing], "select_resources": [.resource],
    ]

    mutating func readAlert(_ element: XMLElement) {
        let label: String = element.label
        guard element.name == "alert", let name: String = element.attributes["id"], NameRule.violation(name) == nil,
            let path: String = element.attributes["path"]
        else {
            let remedy: String = "create it with haven alert create"
            return findings.missing(element.line, label, "it has no path, or its id is not a valid name", remedy)
        }
        let children: Set<String> = ["recipient", "select", "instance_attributes", "meta_attributes"]
        findings.rest(of: element, attributes: ["path"], children: children)
        var alert: Alert = Alert(name: name, path: path)
        alert.settings = alertSettings(of: element)
        if let select: XMLElement = element.child("select"), !select.children.isEmpty {
            let kinds: [AlertKind] = selectedKinds(select, of: label)
            // Without a kind it would get the default ones, which it did not ask for.
            if kinds.isEmpty { return }
            alert.settings.meta.kinds = kinds
        }
        for child in element.children("recipient") {
            findings.rest(of: child, attributes: ["value"], children: ["instance_attributes", "meta_attributes"])
            let id: String? = child.attributes["id"].flatMap { NameRule.violation($0) == nil ? $0 : nil }
            let value: String = child.attributes["value"] ?? ""
            var recipient: AlertRecipient = AlertRecipient(name: id ?? alert.freeRecipientName, value: value)
            recipient.settings = alertSettings(of: child)
            if AlertSettings.isURL(value) {
                (recipient.value, recipient.settings.secrets[AlertRecipient.valueKey]) = (nil, Secret(value))
            }
            alert.recipients.append(recipient)
        }
        let reason: String = "one node runs the agent for the whole cluster, not each node for its own events"
        findings.note(element.line, label, reason, "install \(path) on every node, then run haven alert test")
        draft.configuration.alerts = (draft.configuration.alerts ?? []) + [alert]
        draft.note(.alerts, element.line)
    }

    private mutating func selectedKinds(_ select: XMLElement, of label: String) -> [AlertKind] {
        var kinds: [AlertKind] = []
        for child in select.children {
            if let selected: [AlertKind] = Self.selectors[child.name] {
                kinds += selected
            } else {
                let reason: String =
                    child.name == "select_attributes"
                    ? "changes of node attributes raise no alerts" : "it is not supported"
                findings.missing(child.line, "\(child.name) of \(label)", reason)
            }
        }
        return AlertKind.allCases.filter(kinds.contains)
    }

    private mutating func alertSettings(of element: XMLElement) -> AlertSettings {
        let label: String = element.label
        var result: AlertSettings = AlertSettings()
        result.description = element.attributes["description"].flatMap { $0.isEmpty ? nil : $0 }
        for pair in findings.settings(element.children("instance_attributes"), of: label, areNamedFreely: true).pairs {
            if !AlertSettings.isSecret(name: pair.name, value: pair.value) {
                result.options[pair.name] = pair.value
            } else if !pair.value.isEmpty {
                result.secrets[pair.name] = Secret(pair.value)
            }
        }
        for pair in findings.settings(element.children("meta_attributes"), of: label).pairs {
            let what: String = "\(pair.name) of \(label)"
            switch pair.name {
            case "timestamp-format": result.meta.timestampFormat = pair.value
            case "enabled":
                result.meta.enabled = Bool(word: pair.value)
                if result.meta.enabled == nil { findings.missing(pair.line, what, "it must be true or false") }
            case "timeout": result.meta.timeout = alertTimeout(pair, what)
            default: findings.note(pair.line, what, "Pacemaker does not use it either")
            }
        }
        return result
    }

    private mutating func alertTimeout(_ pair: Pair, _ what: String) -> Milliseconds? {
        guard let time: Milliseconds = Milliseconds(pacemaker: pair.value) else {
            findings.missing(pair.line, what, "it is not a valid time")
            return nil
        }
        // Pacemaker takes 0 for the default.
        guard time > 0, case .duration(let range)? = AlertMeta.options["timeout"]?.values else { return nil }
        let nearest: Milliseconds = min(max(time, range.lowerBound), range.upperBound)
        if nearest != time { findings.note(pair.line, what, "it is changed to the limit, \(nearest)") }
        return nearest
    }
}
