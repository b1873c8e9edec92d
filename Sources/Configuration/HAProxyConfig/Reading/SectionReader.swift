import Bytes
import ConfigurationSchema
import ImportReport
import LoadBalancerModel

/// Reads files into sections, and applies variables and `.if` blocks on the way.
struct SectionReader {
    /// An open `.if` block.
    private struct Block {
        let opening: Directive
        var isActive: Bool = false
        /// Whether no later branch can be active.
        var isDecided: Bool
        /// Whether a condition could not be evaluated, so that any branch from here on may be the active one.
        var isUnknown: Bool = false
    }

    /// The variables in which HAProxy 2.7 and later offer their built-in log formats.
    private static let logFormats: [String: String] = {
        var https: AccessLogSettings = AccessLogSettings()
        https.usesHTTPSLayout = true
        let formats: [String: String?] = [
            "HAPROXY_HTTP_LOG_FMT": AccessLogSettings().effectiveFormat(isHTTP: true),
            "HAPROXY_HTTPS_LOG_FMT": https.effectiveFormat(isHTTP: true),
            "HAPROXY_TCP_LOG_FMT": AccessLogSettings().effectiveFormat(isHTTP: false),
        ]
        return formats.compactMapValues(\.self)
    }()

    private(set) var sections: [Section] = []
    private(set) var report: Report = Report()
    /// Whether the input exceeds a limit; nothing is imported then.
    private(set) var isRefused: Bool = false
    /// The lines that HAProxy cannot read either, and those past a limit.
    private(set) var errors: [Obstacle] = []
    private var environment: [String: String]
    private var blocks: [Block] = []
    private var isInSection: Bool = false
    private var expandedBytes: Int = 0

    init(_ files: [HAProxyFile], environment: [String: String]) {
        self.environment = environment.merging(Self.logFormats) { given, _ in given }
        for (index, file) in files.enumerated() where !isRefused { read(file, index: index) }
    }

    private mutating func read(_ file: HAProxyFile, index: Int) {
        isInSection = false
        environment[".FILE"] = file.name
        for (offset, bytes) in TextLines.split(file.text).enumerated() {
            if isRefused { break }
            environment[".LINE"] = "\(offset + 1)"
            let split: LineSplitter.Result = LineSplitter.split(bytes, environment: environment)
            if split.words.isEmpty {
                if split.defect == nil { continue }
                read(
                    Directive(
                        at: SourceLine(file: index, number: offset + 1),
                        .init(words: [""], defect: split.defect, isValid: split.isValid)
                    )
                )
                continue
            }
            if split.hasVariables { expandedBytes += split.words.reduce(0) { $0 + $1.utf8.count } }
            read(Directive(at: SourceLine(file: index, number: offset + 1), split))
        }
        for block in blocks { refuse(block.opening, "the block has no .endif") }
        blocks = []
    }

    private mutating func refuse(_ directive: Directive, _ reason: String) {
        report.add(.missing, directive, "\(reason), so nothing is imported", "correct the file")
        errors.append(Obstacle(directive, Explanation(reason)))
        isRefused = true
    }

    private mutating func read(_ directive: Directive) {
        if expandedBytes > ImportLimits.expandedBytes {
            return refuse(directive, "variables expand to more than \(ImportLimits.expandedBytes) bytes")
        }
        if [".if", ".elif", ".else", ".endif"].contains(directive[0]) { return readBlockLine(directive) }
        if let block: Block = blocks.last, !block.isActive { return skip(directive, in: block) }
        if let defect: Explanation = directive.defect, !directive.isValid { errors.append(Obstacle(directive, defect)) }
        if directive[0] == ".alert", blocks.last?.isUnknown != true {
            errors.append(Obstacle(directive, Explanation("HAProxy refuses to start at this line")))
        }
        var directive: Directive = directive
        if let block: Block = blocks.last, block.isUnknown {
            let reason: String = "the .if block at line \(block.opening.line.number) cannot be evaluated"
            directive.defect = Explanation(reason, "keep only the branch that applies")
        }
        if [".diag", ".notice", ".warning", ".alert"].contains(directive[0]) {
            report.add(directive[0] == ".alert" ? .warning : .note, directive, "HAProxy prints this when it starts")
        } else if let kind: SectionKind = SectionKind(rawValue: directive[0]) {
            open(Section(kind: kind, header: directive))
        } else if !isInSection {
            report.add(.missing, directive, "the line is outside any section", "move it into one")
            errors.append(Obstacle(directive, Explanation("the line is outside any section", "move it into one")))
        } else if sections.last?.directives.count == ImportLimits.sectionLines {
            refuse(directive, "the section has more than \(ImportLimits.sectionLines) lines")
        } else if sections.last?.kind != .global || !setVariables(directive) {
            sections[sections.count - 1].directives.append(directive)
        }
    }

    private mutating func open(_ section: Section) {
        if sections.count == ImportLimits.sections {
            let capacity: String = "a cluster has at most \(ConfigurationLimits.listeners) listeners and pools"
            return refuse(section.header, "\(capacity), and there are more than \(ImportLimits.sections) sections")
        }
        sections.append(section)
        isInSection = true
        environment[".SECTION"] = section.name.isEmpty ? section.kind.rawValue : section.name
    }

    /// The service's environment may differ from the importer's, so a skipped restriction deserves a second look.
    private mutating func skip(_ directive: Directive, in block: Block) {
        let kind: ImportFinding.Kind = AccessRestriction.isSuggested(by: directive) ? .warning : .note
        let version: String = BlockCondition.version.prefix(2).map(String.init).joined(separator: ".")
        let reason: String = "this branch is inactive with the current environment and HAProxy \(version)"
        report.add(kind, lines: [directive.line], element: ".if at line \(block.opening.line.number)", reason)
    }

    private mutating func readBlockLine(_ directive: Directive) {
        if directive[0] == ".if" {
            let outer: Block? = blocks.last
            blocks.append(
                Block(opening: directive, isDecided: outer?.isActive == false, isUnknown: outer?.isUnknown ?? false)
            )
        }
        guard var block: Block = blocks.popLast() else { return refuse(directive, "there is no open .if") }
        if directive[0] == ".endif" { return }
        // An unset variable is the usual way to make a condition false, so it is no defect here.
        let holds: Bool? =
            directive[0] == ".else"
            ? true : BlockCondition.evaluate(directive.words.dropFirst(), environment: environment)
        block.isActive = !block.isDecided && holds != false
        if block.isActive, holds == nil { block.isUnknown = true }
        if holds == true { block.isDecided = true }
        blocks.append(block)
    }

    /// Applies `setenv` and its relatives; false for any other line.
    private mutating func setVariables(_ directive: Directive) -> Bool {
        guard directive.defect == nil else { return false }
        switch directive[0] {
        case "setenv": environment[directive[1]] = directive[2]
        case "presetenv": environment[directive[1]] = environment[directive[1]] ?? directive[2]
        case "unsetenv": for name in directive.arguments { environment[name] = nil }
        case "resetenv": environment = environment.filter { $0.key.hasPrefix(".") || directive.words.contains($0.key) }
        default: return false
        }
        return true
    }
}
