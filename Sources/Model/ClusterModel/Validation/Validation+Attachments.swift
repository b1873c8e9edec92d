public import ConfigurationSchema
import Primitives

extension ConfigurationLimits {
    /// Node checks, and likewise notify scripts.
    public static let attachments: Int = 64
}

extension ClusterConfiguration {
    func validateAttachments(_ findings: inout Findings) {
        validate(checks, &findings) { check, place, findings in
            let kinds: [Bool] = [check.command != nil, check.tcp != nil, check.http != nil, check.ping != nil]
            if kinds.count(where: \.self) != 1 {
                findings.add(place, "it needs exactly one of command, tcp, http and ping")
            }
            for (option, kind) in check.misplacedOptions {
                findings.add(place.at(option), "\(option) applies only to \(kind)", remedy: "unset it")
            }
            findings.checkText(check.user ?? "", "user", place.at("user"))
        }
        validate(notifyScripts, &findings) { script, place, findings in
            if script.commands.isEmpty {
                findings.add(place, "it has no command", remedy: "set command, master, backup, fault or stop")
            }
            for name in script.resources where clone(of: firstMember(of: name)) != nil {
                let remedy: String = "remove it from the notify script, and use an alert agent"
                findings.add(place.at("resources"), "\"\(name)\" is cloned", remedy: remedy)
            }
            findings.checkText(script.user ?? "", "user", place.at("user"))
        }
    }

    private func validate<Attachment: ResourceAttachment>(
        _ list: [Attachment]?,
        _ findings: inout Findings,
        details: (Attachment, ConfigurationPlace, inout Findings) -> Void
    ) {
        guard let list else { return }
        let whole: ConfigurationPlace = ConfigurationPlace(Attachment.section, label: "\(Attachment.noun.rawValue)s")
        findings.checkCount(list.count, ConfigurationLimits.attachments, whole)
        let known: Set<ResourceName> = attachmentTargets
        var names: Set<String> = []
        for (index, attachment) in list.enumerated() {
            let place: ConfigurationPlace = ConfigurationPlace(
                Attachment.section,
                index: index,
                label: attachment.label
            )
            findings.checkName(attachment.name, place.at("name"))
            findings.checkUnique(attachment.name, &names, place.at("name"))
            if attachment.resources.isEmpty { findings.add(place, "it has no resources", remedy: "set resources=NAME") }
            findings.checkCount(attachment.resources.count, ConfigurationLimits.resources, place.at("resources"))
            for name in attachment.resources { findings.checkKnown(name, known, "resource", place.at("resources")) }
            Attachment.options.validate(attachment, at: place, &findings)
            details(attachment, place, &findings)
        }
    }
}

extension NodeCheck {
    /// The options that are set although they belong to another kind of check.
    fileprivate var misplacedOptions: [(option: String, kind: String)] {
        var found: [(option: String, kind: String)] = []
        if user != nil, command == nil { found.append(("user", "command")) }
        if failOn != nil, command == nil { found.append(("fail-on", "command")) }
        if verify != nil, http == nil { found.append(("verify", "http")) }
        return found
    }
}
