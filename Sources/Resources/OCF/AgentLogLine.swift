public import ClusterModel
import Primitives

/// A line that a resource agent wrote to standard error, safe for logs and status: masked, escaped and bounded.
public struct AgentLogLine: Hashable, Sendable {
    /// The severity that the agent gave the line.
    public enum Severity: Sendable {
        /// `ocf_log info`, or a line without a severity, such as the output of a program that the agent ran.
        case info
        /// `ocf_log warn`.
        case warning
        /// `ocf_log err` or `crit`.
        case error
        /// `ocf_exit_reason`.
        case exitReason
    }

    /// The most characters of a line.
    public static let longest: Int = 512
    /// The most characters of an explanation, so that it fits the failure in the replicated state.
    public static let longestExplanation: Int = 190
    /// The most lines that are read of one call; they are its last ones.
    public static let mostLines: Int = 200

    /// The severity.
    public let severity: Severity
    /// The text without timestamp and severity.
    public let text: String

    /// States both.
    public init(_ severity: Severity, _ text: String) {
        self.severity = severity
        self.text = text
    }

    /// Splits what an agent wrote into lines, without empty ones and debug messages.
    ///
    /// - Parameters:
    ///   - errorOutput: Its standard error.
    ///   - isTruncated: Whether the beginning is missing. The first line is then dropped, as it may hold half a secret.
    ///   - agent: The agent, whose secrets are masked.
    /// - Returns: The last `mostLines` lines.
    public static func lines(in errorOutput: [UInt8], isTruncated: Bool, of agent: OCFSpecification) -> [AgentLogLine] {
        let redactor: Redactor = Redactor(.ocf(agent))
        let whole: ArraySlice<UInt8> = errorOutput.drop { isTruncated && $0 != UInt8(ascii: "\n") }
        return whole.split(separator: UInt8(ascii: "\n")).suffix(mostLines).compactMap { line in
            guard let (severity, text) = classify(line) else { return nil }
            let shown: String = escaped(redactor.redact(Array(text)))
            return shown.isEmpty ? nil : AgentLogLine(severity, shown)
        }
    }

    /// Why a call failed: its last exit reason, or else its last two errors, or else its last two lines.
    public static func explanation(in lines: [AgentLogLine]) -> String? {
        if let reason: AgentLogLine = lines.last(where: { $0.severity == .exitReason }) {
            return shortened(reason.text, to: longestExplanation)
        }
        let errors: [AgentLogLine] = lines.filter { $0.severity == .error }
        let chosen: ArraySlice<AgentLogLine> = (errors.isEmpty ? lines : errors).suffix(2)
        if chosen.isEmpty { return nil }
        return chosen.map { shortened($0.text, to: longestExplanation / chosen.count - 1) }.joined(separator: "; ")
    }

    /// Removes the prefix of `ocf_exit_reason`, or of `ocf_log`, which ends in "12:34:56 ERROR: "; nil for debug lines.
    private static func classify(_ line: ArraySlice<UInt8>) -> (Severity, ArraySlice<UInt8>)? {
        if let range: Range<Int> = line.firstRange(of: OCFExitReason.prefix.utf8) {
            return (.exitReason, line[range.upperBound...])
        }
        guard let start: Int = line.indices.prefix(longestPrefix).first(where: { isTime(line[$0...]) }),
            let colon: Int = line[(start + timePattern.count)...].firstIndex(of: UInt8(ascii: ":"))
        else { return (.info, line) }
        let text: ArraySlice<UInt8> = line[(colon + 1)...]
        switch String(decoding: line[(start + timePattern.count)..<colon], as: UTF8.self) {
        case "DEBUG": return nil
        case "INFO", "NOTICE": return (.info, text)
        case "WARNING": return (.warning, text)
        case "ERROR", "CRIT", "CRITICAL": return (.error, text)
        default: return (.info, line)
        }
    }

    /// The most bytes before the time: Python agents write their file, resource and process id there.
    private static let longestPrefix: Int = 200
    private static let timePattern: [UInt8] = Array("00:00:00 ".utf8)

    private static func isTime(_ text: ArraySlice<UInt8>) -> Bool {
        text.starts(with: timePattern) { byte, wanted in
            wanted == UInt8(ascii: "0") ? (wanted...UInt8(ascii: "9")).contains(byte) : byte == wanted
        }
    }

    /// Control and formatting characters could forge log lines or drive a terminal.
    private static func escaped(_ bytes: [UInt8]) -> String {
        var trimmed: ArraySlice<UInt8> = bytes.drop { $0 == UInt8(ascii: " ") }.prefix(longest * 4 + 1)
        while trimmed.last == UInt8(ascii: " ") || trimmed.last == UInt8(ascii: "\r") { trimmed.removeLast() }
        var result: String = ""
        for scalar in String(decoding: trimmed, as: UTF8.self).unicodeScalars {
            switch scalar.properties.generalCategory {
            case .control where scalar == "\t": result += " "
            case .control, .format, .lineSeparator, .paragraphSeparator:
                result += "\\u{\(String(scalar.value, radix: 16))}"
            default: result.unicodeScalars.append(scalar)
            }
        }
        return shortened(result, to: longest)
    }

    private static func shortened(_ text: String, to limit: Int) -> String {
        text.unicodeScalars.count <= limit ? text : String(text.unicodeScalars.prefix(limit - 1)) + "…"
    }
}
