import ConfigurationSchema
import LoadBalancerModel
import Primitives
import RuleLanguage

/// The one list of the fields that can hold a secret; masking, comparing and redacting all derive from it.
///
/// Pass a new field of the type `Secret` to `secret`, and new free text that reaches a program or a server to `text`.
struct SecretTraversal {
    var secret: (SecretLocation, inout Secret) -> Void = { _, _ in }
    var text: (SecretLocation, SecretSyntax, inout String) -> Void = { _, _, _ in }

    func visit(_ configuration: inout ClusterConfiguration) {
        configuration.resources.update { visit(&$0.kind, of: $0.secretOwner) }
        configuration.fenceDevices.update(visit)
        configuration.listeners.update(visit)
        configuration.userLists?.update(visit)
        configuration.alerts?.update(visit)
        configuration.checks?.update(visit)
        configuration.notifyScripts?.update(visit)
    }

    func visit(_ kind: inout ResourceKind, of owner: String) {
        switch kind {
        case .ocf(var agent):
            visit(parameters: &agent.parameters) { SecretLocation(.resources, owner, $0) }
            kind = .ocf(agent)
        case .process(var process):
            visit(command: &process.command, at: SecretLocation(.resources, owner, "command"))
            visit(parameters: &process.environment) { SecretLocation(.resources, owner, "env.\($0)") }
            kind = .process(process)
        case .virtualIP, .systemd: break
        }
    }

    func visit(_ device: inout FenceDevice) {
        let owner: String = device.name
        func location(_ name: String) -> SecretLocation {
            SecretLocation(.fenceDevices, "fence device \(owner)", name, inFile: (owner, name))
        }
        device.parameters.update { name, value in
            guard Secret.isNamed(name) else { return text(location(name), .value(of: name), &value) }
            // The first release stored some passwords as plain parameters.
            var wrapped: Secret = Secret(value)
            secret(location(name), &wrapped)
            value = wrapped.exposed
        }
        device.secrets.update { secret(location($0), &$1) }
    }

    private func visit(_ listener: inout Listener) {
        let owner: String = "\(listener.kindName) \(listener.name)"
        func location(_ name: String) -> SecretLocation { SecretLocation(.listeners, owner, name) }
        listener.cookie?.dynamicKey.update { secret(location("dynamic-cookie-key"), &$0) }
        listener.httpCheck.update { check in
            text(location("httpchk"), .text, &check.uri)
            check.headers?.update { text(location("http-check \($0.name)"), .value(of: $0.name), &$0.value) }
            check.body.update { text(location("http-check body"), .text, &$0) }
        }
        if case .script(var steps) = listener.serviceCheck {
            steps.update { step in
                guard case .send(var payload) = step else { return }
                text(location("tcp-check"), .payload, &payload)
                step = .send(payload)
            }
            listener.serviceCheck = .script(steps)
        }
        for list in RuleList.allCases where list != .errorFile && !listener[list].isEmpty {
            listener[list].update { text(location(list.rawValue), .rule, &$0) }
        }
    }

    private func visit(_ check: inout NodeCheck) {
        let owner: String = "node check \(check.name)"
        check.command.update { visit(command: &$0, at: SecretLocation(.checks, owner, "command")) }
        check.http.update { text(SecretLocation(.checks, owner, "http"), .text, &$0) }
    }

    private func visit(_ script: inout NotifyScript) {
        let owner: String = "notify script \(script.name)"
        for (name, field) in NotifyScript.commandFields {
            script[keyPath: field].update { visit(command: &$0, at: SecretLocation(.notifyScripts, owner, name)) }
        }
    }

    private func visit(_ list: inout UserList) {
        let (name, key): (String, String) = (list.name, list.secretOwner)
        list.users.update { user in
            let owner: String = "user \(name)/\(user.name)"
            secret(SecretLocation(.userLists, owner, "password", inFile: (key, user.name)), &user.password)
        }
    }

    private func visit(_ alert: inout Alert) {
        let original: Alert = alert
        visit(&alert.settings, of: original.secretOwner())
        alert.recipients.update { recipient in
            let owner: String = original.secretOwner(recipient)
            recipient.value.update { text(SecretLocation(.alerts, owner, AlertRecipient.valueKey), .text, &$0) }
            visit(&recipient.settings, of: owner)
        }
    }

    private func visit(_ settings: inout AlertSettings, of owner: String) {
        visit(parameters: &settings.options) { SecretLocation(.alerts, owner, $0) }
        settings.secrets.update { secret(SecretLocation(.alerts, owner, $0), &$1) }
    }

    private func visit(parameters: inout [String: String], at location: (String) -> SecretLocation) {
        parameters.update { text(location($0), .value(of: $0), &$1) }
    }

    private func visit(command: inout [String], at location: SecretLocation) {
        var short: String?
        for index in command.indices.dropFirst() {
            let option: String = command[index - 1]
            short = SecretScanner.passwordOption(of: option) ?? short
            if let short, command[index].hasPrefix(short) || option == short && short != "-p" {
                text(location, .suffix(from: option == short ? 0 : short.utf8.count), &command[index])
                continue
            }
            let isValue: Bool = option.hasPrefix("-") && !option.contains("=") && !command[index].hasPrefix("--")
            let isNamed: Bool = isValue && Secret.isNamedInResource(option)
            text(location, isNamed ? .value(of: option) : .argument, &command[index])
        }
    }
}

extension Array {
    fileprivate mutating func update(_ body: (inout Element) -> Void) {
        for index in indices { body(&self[index]) }
    }
}

extension Optional {
    fileprivate mutating func update(_ body: (inout Wrapped) -> Void) {
        guard var value: Wrapped = self else { return }
        body(&value)
        self = value
    }
}

extension Dictionary where Key == String {
    fileprivate mutating func update(_ body: (String, inout Value) -> Void) {
        for key in keys.sorted() { self[key].update { body(key, &$0) } }
    }
}
