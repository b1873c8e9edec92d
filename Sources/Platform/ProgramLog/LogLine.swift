import Bytes
import Primitives

/// How urgent a log line is.
///
/// The raw values are syslog's.
public enum LogPriority: Int, Sendable {
    case critical = 2
    case error, warning, notice, info, debug
}

/// The form of the lines that Haven's daemons write about themselves.
public enum LogFormat: String, CaseIterable, Sendable {
    case text, json
}

/// One line of a daemon's own log.
struct LogLine {
    /// The bytes of a message after which the rest is cut off.
    static let longestMessage: Int = 4096
    /// The program whose name the journal shows for the whole unit.
    private static let unitProgram: String = "havend"

    /// Milliseconds since 1970.
    var time: Int64
    /// The seconds by which local time is ahead of UTC.
    var utcOffset: Int64
    var priority: LogPriority
    var program: String
    var message: String

    /// The line with its line feed.
    ///
    /// The journal has its own timestamps, and reads the priority from a prefix.
    func text(_ format: LogFormat, forJournal: Bool) -> String {
        let prefix: String = forJournal ? "<\(priority.rawValue)>" : ""
        let body: String = escapedMessage(asJSON: format == .json)
        if format == .json {
            let fields: String = #""time":"\#(timestamp)","level":"\#(priority)","program":"\#(program)""#
            return prefix + #"{\#(fields),"message":"\#(body)"}"# + "\n"
        }
        guard forJournal else { return "\(timestamp) \(priority) \(program): \(body)\n" }
        return prefix + (program == Self.unitProgram ? "" : "\(program): ") + body + "\n"
    }

    /// RFC 3339 with milliseconds.
    private var timestamp: String {
        let local: Int64 = max(0, time + utcOffset * 1000)
        let date: CivilDate = CivilDate(daysSince1970: Int(local / 86_400_000))
        let seconds: Int = Int(local / 1000 % 86_400)
        let minutesAhead: Int = Int(abs(utcOffset) / 60)
        func joined(_ numbers: [Int], by separator: String) -> String {
            numbers.map { $0.zeroPadded(to: 2) }.joined(separator: separator)
        }
        let day: String = joined([date.year, date.month, date.day], by: "-")
        let clock: String = joined([seconds / 3600, seconds / 60 % 60, seconds % 60], by: ":")
        let zone: String = (utcOffset < 0 ? "-" : "+") + joined([minutesAhead / 60, minutesAhead % 60], by: ":")
        return "\(day)T\(clock).\((local % 1000).zeroPadded(to: 3))\(zone)"
    }

    /// Messages quote servers and agents, which must not be able to start a line or control a terminal.
    private func escapedMessage(asJSON: Bool) -> String {
        var result: String = ""
        for scalar in message.unicodeScalars {
            guard result.utf8.count < Self.longestMessage else { return result + "…" }
            let isPrintable: Bool = scalar.value >= 0x20 && !(0x7F..<0xA0).contains(scalar.value)
            if asJSON || scalar == "\n" {
                result += JSONEscape.text(of: scalar, isPrintable: isPrintable)
            } else {
                result += isPrintable ? String(scalar) : "\\x" + scalar.value.zeroPadded(to: 2, radix: 16)
            }
        }
        return result
    }
}
