/// Where log lines go.
public enum LogDestination: Hashable, Codable, Sendable, CustomStringConvertible {
    /// A syslog daemon's Unix datagram socket.
    case socket(path: String)
    /// A syslog server; the host is an IP address or a name.
    case udp(host: String, port: UInt16)
    /// A file that the agent opens.
    case file(path: String)
    /// systemd's journal.
    case journal
    /// The proxy's own output, which it inherits from the agent.
    case standardOutput, standardError

    /// The address as `log` has it.
    public var description: String {
        switch self {
        case .socket(let path): path
        case .udp(let host, let port): host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
        case .file(let path): "file@\(path)"
        case .journal: "journal"
        case .standardOutput: "stdout"
        case .standardError: "stderr"
        }
    }

    /// Whether a syslog daemon receives the lines.
    public var isSyslog: Bool {
        switch self {
        case .socket, .udp: true
        case .file, .journal, .standardOutput, .standardError: false
        }
    }
}

/// One `log` line of HAProxy.
public struct LogTarget: Hashable, Codable, Sendable {
    /// What precedes the text of a line.
    public enum Header: String, Codable, CaseIterable, Sendable {
        case local, rfc3164, rfc5424, priority, short, timed, iso, raw
    }

    /// Syslog's facilities, in the order of their numbers.
    public enum Facility: String, Codable, CaseIterable, Sendable {
        case kern, user, mail, daemon, auth, syslog, lpr, news, uucp, cron, auth2, ftp, ntp, audit, alert, cron2
        case local0, local1, local2, local3, local4, local5, local6, local7

        /// Its number in syslog.
        public var number: Int { Self.allCases.prefix { $0 != self }.count }
    }

    /// Syslog's severities, in the order of their numbers.
    public enum Level: String, Codable, CaseIterable, Sendable {
        case emerg, alert, crit, err, warning, notice, info, debug

        /// Its number in syslog; lower is more severe.
        public var number: Int { Self.allCases.prefix { $0 != self }.count }
    }

    /// Where the lines go.
    public var destination: LogDestination
    /// The longest message in bytes; nil: the default of the destination.
    public var length: Int?
    /// Nil: `local` for syslog, and `raw` elsewhere.
    public var header: Header?
    /// Nil: `local0`.
    public var facility: Facility?
    /// The least severe level that is sent; nil: all.
    public var level: Level?
    /// More severe lines are sent with this level; nil: with their own.
    public var highestLevel: Level?
    /// The name of the only node that sends to it; nil: all do.
    public var node: String?

    /// A target with all defaults.
    public init(_ destination: LogDestination) { self.destination = destination }

    /// Whether lines of this level are sent.
    public func accepts(_ line: Level) -> Bool { line.number <= (level ?? .debug).number }
}
