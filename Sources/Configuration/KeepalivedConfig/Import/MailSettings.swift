import ClusterModel
import ConfigurationSchema
import ImportReport
import Primitives

/// The mail settings of one node.
struct MailSettings {
    /// The keywords that are read here, in whichever block.
    static let keywords: Set<String> = [
        "notification_email", "notification_email_from", "smtp_server", "smtp_helo_name", "smtp_connect_timeout",
        "smtp_alert", "smtp_alert_vrrp", "smtp_alert_checker", "no_email_faults", "no_checker_emails",
    ]

    private var origin: Origin?
    private var recipients: [String] = []
    private var options: [String: String] = [:]
    private var isEnabled: Bool = false

    init(_ blocks: [Statement], _ report: inout Report) {
        let globals: [Statement] = blocks.filter { $0.keyword == "global_defs" }.flatMap(\.children)
        let owners: [Statement] = blocks.filter { ["vrrp_instance", "vrrp_sync_group"].contains($0.keyword) }
        let standard: Bool = Self.flag("smtp_alert_vrrp", in: globals) ?? Self.flag("smtp_alert", in: globals) ?? false
        isEnabled = owners.contains { Self.flag("smtp_alert", in: $0.children) ?? standard }
        origin = (globals + owners.flatMap(\.children) + blocks).first { Self.keywords.contains($0.keyword) }?.origin
        for statement in globals { read(statement, &report) }
    }

    /// One alert for the recipients of all nodes; nil if no node could send mail.
    static func alert(of nodes: [MailSettings], beside existing: [Alert], _ report: inout Report) -> Alert? {
        let element: String = "mail settings"
        for case let origin? in nodes.filter({ !$0.isComplete }).map(\.origin) {
            report.add(.note, origin, element, "no mail is sent without both smtp_server and notification_email")
        }
        let complete: [MailSettings] = nodes.filter(\.isComplete)
        let senders: [MailSettings] = complete.contains(where: \.isEnabled) ? complete.filter(\.isEnabled) : complete
        guard let first: MailSettings = senders.first, let origin: Origin = first.origin else { return nil }
        var alert: Alert = Alert(
            name: Alert.freeName("keepalived-mail", taken: existing.map(\.name)),
            path: MailAlert.path
        )
        alert.settings.options = first.options
        alert.settings.meta.kinds = [.node, .quorum, .resource]
        alert.settings.meta.enabled = first.isEnabled ? nil : false
        let addresses: [String] = Set(senders.flatMap(\.recipients)).sorted()
        let free: Int = existing.reduce(ConfigurationLimits.alertRecipients) { $0 - max(1, $1.recipients.count) }
        guard addresses.count <= free else {
            report.add(.missing, origin, element, "there are too many recipients", "use a mailing list")
            return nil
        }
        for address in addresses {
            alert.recipients.append(AlertRecipient(name: alert.freeRecipientName, value: address))
        }
        if senders.contains(where: { $0.options != first.options }) {
            report.add(.warning, origin, element, "other nodes have another server or sender; all now use these")
        }
        if first.isEnabled, first.options[MailAlert.senderKey] == nil || first.options[MailAlert.heloKey] == nil {
            let reason: String = "from and helo default to the node's name, where keepalived used the host's full name"
            report.add(.note, origin, element, reason, "check with haven alert test that the relay accepts that")
        }
        let state: String = first.isEnabled ? "" : ", which is disabled because no instance has smtp_alert"
        report.add(.note, origin, element, "they are now the alert \(alert.name)\(state)")
        return alert
    }

    private var isComplete: Bool { !recipients.isEmpty && options[MailAlert.serverKey] != nil }

    private mutating func read(_ statement: Statement, _ report: inout Report) {
        let kind: ImportFinding.Kind = isEnabled ? .missing : .warning
        func valid(_ text: String, _ isValid: (String) -> Bool, _ expected: String) -> String? {
            if isValid(text) { return text }
            report.add(kind, statement.origin, statement.keyword, "expected \(expected)")
            return nil
        }
        let value: String = statement.arguments.first ?? ""
        switch statement.keyword {
        case "notification_email":
            let lines: [[String]] = [statement.arguments] + statement.children.map { [$0.keyword] + $0.arguments }
            recipients += lines.flatMap(Self.addresses).compactMap { valid($0, MailAlert.isAddress, "mail addresses") }
        case "notification_email_from":
            let address: String = Self.addresses(statement.arguments).first ?? ""
            options[MailAlert.senderKey] = valid(address, MailAlert.isAddress, "a mail address")
        case "smtp_server":
            let host: String = IPAddress(value)?.family == .v6 ? "[\(value)]" : value
            let server: String = ([host] + statement.arguments.dropFirst().prefix(1)).joined(separator: ":")
            options[MailAlert.serverKey] = valid(server, MailAlert.isServer, "a host and an optional port")
        case "smtp_helo_name": options[MailAlert.heloKey] = valid(value, MailAlert.isHostName, "a host name")
        case "smtp_connect_timeout": report.noteRoutine(statement, "the alert's timeout and retries apply instead")
        case "no_email_faults": report.add(.warning, statement.origin, statement.keyword, "faults are mailed too")
        default: break
        }
    }

    /// The addresses of a line, without the name in `NAME <ADDRESS>`.
    private static func addresses(_ words: [String]) -> [String] {
        let named: [String] = words.filter { $0.hasSuffix(">") }
        return named.isEmpty ? words : named.map { String($0.drop { $0 != "<" }.dropFirst().dropLast()) }
    }

    private static func flag(_ keyword: String, in statements: [Statement]) -> Bool? {
        statements.last { $0.keyword == keyword }.map { ["on", "true", "yes"].contains($0.arguments.first ?? "on") }
    }
}
