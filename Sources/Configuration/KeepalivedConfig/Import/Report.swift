import ImportReport

/// The findings of an import.
///
/// A file is read once for each node that uses it, so repeated findings are dropped.
struct Report {
    private var findings: [ImportFinding] = []
    /// Lines that need no action, by reason; they become one note for each file.
    private var routine: [(reason: String, origin: Origin, keyword: String)] = []
    /// Whether a tracked check of the HAProxy process was left out.
    var omitsHAProxyCheck: Bool = false

    mutating func add(
        _ kind: ImportFinding.Kind,
        _ origin: Origin,
        _ element: String,
        _ reason: String,
        _ remedy: String = ""
    ) {
        findings.append(
            ImportFinding(
                kind: kind,
                file: origin.file,
                lines: [origin.line],
                element: element,
                reason: reason,
                remedy: remedy
            )
        )
    }

    /// Notes a statement together with the others of its file that have the same reason.
    mutating func noteRoutine(_ statement: Statement, _ reason: String) {
        routine.append((reason, statement.origin, statement.keyword))
    }

    mutating func append(_ other: Report) {
        findings += other.findings
        routine += other.routine
    }

    /// All findings: those of the main files in their order, each by line, then those of included files.
    func sorted(files: [String]) -> [ImportFinding] {
        let notes: [ImportFinding] = Dictionary(grouping: routine) { [$0.origin.file, $0.reason] }.map { key, entries in
            ImportFinding(
                kind: .note,
                file: key[0],
                lines: Set(entries.map(\.origin.line)).sorted(),
                element: Set(entries.map(\.keyword)).sorted().joined(separator: ", "),
                reason: key[1]
            )
        }
        func rank(_ finding: ImportFinding) -> (Int, String, Int, String, String, String) {
            let position: Int = files.firstIndex(of: finding.file) ?? files.count
            return (position, finding.file, finding.lines[0], finding.reason, finding.element, finding.remedy)
        }
        return Set(findings + notes).sorted { rank($0) < rank($1) }
    }
}
