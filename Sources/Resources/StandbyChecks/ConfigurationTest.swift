public import ClusterModel

/// The documented way in which a common server tests its configuration, which its agent or unit may leave out.
public struct ConfigurationTest: Hashable, Sendable {
    /// The command without a file; the agent's parameter that names the file, and the option that passes it.
    private typealias Entry = (command: [String], parameter: String, option: String)

    /// By the name of the agent or the unit, in lower case.
    private static let known: [String: Entry] = [
        "apache": (["apachectl", "-t"], "configfile", "-f"),
        "apache2": (["apachectl", "-t"], "", ""),
        "dovecot": (["doveconf", "-n"], "config_file", "-c"),
        "httpd": (["httpd", "-t"], "", ""),
        "mysql": (["mysqld", "--help", "-v"], "config", "--defaults-file="),
        "named": (["named-checkconf"], "named_config", ""),
        "nginx": (["nginx", "-tq"], "configfile", "-c"),
        "postfix": (["postconf", "-n"], "config_dir", "-c"),
        "slapd": (["slaptest", "-u"], "config", "-f"),
        "squid": (["squid", "-k", "parse"], "squid_conf", "-f"),
    ]

    /// The program's name.
    public let program: String
    /// Its arguments.
    public let arguments: [String]

    /// What messages call it.
    public var name: String { "the configuration test of \(program)" }

    /// Nil for a resource without a known test.
    public init?(of resource: Resource) {
        let (name, parameters): (String, [String: String])
        switch resource.kind {
        case .ocf(let agent): (name, parameters) = (agent.type.lowercased(), agent.parameters)
        case .systemd(let unit): (name, parameters) = (String(unit.name.prefix { $0 != "." }), [:])
        case .process, .virtualIP: return nil
        }
        guard let entry: Entry = Self.known[name] else { return nil }
        let file: [String]? = parameters[entry.parameter].map {
            entry.option.isEmpty || entry.option.hasSuffix("=") ? [entry.option + $0] : [entry.option, $0]
        }
        (program, arguments) = (entry.command[0], (file ?? []) + entry.command.dropFirst())
    }
}
