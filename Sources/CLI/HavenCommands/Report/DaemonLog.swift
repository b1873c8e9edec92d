/// Separates the daemons' own log from the access logs that share its file or its unit in the journal.
///
/// An access log can have any format, so only lines of a known form are kept.
enum DaemonLog {
    private static let programs: [String] = ["havend", "haven-proxy", "haven-guard"]
    private static let priorities: Set<String> = ["critical", "error", "warning", "notice", "info", "debug"]
    /// How an error at start, a crash report, and an error in reading the file begin.
    private static let prefixes: [String] =
        programs.map { "\($0): " } + ["Error: ", "Fatal error: ", "*** ", "Thread ", "tail: "]

    /// The daemons' lines of havend.log, and the number of the others.
    static func lines(inFile text: String) -> String {
        let all: [String] = split(text, at: "\n")
        let kept: [String] = all.filter(isOwn)
        let others: Int = all.count - kept.count
        return joined(kept + (others > 0 ? ["(other lines left out, such as access logs: \(others))"] : []))
    }

    /// Merges the entries of root, which writes no access log, with the proxy's own lines in the unit's output.
    static func lines(inJournalOfRoot root: String, stream: String) -> String {
        let trusted: [String] = split(root, at: "\n")
        let known: Set<String> = Set(trusted)
        // The message follows the time, the host and the identifier.
        var others: ArraySlice<String> = split(stream, at: "\n").filter { line in
            !known.contains(line) && isOwn(split(line, at: " ", maxSplits: 3).last ?? "")
        }[...]
        var merged: [String] = []
        for line in trusted {
            while let next: String = others.first, next < line { merged.append(others.removeFirst()) }
            merged.append(line)
        }
        return joined(merged + others)
    }

    private static func isOwn(_ line: String) -> Bool {
        if line.hasPrefix(#"{"time":""#) {
            let fields: [String] = split(line, at: ",", maxSplits: 3)
            return fields.count == 4 && programs.contains { fields[2] == #""program":"\#($0)""# }
        }
        let words: [String] = split(line, at: " ", maxSplits: 3)
        if words.count == 4, priorities.contains(words[1]), programs.contains(String(words[2].dropLast())) {
            return true
        }
        if prefixes.contains(where: line.hasPrefix) { return true }
        guard words.count >= 3 else { return false }
        let isFrame: Bool = Int(words[0]) != nil && words[1...2].contains { $0.hasPrefix("0x0000") }
        return isFrame || words[0].hasSuffix(":") && words[0].contains(".swift:")
    }

    private static func split(_ text: String, at separator: Unicode.Scalar, maxSplits: Int = .max) -> [String] {
        text.utf8.split(separator: UInt8(ascii: separator), maxSplits: maxSplits).map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    private static func joined(_ lines: [String]) -> String { lines.map { $0 + "\n" }.joined() }
}
