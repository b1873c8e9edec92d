import Primitives

/// The settings of an alert that Haven sends by SMTP.
public enum MailAlert {
    /// The `path` that selects it.
    public static let path: String = "builtin:smtp"
    /// The option with the relay, as `HOST[:PORT]`.
    public static let serverKey: String = "server"
    /// The option with the sender's address.
    public static let senderKey: String = "from"
    /// The option with the name in `EHLO`.
    public static let heloKey: String = "helo"

    /// The envelope's sender and the name in EHLO, with their defaults for a node.
    public static func identity(_ options: [String: String], on node: String) -> (sender: String, helo: String) {
        (options[senderKey] ?? "haven@\(node)", options[heloKey] ?? node)
    }

    /// Whether a text is a bare mail address or the name of a local user.
    public static func isAddress(_ text: String) -> Bool { consists(text, of: "@.!#$%&'*+-/=?^_{|}~[]") }

    /// Whether a text is a host name.
    public static func isHostName(_ text: String) -> Bool { consists(text, of: ".-_") }

    /// Whether a text is `HOST[:PORT]`, with an IPv6 address in brackets.
    public static func isServer(_ text: String) -> Bool {
        var host: String = text
        if !text.hasSuffix("]"), let colon: String.Index = text.lastIndex(of: ":") {
            guard let port: UInt16 = UInt16(text[colon...].dropFirst()), port > 0 else { return false }
            host = String(text[..<colon])
        }
        guard host.hasPrefix("["), host.hasSuffix("]") else { return isHostName(host) }
        return IPAddress(String(host.dropFirst().dropLast()))?.family == .v6
    }

    static func problems(of alert: Alert) -> [String] {
        var problems: [String] = alert.settings.options[serverKey] == nil ? ["mail needs server=HOST[:PORT]"] : []
        for settings in [alert.settings] + alert.recipients.map(\.settings) {
            problems += settings.secrets.keys.sorted().map { "mail takes no secrets; remove \"\($0)\"" }
            problems += settings.options.compactMap(problem).sorted()
        }
        return problems
            + alert.recipients.filter { !isAddress($0.value ?? "") }
            .map { "recipient \"\($0.name)\" must be one address, such as team@example.com" }
    }

    private static func problem(option: String, value: String) -> String? {
        switch option {
        case serverKey: isServer(value) ? nil : "server must be HOST[:PORT], with an IPv6 address in brackets"
        case senderKey: isAddress(value) ? nil : "from must be one address, such as haven@example.com"
        case heloKey: isHostName(value) ? nil : "helo must be a host name"
        default: "mail has no option \"\(option)\"; use server, from or helo"
        }
    }

    private static func consists(_ text: String, of symbols: String) -> Bool {
        !text.isEmpty && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || symbols.contains($0)) }
    }
}
