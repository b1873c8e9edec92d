import ImportReport

/// Why a line is listed, and what to do about it.
struct Explanation: Error, Hashable {
    let reason: String
    let remedy: String

    init(_ reason: String, _ remedy: String = "") {
        self.reason = reason
        self.remedy = remedy
    }

    /// For what some node's version cannot do yet.
    static func needsLevel(_ level: Int, _ subject: String = "it") -> Explanation {
        Explanation("\(subject) needs protocol level \(level)", "upgrade every node")
    }
}

/// The findings of an import or of a part of it, and the lines that it has dealt with.
struct Report {
    /// Lines with the same subject share a finding.
    private struct Subject: Hashable {
        let kind: ImportFinding.Kind
        let file: Int
        let element: String
        let keyword: String?
        let explanation: Explanation
    }

    private var subjects: [Subject] = []
    private var numbers: [Subject: Set<Int>] = [:]
    private var accounted: Set<SourceLine> = []

    /// Records that a line is converted.
    mutating func carry(_ directive: Directive) { accounted.insert(directive.line) }

    /// Whether a line is converted or listed.
    func accounts(for directive: Directive) -> Bool { accounted.contains(directive.line) }

    mutating func add(_ kind: ImportFinding.Kind, _ directive: Directive, _ reason: String, _ remedy: String = "") {
        let redaction: Redaction = directive.redaction
        add(
            kind,
            lines: [directive.line],
            element: redaction.label,
            keyword: kind == .missing ? Self.lostKeyword(of: directive, reason) : nil,
            redaction.apply(to: reason),
            redaction.apply(to: remedy)
        )
    }

    mutating func add(_ kind: ImportFinding.Kind, _ directive: Directive, _ explanation: Explanation) {
        add(kind, directive, explanation.reason, explanation.remedy)
    }

    mutating func add(
        _ kind: ImportFinding.Kind,
        lines: [SourceLine],
        element: String,
        keyword: String? = nil,
        _ reason: String,
        _ remedy: String = ""
    ) {
        for line in lines {
            let subject: Subject = Subject(
                kind: kind,
                file: line.file,
                element: element,
                keyword: keyword,
                explanation: Explanation(reason, remedy)
            )
            add(subject, [line.number])
            accounted.insert(line)
        }
    }

    /// One name covers an option on all servers or binds; a whole server, bind or ACL is lost under its own name.
    private static func lostKeyword(of line: Directive, _ reason: String) -> String? {
        let isServer: Bool = ["server", "server-template", "default-server"].contains(line[0])
        guard isServer || line[0] == "bind" else {
            return line.redaction.label.hasSuffix("…") || line[0].hasPrefix("http-") ? nil : line.keyword
        }
        let table: KeywordTable = isServer ? HAProxyKeywords.server : HAProxyKeywords.bind
        let named: [String] = reason.split { " :\"".contains($0) }.map(String.init)
        return [named.first, named.last].compactMap(\.self).first { table[$0] != nil && line.words.contains($0) }
            .map { "\(isServer ? "server" : "bind") \($0)" }
    }

    mutating func merge(_ other: Report) {
        for subject in other.subjects { add(subject, other.numbers[subject] ?? []) }
        accounted.formUnion(other.accounted)
    }

    private mutating func add(_ subject: Subject, _ lines: Set<Int>) {
        if numbers[subject] == nil { subjects.append(subject) }
        numbers[subject, default: []].formUnion(lines)
    }

    /// The findings in the order of their first lines.
    func findings(in files: [HAProxyFile]) -> [ImportFinding] {
        let listed: [(subject: Subject, lines: [Int])] = subjects.map { ($0, numbers[$0]?.sorted() ?? []) }
        return listed.sorted { ($0.subject.file, $0.lines[0]) < ($1.subject.file, $1.lines[0]) }.map { subject, lines in
            var finding: ImportFinding = ImportFinding(
                kind: subject.kind,
                file: files[subject.file].name,
                lines: lines,
                element: subject.element,
                reason: subject.explanation.reason,
                remedy: subject.explanation.remedy
            )
            finding.keyword = subject.keyword
            return finding
        }
    }
}
