import ClusterModel
import ConfigurationSchema
import Primitives

extension Lowering {
    mutating func fenceDevice(_ item: SyntaxNode, _ index: Int) -> FenceDevice {
        var reader = MappingReader(item, "a fence device", &diagnostics)
        let name = requiredText("name", &reader, "the fence device", example: "name: ipmi-controller1")?.text ?? ""
        let what = "fence device \"\(name)\""
        let agent = requiredText("agent", &reader, what, example: "agent: fence_ipmilan")
        if let agent { places.note(agent.position, .fenceDevices, index, field: "agent") }
        var device = FenceDevice(name: name, agent: agent?.text ?? "", targets: [:])
        if let entry = reader.take("parameters") {
            places.note(entry.keyPosition, .fenceDevices, index, field: "parameters")
            var fields = MappingReader(entry.value, "\"parameters\"", &diagnostics)
            let entries = fields.takeRest()
            for entry in entries where Secret.isNamed(entry.key) {
                let remedy = "move it to \"secrets\" as \(entry.key): \"@FILE\""
                diagnostics.append(Diagnostic(entry.keyPosition, "\"\(entry.key)\" is a secret", remedy: remedy))
            }
            for setting in settings(entries) { device.parameters[setting.name] = setting.value }
        }
        if let entry = reader.take("secrets") {
            places.note(entry.keyPosition, .fenceDevices, index, field: "secrets")
            var fields: MappingReader = MappingReader(entry.value, "\"secrets\"", &diagnostics)
            for secret in fields.takeRest() { noteSecret(secret, owner: name, name: secret.key) }
        }
        if let entry = reader.take("nodes") {
            places.note(entry.keyPosition, .fenceDevices, index, field: "targets")
            device.targets = targets(entry.value)
            if device.targets.isEmpty {
                let remedy: String = "list the nodes, or remove the key to have the device asked for them"
                diagnostics.append(Diagnostic(entry.keyPosition, "\(what) fences no node", remedy: remedy))
            }
        }
        for name in FenceDeviceWords.optionNames {
            guard let text = optionalText(name, &reader) else { continue }
            if name == "pcmk_host_check", text.text == "static-list", device.targets.isEmpty {
                diagnostics.append(Diagnostic(text.at, "\(what) has no \"nodes\"", remedy: "add nodes: [controller1]"))
            }
            _ = attempt(at: text.at) { () throws(WordProblem) in
                try FenceDeviceWords.set(option: name, text.text, of: &device)
            }
        }
        if reader.has("disabled") { namedState.insert(.fenceDevice(name)) }
        if flag("disabled", &reader) { device.disabled = .byOperator }
        reader.finish(what, &diagnostics)
        return device
    }

    mutating func fencingLevel(_ item: SyntaxNode, _ index: Int) -> FencingLevel {
        var reader = MappingReader(item, "a fencing level", &diagnostics)
        let what = "the fencing level"
        let node = reference("node", .fencingLevels, index, &reader, what)
        var level = FencingLevel(node: node, number: 1, devices: [])
        if let text = requiredText("level", &reader, what, example: "level: 1") {
            places.note(text.position, .fencingLevels, index, field: "level")
            let numbers = 1...ConfigurationLimits.fencingLevels
            let number = attempt(at: text.position) { () throws(WordProblem) in
                try Values.integer("level", text.text, numbers)
            }
            level.number = number ?? 1
        }
        if let entry = reader.take("devices") {
            places.note(entry.keyPosition, .fencingLevels, index, field: "devices")
            level.devices = entry.value.texts("\"devices\"", &diagnostics).map(\.text)
        }
        reader.finish(what, &diagnostics)
        return level
    }

    /// Reads `@FILE` or `****`; the secret itself is refused, except as `{value: …}` in a backup.
    mutating func noteSecret(_ entry: SyntaxEntry, owner: String, name: String) {
        let position: SourcePosition = entry.value.position
        secretPositions[owner, default: [:]][name] = position
        if let value: Secret = secretValue(entry.value) {
            secretValues?[owner, default: [:]][name] = value
            secrets[owner, default: [:]][name] = .stored
        } else if case .scalar(let text) = entry.value.content, let source: SecretSource = SecretSource(text),
            source != .prompt
        {
            secrets[owner, default: [:]][name] = source
        } else {
            let remedy: String = "write it to a file with mode 0600 and set \(entry.key): \"@FILE\""
            diagnostics.append(Diagnostic(position, "a secret cannot be written in this file", remedy: remedy))
        }
    }

    /// The secret of `{value: …}`, if the file may hold one.
    func secretValue(_ node: SyntaxNode) -> Secret? {
        guard secretValues != nil, case .mapping(let entries) = node.content, entries.map(\.key) == ["value"],
            case .scalar(let text) = entries[0].value.content
        else { return nil }
        return Secret(text)
    }

    /// A list of nodes, or a mapping of nodes to the agent's words for them.
    private mutating func targets(_ node: SyntaxNode) -> [NodeName: String] {
        guard case .mapping(let entries) = node.content else {
            let names = node.texts("\"nodes\"", &diagnostics).map { ($0.text, "") }
            return Dictionary(names) { first, _ in first }
        }
        // Pacemaker separates several plugs of one node by commas.
        let plugs: [Setting] = settings(entries) { _, _, items in items.joined(separator: ",") }
        return Dictionary(plugs.map { ($0.name, $0.value) }) { first, _ in first }
    }
}
