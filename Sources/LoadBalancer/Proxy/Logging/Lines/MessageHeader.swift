import Glibc
import LoadBalancerModel

/// What precedes a line for one target and level: fixed text around a date.
struct MessageHeader {
    /// Who sends the lines.
    struct Origin {
        let host: String = HostName.text
        let process: Int32 = getpid()
        let tag: String
        let listener: String

        init(tag: String?, listener: String) {
            self.tag = tag ?? AccessLogSettings.defaultTag
            self.listener = listener
        }
    }

    private let prefix: ByteView
    private let date: LogCalendar.Style?
    private let suffix: ByteView

    /// `keep` copies text to memory that outlives the header.
    init(_ target: LogTarget, level: LogTarget.Level, _ origin: Origin, keep: (String) -> ByteView) {
        let parts: (prefix: String, date: LogCalendar.Style?, suffix: String) = Self.parts(target, level, origin)
        (prefix, date, suffix) = (keep(parts.prefix), parts.date, keep(parts.suffix))
    }

    private static func parts(
        _ target: LogTarget,
        _ level: LogTarget.Level,
        _ origin: Origin
    ) -> (String, LogCalendar.Style?, String) {
        let severity: Int = max(level.number, target.highestLevel?.number ?? 0)
        let facility: Int = (target.facility ?? .local0).number
        if target.destination == .journal {
            let fields: [String] = [
                "PRIORITY=\(severity)", "SYSLOG_FACILITY=\(facility)", "SYSLOG_IDENTIFIER=\(origin.tag)",
                "HAVEN_LISTENER=\(origin.listener)", "MESSAGE=",
            ]
            return (fields.joined(separator: "\n"), nil, "")
        }
        let priority: String = "<\(facility * 8 + severity)>"
        // A file gets these two formats as a syslog daemon would store them, which is what log parsers read.
        let traditional: String = if case .file = target.destination { "" } else { priority }
        switch target.header ?? (target.destination.isSyslog ? .local : .raw) {
        case .local: return (traditional, .syslog, " \(origin.tag)[\(origin.process)]: ")
        case .rfc3164: return (traditional, .syslog, " \(origin.host) \(origin.tag)[\(origin.process)]: ")
        case .rfc5424: return ("\(priority)1 ", .iso, " \(origin.host) \(origin.tag) \(origin.process) - - ")
        case .priority: return (priority, nil, "")
        case .short: return ("<\(severity)>", nil, "")
        case .timed: return ("<\(severity)>", .iso, " ")
        case .iso: return ("", .iso, " ")
        case .raw: return ("", nil, "")
        }
    }

    /// The most bytes that `write` appends.
    var longest: Int { prefix.count &+ suffix.count &+ 32 }

    /// `time` is in microseconds since 1970.
    @inline(__always)
    func write(time: Int64, _ calendar: LogCalendar, to out: inout LineWriter) {
        out.append(prefix)
        guard let date else { return }
        calendar.append(second: time / 1_000_000, date, to: &out)
        if date == .iso {
            out.append(".")
            out.append(digits: time.magnitude % 1_000_000, width: 6)
            calendar.appendZone(date, to: &out)
        }
        out.append(suffix)
    }
}
